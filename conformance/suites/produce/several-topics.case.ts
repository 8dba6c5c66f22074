import { defineCase } from '../../case.ts';
import { recordValues } from '../../testkit/cluster/replicas.ts';
import {
  createFilledTopics,
  type Layout,
  requestTopicsFor,
  resultsForPartition,
} from '../../testkit/records/several-topics.ts';
import { parseBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'produce/several-topics',
  why: 'A producer sends the batches of all topics of a broker in one request, in any order.',
  checks: ['PRD-007', 'PRD-008'],
  axes: { version: { api: 'Produce', from: 7 } },

  async run(context) {
    // Send one Produce for all partitions of a leader. Each already has a different number of records
    // (`count`), so a base offset or a batch that belongs to another partition is noticed.
    const { client, expect, axis } = context;
    const version = Number(axis.version);
    const topic = version >= 13 ? 'topicId' : 'name';
    const asked: Layout = { topic, list: 'partitionData', number: 'index' };
    const answered: Layout = { ...asked, list: 'partitionResponses' };
    await context.eachExample(await createFilledTopics(context), async (places) => {
      const topicData = requestTopicsFor(places, asked, ({ bytes }) => ({ records: bytes }));
      const body = { transactionalId: null, acks: -1, timeoutMs: 15_000, topicData };
      const { responses } = await client.call('Produce', version, body);
      const after = context.recentExchanges();
      await context.eachExample(places, async (place) => {
        const results = resultsForPartition(place, answered, responses);
        expect('PRD-008.1', results.length, `results for ${place.label}`).equals(1).orStop();
        const { errorCode, baseOffset } = results[0]!;
        expect
          .undeclared('PIPE-011', errorCode, `error code of ${place.label}`, { after })
          .isError('NONE')
          .orStop();
        expect('PRD-007.1', baseOffset, `base offset of ${place.label}`).equals(BigInt(place.count));
        const stored = recordValues(await client.fetchAll(place.topic, place.partition, BigInt(place.count)));
        expect('PRD-007.1', stored, `records of ${place.label} from the base offset on`, 'records').equals(
          recordValues(parseBatches(place.bytes)),
        );
      });
    });
  },
});
