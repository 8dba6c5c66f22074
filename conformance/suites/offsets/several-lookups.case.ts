import { defineCase } from '../../case.ts';
import { listOffsetsBody } from '../../driver/client/data-requests.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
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
const asksForStart = ({ count }: Place): boolean => count === 3;

export default defineCase({
  id: 'offsets/several-lookups',
  why: 'With the offset of another partition a consumer skips records or reads them twice.',
  checks: ['LOF-019'],
  axes: { version: fewVersions },

  async run(context) {
    // Send one ListOffsets for all partitions of a leader. Each has a different number of records (`count`),
    // so a result that belongs to another partition is noticed. One asks for the earliest offset, the others
    // for the latest.
    const { client, expect, axis } = context;
    const version = versionAt(client, 'ListOffsets', axis.version);
    const body = listOffsetsBody(version, { topic: '', partition: 0, timestamp: offsetSpec.latest });
    await context.eachExample(await createFilledTopics(context), async (places) => {
      const topics = requestTopicsFor(places, layout, (place) => ({
        timestamp: asksForStart(place) ? offsetSpec.earliest : offsetSpec.latest,
      }));
      const answer = await client.eventually(
        async () => await client.call('ListOffsets', version, { ...body, topics }),
        (one) => !hasRetriable(places, layout, one.topics),
      );
      for (const place of places) {
        const found = resultsForPartition(place, layout, answer.topics).map(({ errorCode, offset }) => [
          errorCode,
          offset,
        ]);
        const wanted = asksForStart(place) ? 0n : BigInt(place.count);
        expect('LOF-019', found, `error code and offset of ${place.label}`, 'error').equals([[0, wanted]]);
      }
    });
  },
});
