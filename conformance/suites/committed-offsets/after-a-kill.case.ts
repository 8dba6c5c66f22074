import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText } from '../../testkit/groups/classic-member.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

const retriable = ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR'];

/** The error code that one broker's OffsetFetch has for the group, in version 1 for its partition. */
async function groupError(client: Client, node: number, groupId: string, topic: string): Promise<unknown> {
  const version = client.version('OffsetFetch', 7);
  const asked = { groupId, topics: [{ name: topic, partitionIndexes: [0] }] };
  const connection = await client.connect(node);
  const answer = await connection.call('OffsetFetch', version, asked);
  await connection.close();
  if (version >= 2) return answer.errorCode;
  const [first] = answer.topics!;
  return (first?.partitions ?? [])[0]?.errorCode;
}

export default defineCase({
  id: 'committed-offsets/after-a-kill',
  why: 'Consumers resume from their committed offsets after their coordinator restarts.',
  checks: ['GOF-001', 'GRP-002', 'GRP-017'],
  apis: { ...groupApis, ...offsetApis },
  needs: ['restart', 'kill'],
  destructive: true,
  minEvidence: { restarts: 1 },

  async run(context) {
    // A member and a consumer without membership commit offsets, and their coordinators are killed. While a
    // coordinator loads, it returns only retriable errors. Then the last offsets are back, and the member
    // still has its generation and assignment.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    // First ask each broker about an unused group. One that is not its coordinator returns a retriable error.
    const earlyId = topicName('early');
    const early: unknown[] = [];
    for (const node of cluster.nodes) early.push(await groupError(client, node, earlyId, topic));
    const atCoordinator = await client.eventually(
      async () => await groupError(client, await client.coordinatorOf('group', earlyId), earlyId, topic),
      (code) => !coordinatorErrors.has(code),
    );
    for (const code of early) {
      // A broker may coordinate the group from its start, or forward the request.
      if (code === atCoordinator || code === NONE) continue;
      expect('GRP-002', code, 'OffsetFetch to a broker that does not coordinate the group', {
        api: 'OffsetFetch',
      }).isOneOfErrors(retriable);
    }

    const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
    const group = await findGroup(context);
    const [member] = await group.stable(times);
    for (let offset = 0n; offset < 40n; offset++) await member!.storeOffset(topic, offset);
    const simple = await findGroup(context, 'simple');
    const last = { topic, offset: 70n };
    await storeOffsets(client, simple.id, [{ topic, offset: 99n }, last]);

    const killed = await client.coordinatorOf('group', simple.id);
    const ofMember = await client.coordinatorOf('group', group.id);
    if (ofMember !== killed) await cluster.restart(ofMember, 'kill');
    await cluster.restart(killed, 'kill');
    const codes = new Set<unknown>();
    const read = async () =>
      codes.add(await groupError(client, await client.coordinatorOf('group', simple.id), simple.id, topic));
    await client.within(30_000, read, () => codes.has(NONE), { intervalMs: 50 });
    const found = await fetchStableOffset(client, simple.id, topic);
    const others = [...codes].filter((code) => code !== 0 && !coordinatorErrors.has(code));
    expect(
      'GRP-002',
      others,
      'error codes while the coordinator was loading, other than the retriable coordinator errors',
      { compares: 'error', isVacuous: [...codes].every((code) => code === NONE) },
    ).equals([]);
    expect('GOF-001', found.committedOffset, 'last offset of a simple consumer').equals(70n);

    const back = member!.followCoordinator();
    expect('GRP-017', await back.heartbeat(), 'Heartbeat of the member').isError('NONE');
    const { errorCode, assignment } = await back.sync();
    if (expect('GRP-017', errorCode, 'SyncGroup of the member').isError('NONE').passed)
      expect('GRP-017', decodeText(assignment), 'its assignment').equals('m0');
    const { committedOffset } = await fetchStableOffset(client, group.id, topic);
    expect('GOF-001', committedOffset, 'last offset of the member').equals(39n);
    evidence('restarts');
  },
});
