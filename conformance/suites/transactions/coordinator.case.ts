import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { listedPartitions, partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import { findCoordinator, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'transactions/coordinator',
  why: 'All requests for a transaction must reach the one broker that knows its state.',
  checks: ['TXN-001'],
  apis: { ...transactionApis, AddOffsetsToTxn: 0 },
  optionalConfig: { 'transaction.state.log.num.partitions': '5' },
  nodes: 2,
  minEvidence: { ids: 6 },

  async run({ client, cluster, expect, evidence, topicName }) {
    // The coordinator of an id must be the leader of its partition of __transaction_state. Another broker
    // refuses each request for that id with error code 16, NOT_COORDINATOR.
    const topic = topicName();
    await client.createTopic(topic);
    for (let i = 0; i < 6; i++) {
      const id = topicName(`id-${i}`);
      const found = await findCoordinator(client, id);
      const partitions = await listedPartitions(client, '__transaction_state');
      const wanted = partitionOfKey(id, partitions.length);
      const leader = partitions.find(({ partitionIndex }) => partitionIndex === wanted)?.leaderId;
      expect('TXN-001', found, `coordinator of an id in partition ${wanted}`, 'cluster-state').equals(leader);

      const other = cluster.nodes.find((node) => node !== found)!;
      const stray = new TransactionalProducer(client, id, { connection: await client.connect(other) });
      stray.take({ producerId: 1n, producerEpoch: 0 });
      const addOffsets = await stray.connection.call(
        'AddOffsetsToTxn',
        client.version('AddOffsetsToTxn', 3),
        {
          transactionalId: id,
          producerId: 1n,
          producerEpoch: 0,
          groupId: groupIdFor(id),
        },
      );
      const codes = {
        InitProducerId: (await stray.tryInit()).errorCode,
        AddPartitionsToTxn: await stray.tryAddOne(topic),
        AddOffsetsToTxn: addOffsets.errorCode,
        EndTxn: (await stray.tryEnd(true)).errorCode,
      };
      await stray.connection.close();
      const refused = { InitProducerId: 16, AddPartitionsToTxn: 16, AddOffsetsToTxn: 16, EndTxn: 16 };
      expect('TXN-001', codes, 'error codes of the other broker').equals(refused);
      evidence('ids');
    }
  },
});
