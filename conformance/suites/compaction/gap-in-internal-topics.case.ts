import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { listDirectory, readSegments } from '../../testkit/files/partition-directory.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { openProducer, retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';
import { lastOffset } from '../../wire/batch.ts';

const internalPartition = /^(__consumer_offsets|__transaction_state)-(\d+)$/;
const gap = 3n;

export default defineCase({
  id: 'compaction/gap-in-internal-topics',
  why: 'A coordinator that reads its partition up to the log end offset never finishes if no batch ends there.',
  checks: ['GOF-001', 'TXN-011'],
  apis: { ...offsetApis, ...transactionApis },
  needs: ['dataDir', 'restart', 'kill'],
  destructive: true,
  minEvidence: { gaps: 2 },

  async run(context) {
    // Commit an offset and open a transaction. Kill the broker, and add an empty segment a few offsets after
    // the last batch of each internal partition. Both coordinators must still load their state.
    const { client, cluster, expect, evidence, topicName } = context;
    const producer = await openProducer(context);
    const node = await client.coordinatorOf('transaction', producer.transactionalId);
    const { key: group } = await Coordinator.on(node, new Brokers(context), 'group', topicName, 'group');
    const topic = topicName();
    await client.createTopic(topic);
    await storeOffsets(client, group, [{ topic, offset: 5n }]);
    await producer.add(topic);

    // The files look like this after the cleaner has removed the last batch, and a crash has emptied the
    // active segment.
    await cluster.restart(node, 'kill', async (disk) => {
      for (const directory of await listDirectory(disk, '')) {
        const [, name, partition] = internalPartition.exec(directory) ?? [];
        const last =
          name && (await readSegments(disk, name, Number(partition))).at(-1)?.stream.batches.at(-1);
        if (!last) continue;
        const base = String(lastOffset(last) + 1n + gap).padStart(20, '0');
        await disk.write(`${directory}/${base}.log`, new Uint8Array(0));
        evidence('gaps');
      }
    });

    const { committedOffset } = await fetchStableOffset(client, group, topic);
    expect('GOF-001', committedOffset, 'committed offset before the gap').equals(5n);
    const { errorCode } = await retryUntilFinal(
      client,
      async () => await producer.followCoordinator().tryEnd(true),
    );
    expect('TXN-011', errorCode, 'error code of EndTxn for the transaction before the gap').isError('NONE');
  },
});
