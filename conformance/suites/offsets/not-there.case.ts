import { defineCase } from '../../case.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { listOffsetsOfPartitions } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/not-there',
  why: 'One deleted topic must not affect the lookups of others.',
  checks: ['LOF-013'],
  trigger: 'fault',
  axes: { version: { api: 'ListOffsets', from: 1 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    if (client.versions('Produce')) await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const missing = topicName('missing');
    await eachExample([-1n, 0n], async (timestamp) => {
      const wanted = [
        { topic: missing, partition: 0, timestamp },
        { topic, partition: 0, timestamp },
        { topic, partition: 1_000, timestamp },
        { topic, partition: -1, timestamp },
      ];
      const [noTopic, good, noPartition, negative] = await listOffsetsOfPartitions(
        client,
        Number(axis.version),
        wanted,
      );
      for (const [what, row] of [
        ['a topic that does not exist', noTopic],
        ['a partition above the last', noPartition],
        ['partition −1', negative],
      ] as const) {
        expect('LOF-013', row?.errorCode, `error code of ${what}`).isError('UNKNOWN_TOPIC_OR_PARTITION');
      }
      expect('LOF-013', good?.errorCode, 'error code of the existing partition').isError('NONE');
      const alone = await client.listOffset(topic, 0, timestamp, { version: Number(axis.version) });
      expect('LOF-013', good?.offset, 'its offset, compared with a request for it alone').equals(
        alone.offset,
      );
    });
    await client.expectAlive();
  },
});
