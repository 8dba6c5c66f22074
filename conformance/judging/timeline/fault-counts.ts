/** Counts the faults of each kind that a run or a soak has injected, for its summary. */

import { boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { ControlCall } from '../acknowledged/state/cluster-watch.ts';
import { faultKinds } from '../acknowledged/state/faults.ts';

/** The counts by the names of a subject file. A kind that is offered and was not used has 0. */
export type FaultsByKind = Readonly<Record<string, number>>;

const togetherMs = 50;

/** Whether the call changes another link in the same way as the call just before it. */
const continues = (before: ControlCall | undefined, { operation, args, atMs }: ControlCall): boolean =>
  operation === 'link.set' &&
  before?.operation === operation &&
  atMs - (before.doneMs ?? before.atMs) < togetherMs &&
  before.args.isCut === args.isCut &&
  before.args.delayMs === args.delayMs;

/** Counts the faults among the calls of each cluster. Links that are cut together count as one fault. */
export function faultsByKind(
  clusters: Iterable<readonly ControlCall[]>,
  {
    capabilities,
    refusesRestart,
    offeredFaults = [],
  }: Pick<Subject, 'capabilities' | 'refusesRestart' | 'offeredFaults'>,
): FaultsByKind {
  const offered = {
    kill: capabilities.has('kill'),
    restart: capabilities.has('restart') && !refusesRestart,
    pause: capabilities.has('pause'),
    partition: capabilities.has('partition') || capabilities.has('isolate'),
    wipe: capabilities.has('wipe'),
    'power loss': capabilities.has('powerLoss'),
  };
  const counts: Record<string, number> = {};
  for (const [kind, isOffered] of Object.entries(offered)) if (isOffered) counts[kind] = 0;
  for (const { kind } of offeredFaults) counts[boundaryFaults[kind].name] = 0;

  const faults = [...clusters].flatMap((calls) =>
    calls.filter((call, at) => !continues(calls[at - 1], call)),
  );
  for (const call of new Set(faults)) {
    const { faults: kinds, withoutEffect } = faultKinds([call]);
    const kind = withoutEffect[0] ?? kinds[0];
    if (kind !== undefined) counts[kind] = (counts[kind] ?? 0) + 1;
  }
  return counts;
}

/** Formats the counts, as in `12 × kill, 3 × pause. Offered, but not used: wipe.` */
export function faultsText(counts: FaultsByKind): string {
  const used = Object.entries(counts).flatMap(([kind, count]) => (count > 0 ? `${count} × ${kind}` : []));
  const unused = Object.keys(counts).filter((kind) => counts[kind] === 0);
  return `${used.join(', ') || 'None'}.${unused.length > 0 ? ` Offered, but not used: ${unused.join(', ')}.` : ''}`;
}
