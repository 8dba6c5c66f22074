/**
 * Tells kinds of harm to acknowledged data apart, by the fault before it and by its first contradiction. A
 * known failure of a baseline covers only its own kind.
 *
 * Shape   pure functions. Baselines store a kind as text, such as `records dropped after kill`.
 */
import type { Finding } from './acknowledged-data.ts';
import type { ControlCall } from './state/cluster-watch.ts';
import type { Contradiction, Violation } from './state/events.ts';
import { isFault, kindOf, lastingFaults } from './state/faults.ts';

const violationNames: Readonly<Record<Exclude<Violation, 'missing' | 'replaced'>, string>> = {
  topic: 'topic gone',
  disputed: 'topic gone',
  repeated: 'records repeated',
  commit: 'commit lost',
  outcome: 'transaction reversed',
};

/** From the gravest. */
const faultRanking: readonly string[] = ['wipe', 'power loss', 'kill', 'restart', 'pause', 'partition'];

const gravestOf = (faults: readonly string[]): string | undefined =>
  faultRanking.find((kind) => faults.includes(kind)) ?? faults[0];

/**
 * Names the gravest fault that has begun since the cluster was last whole before this time. The order of
 * overlapping faults does not change it.
 */
function faultBefore(calls: readonly ControlCall[], atMs: number): string | undefined {
  const earlier = calls.filter((call) => call.atMs <= atMs && call.error === undefined);
  const first = earlier.findLastIndex(
    (call, at) => isFault(call) && lastingFaults(earlier.slice(0, at)).length === 0,
  );
  const kinds = earlier.slice(Math.max(first, 0)).flatMap((call) => (isFault(call) ? kindOf(call)! : []));
  return gravestOf(kinds);
}

const withFault = (what: string, fault: string | undefined): string =>
  `${what} ${fault === undefined ? 'without a fault' : `after ${fault}`}`;

/**
 * Returns the first response that has contradicted the data of the finding. The finding itself may come from
 * the final read, many faults later.
 */
function firstContradictionOf(finding: Finding): Contradiction {
  const { scope, earlier, offset = Infinity } = finding;
  const related = scope.allContradictions.filter(
    (each) => each.about === 'data' && each.event.atMs > earlier.atMs && (each.offset ?? 0) <= offset,
  );
  return [finding, ...related].sort((a, b) => a.event.atMs - b.event.atMs)[0]!;
}

/** Returns the kind of the findings of one requirement by the earliest, from which the others may follow. */
export function lossKindOf(findings: readonly Finding[], calls: readonly ControlCall[]): string {
  const { violates, first } = findings
    .map((finding) => ({ violates: finding.violates!, first: firstContradictionOf(finding) }))
    .sort((a, b) => a.first.event.atMs - b.first.event.atMs)[0]!;
  const fault = faultBefore(calls, first.event.atMs);
  if (violates !== 'missing' && violates !== 'replaced') return withFault(violationNames[violates], fault);

  // Whether another record has taken the offset of a lost one depends only on the time of the read.
  const loss = first.isSkipped ? 'records skipped' : 'records dropped';
  return withFault(findings.some(({ isLoss }) => isLoss) ? loss : 'records misplaced', fault);
}

/**
 * Returns the kind of a loss that only a check of the case has noticed, in this feature and after these
 * faults.
 */
export const noticedKindOf = (feature: string, faults: readonly string[]): string =>
  withFault(`records dropped in ${feature}`, gravestOf(faults));

/** Returns the kind of records that stay unreadable after these calls. */
export const unreadableKindOf = (calls: readonly ControlCall[]): string =>
  withFault('records unreadable', faultBefore(calls, Infinity));
