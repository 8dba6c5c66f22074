import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { commitOrJoin, fetchOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';

export default defineCase({
  id: 'committed-offsets/last-commit',
  why: 'A consumer continues where its group has stopped.',
  checks: ['GOF-004'],
  apis: offsetApis,
  axes: { version: { api: 'OffsetCommit', from: 2 } },
  minEvidence: { commits: 4 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    const hasEpoch = version >= 6 && client.version('OffsetFetch', 7) >= 5;
    const values = [
      [5n, 'five', 0],
      [900n, '', 0],
      [3n, 'm'.repeat(200), -1],
      [0n, 'back to the beginning', 0],
    ] as const;
    await context.eachRequiredExample(values, async ([offset, metadata, leaderEpoch]) => {
      const codes = await commitOrJoin(client, id, [{ topic, offset, metadata, leaderEpoch }], version);
      expect('GOF-004.1', codes, `OffsetCommit of ${offset}`, 'error').equals([0]);
      const found = await fetchOffset(client, id, topic);
      const wanted = [offset, metadata];
      expect(
        'GOF-004.1',
        [found.committedOffset, found.metadata],
        'offset and metadata that OffsetFetch returns after the commit',
        ['offset', 'detail'],
      ).equals(wanted);
      if (hasEpoch)
        expect('GOF-004.1', found.committedLeaderEpoch, 'leader epoch', 'detail').equals(leaderEpoch);
      evidence('commits');
    });
  },
});
