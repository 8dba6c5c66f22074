/**
 * Finds a follower that has joined the ISR although it had not shown that it has the acknowledged records.
 */
import type { View } from '../acknowledged/state/partition-roles.ts';
import type { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { NodeStates } from './node-states.ts';

/**
 * Returns a sentence about a follower that is in the ISR at this time, and has joined it too early. A
 * follower shows its log end offset only in a Fetch, so this works only if the case has sent that Fetch in
 * the follower's place. A *view* is the leader, epoch and ISR that a node has described.
 */
export function earlyJoin(scope: PartitionScope, atMs: number, nodes: NodeStates): string | undefined {
  const view = scope.roles.viewAt(atMs);
  if (view === undefined) return undefined;

  return view.isr
    .filter((follower) => follower !== view.leader)
    .map((follower) => joinOf(scope, view, follower, nodes))
    .find(Boolean);
}

/** States that the follower has joined the ISR of this view without a record that it must have. */
function joinOf(
  scope: PartitionScope,
  { atMs, leader, epoch }: View,
  follower: number,
  nodes: NodeStates,
): string | undefined {
  const outside = scope.roles.views.findLast(
    (each) => each.atMs < atMs && each.epoch === epoch && !each.isr.includes(follower),
  );
  const fetch = scope.roles.lastFetchOf(follower, atMs);
  if (outside === undefined || fetch === undefined) return undefined;
  // The follower itself may have fetched more.
  if (!nodes.areApart(leader, follower, fetch.atMs) || nodes.lastChangeMs(atMs) > fetch.atMs)
    return undefined;

  const lacked = fetch.isBehindEarlierLeader
    ? fetch.offset
    : scope.log.firstAcknowledged(fetch.offset, Infinity, fetch.atMs)?.offset;
  if (lacked === undefined) return undefined;
  return `Node ${follower} has joined the ISR before it had the acknowledged offset ${lacked}: its last Fetch was at offset ${fetch.offset}.`;
}
