import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/changes-only',
  why: 'A client learns what changed, and idle partitions cost no traffic.',
  checks: ['FSN-001', 'FSN-004', 'FSN-005'],
  apis: { Fetch: 7 },
  axes: { version: { api: 'Fetch', from: 7 } },

  async run(context) {
    const { client, expect, axis, untestable } = context;
    const [busy, idle] = await createLedTogether(context, ['busy', 'idle']);
    const version = Number(axis.version);
    const read = [busy, idle].map((topic) => ({ topic, offset: 0n }));
    const session = await openFetchSession(client, untestable, { version, read });

    const second = await session.fetch({ read: [] });
    expect('FSN-001.1', [second.errorCode, second.sessionId], 'error code and session id', ['error']).equals([
      NONE,
      session.id,
    ]);
    expect('FSN-004', [...second.partitions.keys()], 'partitions after no change').equals([]);

    await fillPartition(client, busy, { batches: 1, recordsEach: 2 });
    const third = await session.fetch({ read: [{ topic: busy, offset: 0n }] });
    expect('FSN-001.1', [third.errorCode, third.sessionId], 'error code and session id', ['error']).equals([
      NONE,
      session.id,
    ]);
    expect('FSN-005', third.partitions.get(`${busy}-0`)?.offsets, 'offsets of new records', 'records').equals(
      [0n, 1n],
    );
    expect('FSN-004', third.partitions.has(`${idle}-0`), 'the idle partition is in the response').equals(
      false,
    );

    const fourth = await session.fetch({ read: [{ topic: busy, offset: 2n }] });
    expect('FSN-004', [...fourth.partitions.keys()], 'partitions at the end of the log').equals([]);
    await session.close();
  },
});
