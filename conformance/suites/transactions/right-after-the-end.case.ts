import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { markersIn } from '../../testkit/producers/describe-transactions.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import { finalErrorOfEndTxn, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';
import type { Tree } from '../../wire/tree.ts';

/** A broker that handles both requests concurrently gets the order wrong only in some rounds. */
const rounds = 12;

/** What the producer sends behind its EndTxn, without waiting for the response. */
function nextRequest(api: string, producer: TransactionalProducer, topic: string): Tree {
  const { transactionalId, producerId, producerEpoch } = producer;
  if (api === 'InitProducerId') return { transactionalId, transactionTimeoutMs: 60_000 };
  if (api === 'AddOffsetsToTxn')
    return { transactionalId, producerId, producerEpoch, groupId: groupIdFor(topic) };
  return {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: topic, partitions: [1] }],
  };
}

const errorOf = (answer: Tree): unknown =>
  answer.errorCode ||
  (onlyPartition(answer.resultsByTopicV3AndBelow, 'resultsByPartition')?.partitionErrorCode ?? 0);

export default defineCase({
  id: 'transactions/right-after-the-end',
  why: 'A producer begins its next transaction as soon as EndTxn returns, which is before the markers are written.',
  checks: ['TXN-023'],
  // Clients wait for the response to EndTxn.
  trigger: 'fault',
  apis: { ...transactionApis, AddOffsetsToTxn: 0 },
  axes: { next: ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'InitProducerId'] },

  async run(context) {
    // Send a commit and the first request of the next transaction together, and abort that one. The second
    // request may have to be retried, but the markers of the two transactions must not be mixed up.
    const { client, expect, axis, topicName } = context;
    const api = String(axis.next);
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2, mayHaveMore: true });
    const producer = await openProducer(context);
    const { connection, transactionalId } = producer;
    const receive = async (): Promise<Tree> => {
      const reply = await connection.receive();
      expect('TXN-023.1', reply, 'response to a request').isAnswer().orStop();
      return reply.kind === 'answer' ? reply.body : {};
    };

    for (let round = 0; round < rounds; round++) {
      await producer.add(topic, 0);
      await producer.write(topic, 'kept');
      const { producerId, producerEpoch } = producer;
      const end = { transactionalId, producerId, producerEpoch, committed: true };
      await Promise.all([
        connection.send('EndTxn', client.version('EndTxn', versionsBeforeKip890.EndTxn), end),
        connection.send(api, client.version(api, 3), nextRequest(api, producer, topic)),
      ]);
      expect('TXN-023.1', (await receive()).errorCode, 'error code of EndTxn')
        .isError('NONE')
        .orStop();
      expect('TXN-023', errorOf(await receive()), `error code of ${api} after it`).isOneOfErrors([
        'NONE',
        'CONCURRENT_TRANSACTIONS',
      ]);

      if (api === 'InitProducerId') await producer.init();
      await producer.add(topic, 1);
      await producer.write(topic, 'aborted', { partition: 1 });
      expect('TXN-023.1', await finalErrorOfEndTxn(client, producer, false), 'error code of the abort')
        .isError('NONE')
        .orStop();
    }

    const each = (value: string): string[] => Array.from({ length: rounds }, () => value);
    expect(
      'TXN-023.2',
      await markersIn(client, topic, 0, rounds),
      'markers of the committed transactions',
      'records',
    ).equals(each('COMMIT'));
    expect(
      'TXN-023.2',
      await markersIn(client, topic, 1, rounds),
      'markers of the aborted transactions',
      'records',
    ).equals(each('ABORT'));
    expect('TXN-023.2', await committedValues(client, topic, rounds), 'committed records', 'records').equals(
      each('kept0'),
    );
  },
});
