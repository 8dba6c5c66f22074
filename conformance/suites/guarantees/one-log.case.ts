import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

const partitions = 3;

export default defineCase({
  id: 'guarantees/one-log',
  why: 'A record must reach the one log of its partition, whichever broker the producer queries or sends it to.',
  checks: ['GUA-003', 'GUA-004'],
  nodes: 3,
  apis: partitionApis,

  async run(context) {
    const { cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic, { partitions });

    for (let index = 0; index < partitions; index++) {
      const partition = new Partition(brokers, topic, index);
      const traffic = new Traffic(partition);
      for (const node of cluster.nodes) {
        const record = await brokers.eventually(async () => {
          const named = await partition.led(node);
          return named && (await traffic.writeAt(named.leader));
        });
        expect('GUA-003', record, `record at the leader that broker ${node} names for partition ${index}`)
          .holds((found) => found !== undefined, 'an acknowledged record')
          .orStop();
      }

      await traffic.write();
      for (const node of brokers.others(traffic.leader))
        for (const acks of [1, -1]) await traffic.writeAt(node, { acks });
      const log = await traffic.finalLog();
      expect('GUA-004', log, 'acknowledged records at the leader').containsRecords(traffic.acknowledged);
    }
  },
});
