import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/remembered',
  why: 'A partition that is not listed again must be read with the values that the client last sent.',
  checks: ['FSN-007'],
  apis: { Fetch: 9 },
  minEvidence: { reads: 5 },

  async run({ client, expect, evidence, topicName, untestable }) {
    const topic = topicName();
    const key = `${topic}-0`;
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 3, recordsEach: 1 });
    if ((await client.fetch(topic, 0, 0n)).batches.length < 3)
      untestable('the broker returns fewer batches than its limit allows, so a new limit would not show');
    const first = { topic, offset: 1n, partitionMaxBytes: 1 };
    const session = await openFetchSession(client, untestable, { read: [first] });
    const offsets = async (read: Parameters<typeof session.fetch>[0]) => {
      evidence('reads');
      return (await session.fetch(read)).partitions.get(key)?.offsets;
    };
    expect(
      'FSN-007',
      await offsets({}),
      'offsets with the offset and limit of the first request',
      'records',
    ).equals([1n]);
    const whole = { read: [{ topic, offset: 0n }] };
    expect('FSN-007', await offsets(whole), 'offsets with a new offset and limit', 'records').equals([
      0n,
      1n,
      2n,
    ]);
    expect('FSN-007', await offsets({}), 'offsets with the last offset and limit', 'records').equals([
      0n,
      1n,
      2n,
    ]);

    const wrongEpoch = { read: [{ topic, offset: 0n, currentLeaderEpoch: 1_000 }] };
    for (const request of [wrongEpoch, {}]) {
      const failed = (await session.fetch(request)).partitions.get(key);
      expect('FSN-007', failed?.errorCode, 'error code with a leader epoch that is too high').isError(
        'UNKNOWN_LEADER_EPOCH',
      );
      evidence('reads');
    }
    await session.close();
  },
});
