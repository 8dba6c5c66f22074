import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { electingApis, moveLeader } from '../../testkit/admin/move-leader.ts';
import { followerFetchMs, holdBack } from '../../testkit/cluster/held-followers.ts';
import { untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { markersApi, readCommitted } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';

export default defineCase({
  id: 'replication/truncated-abort',
  why: 'A replica that remembers an abort marker which it has removed makes consumers drop committed records.',
  checks: ['REP-027'],
  nodes: 3,
  needs: ['kill', 'pause'],
  apis: { ...markersApi, ...transactionApis, ...electingApis },
  optionalConfig: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,

  async run(context) {
    // Only the leader gets an abort marker, and is killed. It returns and truncates the marker, and the
    // producer commits. When that broker leads again, it must not report the transaction as aborted.
    const { client, cluster, expect, untestable } = context;
    const [old, ...others] = cluster.nodes as [number, number, number];
    const { topic } = await createReplicatedTopic(context, { count: 1 });
    const writer = await TxnWriter.open(context, topic, 'writer');
    const first = await writer.add(1);
    const connection = await client.connect(old);

    // An operator aborts the transaction, and only the leader gets the marker.
    const hold = await holdBack(context, topic, others);
    const topics = [{ name: topic, partitionIndexes: [0] }];
    const marker = {
      producerId: writer.id,
      producerEpoch: writer.epoch,
      transactionResult: false,
      coordinatorEpoch: 0,
      topics,
    };
    await connection.send('WriteTxnMarkers', client.version('WriteTxnMarkers', 1), { markers: [marker] });
    const { errorCode } = await client.within(
      followerFetchMs,
      async () => await client.fetch(topic, 0, first + 2n, { maxWaitMs: 0 }),
      (response) => response.errorCode === NONE,
    );
    if (errorCode !== NONE) untestable('the leader does not show that it has appended the marker');
    await hold.requireInSync();
    await hold.killLeader();
    await untilLeader(context, topic, others, 'ELE-001');
    if ((await storePlain(context, topic, 1)) !== first + 1n)
      untestable('the next leader does not go on at the offset of the marker');
    await hold.release();

    await cluster.start(old);
    await untilInSync(client, topic, cluster.nodes, 'REP-001');
    writer.followCoordinator();
    const end = (await writer.end(true)).baseOffset + 1n;
    await moveLeader(context, topic, old);
    await endsOnceStable(context, topic, end);
    const { offsets, aborted } = await readCommitted(context, topic, first);
    expect(
      'REP-027',
      [offsets[0], aborted],
      'first offset and aborted transactions after the commit',
      'other',
    ).equals([first, []]);
  },
});
