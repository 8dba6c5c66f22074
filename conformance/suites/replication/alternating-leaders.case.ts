import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { electingApis, moveLeader, steadyReplicas } from '../../testkit/admin/move-leader.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { readUpTo, untilInSync, valuesOf } from '../../testkit/cluster/replicas.ts';
import { openFailoverProducer } from '../../testkit/producers/failover-producer.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { classic } from '../../testkit/producers/transactional-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { expectLeader } from '../../testkit/records/derived-state.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';

/** Two batches fit into a segment, so that the logs differ inside one segment and by whole ones. */
const segmentBytes = 800;
const recordOf = (value: string, timestamp: bigint) => [{ key: 'k'.repeat(250), value, timestamp }];

/** Begins a transaction at this coordinator, and returns a function that stores its first batch without waiting for a follower. */
async function transactionAt(context: CaseContext, node: number, topic: string, timestamp: bigint) {
  const { client, topicName, untestable } = context;
  const coordinator = await Coordinator.on(node, new Brokers(context), 'transaction', topicName, 'lost');
  if ((await coordinator.node()) !== node) untestable(`broker ${node} coordinates no transactions`);
  const producer = await openFailoverProducer(coordinator);
  await producer.add(topic);
  const { producerId, producerEpoch, transactionalId } = producer;
  const bytes = batch(recordOf('lost', timestamp), {
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
  });
  const version = client.version('Produce', classic.Produce);
  return async () => await client.store(topic, 0, bytes, { acks: 1, transactionalId, version });
}

export default defineCase({
  id: 'replication/alternating-leaders',
  why: 'Two replicas that alternated as leader while disconnected each have epochs that the other lacks, and their logs must still converge.',
  checks: ['REP-001', 'REP-027'],
  nodes: 3,
  needs: ['links'],
  apis: {
    ...electingApis,
    ...transactionApis,
    Fetch: 11,
    ListOffsets: 4,
    OffsetForLeaderEpoch: 2,
    DescribeProducers: 0,
  },
  optionalConfig: steadyReplicas,
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    // The controller of ZooKeeper mode is the first node, and must reach both replicas.
    const [third, first, second] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '1', 'index.interval.bytes': '1' };
    await createInSeveralSegments(context, topic, segmentBytes, { replicas: [first, second], configs });
    const now = await wallClock(client);
    const producer = await IdempotentProducer.open(client, topic);
    await client.store(topic, 0, producer.nextBatch(recordOf('both', now)));
    await untilInSync(client, topic, [first, second]);
    const storeTransactional = await transactionAt(context, third, topic, now + 9_000n);
    const store = async (bytes: Uint8Array) => await client.store(topic, 0, bytes, { acks: 1 });

    await cluster.cut(first, second);
    await cluster.cut(second, first);
    await store(producer.nextBatch(recordOf('lost', now + 8_000n)));
    await storeTransactional();
    await moveLeader(context, topic, second);
    for (const at of [1n, 2n, 3n]) await store(batch(recordOf(`kept${at}`, now + at)));
    await moveLeader(context, topic, first);
    for (const at of [1n, 2n]) await store(batch(recordOf('lost', now + 7_000n + at)));
    await moveLeader(context, topic, second);
    await store(batch(recordOf('kept4', now + 4n)));
    await cluster.mend(first, second);
    await cluster.mend(second, first);

    const last = await client.produce(topic, 0, batch(recordOf('last', now + 5n)), { timeoutMs: 25_000 });
    expect('REP-001', [last.errorCode, last.baseOffset], 'error code and offset of the next record', [
      'error',
    ])
      .equals([NONE, 5n])
      .orStop();
    const log = await readUpTo(client, topic, 6n);
    const connection = await client.connect(first);
    const read = valuesOf(await readUpTo(client, topic, 6n, { connection }));
    expect('REP-001', read, 'records of the follower', 'records')
      .equals(['both', 'kept1', 'kept2', 'kept3', 'kept4', 'last'])
      .orStop();

    await moveLeader(context, topic, first);
    await untilServed(client, topic);
    await expectLeader(context, 'REP-027', { topic, log, connection, what: 'after the truncation' });
  },
});
