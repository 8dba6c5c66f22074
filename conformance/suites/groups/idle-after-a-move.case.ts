import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { writeBeside } from '../../driver/client/stuck-coordinator.ts';
import { unexpected } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { preparation } from '../../driver/waits.ts';
import { electingApis, longLagSettings } from '../../testkit/admin/move-leader.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { listedPartitions, partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { commitRequest, offsetFetchRequest, topicsToCommit } from '../../testkit/groups/commits.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import type { Api, Request } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

type Context = CaseContext<'GUA-096'>;

const offsetsTopic = '__consumer_offsets';
/** The race needs real threads, so a simulation moves only there and back. */
const moves = { real: 20, virtual: 2 };
/** These delays only make the race likely. No verdict depends on them. */
const replicationMs = 200;
const loadingMs = 60;

/** One group id for each partition of the offsets topic. */
function groupsOf(prefix: string, partitions: number): string[] {
  const groups = new Map<number, string>();
  for (let number = 0; groups.size < partitions; number++)
    groups.set(partitionOfKey(`${prefix}-${number}`, partitions), `${prefix}-${number}`);
  return [...groups.values()];
}

/** Makes the node the preferred leader of all partitions of the offsets topic. */
async function prefer(
  { client, cluster, untestable }: Context,
  node: number,
  indexes: number[],
): Promise<void> {
  const replicas = [...new Set([node, ...cluster.nodes])];
  const partitions = indexes.map((partitionIndex) => ({ partitionIndex, replicas }));
  const body = { timeoutMs: 30_000, topics: [{ name: offsetsTopic, partitions }] };
  const { responses } = await client.call('AlterPartitionReassignments', 0, body);
  if (onlyPartition(responses)?.errorCode !== NONE)
    untestable(`the subject does not reassign ${offsetsTopic}`);
}

/** Sends a commit of each group, and returns the connections on which they wait. */
async function sendCommits(context: Context, groups: readonly string[], node: number): Promise<Connection[]> {
  const connections: Connection[] = [];
  for (const groupId of groups) {
    const [api, version, body] = commitRequest(context, groupId, topicsToCommit(context.topicName(), 0, 1n));
    const connection = await context.client.connect(node);
    await connection.send(api, version, body as Tree);
    connections.push(connection);
  }
  return connections;
}

/**
 * Moves all groups while a paused follower keeps their commits unreplicated. The follower resumes while the
 * new coordinator loads the groups.
 */
async function moveGroups(
  context: Context,
  groups: readonly string[],
  from: number,
  to: number,
): Promise<void> {
  const { client, cluster, random } = context;
  const follower = cluster.nodes[2]!;
  const partitions = [...groups.keys()];
  const election = { topicPartitions: [{ topic: offsetsTopic, partitions }], timeoutMs: 30_000 };
  await prefer(context, to, partitions);

  await cluster.pause(follower);
  const waiting = await sendCommits(context, groups, from);
  await client.sleep(replicationMs);
  await client.call('ElectLeaders', election);
  await client.sleep(random(loadingMs));
  await cluster.resume(follower);

  const leadsAll = async (): Promise<boolean> => {
    await client.call('ElectLeaders', election);
    return (await listedPartitions(client, offsetsTopic)).every(({ leaderId }) => leaderId === to);
  };
  await client.waitFor(preparation(`the election of broker ${to}`), leadsAll, Boolean);
  for (const connection of waiting) await connection.close();
}

/** Unlike `call`, `send` does not work around the bug that this case shows. */
async function errorOf<Name extends Api>(
  coordinator: Connection,
  [api, version, body]: Request<Name>,
): Promise<unknown> {
  await coordinator.send(api, version, body as Tree);
  const reply = await coordinator.receive();
  return reply.kind === 'answer' ? reply.body.errorCode : unexpected('no-answer', `${api} was not answered`);
}

/**
 * Ends the case if the coordinator does not serve the group. The failure gets the key `until-next-write` if a
 * write to the same partition of the offsets topic makes it serve the group.
 */
async function expectServed(context: Context, coordinator: Connection, groupId: string): Promise<void> {
  const { client, expect, topicName } = context;
  const request = offsetFetchRequest(context, groupId, topicName(), [0]);
  let nowMs = (await client.now()).monotonicMs;
  const fetch = async (): Promise<unknown> => {
    const errorCode = await errorOf(coordinator, request);
    nowMs = (await client.now()).monotonicMs;
    return errorCode;
  };
  // Each refusal may take seconds, so the time of the requests counts.
  const limits = { intervalMs: 0, pause: () => client.sleep(100), spentMs: () => nowMs };
  const errorCode = await client.within(thresholds.recoveryMs, fetch, (code) => code === NONE, limits);
  const after = context.recentExchanges();

  if (errorCode !== NONE) await errorOf(coordinator, writeBeside(groupId));
  const neededWrite = errorCode !== NONE && (await fetch()) === NONE;
  const meaning = { after, ...(neededWrite && { key: 'until-next-write' }) };
  expect('GUA-096', errorCode, 'error code of OffsetFetch at the new coordinator', meaning)
    .isError('NONE')
    .orStop();
}

export default defineCase({
  id: 'groups/idle-after-a-move',
  why: 'A consumer cannot start until it has its offsets, so no commit comes that could wake a new coordinator.',
  checks: ['GUA-096'],
  apis: { ...offsetApis, ...electingApis, OffsetFetch: 7, JoinGroup: 4 },
  nodes: 3,
  needs: ['pause'],
  config: {
    ...longLagSettings,
    'auto.leader.rebalance.enable': 'false',
    'offsets.topic.num.partitions': '50',
    'replica.fetch.backoff.ms': '10',
    'replica.fetch.wait.max.ms': '50',
  },
  destructive: true,

  async run(context) {
    // Move all partitions of the offsets topic between two brokers, again and again, while commits are still
    // being replicated. The new coordinator must answer OffsetFetch for each group, although no further write
    // arrives.
    const { client, cluster, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await storeOffsets(client, topic, [{ topic, offset: 0n }]);
    const groups = groupsOf(topic, (await listedPartitions(client, offsetsTopic)).length);
    if (groups.length === 0) untestable(`the subject has no topic ${offsetsTopic}`);

    for (let move = 0; move < moves[client.clock]; move++) {
      const next = cluster.nodes[(move + 1) % 2]!;
      await moveGroups(context, groups, cluster.nodes[move % 2]!, next);

      const coordinator = await client.connect(next);
      for (const groupId of groups) {
        if ((await client.coordinatorOf('group', groupId)) !== next)
          untestable(`the leaders of ${offsetsTopic} are not the coordinators`);
        await expectServed(context, coordinator, groupId);
      }
    }
  },
});
