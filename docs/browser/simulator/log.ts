/**
 * The log of one replica: its records by segment, with the gaps of compaction, the index entries and the
 * marks that the scenario is about.
 */
import type { VNode } from 'preact';
import { h } from '../../../conformance/reports/html/element.ts';
import type { Setup } from '../../simulator/model/setup.ts';
import {
  type ClusterView,
  lostWrites,
  markerOf,
  type RecordView,
  type ReplicaView,
  type SegmentView,
} from '../../simulator/model/view.ts';

const EPOCH_COLOURS = 4;

interface Shown {
  readonly replica: ReplicaView;
  readonly view: ClusterView;
  readonly focus: Setup['focus'];
}

/** A word below a record. Its kind is also the class of the record. */
type Label = readonly [text: string, kind: 'bad' | 'wait' | 'good'];

export function log(shown: Shown): VNode {
  const { segments, logEndOffset } = shown.replica;
  const boxes = segments.map((each, at) =>
    segment(each, segments[at + 1]?.baseOffset ?? logEndOffset, shown),
  );
  return h('div', { class: `log ${shown.focus ?? ''}` }, boxes);
}

function segment(own: SegmentView, endOffset: number, shown: Shown): VNode {
  const { replica, view, focus } = shown;
  const { baseOffset, sizeBytes } = own;
  const isActive = own === replica.segments.at(-1);
  const offsets = Array.from({ length: endOffset - baseOffset }, (_, at) => baseOffset + at);
  const cells = h('div', { class: 'cells' }, [
    offsets.map((offset) => [marksAt(offset, shown), slot(offset, own, shown)]),
    isActive && marksAt(endOffset, shown),
  ]);
  if (replica.segments.length === 1 && focus !== 'index' && focus !== 'cleaner') return cells;
  return h('div', { class: `segment ${view.findings.lookup?.baseOffset === baseOffset ? 'chosen' : ''}` }, [
    h('small', {}, `${isActive ? 'active ' : ''}segment ${baseOffset}, ${sizeBytes} bytes`),
    cells,
  ]);
}

const marksAt = (offset: number, { replica, focus }: Shown): (VNode | false)[] => [
  focus === 'transaction' &&
    offset === replica.lastStableOffset &&
    h('span', { class: 'watermark stable', title: 'last stable offset' }, `LSO ${offset}`),
  offset === replica.highWatermark &&
    h('span', { class: 'watermark', title: 'high watermark' }, `HW ${offset}`),
];

/** The record at an offset, with the index entry that points to it above, and its label below. */
function slot(offset: number, { index }: SegmentView, shown: Shown): VNode {
  const { replica, view, focus } = shown;
  const record = replica.records.find((each) => each.offset === offset);
  if (record === undefined) return gap(offset, view);
  const { leaderEpoch, key, value, position } = record;
  const entry = focus === 'index' ? index.find((each) => each.position === position) : undefined;
  const [text, kind = ''] = labelOf(record, shown) ?? [];
  const isCommitted = offset < replica.highWatermark;
  return h('span', { class: `slot ${kind}` }, [
    entry && h('small', { class: 'entry', title: 'index entry' }, `${entry.offset} → ${entry.position}`),
    h(
      'span',
      {
        class: `cell epoch-${leaderEpoch % EPOCH_COLOURS} ${isCommitted ? '' : 'uncommitted'}`,
        title: `offset ${offset}, leader epoch ${leaderEpoch}`,
      },
      [
        h('b', {}, key === undefined ? value : `${key}=${value}`),
        h('small', {}, focus === 'index' ? `${offset} · byte ${position}` : `${offset} · e${leaderEpoch}`),
      ],
    ),
    text && h('small', { class: 'label' }, text),
  ]);
}

/** An offset whose record the cleaner has removed. */
function gap(offset: number, view: ClusterView): VNode {
  const write = view.client.writes.findLast((each) => each.offset === offset);
  const isLost = write !== undefined && lostWrites(view).includes(write);
  return h('span', { class: `slot ${isLost ? 'bad' : ''}` }, [
    h('span', { class: 'cell gap' }, [
      h('s', {}, write && `${write.key}=${write.value}`),
      h('small', {}, offset),
    ]),
    h('small', { class: 'label' }, isLost ? '✗ lost' : 'removed'),
  ]);
}

function labelOf(record: RecordView, { replica, view }: Shown): Label | undefined {
  const { offset, key = '', value, kind } = record;
  if (lostWrites(view).some((write) => write.value === value)) return ['✗ lost', 'bad'];
  if (kind === 'transactional') return transactionLabel(markerOf(replica.records, offset));
  if (view.findings.offsetMap?.[key] === offset) return ['↑ in map', 'good'];
  return lookupLabel(record, view);
}

function transactionLabel(marker: RecordView | undefined): Label {
  if (marker === undefined) return ['open', 'wait'];
  return marker.value === 'ABORT' ? ['aborted', 'bad'] : ['committed', 'good'];
}

function lookupLabel(
  { offset, position }: RecordView,
  { findings: { lookup } }: ClusterView,
): Label | undefined {
  if (lookup === undefined || offset < lookup.baseOffset || offset > lookup.target) return undefined;
  if (offset === lookup.target) return ['✓ found', 'good'];
  return position >= lookup.position ? ['scanned →', 'wait'] : undefined;
}
