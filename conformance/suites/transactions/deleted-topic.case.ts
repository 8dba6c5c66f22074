import { defineCase } from '../../case.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { finalErrorOfEndTxn, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

export default defineCase({
  id: 'transactions/deleted-topic',
  why: 'A coordinator that waits for a deleted partition blocks the transactional id forever.',
  checks: ['TXN-025'],
  apis: { ...transactionApis, DeleteTopics: 0 },
  axes: { committed: [true, false] },

  async run(context) {
    // Write to two topics in a transaction, and delete one. The transaction must still end, and the next one
    // must work.
    const { client, expect, axis, topicName } = context;
    const committed = axis.committed === true;
    const [kept, deleted] = [topicName('kept'), topicName('deleted')];
    const producer = await openProducer(context);
    for (const topic of [deleted, kept]) {
      await client.createTopic(topic);
      await producer.add(topic);
      await producer.write(topic, 'a');
    }
    await client.deleteTopic(deleted);
    await waitForDeletion(client, deleted);

    for (const what of ['EndTxn', 'the repeated EndTxn'])
      expect('TXN-025', await finalErrorOfEndTxn(client, producer, committed), `error code of ${what}`)
        .isError('NONE')
        .orStop();
    await producer.add(kept);
    await producer.write(kept, 'b');
    await producer.finish(true);
    const wanted = committed ? ['a0', 'b0'] : ['b0'];
    expect(
      'TXN-025',
      await committedValues(client, kept, wanted.length),
      'committed records of the other topic',
      'records',
    ).equals(wanted);
  },
});
