/**
 * Which frames show a failure: the exchange each failed expectation was made on, and the last frames where
 * the case was cut short.
 *
 * Shape   frames are stored by the report folder; a failed field's byte range stands beside its frame.
 * Units   ranges count from the start of the payload, without the four bytes of length.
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

/** Where frames are kept. */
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
  const calm = judgement.verdict === 'pass' || judgement.verdict === 'inapplicable';
  if (calm && !everything) return [];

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
 * the whole frame.
 */
export function frameEvidence(
  frame: TranscriptFrame,
  fields: readonly TraceNode[],
  store: FrameStore,
): Evidence[] {
  const { path, sha256 } = store.store(withoutCredentials(frame).bytes);
  const base = {
    kind: 'frame' as const,
    path,
    sha256,
    bytes: frame.bytes.byteLength,
    direction: frame.direction,
    at: frame.ordinal,
    label: labelOf(frame),
    ...(frame.node !== undefined && { node: frame.node }),
    ...(frame.atMs !== undefined && { atMs: Math.round(frame.atMs) }),
  };
  const ranges = fields.map(({ offset, length }) => ({ offset, length }));
  return ranges.length === 0 ? [base] : ranges.map((range) => ({ ...base, range }));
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
