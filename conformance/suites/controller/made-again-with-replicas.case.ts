import { defineCase } from '../../case.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, deleteTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { recordsOf, type StoredRecord, Traffic } from '../../testkit/records/traffic.ts';

const partitionCount = 3;
/**
 * The records in each partition of the deleted topic: more than the new one gets before its leader is killed.
 */
const oldRecords = 6;
const oldValue = 'deleted';

export default defineCase({
  id: 'controller/made-again-with-replicas',
  why: 'Every replica has to remove a deleted topic. One that keeps it serves its records as soon as it leads.',
  checks: ['TOP-023'],
  nodes: 3,
  needs: ['kill'],
  apis: { ...partitionApis, DeleteTopics: 0 },
  destructive: true,

  async run(context) {
    // Fill a replicated topic, delete it, and create it again. No old record may appear: neither at once, nor
    // after new writes, nor when a follower takes over from a killed leader.
    const { client, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const partitions = Array.from({ length: partitionCount }, (_, at) => new Partition(brokers, topic, at));
    await createDurableTopic(brokers, topic, { partitions: partitionCount });
    for (const partition of partitions)
      for (let count = 0; count < oldRecords; count++)
        await partition.deliver(partition.produceRequest(await partition.batchOf(oldValue)));
    await deleteTopic(brokers, topic);
    await waitForDeletion(client, topic);

    await createDurableTopic(brokers, topic, { partitions: partitionCount });
    const expectNoOldRecords = (log: readonly StoredRecord[], { index }: Partition, when: string): void => {
      const old = log.filter(({ value }) => value === oldValue).map(({ offset }) => offset);
      const what = `offsets of partition ${index} with records of the deleted topic ${when}`;
      expect('TOP-023.1', old, what, { consequence: 'records' }).equals([]).orStop();
    };
    for (const partition of partitions) {
      const row = await partition.atLeader(async (leader) => await partition.fetch(leader, 0n));
      expectNoOldRecords(recordsOf(row), partition, 'before the first write');
    }

    const traffics = partitions.map((partition) => new Traffic(partition));
    const writeAndRead = async (when: string): Promise<void> => {
      for (const [at, traffic] of traffics.entries()) {
        const log = [...(await traffic.finalLog())].map(([offset, value]) => ({ offset, value }));
        expectNoOldRecords(log, partitions[at]!, when);
      }
    };
    await writeAndRead('before a fault');
    await brokers.kill((await partitions[0]!.untilLed()).leader);
    await writeAndRead('after a leader was killed');
  },
});
