/** Renders the frames of a failure: the fields beside the bytes, with the wrong field marked in both. */

import type { ComponentChild, VNode } from 'preact';
import { traceFrame } from '../../judging/diagnosis/checked-field.ts';
import type { CaseResult, Evidence } from '../../judging/result.ts';
import { isOfTimeline } from '../../runner/execution/timeline-evidence.ts';
import { type ParsedBatch, readBatches } from '../../wire/batch.ts';
import type { Trace, TraceNode } from '../../wire/trace.ts';
import type { Value } from '../../wire/tree.ts';
import { frameTitle } from '../account-text.ts';
import { frameOf } from '../evidence-frames.ts';
import { h } from './element.ts';

const shownBytes = 1024;
const shownFields = 300;
const shownRecords = 20;
const shownValueBytes = 60;

interface Range {
  readonly offset: number;
  readonly length: number;
}

/** Renders all frames of one test. The same frame with several marks is shown once. */
export function evidenceView(run: CaseResult, frames: ReadonlyMap<string, Uint8Array>): VNode[] {
  const byMoment = new Map<string, { evidence: Evidence; marks: Range[] }>();
  for (const evidence of run.evidence.filter((each) => each.kind !== 'history' && !isOfTimeline(each))) {
    const key = `${evidence.at}`;
    const entry = byMoment.get(key) ?? { evidence, marks: [] };
    if (evidence.range) entry.marks.push(evidence.range);
    byMoment.set(key, entry);
  }
  return [...byMoment.values()].map(({ evidence, marks }) => frameView(evidence, marks, frames));
}

/** Renders one piece of evidence: a frame as fields and bytes with its marks, or a text. */
export function frameView(
  evidence: Evidence,
  marks: readonly Range[],
  frames: ReadonlyMap<string, Uint8Array>,
): VNode {
  const title = `${frameTitle(evidence)}${evidence.bytes > 0 ? `, ${evidence.bytes} bytes` : ''}`;
  if (evidence.bytes === 0) return h('p', { class: 'frame-title' }, title);
  if (evidence.kind === 'log' || evidence.kind === 'stderr')
    return textView(title, frames.get(evidence.path) ?? new Uint8Array());
  const frame = frameOf(evidence, frames);
  const trace = traceFrame(frame);
  return h('details', { class: 'frame', open: marks.length > 0 }, [
    h('summary', { class: 'frame-title' }, title),
    h('div', { class: 'frame-body' }, [
      ...(trace ? [treeView(trace, marks)] : []),
      hexView(frame.bytes, [...marks, ...errorMark(trace)]),
    ]),
  ]);
}

const shownText = 4_000;

/** Renders evidence that is text: a request to a library, its answer, or the output of a program. */
function textView(title: string, bytes: Uint8Array): VNode {
  const text = new TextDecoder().decode(bytes.subarray(0, shownText));
  const rest = bytes.length > shownText ? `… ${bytes.length - shownText} bytes after` : '';
  return h('details', { class: 'frame', open: bytes.length < shownText }, [
    h('summary', { class: 'frame-title' }, title),
    h('pre', { class: 'tree', tabIndex: 0, 'aria-label': title }, `${text}${rest}`),
  ]);
}

/** Returns the byte at which the decoding of a frame has failed, as a mark. */
const errorMark = (trace: Trace | undefined): Range[] =>
  trace?.error && trace.error.offset >= 0 ? [{ offset: trace.error.offset, length: 1 }] : [];

const isMarked = (marks: readonly Range[], offset: number): boolean =>
  marks.some((mark) => offset >= mark.offset && offset < mark.offset + mark.length);

/** Renders the decoded fields of a frame as a tree, and highlights the marked ones. */
function treeView(trace: Trace, marks: readonly Range[]): VNode {
  const lines: ComponentChild[] = [];
  const visit = (node: TraceNode, depth: number, batch?: ParsedBatch): void => {
    if (lines.length >= shownFields) return;
    const name = /(\[\d+\]|<tag \d+>|[^.[\]<>]+)$/.exec(node.path)?.[0] ?? node.path;
    const text = `${'  '.repeat(depth)}${name}${node.value === undefined ? '' : ` = ${valueText(node.value)}`}\n`;
    const marked =
      node.children.length === 0 &&
      marks.some((mark) => mark.offset === node.offset && mark.length === node.length);
    lines.push(marked ? h('mark', {}, text) : text);

    // A trace has only the places of records, and of compressed ones not even these.
    if (batch && name === 'records') {
      const indent = '  '.repeat(depth + 1);
      lines.push(...batch.records.slice(0, shownRecords).map((each) => `${indent}${recordText(each)}\n`));
      if (batch.records.length > shownRecords)
        lines.push(`${indent}… ${batch.records.length - shownRecords} more\n`);
      return;
    }
    const holdsBatches = node.value instanceof Uint8Array && node.children.length > 0;
    const batches = holdsBatches ? readBatches(node.value).batches : undefined;
    for (const [at, child] of node.children.entries()) visit(child, depth + 1, batches?.[at] ?? batch);
  };
  for (const node of trace.nodes) visit(node, 0);
  if (lines.length >= shownFields) lines.push(`… cut after ${shownFields} fields\n`);
  if (trace.error) lines.push(h('mark', {}, `${trace.error.path}: ${trace.error.reason}\n`));
  return h('pre', { class: 'tree', tabIndex: 0, 'aria-label': 'Fields of the frame' }, lines);
}

const recordText = ({ offset, key, value }: ParsedBatch['records'][number]): string =>
  `offset ${offset}: key ${bytesText(key)}, value ${bytesText(value)}`;

function bytesText(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null';
  const text = JSON.stringify(new TextDecoder().decode(bytes.subarray(0, shownValueBytes)));
  return bytes.length > shownValueBytes ? `${text}… (${bytes.length} bytes)` : text;
}

function valueText(value: Value): string {
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

/** Renders a hex dump with sixteen bytes a line. Of a long frame it shows the part around the first mark. */
function hexView(bytes: Uint8Array, marks: readonly Range[]): VNode {
  const focus = marks[0]?.offset ?? 0;
  const from = bytes.length <= shownBytes ? 0 : Math.max(0, Math.floor(focus / 16) * 16 - shownBytes / 2);
  const to = Math.min(bytes.length, from + shownBytes);
  const lines: ComponentChild[] = from > 0 ? [`… ${from} bytes before\n`] : [];
  for (let start = from; start < to; start += 16) {
    lines.push(h('span', { class: 'offset' }, `${hex(start, 6)}  `));
    const here = bytes.subarray(start, Math.min(start + 16, to));
    lines.push(...bytesOf(here, start, marks), '   '.repeat(16 - here.length), ' ', asciiOf(here), '\n');
  }
  if (to < bytes.length) lines.push(`… ${bytes.length - to} bytes after\n`);
  return h('pre', { class: 'hex', tabIndex: 0, 'aria-label': 'Bytes of the frame' }, lines);
}

/**
 * Renders the bytes of one line in hex. Adjacent bytes of the same kind are joined, so that a mark is one
 * element.
 */
function bytesOf(bytes: Uint8Array, start: number, marks: readonly Range[]): ComponentChild[] {
  const parts: ComponentChild[] = [];
  for (let i = 0; i < bytes.length;) {
    const marked = isMarked(marks, start + i);
    let end = i;
    while (end < bytes.length && isMarked(marks, start + end) === marked) end++;
    const text = [...bytes.subarray(i, end)].map((byte) => hex(byte, 2)).join(' ');
    parts.push(marked ? h('mark', {}, text) : text, ' ');
    i = end;
  }
  return parts;
}

const asciiOf = (bytes: Uint8Array): string =>
  [...bytes].map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '·')).join('');
