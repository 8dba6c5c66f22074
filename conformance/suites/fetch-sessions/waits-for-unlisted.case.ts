import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { openFetchSession, sessionBody, sessionResultOf } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'fetch-sessions/waits-for-unlisted',
  why: 'An idle consumer lists no partition in its Fetch, but must still get a new record at once.',
  checks: ['FET-021', 'FSN-005'],
  apis: { Fetch: 7 },

  async run(context) {
    // An incremental Fetch that lists no partition waits for records. An append must end its wait, whether
    // the first Fetch or a later one has added the partition to the session.
    const { client, expect, untestable } = context;
    const [first, added] = await createLedTogether(context, ['first', 'added']);
    const session = await openFetchSession(client, untestable, { read: [{ topic: first, offset: 0n }] });
    await session.fetch({ read: [{ topic: added, offset: 0n }] });
    const connection = await client.connect();

    for (const [topic, which] of [
      [first, 'the first Fetch'],
      [added, 'a later Fetch'],
    ] as const) {
      const body = await sessionBody(client, session, { maxWaitMs: longWaitMs });
      await connection.send('Fetch', client.version('Fetch', 12), { ...body, minBytes: 1 });
      await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
      const reply = await connection.receive(patienceMs);
      const what = `reply after a write to the partition that ${which} has listed`;
      const answer = sessionResultOf(expectResponse<'Fetch'>(expect, 'FET-021', reply, what));
      if (answer.errorCode !== NONE) untestable('the broker has not kept the fetch session');
      session.epoch++;
      // A broker may answer before the write, and returns the record in the next response then.
      const told = answer.partitions.get(`${topic}-0`)?.offsets.length ? answer : await session.fetch();
      expect('FSN-005', told.partitions.get(`${topic}-0`)?.offsets, 'its offsets', 'records').equals([0n]);
      await session.fetch({ read: [{ topic, offset: 1n }] });
    }
    await session.close();
  },
});
