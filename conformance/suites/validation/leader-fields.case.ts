import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, type Codec, records } from '../../testkit/records/batches.ts';
import { offsetsInResponse } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'validation/leader-fields',
  why: 'Followers find the offset at which two logs diverge by the leader epochs in the batches.',
  checks: ['VAL-007'],
  apis: { Metadata: 7 },
  axes: { claimedEpoch: [-1, 77], codec: ['none', 'gzip'] },
  minEvidence: { stored: 1 },

  async run({ client, expect, axis, evidence, topicName, noteGap }) {
    const topic = topicName();
    await client.createTopic(topic);
    const metadata = await client.call('Metadata', client.version('Metadata', 9), {
      topics: [{ name: topic }],
    });
    const [entry] = metadata.topics;
    const leaderEpoch = (entry?.partitions ?? [])[0]?.leaderEpoch ?? -1;
    if (leaderEpoch < 0)
      noteGap('not-offered', 'the leader epochs of the batches, because Metadata names none', ['VAL-007']);
    const now = await wallClock(client);
    const answered: bigint[] = [];
    for (const count of [2, 1, 3]) {
      const spec = { partitionLeaderEpoch: Number(axis.claimedEpoch), codec: axis.codec as Codec };
      const result = await client.produce(topic, 0, batch(records(count, now), spec));
      expect('VAL-007.1', result.errorCode, 'error code').isError('NONE');
      for (let at = 0n; at < count; at++) answered.push(result.baseOffset + at);
    }
    const stored = await client.fetchAll(topic, 0);
    expect(
      'VAL-007.1',
      offsetsInResponse({ batches: stored }),
      'offsets of the stored records',
      'offset',
    ).equals(answered);
    for (const { partitionLeaderEpoch, crcValid, baseOffset } of stored) {
      if (leaderEpoch >= 0)
        expect(
          'VAL-007.1',
          partitionLeaderEpoch,
          `leader epoch of the batch at ${baseOffset}`,
          'detail',
        ).equals(leaderEpoch);
      expect('VAL-007.2', crcValid, `checksum of the batch at ${baseOffset} is valid`).equals(true);
      evidence('stored');
    }
  },
});
