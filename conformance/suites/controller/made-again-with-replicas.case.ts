import { defineCase } from '../../case.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic, deleteTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

const partitionCount = 3;
/** More than the new topic gets before its leader is killed. */
const oldRecords = 6;
const oldValue = 'deleted';

export default defineCase({
  id: 'controller/made-again-with-replicas',
  why: 'Every replica has to remove a deleted topic. One that keeps it serves its records as soon as it leads.',
  checks: ['TOP-023'],
  nodes: 3,
  needs: ['crash'],
  apis: { ...partitionApis, DeleteTopics: 0 },
  destructive: true,

  async run(context) {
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
    const traffics = partitions.map((partition) => new Traffic(partition));
    const expectNoOldRecords = async (when: string): Promise<void> => {
      for (const [at, traffic] of traffics.entries()) {
        const old = [...(await traffic.finalLog())].filter(([, value]) => value === oldValue);
        const what = `offsets of partition ${at} with records of the deleted topic ${when}`;
        expect(
          'TOP-023.1',
          old.map(([offset]) => offset),
          what,
          { consequence: 'records' },
        )
          .equals([])
          .orStop();
      }
    };
    await expectNoOldRecords('before a fault');

    await brokers.kill((await partitions[0]!.untilLed()).leader);
    await expectNoOldRecords('after a leader was killed');
  },
});
