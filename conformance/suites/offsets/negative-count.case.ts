import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'offsets/negative-count',
  why: 'An empty list without an error would mean that the partition has no offsets.',
  checks: ['LOF-015'],
  until: '4.0',
  axes: { version: { api: 'ListOffsets', to: 0 }, count: [-1, -5] },

  async run({ client, expect, axis, topicName }) {
    const name = topicName();
    await client.createTopic(name);
    await fillPartition(client, name, { batches: 1, recordsEach: 2 });
    const partitions = [{ partitionIndex: 0, timestamp: -1n, maxNumOffsets: Number(axis.count) }];
    const body = await client.call('ListOffsets', 0, { replicaId: -1, topics: [{ name, partitions }] });
    const [topic] = body.topics;
    const [answer] = topic?.partitions ?? [];
    expect('LOF-015', answer?.errorCode, `error code for max_num_offsets ${axis.count}`).isError(
      'UNKNOWN_SERVER_ERROR',
    );
    expect('LOF-015', answer?.oldStyleOffsets, 'offsets').equals([]);
  },
});
