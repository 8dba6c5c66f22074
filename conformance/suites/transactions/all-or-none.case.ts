import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { newProducer, openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'transactions/all-or-none',
  why: 'A producer that treats a rejected request as accepted would write outside its transaction.',
  checks: ['TXN-007', 'TXN-008'],
  apis: { ...transactionApis, AddOffsetsToTxn: 0 },
  axes: { version: { api: 'AddPartitionsToTxn', to: 3 } },

  async run(context) {
    // One missing partition (error code 3) makes AddPartitionsToTxn add none: the existing one gets 55,
    // OPERATION_NOT_ATTEMPTED. Then send requests whose producer id does not belong to their transactional
    // id.
    const { client, expect, axis, topicName } = context;
    const version = Number(axis.version);
    const [topic, missing] = [topicName(), topicName('missing')];
    await client.createTopic(topic);
    const producer = await openProducer(context);
    const asked = [
      [topic, 0],
      [topic, 7],
      [missing, 0],
    ] as const;
    await independently(context, async () => {
      const codes = await producer.tryAdd(asked, version);
      const wanted = { [`${topic}-0`]: 55, [`${topic}-7`]: 3, [`${missing}-0`]: 3 };
      expect('TXN-007', codes, 'error codes with two missing partitions', 'error').equals(wanted);
      const { errorCode } = await producer.tryEnd(true);
      expect('TXN-007', errorCode, 'error code of a commit after the refused AddPartitionsToTxn').isError(
        'INVALID_TXN_STATE',
      );
    });

    const unknown = await newProducer(context, { name: 'unknown' });
    unknown.take({ producerId: producer.producerId, producerEpoch: 0 });
    const nobody = producer.claiming({ producerId: -1n });
    producer.take({ producerId: producer.producerId + 1_000_000n, producerEpoch: producer.producerEpoch });
    await context.eachExample(
      [
        ['an unknown transactional id', unknown],
        ['another producer id', producer],
        ['producer id −1', nobody],
      ] as const,
      async ([what, one]) => {
        const added = Object.values(
          await invalidRequest('TXN-008', 'AddPartitionsToTxn', one.tryAdd([[topic, 0]], version)),
        );
        expect('TXN-008', added[0], `error code of AddPartitionsToTxn with ${what}`).isError(
          'INVALID_PRODUCER_ID_MAPPING',
        );
        const { transactionalId, producerId, producerEpoch } = one;
        const body = { transactionalId, producerId, producerEpoch, groupId: groupIdFor(topic) };
        const offsets = await invalidRequest(
          'TXN-008',
          'AddOffsetsToTxn',
          one.connection.call('AddOffsetsToTxn', client.version('AddOffsetsToTxn', 3), body),
        );
        expect('TXN-008', offsets.errorCode, `error code of AddOffsetsToTxn with ${what}`).isError(
          'INVALID_PRODUCER_ID_MAPPING',
        );
        const ended = await invalidRequest('TXN-008', 'EndTxn', one.tryEnd(true));
        expect('TXN-008', ended.errorCode, `error code of EndTxn with ${what}`).isError(
          'INVALID_PRODUCER_ID_MAPPING',
        );
      },
    );
  },
});
