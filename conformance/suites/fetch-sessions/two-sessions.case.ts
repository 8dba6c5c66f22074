import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { type ClientSession, openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/two-sessions',
  why: 'Two consumers read the same partition, and the fetch session of one must not affect the other.',
  checks: ['FSN-001', 'FSN-005', 'FSN-007'],
  apis: { Fetch: 7 },

  async run(context) {
    const { client, expect, untestable } = context;
    const [topic, idle] = await createLedTogether(context, ['read', 'idle']);
    await fillPartition(client, topic, { batches: 2, recordsEach: 1 });
    const open = async (offset: bigint): Promise<ClientSession> => {
      const read = [
        { topic, offset },
        { topic: idle, offset: 0n },
      ];
      return await openFetchSession(client, untestable, { read });
    };
    const [behind, ahead] = [await open(0n), await open(2n)];
    expect('FSN-001.2', ahead.id, 'id of the second session').notEquals(behind.id);
    const offsetsOf = async (session: ClientSession): Promise<unknown> =>
      (await session.fetch()).partitions.get(`${topic}-0`)?.offsets[0];

    expect('FSN-007', await offsetsOf(behind), 'first offset in the first session').equals(0n);
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    await behind.fetch({ read: [{ topic, offset: 3n }] });
    expect('FSN-005', await offsetsOf(ahead), 'first offset in the second session after a write').equals(2n);

    await behind.fetch({ forget: [{ topic }] });
    expect(
      'FSN-007',
      await offsetsOf(ahead),
      'first offset in the second session after the first has forgotten the partition',
    ).equals(2n);
    await behind.close();
    expect('FSN-001.1', (await ahead.fetch()).errorCode, 'error code when the first is closed').isError(
      'NONE',
    );
    await ahead.close();
  },
});
