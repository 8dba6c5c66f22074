import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { preparation } from '../../driver/waits.ts';
import { chooseRoles, whilePaused, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { deleteAtLeader, untilLogStart } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic, storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { fetchAsFollower } from '../../testkit/peers/follower-fetch.ts';
import { type JoinedBroker, joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'isr/waiting-deletion',
  why: 'DeleteRecords waits for the slowest follower, and no longer.',
  checks: ['DRC-004', 'DRC-007', 'DRC-008'],
  controllers: 1,
  apis: { Fetch: 15, DeleteRecords: 0 },
  config: fakeBrokerConfig,

  async run(context) {
    // Two fake followers report their log start offsets in Fetch requests. DeleteRecords must wait until both
    // have reached its offset, or the slow one is fenced, and must never delete above the high watermark.
    const { client, cluster, expect, topicName } = context;
    const [node, topic] = [cluster.nodes[0]!, topicName()];
    const quick = await joinCluster(context);
    const slow = await joinCluster(context);
    await createOnBrokers(context, topic, [node, quick.id, slow.id]);
    await storeAtLeader(client, topic, 5);
    const reportStart = async (follower: JoinedBroker, logStartOffset: bigint) =>
      await fetchAsFollower(context, follower, { node, topic, offset: 5n, logStartOffset });
    for (const follower of [quick, slow]) await reportStart(follower, 0n);

    const other = topicName('other');
    await createOnBrokers(context, other, [node, quick.id]);
    await storeAtLeader(client, other, 5);
    const reportOtherStart = async (logStartOffset: bigint) =>
      await fetchAsFollower(context, quick, { node, topic: other, offset: 5n, logStartOffset });
    await reportOtherStart(0n);

    const connection = await client.connect(node);
    const topics = [topic, other].map((name) => ({ name, partitions: [{ partitionIndex: 0, offset: 3n }] }));
    await connection.send('DeleteRecords', client.version('DeleteRecords'), { topics, timeoutMs: 600_000 });
    const moved = preparation('the new log start offset at the leader');
    await client.waitFor(
      moved,
      async () => await reportStart(quick, 0n),
      ({ logStartOffset }) => logStartOffset === 3n,
    );
    await client.waitFor(
      moved,
      async () => await reportOtherStart(0n),
      ({ logStartOffset }) => logStartOffset === 3n,
    );
    await reportOtherStart(3n);
    await reportStart(quick, 3n);
    await reportStart(slow, 2n);
    const early = await deleteAtLeader(client, topic, 3n, 100);
    expect('DRC-008', early.errorCode, 'error code while one follower has log start offset 2').isError(
      'REQUEST_TIMED_OUT',
    );
    const lower = await deleteAtLeader(client, topic, 2n);
    expect('DRC-007.1', lower, 'response for offset 2').equals({ errorCode: NONE, lowWatermark: 2n });

    await reportStart(slow, 3n);
    const reply = await connection.receive();
    expect('DRC-007.2', reply, 'response to the waiting request when all followers start at offset 3')
      .isAnswer()
      .orStop();
    const results = asList(reply.kind === 'answer' ? reply.body.topics : [])
      .flatMap(({ partitions }) => asList(partitions))
      .map(({ errorCode, lowWatermark }) => [errorCode, lowWatermark]);
    expect('DRC-007.2', results, 'error codes and low watermarks', ['error']).equals([
      [NONE, 3n],
      [NONE, 3n],
    ]);

    // The high watermark stays at 5.
    await storeAtLeader(client, topic, 2);
    const above = await invalidRequest('DRC-004', 'DeleteRecords', deleteAtLeader(client, topic, 6n, 100));
    expect('DRC-004', above.errorCode, 'error code for a record that is not committed').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    await deleteAtLeader(client, topic, -1n, 100);
    const { logStartOffset: start } = await reportStart(quick, 5n);
    expect('DRC-004.2', start, 'log start offset after offset −1').atMost(5n);
    expect('DRC-008', start, 'log start offset after the timeout').equals(5n);

    const alone = topicName('alone');
    await createOnBrokers(context, alone, [node]);
    await client.store(alone, 0, batch(records(5, await wallClock(client))));
    const offsets = { [topic]: 5n, [alone]: 5n, [other]: 6n };
    const all = await connection.call('DeleteRecords', {
      topics: Object.entries(offsets).map(([name, offset]) => ({
        name,
        partitions: [{ partitionIndex: 0, offset }],
      })),
      timeoutMs: 100,
    });
    const codeOf = (name: string) => all.topics.find((one) => one.name === name)?.partitions[0]?.errorCode;
    expect('DRC-008', codeOf(topic), 'error code of the partition with a slow follower').isError(
      'REQUEST_TIMED_OUT',
    );
    expect('DRC-007.1', codeOf(alone), 'error code of the partition without followers').isError('NONE');
    expect('DRC-004', codeOf(other), 'error code of the partition with too high an offset').isError(
      'OFFSET_OUT_OF_RANGE',
    );

    await slow.leave();
    const without = await client.eventually(
      async () => await deleteAtLeader(client, topic, 5n, 100),
      ({ errorCode }) => errorCode === NONE,
      { onlyFor: 'DRC-007' },
    );
    expect('DRC-007.1', without, 'response when the slow follower is fenced').equals({
      errorCode: NONE,
      lowWatermark: 5n,
    });
  },

  fallback: {
    ...withPausedFollower,
    checks: ['DRC-007'],
    apis: { Fetch: 5, DeleteRecords: 0 },

    async run(context) {
      const { client, expect } = context;
      const [leader, , paused] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, { count: 5 });
      const connection = await client.connect(leader);
      const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset: 3n }] }];
      await whilePaused(context, paused, topic, async () => {
        await connection.send('DeleteRecords', client.version('DeleteRecords'), {
          topics,
          timeoutMs: 600_000,
        });
        await untilLogStart(client, topic, 3n);
      });
      const reply = await connection.receive(patienceMs);
      const body = expectResponse<'DeleteRecords'>(
        expect,
        'DRC-007',
        reply,
        'reply when the last follower runs again',
      );
      const { errorCode, lowWatermark } = body.topics[0]?.partitions[0] ?? {};
      expect('DRC-007.2', [errorCode, lowWatermark], 'error code and low watermark', ['error']).equals([
        NONE,
        3n,
      ]);
    },
  },
});
