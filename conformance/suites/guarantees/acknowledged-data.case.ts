import { defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { createPartitions, untilPartitionCount } from '../../testkit/admin/create-partitions.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { records } from '../../testkit/records/batches.ts';

/**
 * Writes records, a new partition, a committed offset and two transactions, and restarts the brokers that
 * have them. It makes no check itself, because after every case ktck reads back all acknowledged data.
 */
export default defineCase({
  id: 'guarantees/acknowledged-data',
  why: 'A broker that keeps one kind of acknowledged data only in memory loses it at a restart.',
  checks: ['ACK-001', 'ACK-002', 'ACK-003', 'ACK-004', 'ACK-005'],
  needs: ['restart'],
  apis: { Produce: 3, Fetch: 4 },
  destructive: true,
  async run(context) {
    const { client, cluster, topicName, canCheck } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await IdempotentProducer.open(client, topic);
    const batch = producer.nextBatch(records(3, await wallClock(client)));
    await client.store(topic, 0, batch);
    const group = topicName('group');
    const nodesToRestart = new Set<number>();
    try {
      const retry = await client.produce(topic, 0, batch);
      if (retry.errorCode !== 0)
        context.noteGap('not-offered', 'the retry of a batch, which the broker did not accept', []);
      if (canCheck({ CreatePartitions: 0 })) {
        await createPartitions(client, [[topic, 2]]);
        await untilPartitionCount(client, topic, 2);
      }
      if (canCheck(offsetApis)) {
        await storeOffsets(client, group, [{ topic, offset: 2n }]);
        const coordinator = await client.coordinatorOf('group', group);
        if (cluster.nodes.includes(coordinator)) nodesToRestart.add(coordinator);
      }
      if (canCheck(transactionApis)) {
        const transactional = await openProducer(context);
        for (const isCommit of [false, true]) {
          await transactional.add(topic);
          await transactional.write(topic, isCommit ? 'committed' : 'aborted');
          if (!isCommit && canCheck({ ...offsetApis, AddOffsetsToTxn: 0, TxnOffsetCommit: 0 })) {
            await transactional.addOffsets(group);
            await transactional.commitOffsets(group, topicsToCommit(topic, 0, 3n));
          }
          await transactional.finish(isCommit);
        }
      }
    } catch (error) {
      if (!(error instanceof CaseEnded) || error.ending.kind === 'gone') throw error;
      context.noteGap('not-offered', 'a part of its data, which the broker did not accept', []);
    }
    nodesToRestart.add(await client.leaderOf(topic));
    for (const node of nodesToRestart) await cluster.restart(node, 'clean');
  },
});
