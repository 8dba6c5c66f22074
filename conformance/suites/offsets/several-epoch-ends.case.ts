import { defineCase } from '../../case.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import {
  createFilledTopics,
  hasRetriable,
  type Layout,
  type Place,
  requestTopicsFor,
  resultsForPartition,
} from '../../testkit/records/several-topics.ts';

const layout: Layout = { topic: 'topic', list: 'partitions', number: 'partition' };

export default defineCase({
  id: 'offsets/several-epoch-ends',
  why: 'With the end offset of another partition a consumer wrongly detects log truncation.',
  checks: ['OLE-007'],
  apis: { Metadata: 7 },
  axes: { version: { api: 'OffsetForLeaderEpoch', from: 3 } },

  async run(context) {
    // Send one OffsetForLeaderEpoch for all partitions of a leader. Each has a different number of records
    // (`count`), so a result that belongs to another partition is noticed.
    const { client, expect, axis } = context;
    await context.eachExample(await createFilledTopics(context), async (places) => {
      const epochs = new Map<Place, number>();
      for (const place of places) {
        const look = async () => await partitionState(client, place.topic, { partition: place.partition });
        epochs.set(place, (await client.eventually(look, ({ leader }) => leader >= 0)).leaderEpoch);
        if (epochs.get(place)! < 0) context.untestable('Metadata has no leader epoch');
      }
      const topics = requestTopicsFor(places, layout, (place) => ({
        currentLeaderEpoch: -1,
        leaderEpoch: epochs.get(place)!,
      }));
      const answer = await client.eventually(
        async () =>
          await client.call('OffsetForLeaderEpoch', Number(axis.version), { replicaId: -1, topics }),
        (one) => !hasRetriable(places, layout, one.topics),
      );
      for (const place of places) {
        const found = resultsForPartition(place, layout, answer.topics).map(({ errorCode, endOffset }) => [
          errorCode,
          endOffset,
        ]);
        expect('OLE-007', found, `error code and end offset of ${place.label}`, 'error').equals([
          [0, BigInt(place.count)],
        ]);
      }
    });
  },
});
