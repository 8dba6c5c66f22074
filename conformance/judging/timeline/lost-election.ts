/**
 * Recognises that a cluster has forgotten the election of a partition's leader. A node that lags repeats an
 * old state, and a replaced leader may make one up. But it takes a controller with outdated metadata to give
 * two nodes a new state in an old leader epoch.
 */
import type { View } from '../acknowledged/state/partition-roles.ts';
import type { PartitionScope } from '../acknowledged/state/partition-scope.ts';

const stateOf = ({ leader, epoch, isr }: View): string => `${leader} ${epoch} ${isr}`;

/** Returns a sentence if the last descriptions of the partition up to this time show a forgotten election. */
export function lostElection({ roles, topic }: PartitionScope, untilMs: number): string | undefined {
  // The epochs of a recreated topic begin again.
  if (topic.wasDeleted) return undefined;

  const views = roles.views.filter(({ atMs, epoch }) => atMs <= untilMs && epoch >= 0);
  const highestEpoch = Math.max(...views.map(({ epoch }) => epoch));
  const electedAt = views.findIndex(({ epoch }) => epoch === highestEpoch);
  const earlierStates = new Set(views.slice(0, electedAt).map(stateOf));

  const lastOfEachNode = new Map(views.map((view) => [view.askedNode, view]));
  const [first, second] = [...lastOfEachNode.values()].filter(
    (view) => view.epoch < highestEpoch && !earlierStates.has(stateOf(view)),
  );
  if (!first || !second || earlierStates.size === 0) return undefined;
  return `Nodes ${first.askedNode} and ${second.askedNode} describe a new state of a partition in leader epoch ${first.epoch}, after epoch ${highestEpoch} had begun.`;
}
