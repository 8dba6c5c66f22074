import { type CaseContext, defineCase } from '../../case.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';

/** Prepares a producer whose transaction its successor has aborted, and batches that both must not write. */
async function fencedProducer(context: CaseContext) {
  const { client, topicName, untestable } = context;
  const topic = topicName();
  await client.createTopic(topic);
  const fenced = await TxnWriter.open(context, topic, 'producer');
  await fenced.add(2);
  const next = await TxnWriter.open(context, topic, 'producer');
  const marker = (await client.fetchAll(topic, 0)).findLast(({ control }) => control);
  if (marker === undefined || marker.producerEpoch <= fenced.epoch)
    untestable('the subject does not abort the transaction of a fenced producer with a higher epoch');

  // Without the transactional bit the leader cannot ask the coordinator, and knows the epoch only from the
  // marker.
  const batchesOfOldEpoch = [true, false].map(
    (transactional): Refusal => ({
      id: 'MARK-011',
      what: `a ${transactional ? 'transactional' : 'plain'} batch of the old epoch`,
      error: 'INVALID_PRODUCER_EPOCH',
      send: async () => (await fenced.send(2, { transactional })).errorCode,
    }),
  );
  const gap: Refusal = {
    id: 'MARK-011',
    what: 'a first batch of the new epoch with sequence 2',
    error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    async send() {
      await next.begin();
      return (await next.send(2)).errorCode;
    },
  };
  return {
    next,
    refusals: [...batchesOfOldEpoch, gap],
    read: async () => await readEndOffset(client, topic),
  };
}

export default defineCase({
  id: 'markers/fenced-producer',
  why: 'A late batch of a fenced producer would open a transaction that no coordinator ends.',
  checks: ['MARK-011'],
  apis: transactionApis,

  async run(context) {
    // A second producer with the same transactional id fences the first. The leader must refuse batches of
    // the old epoch, and accept the new epoch only from sequence 0.
    const { next } = await expectRefusals(context, fencedProducer);
    await next.begin();
    context.expect('MARK-011', (await next.send(0)).errorCode, 'error code with sequence 0').isError('NONE');
  },
});
