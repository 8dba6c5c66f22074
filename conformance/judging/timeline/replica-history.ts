/**
 * Says what had last happened to a replica before it gave a wrong response. A replica derives its indexes,
 * its producers and its offsets anew when it restarts, when it truncates its log, and while it follows. The
 * last of these steps is the first one to check for the bug.
 */
import type { TimelineEvent } from '../acknowledged/state/events.ts';
import type { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import type { NodeStates } from './node-states.ts';

type History = Partial<Record<'restarted' | 'wasReplaced' | 'tookOver', string>>;

/** Returns at most one fact. A restart comes first, because it also renews what a truncation has changed. */
export function replicaHistory(
  { roles, events }: PartitionScope,
  { node, atMs }: Pick<TimelineEvent, 'node' | 'atMs'>,
  nodes: NodeStates,
): History {
  const firstMs = events.find(({ kind }) => kind === 'write')?.atMs ?? atMs;
  if (nodes.wasStopped(node, firstMs, atMs) && !nodes.isStopped(node, atMs))
    return { restarted: `Node ${node} has been restarted since the first write.` };

  const otherLeaders = roles.views.filter(
    (view) => view.atMs < atMs && view.leader >= 0 && view.leader !== node,
  );
  const last = otherLeaders.at(-1);
  if (!last) return {};

  const hadWrites = roles
    .unconfirmedWritesTo(node)
    .some(({ sentMs }) => sentMs < last.atMs && nodes.isAway(node, sentMs));
  if (hadWrites)
    return { wasReplaced: `Node ${node} got writes that it could not replicate, and was then replaced.` };

  const isLeader = roles.viewAt(atMs)?.leader === node;
  return isLeader ? { tookOver: `Node ${node} has taken over from node ${last.leader}.` } : {};
}
