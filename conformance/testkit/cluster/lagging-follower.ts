/**
 * Keeps a follower out of the ISR while its broker is active, also where the brokers are their own
 * controllers.
 *
 *     await requireSingleCuts(context);
 *     const roles = await rolesBesideController(context);
 *     await cutOffFollower(context, topic, roles);
 *
 * Shape   only the link from the leader to the follower is cut. Neither of them is the controller, so both
 *         keep their sessions.
 * Errors  the case is untestable if single links cannot be cut, and ends if the leader changes.
 */
import type { CaseContext } from '../../case.ts';
import { CaseEnded, untestable } from '../../driver/endings.ts';
import { promised } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from './background-timeout.ts';
import { controllerOf } from './controllers.ts';
import { cutAndProve, lagTimeOf } from './held-followers.ts';
import { partitionState, untilInSync } from './replicas.ts';
import { storeAtLeader } from './replicated-topic.ts';

/**
 * The fields of such a case. It needs the capability `isolate`, which every subject with links has, because
 * `partition` would also demand that the links carry no metadata.
 */
export const withCutOffFollower = {
  nodes: 3,
  needs: ['isolate'],
  destructive: true,
  trigger: 'fault',
} as const;

/** A short `replica.lag.time.max.ms`, for `optionalConfig`. */
export const shortLagSettings = { 'replica.lag.time.max.ms': '2000' };

export interface LaggingRoles {
  readonly leader: number;
  readonly follower: number;
  /** The third broker. It is the controller if a broker is. */
  readonly other: number;
}

/** Chooses a leader and a follower that are not the controller. */
export async function rolesBesideController({ client, cluster }: CaseContext): Promise<LaggingRoles> {
  const controller = await controllerOf(client);
  const [leader, follower] = cluster.nodes.filter((node) => node !== controller) as [number, number];
  const others = cluster.nodes.filter((node) => node !== leader && node !== follower);
  return { leader, follower, other: others.find((node) => node === controller) ?? others[0]! };
}

/** Returns the nodes through which the leader reaches the controller. Without any, the case is untestable. */
export function controllersOf({ cluster }: CaseContext, { other }: LaggingRoles): readonly number[] {
  if (cluster.controllers.length > 0) return cluster.controllers;
  if (cluster.linksCarryMetadata) return [other];
  return untestable('capability', 'no node of the cluster is known to be its controller');
}

/** Ends the case as untestable unless cutting one link stops a follower. It leaves no link cut. */
export async function requireSingleCuts(context: CaseContext): Promise<void> {
  if (!context.offers('partition'))
    untestable('capability', 'the case cuts single links; add partition under control');
  const { leader, follower } = await rolesBesideController(context);
  await cutAndProve(context, leader, [follower]);
  await context.cluster.mend(leader, follower);
}

/**
 * Cuts the follower off from the leader of partition 0, appends a record with acks=1, and waits until the
 * leader has removed that follower from the ISR. The link stays cut.
 */
export async function cutOffFollower(
  context: CaseContext,
  topic: string,
  { leader, follower }: LaggingRoles,
): Promise<void> {
  const { client } = context;
  await untilInSync(client, topic, (await partitionState(client, topic)).replicas);
  await context.cluster.cut(leader, follower);
  await storeAtLeader(client, topic, 1, 'behind');

  const state = await client.waitFor(
    promised('ISR-001', 'an ISR without the follower that is cut off'),
    async () => await partitionState(client, topic),
    (found) => found.leader !== leader || !found.isr.includes(follower),
    { timeoutMs: backgroundTimeoutMs(2 * (await lagTimeOf(context))) },
  );
  if (state.leader === leader) return;
  const reason = 'the leader changed while a follower was cut off';
  // Metadata need not name the real controller, which the cut may then have hit.
  if (context.cluster.linksCarryMetadata) untestable('declined', reason);
  throw new CaseEnded({ kind: 'inconclusive', cause: 'leader-moved', reason });
}
