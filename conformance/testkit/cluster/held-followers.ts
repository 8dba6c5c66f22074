/**
 * Keeps followers from replicating, with the means that the subject has: a cut link, else a pause, else a
 * kill.
 *
 * Shape   a follower stays in the ISR until it lags. If it is paused or killed, the end of its session
 *         removes it too.
 * Errors  the case is untestable if it needs a follower in the ISR that has left it, or a cut that has no
 *         effect.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { CaseEnded, hasCause, untestable } from '../../driver/endings.ts';
import { brokerSetting } from '../admin/broker-settings.ts';
import { longLagSettings } from '../admin/move-leader.ts';
import { oneRecordBatch } from '../records/waiting-fetch.ts';
import { controllerOf } from './controllers.ts';
import { listedBrokers, partitionState, untilInSync } from './replicas.ts';

/**
 * How long to wait after pausing a follower, before a write. Its last Fetch still waits at the leader, and
 * records in that response would lie in the follower's socket. After this time the leader has answered it
 * without records. A leader that pushes records can fill the socket anyway, so such a cluster is tested by
 * killing the others.
 */
export const followerFetchMs = 700;
/** A write that a cut does not hold back is replicated within this time. */
const replicationMs = 700;

/** The needs of a case whose only fault is one pause of the last broker of `chooseRoles`. */
export const withPausedFollower = {
  nodes: 3,
  needs: ['pause'],
  optionalConfig: longLagSettings,
  destructive: true,
  sharesFaults: true,
} as const;

export type Roles = readonly [leader: number, other: number, held: number];

/** Chooses the leader, another follower and the follower to hold back, which is not the controller. */
export async function chooseRoles({ client, cluster }: CaseContext): Promise<Roles> {
  const controller = await controllerOf(client);
  const held = cluster.nodes.findLast((node) => node !== controller)!;
  const [leader, other] = cluster.nodes.filter((node) => node !== held);
  return [leader!, other!, held];
}

/**
 * Returns `replica.lag.time.max.ms`. A subject that does not describe it is taken to notice a lag as soon as
 * a lost broker.
 */
export const lagTimeOf = async (context: CaseContext): Promise<number> =>
  Number(await brokerSetting(context, 'replica.lag.time.max.ms')) ||
  (context.cluster.waits.failoverMs ?? 30_000);

/** The followers that `holdBack` keeps from replicating. */
export interface Hold {
  /** Ends the case unless the followers are still in the ISR. */
  requireInSync(): Promise<void>;
  /** Ends the case if an election has given the followers a leader from which they are not cut off. */
  requireSameLeader(): Promise<void>;
  /**
   * Ends the case if a follower that was only cut off has lost its session, which removes it from the ISR
   * too.
   */
  requireSessions(): Promise<void>;
  /** Kills the leader, and lets the followers run without what it has sent them. */
  killLeader(): Promise<void>;
  /** Lets the followers replicate again. */
  release(): Promise<void>;
}

/**
 * Keeps these followers of partition 0 from getting the records that its leader appends from now on. It cuts
 * their links if it can, or else pauses or kills them, so the case needs only `kill`.
 *
 * @example
 * ```ts
 * const hold = await holdBack(context, topic, [follower]);
 * await client.store(topic, 0, bytes, { acks: 1 });
 * await hold.release();
 * ```
 */
export async function holdBack(
  context: CaseContext,
  topic: string,
  followers: readonly number[],
): Promise<Hold> {
  const { client, cluster, offers } = context;
  const { leader } = await partitionState(client, topic);
  if (followers.includes(leader))
    untestable('declined', 'the broker that should follow has become the leader');
  const isCut = await tryCuts(context, leader, followers);
  const canPause = offers('pause');
  const away = isCut ? [] : [...followers];
  await Promise.all(away.map((node) => (canPause ? cluster.pause(node) : cluster.stop(node, 'kill'))));
  if (!isCut && canPause) await client.sleep(followerFetchMs);
  const bringBack = async (): Promise<unknown> =>
    await Promise.all(away.splice(0).map((node) => (canPause ? cluster.resume(node) : cluster.start(node))));
  return {
    requireInSync: async () => await requireInSync(context, topic, followers),
    async requireSameLeader() {
      if (!isCut || (await partitionState(client, topic)).leader === leader) return;
      const reason = 'the leader changed while a follower was held back';
      throw new CaseEnded({ kind: 'inconclusive', cause: 'leader-moved', reason });
    },
    async requireSessions() {
      const listed = isCut ? await listedBrokers(client) : followers;
      if (followers.every((node) => listed.includes(node))) return;
      const reason = 'a follower was fenced while it was held back';
      throw new CaseEnded({ kind: 'inconclusive', cause: 'stalled', reason });
    },
    async killLeader() {
      await cluster.stop(leader, 'kill');
      await bringBack();
    },
    async release() {
      await bringBack();
      if (isCut) for (const node of followers) await cluster.mend(leader, node);
    },
  };
}

/** Returns what the steps have seen while the follower was paused, and in the ISR of the topic. */
export async function whilePaused<Seen>(
  context: CaseContext,
  follower: number,
  topic: string,
  steps: () => Promise<Seen>,
): Promise<Seen> {
  await context.cluster.pause(follower);
  try {
    const seen = await steps();
    await requireInSync(context, topic, [follower]);
    return seen;
  } finally {
    await context.cluster.resume(follower);
  }
}

/** Makes the case untestable unless these followers are in the ISR. */
export async function requireInSync(
  { client }: CaseContext,
  topic: string,
  followers: readonly number[],
): Promise<void> {
  const { isr } = await partitionState(client, topic);
  if (!followers.every((node) => isr.includes(node)))
    untestable('declined', 'a follower that was held back left the ISR too early');
}

/** Cuts the links to the followers if they carry only replication. Returns whether they are cut now. */
export async function tryCuts(
  context: CaseContext,
  leader: number,
  followers: readonly number[],
): Promise<boolean> {
  if (!context.offers('partition') || context.cluster.linksCarryMetadata) return false;
  try {
    await cutAndProve(context, leader, followers);
    return true;
  } catch (error) {
    const isMisplaced = hasCause(error, 'declined') && !context.client.preconditions.again;
    if (isMisplaced || hasCause(error, 'capability')) return false;
    throw error;
  }
}

/**
 * Makes sure that cutting a link between brokers has an effect, for a case that cuts links itself. It leaves
 * no link cut.
 */
export async function requireEffectiveCuts(context: CaseContext): Promise<void> {
  const [leader, follower] = context.cluster.nodes as [number, number];
  await cutAndProve(context, leader, [follower]);
  await context.cluster.mend(leader, follower);
}

/**
 * Cuts the links from the leader to the followers, and checks on a new topic that a write with acks=all no
 * longer succeeds. If it does, the cuts have no effect, and the case is untestable.
 */
export async function cutAndProve(
  { client, cluster, topicName }: CaseContext,
  leader: number,
  followers: readonly number[],
): Promise<void> {
  const [topic, replicas] = [topicName('cut'), [leader, ...followers]];
  await client.createTopic(topic, { replicas });
  await untilInSync(client, topic, replicas);
  await client.store(topic, 0, await oneRecordBatch(client));
  for (const node of followers) await cluster.cut(leader, node);
  const { errorCode } = await client.produce(topic, 0, await oneRecordBatch(client), {
    timeoutMs: replicationMs,
  });
  if (errorCode !== NONE) return;
  for (const node of followers) await cluster.mend(leader, node);
  untestable(
    'capability',
    'links: a write with acks=all succeeds although the link to a follower is cut. Brokers must reach each other ' +
      'only at the ports in KTCK_NODES_… or KTCK_ADVERTISED_PORT_…',
  );
}
