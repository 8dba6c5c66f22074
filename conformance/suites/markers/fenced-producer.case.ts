import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { endOffset } from '../../testkit/records/appends.ts';

export default defineCase({
  id: 'markers/fenced-producer',
  why: 'A late batch of a fenced producer would open a transaction that no coordinator ends.',
  checks: ['MARK-011'],
  apis: transactionApis,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const fenced = await TxnWriter.open(context, topic, 'producer');
    await fenced.add(2);
    const next = await TxnWriter.open(context, topic, 'producer');
    const marker = (await client.fetchAll(topic, 0)).findLast(({ control }) => control);
    if (marker === undefined || marker.producerEpoch <= fenced.epoch)
      untestable('the subject does not abort the transaction of a fenced producer with a higher epoch');

    const end = await endOffset(client, topic);
    // Without the transactional bit the leader cannot ask the coordinator, and knows the epoch only from the
    // marker.
    await context.eachExample([true, false], async (transactional) => {
      const { errorCode } = await fenced.send(2, { transactional });
      const what = `error code of a ${transactional ? 'transactional' : 'plain'} batch of the old epoch`;
      expect('MARK-011', errorCode, what).isError('INVALID_PRODUCER_EPOCH');
    });
    expect('MARK-011', await endOffset(client, topic), 'log end offset after both').equals(end);
    await next.begin();
    await independently(context, async () => {
      const gap = await next.send(2);
      expect(
        'MARK-011',
        gap.errorCode,
        'error code of a first batch of the new epoch with sequence 2',
      ).isError('OUT_OF_ORDER_SEQUENCE_NUMBER');
    });
    expect('MARK-011', (await next.send(0)).errorCode, 'error code with sequence 0').isError('NONE');
  },
});
