import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { chooseRoles } from '../../testkit/cluster/held-followers.ts';
import { deleteAtLeader, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'replication/restarted-log',
  why: 'A follower that was offline for a long time starts at the log start offset of its leader, and may be elected at once.',
  checks: ['REP-002', 'REP-011', 'REP-015'],
  controllers: 1,
  needs: ['listen'],
  // From this version on followers answer consumers.
  apis: { Fetch: 11 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower with two records, and moves its log start offset to 5.
    // The follower must drop its log, and begin an empty one at offset 5.
    const { client, expect, topicName } = context;
    const topic = topicName();
    const leader = await FakeLeader.of(context, topic);
    leader.epochs = [0, 0];
    await leader.untilCopied();
    leader.epochs = [0, 0, 0, 0, 0, 0, 0];
    leader.logStartOffset = 5n;
    const next = await leader.eventually(({ fetchOffset }) => fetchOffset !== 2n);
    expect('REP-002', next?.fetchOffset, 'next fetch offset').equals(5n);
    expect('REP-011', next?.lastFetchedEpoch, 'last fetched epoch without records').equals(-1);

    const { logStartOffset, highWatermark } = await client.fetch(topic, 0, 5n, { maxWaitMs: 0 });
    const known = [logStartOffset, highWatermark];
    expect('REP-015', known, 'log start offset and high watermark of the follower').equals([5n, 5n]);
  },

  // The follower is elected before it has copied any record.
  fallback: {
    checks: ['REP-002'],
    nodes: 3,
    needs: ['kill'],
    apis: { DeleteRecords: 0 },
    destructive: true,

    async run(context) {
      const { client, cluster, expect, topicName } = context;
      const [, leader, away] = await chooseRoles(context);
      const topic = topicName();
      await client.createTopic(topic, {
        replicas: [leader, away],
        optionalConfigs: { 'min.insync.replicas': '1' },
      });
      await client.store(topic, 0, await oneRecordBatch(client));
      await cluster.stop(away, 'kill');
      await untilInSync(client, topic, [leader]);
      await storeAtLeader(client, topic, 4);
      await client.waitFor(
        promised('DRC-007', 'a successful DeleteRecords'),
        async () => await deleteAtLeader(client, topic, 5n),
        ({ errorCode }) => errorCode === NONE,
      );

      await cluster.start(away);
      await untilInSync(client, topic, [leader, away], 'REP-002');
      await cluster.stop(leader, 'kill');
      await untilLeader(context, topic, [away], 'ELE-001');
      const { baseOffset } = await client.store(topic, 0, await oneRecordBatch(client));
      const { offset } = await client.listOffset(topic, 0, offsetSpec.earliest);
      expect(
        'REP-002',
        [offset, baseOffset],
        'log start offset and next offset of the former follower',
      ).equals([5n, 5n]);
    },
  },
});
