/**
 * A test exchanges thousands of frames with the broker, and a report can show a dozen. This file chooses and
 * stores those that show a failure: the request and response of each failed check, and the last frames of a
 * case that has ended early. The byte range of a wrong field counts from the start of the payload, without
 * its length.
 */
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { withoutCredentials } from '../../driver/security/credentials.ts';
import { checkedField, checkedFrames } from '../../judging/diagnosis/checked-field.ts';
import { framesOfEnding } from '../../judging/diagnosis/exchanges.ts';
import { failedObservations } from '../../judging/diagnosis/first-cause.ts';
import type { Evidence } from '../../judging/result.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import type { TraceNode } from '../../wire/trace.ts';
import type { Executed } from './execute.ts';

const shownFailures = 5;
const shownFrames = 12;
const lastFrames = 6;

/** A report keeps its evidence in memory and on disk. So the frames above `smallBytes` share a limit. */
const [smallBytes, largestBytes, sharedBytes] = [16 * 1024, 2 * 1024 * 1024, 64 * 1024 * 1024];
const usedBytes = new WeakMap<FrameStore, number>();

/** Stores bytes in the folder of the report. */
export interface FrameStore {
  store(bytes: Uint8Array): { path: string; sha256: string };
}

/**
 * Stores the frames that show why a case has not passed, and returns them as evidence. With `everything` it
 * takes up to 1,000 frames, whatever the verdict.
 */
export function evidenceOf(
  executed: Pick<Executed, 'trace' | 'frames'>,
  judgement: Judgement,
  store: FrameStore,
  everything: boolean,
): Evidence[] {
  const hasNoFailure = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  if (hasNoFailure && !everything) return [];

  const { trace, frames } = executed;
  const chosen = new Map<number, { frame: TranscriptFrame; wanted: Map<string, TraceNode> }>();
  const choose = (frame: TranscriptFrame, field?: TraceNode): void => {
    const entry = chosen.get(frame.ordinal) ?? { frame, wanted: new Map<string, TraceNode>() };
    if (field && frame.direction === 'received') entry.wanted.set(field.path, field);
    chosen.set(frame.ordinal, entry);
  };

  const failed = failedObservations(trace, judgement.checks);
  for (const observation of failed.slice(0, shownFailures)) {
    const exchange = checkedFrames(observation);
    const field = checkedField(observation, exchange);
    for (const frame of exchange) choose(frame, field);
  }
  for (const ending of [trace.ending, ...(trace.earlierEndings ?? [])])
    if (ending?.kind === 'unexpected')
      for (const frame of framesOfEnding(ending.diagnosis, ending.after) ?? []) choose(frame);
  if (everything) for (const frame of frames) choose(frame);
  else if (failed.length === 0 || trace.ending) for (const frame of frames.slice(-lastFrames)) choose(frame);

  return [...chosen.values()]
    .sort((a, b) => a.frame.ordinal - b.frame.ordinal)
    .slice(0, everything ? 1000 : shownFrames)
    .flatMap(({ frame, wanted }) => frameEvidence(frame, [...wanted.values()], store));
}

/**
 * Stores a frame without its credentials, and returns evidence for the byte range of each field, or one for
 * the whole frame. If the frame exceeds the limits, it stores only the size.
 */
export function frameEvidence(
  frame: TranscriptFrame,
  fields: readonly TraceNode[],
  store: FrameStore,
): Evidence[] {
  const place = {
    direction: frame.direction,
    at: frame.ordinal,
    label: labelOf(frame),
    ...(frame.node !== undefined && { node: frame.node }),
    ...(frame.atMs !== undefined && { atMs: Math.round(frame.atMs) }),
  };
  const sizeBytes = frame.bytes.byteLength;
  if (!takeRoom(store, sizeBytes)) {
    const note = `This frame of ${sizeBytes} bytes exceeds the limit of the report, and was not kept.`;
    return [{ kind: 'log', ...storeText(note, store), ...place }];
  }

  const base = {
    kind: 'frame' as const,
    ...store.store(withoutCredentials(frame).bytes),
    bytes: sizeBytes,
    ...place,
  };
  const ranges = fields.map(({ offset, length }) => ({ offset, length }));
  return ranges.length === 0 ? [base] : ranges.map((range) => ({ ...base, range }));
}

/** Stores a text, and returns where it is. */
export function storeText(text: string, store: FrameStore): Pick<Evidence, 'path' | 'sha256' | 'bytes'> {
  const bytes = Buffer.from(text);
  return { ...store.store(bytes), bytes: bytes.length };
}

/** Whether the store has room for a frame, which then counts as stored. */
function takeRoom(store: FrameStore, sizeBytes: number): boolean {
  if (sizeBytes <= smallBytes) return true;
  const used = (usedBytes.get(store) ?? 0) + sizeBytes;
  if (sizeBytes > largestBytes || used > sharedBytes) return false;
  usedBytes.set(store, used);
  return true;
}

/** Describes a frame, for example `FetchRequest v12 on connection 3`. */
export function labelOf({
  what,
  api,
  version,
  direction,
  connection,
}: Omit<TranscriptFrame, 'bytes'>): string {
  const on = `connection ${connection}`;
  if (what === 'closed') return `${on} was closed`;
  if (what === 'timeout') return `no answer on ${on}`;
  if (api === undefined) return what === 'bytes' ? `raw bytes on ${on}` : `a frame on ${on}`;
  return `${api}${direction === 'sent' ? 'Request' : 'Response'} v${version} on ${on}`;
}
