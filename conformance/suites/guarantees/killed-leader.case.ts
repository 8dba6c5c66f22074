import { DUPLICATE_SEQUENCE_NUMBER, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { preparation } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import {
  Partition,
  partitionApis,
  producedPartition,
  withoutError,
} from '../../testkit/cluster/partition-requests.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { IdempotentProducer, noProducerId } from '../../testkit/producers/idempotent-producer.ts';
import { producerIdFrom } from '../../testkit/producers/producer-ids.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

/** Whether the leader stores a retried batch only once, before any fault. If not, it reports that failure. */
async function recognisesRetries(
  { client, cluster, expect }: CaseContext,
  partition: Partition,
): Promise<boolean> {
  const producer = new IdempotentProducer(
    client,
    partition.topic,
    await producerIdFrom(partition.brokers, cluster.nodes[0]!),
  );
  const request = partition.produceRequest(producer.nextBatch([await partition.recordOf('retried')]));
  const first = withoutError(producedPartition(await partition.deliver(request)));
  const retry = producedPartition(await partition.deliver(request));
  if (!first || retry?.errorCode === DUPLICATE_SEQUENCE_NUMBER) return true;
  if (retry?.errorCode !== NONE)
    return expect.undeclared('IDM-001', retry?.errorCode, 'error code of a retry').isError('NONE').passed;
  return expect
    .undeclared('IDM-001', retry.baseOffset, 'base offset of a retry', { consequence: 'records' })
    .atMost(first.baseOffset).passed;
}

export default defineCase({
  id: 'guarantees/killed-leader',
  why: 'Producers and consumers must be able to continue at a new leader, without lost or duplicate records.',
  checks: ['GUA-013', 'GUA-014', 'GUA-015', 'GUA-020', 'GUA-021', 'GUA-022'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  destructive: true,
  sharesFaults: true,
  minEvidence: { elections: 1 },

  async run(context) {
    // Kill the leader while a batch of an idempotent producer is in flight. The new leader must have every
    // record that was acknowledged or read, recognize each retried batch, and accept the next one.
    const { client, cluster, expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    await createDurableTopic(brokers, partition.topic);
    const traffic = await Traffic.begin(partition);
    const hasProducerIds = context.canCheck({ InitProducerId: 0 }, 'GUA-020', 'GUA-021');
    const producer = new IdempotentProducer(
      client,
      partition.topic,
      hasProducerIds ? await producerIdFrom(brokers, cluster.nodes[0]!) : noProducerId,
    );
    const values: string[] = [];
    const batches: Uint8Array[] = [];
    const nextBatch = async (): Promise<Uint8Array> => {
      values.push(`sequence-${values.length}`);
      batches.push(producer.nextBatch([await partition.recordOf(values.at(-1)!)]));
      return batches.at(-1)!;
    };
    const deliver = async (batch: Uint8Array): Promise<number> => {
      const errorCode = errorCodeOf('Produce', await partition.deliver(partition.produceRequest(batch)));
      return errorCode === DUPLICATE_SEQUENCE_NUMBER ? NONE : errorCode;
    };
    const latest = async (): Promise<bigint | undefined> => {
      const row = await partition.atLeader(async (leader) =>
        withoutError(await partition.listLatest(leader)),
      );
      return row?.offset;
    };

    for (let count = 0; count < 4; count++) mustSucceed('Produce', await deliver(await nextBatch()));
    const isIdempotent = hasProducerIds && (await recognisesRetries(context, partition));
    const latestBefore = await brokers.waitFor(preparation('the latest offset'), latest);
    // The producer never learns what became of this batch.
    const unanswered = await client.connect(traffic.leader);
    await unanswered.send(...partition.produceRequest(await nextBatch()));
    const killed = await traffic.killLeader();

    const latestAfter = await brokers.afterFailover(latest);
    const record = latestAfter === undefined ? undefined : await brokers.afterFailover(traffic.tryWrite);
    expect('GUA-013', record, `record at a new leader after broker ${killed} was killed`)
      .holds((found) => found !== undefined, 'an acknowledged record')
      .orStop();
    evidence('elections');
    expect('GUA-022', latestAfter, 'latest offset that the new leader first returns').atLeast(latestBefore);

    if (isIdempotent) {
      for (const batch of batches)
        expect('GUA-020', await deliver(batch), 'error code of a batch that is sent again').isError('NONE');
      const next = await deliver(await nextBatch());
      expect('GUA-021', next, 'error code of the next batch').isError('NONE');
    }

    const log = await traffic.finalLog();
    expect('GUA-014', log, 'acknowledged records').containsRecords(traffic.acknowledged);
    expect('GUA-015', log, 'records that were read').containsRecords(traffic.read);
    if (!isIdempotent) return;
    const stored = [...log.values()].filter((value) => values.includes(value!));
    const newest = values.at(-1);
    const earlier = stored.filter((value) => value !== newest);
    expect('GUA-020', earlier, 'records of the idempotent producer', 'log').equals(values.slice(0, -1));
    expect('GUA-021', stored.at(-1), 'last record of the idempotent producer', 'records').equals(newest);
  },
});
