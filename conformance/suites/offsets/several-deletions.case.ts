import { NONE, OFFSET_OUT_OF_RANGE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import {
  createFilledTopics,
  hasRetriable,
  type Layout,
  type Place,
  requestTopicsFor,
  resultsForPartition,
} from '../../testkit/records/several-topics.ts';

const layout: Layout = { topic: 'name', list: 'partitions', number: 'partitionIndex' };
const isRefused = ({ count }: Place): boolean => count === 3;
const offsetOf = (place: Place): bigint => BigInt(place.count + (isRefused(place) ? 1 : -1));

export default defineCase({
  id: 'offsets/several-deletions',
  why: 'With the offset of another partition a broker deletes records that are still needed.',
  checks: ['DRC-009'],
  apis: { DeleteRecords: 0 },

  async run(context) {
    // Send one DeleteRecords for all partitions of a leader. Each has a different number of records
    // (`count`), and keeps only its last one. The partition with three records is asked for an offset beyond
    // its end, and must stay as it is.
    const { client, expect } = context;
    const version = client.version('DeleteRecords');
    await context.eachExample(await createFilledTopics(context), async (places) => {
      const topics = requestTopicsFor(places, layout, (place) => ({ offset: offsetOf(place) }));
      const answer = await client.eventually(
        async () => await client.call('DeleteRecords', version, { topics, timeoutMs: 15_000 }),
        (one) => !hasRetriable(places, layout, one.topics),
      );
      await context.eachExample(places, async (place) => {
        const [code, start] = isRefused(place) ? [OFFSET_OUT_OF_RANGE, 0n] : [0, offsetOf(place)];
        const codes = resultsForPartition(place, layout, answer.topics).map(({ errorCode }) => errorCode);
        expect('DRC-009', codes, `error codes of ${place.label}`, 'error').equals([code]);
        const { offset } = await client.eventually(
          async () => await client.listOffset(place.topic, place.partition, offsetSpec.earliest),
          ({ errorCode }) => errorCode === NONE,
        );
        expect('DRC-009.1', offset, `earliest offset of ${place.label}`, 'log-start').equals(start);
      });
    });
  },
});
