import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/forgotten',
  why: 'A client must not get records of partitions that it no longer reads.',
  checks: ['FSN-008'],
  apis: { Fetch: 7 },
  axes: { version: { api: 'Fetch', from: 7 } },

  async run(context) {
    const { client, expect, axis, untestable } = context;
    const [kept, dropped] = await createLedTogether(context, ['kept', 'dropped']);
    const version = Number(axis.version);
    const read = [kept, dropped].map((topic) => ({ topic, offset: 0n }));
    const session = await openFetchSession(client, untestable, { version, read });

    await fillPartition(client, dropped, { batches: 1, recordsEach: 1 });
    const forget = await session.fetch({ forget: [{ topic: dropped }] });
    for (const [which, { partitions }] of Object.entries({ this: forget, 'the next': await session.fetch() }))
      expect(
        'FSN-008',
        partitions.has(`${dropped}-0`),
        `the forgotten partition in ${which} response`,
      ).equals(false);
    const again = await session.fetch({ read: [{ topic: dropped, offset: 0n }] });
    expect(
      'FSN-008',
      again.partitions.get(`${dropped}-0`)?.offsets,
      'offsets after it is listed again',
      'records',
    ).equals([0n]);
    await session.close();
  },
});
