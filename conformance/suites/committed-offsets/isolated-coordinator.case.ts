import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { isolateCoordinator } from '../../testkit/cluster/isolated-coordinator.ts';
import { requireSingleCuts } from '../../testkit/cluster/lagging-follower.ts';
import { findGroup, type Group, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import type { ResponseOf } from '../../wire/messages.ts';

/** Long enough for a coordinator that does not wait for its followers to answer. */
const watchMs = 500;
/** Several times the default of offsets.commit.timeout.ms. */
const refusalMs = 30_000;
const mostGroups = 50;
const stored = 10n;

export default defineCase({
  id: 'committed-offsets/isolated-coordinator',
  why: 'A coordinator that reaches no other broker cannot replicate anything, so it must confirm nothing.',
  checks: ['GOF-018'],
  nodes: 3,
  needs: ['isolate'],
  apis: { ...groupApis, ...offsetApis },
  optionalConfig: { 'offsets.topic.replication.factor': '3', 'replica.lag.time.max.ms': '300000' },
  destructive: true,

  async run(context) {
    // Cut a group coordinator off from its followers. It must not confirm a SyncGroup or an OffsetCommit, nor
    // return the new offset. If it does, `isolation.judged` first makes sure that it had a follower to wait
    // for.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const joining = await findGroup(context, 'joining');
    const leader = await joining.member({ sessionTimeoutMs: 60_000 });
    await leader.mustJoin();
    const node = await client.coordinatorOf('group', joining.id);
    const group = await groupAt(context, node);
    await storeOffsets(client, group.id, [{ topic, offset: stored }]);
    await requireSingleCuts(context);
    const [first, second, reading] = [
      await client.connect(node),
      await client.connect(node),
      await client.connect(node),
    ];

    const isolation = await isolateCoordinator(context, node, '__consumer_offsets');
    const expectUnconfirmed = async (isConfirmed: boolean, what: string): Promise<void> => {
      expect('GOF-018.1', await isolation.judged(isConfirmed), what)
        .equals(false)
        .orStop();
    };
    await sendCommit(context, first, group, topic, stored + 1n);
    await sendCommit(context, second, group, topic, stored + 2n);
    await leader.sendSync({ [leader.id]: encodeText('all') });

    const synced = await leader.poll(watchMs);
    await expectUnconfirmed(synced?.errorCode === NONE, 'the SyncGroup of a leader has succeeded');
    const offset = await offsetAt(context, reading, group, topic);
    await expectUnconfirmed(offset > stored, 'OffsetFetch returns an offset that no follower has');
    const reply = await first.receive(refusalMs);
    const { topics } = expectResponse<'OffsetCommit'>(expect, 'GOF-018', reply, 'reply to OffsetCommit');
    const errorCode = topics[0]?.partitions[0]?.errorCode;
    await expectUnconfirmed(errorCode === NONE, 'OffsetCommit has succeeded');
    expect('GOF-018.2', errorCode, 'error code of OffsetCommit').isOneOfErrors([
      'COORDINATOR_NOT_AVAILABLE',
      'REQUEST_TIMED_OUT',
      'NOT_COORDINATOR',
    ]);
    await isolation.end();
  },
});

/** Finds a new group whose coordinator is this broker. */
async function groupAt(context: CaseContext, node: number): Promise<Group> {
  for (let count = 0; count < mostGroups; count++) {
    const group = await findGroup(context, `committing-${count}`);
    if ((await context.client.coordinatorOf('group', group.id)) === node) return group;
  }
  return context.untestable(`broker ${node} coordinates no second group`);
}

async function sendCommit(
  { client }: CaseContext,
  connection: Connection,
  { id: groupId }: Group,
  topic: string,
  committedOffset: bigint,
): Promise<void> {
  const topics = [
    { name: topic, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] },
  ];
  const body = { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics };
  await connection.send('OffsetCommit', client.version('OffsetCommit', 9), body);
}

/** Returns the offset that this broker gives, or −1 if it gives none in time. */
async function offsetAt(
  { client }: CaseContext,
  connection: Connection,
  { id: groupId }: Group,
  topic: string,
): Promise<bigint> {
  const body = { groupId, topics: [{ name: topic, partitionIndexes: [0] }] };
  await connection.send('OffsetFetch', client.version('OffsetFetch', 7), body);
  const reply = await connection.receive(watchMs);
  if (reply.kind !== 'answer') return -1n;
  return (reply.body as ResponseOf<'OffsetFetch'>).topics?.[0]?.partitions[0]?.committedOffset ?? -1n;
}
