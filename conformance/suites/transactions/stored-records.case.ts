import { defineCase } from '../../case.ts';
import { listedPartitions, partitionOfKey, schemaVersionOf } from '../../testkit/cluster/internal-topics.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

const internal = '__transaction_state';
/** The position of the state in the value of a record, after the version, producer id, epoch and timeout. */
const stateAt = 2 + 8 + 2 + 4;

export default defineCase({
  id: 'transactions/stored-records',
  why: 'Another broker reads these records when it becomes the coordinator.',
  checks: ['TXN-018'],
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const { length } = await listedPartitions(client, internal);
    if (length === 0) untestable(`the subject has no topic ${internal}`);
    const partition = partitionOfKey(producer.transactionalId, length);
    for (const committed of [true, false]) {
      await producer.add(topic);
      await producer.write(topic, 'x');
      await producer.finish(committed);
    }
    const look = async () => {
      const stored = (await client.fetchAll(internal, partition)).flatMap(({ records }) => records);
      const own = stored.filter(
        ({ key }) =>
          schemaVersionOf(key!) === 0 &&
          new TextDecoder().decode(key!.subarray(4)) === producer.transactionalId,
      );
      const all = own.map(({ value }) => value![stateAt]);
      // Each retry of InitProducerId stores the state Empty again.
      return all.filter((state, at) => state !== 0 || all[at - 1] !== 0);
    };
    const states = await client.eventually(look, (found) => found.length >= 7);
    // Empty; Ongoing, PrepareCommit, CompleteCommit; Ongoing, PrepareAbort, CompleteAbort.
    const wanted = [0, 1, 2, 4, 1, 3, 5];
    expect('TXN-018', states, 'states in the records of the transactional id').equals(wanted);
  },
});
