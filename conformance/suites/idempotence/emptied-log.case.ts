import { type CaseContext, defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { expectAppended } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const twoDaysMs = 172_800_000n;

/** The producer ids that DescribeProducers returns for partition 0. */
async function producersOf({ client }: CaseContext, name: string): Promise<readonly unknown[]> {
  const body = await client.call('DescribeProducers', 0, { topics: [{ name, partitionIndexes: [0] }] });
  const [topic] = body.topics;
  const [partition] = topic!.partitions;
  return partition!.activeProducers.map(({ producerId }) => producerId);
}

export default defineCase({
  id: 'idempotence/emptied-log',
  why: 'A restart is the time to drop the state of producers whose records were deleted or are old.',
  checks: ['IDM-020', 'IDM-007', 'IDM-009'],
  needs: ['restart'],
  since: '2.8',
  apis: { InitProducerId: 0, DeleteRecords: 0, DescribeProducers: 0 },
  destructive: true,
  sharesFaults: true,
  minEvidence: { appended: 1 },

  async run(context) {
    // Three producers write to a topic each: one is emptied, one keeps a record, and one has a record of two
    // days ago. After a restart only the producer of the kept record must be known.
    const { client, cluster, expect, topicName } = context;
    const [emptied, kept, old] = [topicName('emptied'), topicName('kept'), topicName('old')];
    const producers = new Map<string, IdempotentProducer>();
    for (const topic of [emptied, kept, old]) {
      await client.createTopic(topic);
      producers.set(topic, await IdempotentProducer.openManual(client, topic));
    }
    for (const topic of [emptied, kept]) {
      for (const sequence of [0, 1]) {
        const bytes = producers.get(topic)!.bytes(sequence);
        await client.store(topic, 0, bytes);
      }
    }
    const { newest, producerId } = producers.get(old)!;
    const ofOld = { producerId, producerEpoch: producers.get(old)!.epoch(0), baseSequence: 0 };
    const bytes = batch(records(1, newest - twoDaysMs), ofOld);
    await expectAppended(context, 'IDM-009', old, bytes, { what: 'a record of two days ago' });
    await deleteRecords(client, emptied, -1n);
    await deleteRecords(client, kept, 1n);
    const leaders = new Set<number>();
    for (const topic of [emptied, kept, old]) leaders.add(await client.leaderOf(topic));
    for (const leader of leaders) await cluster.restart(leader, 'clean');
    for (const topic of [emptied, kept, old]) await untilServed(client, topic);

    const known = await producersOf(context, kept);
    expect('IDM-007', known, 'producers of the partition with one record left').equals([
      producers.get(kept)!.producerId,
    ]);
    expect('IDM-020', await producersOf(context, emptied), 'producers of the emptied partition').equals([]);
    expect('IDM-009', await producersOf(context, old), 'producers of the partition with old records').equals(
      [],
    );
  },
});
