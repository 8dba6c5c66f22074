import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

const fields = [
  { field: 'committedOffset', name: 'committed offset', compares: 'offset' },
  { field: 'metadata', name: 'metadata of the commit', compares: 'detail' },
  { field: 'committedLeaderEpoch', name: 'leader epoch of the commit', compares: 'detail' },
] as const;

export default defineCase({
  id: 'committed-offsets/two-restarts',
  why: 'A group that was loaded at a start must store its later commits too.',
  checks: ['GOF-001'],
  apis: offsetApis,
  needs: ['restart', 'kill'],
  destructive: true,
  minEvidence: { restarts: 2 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    for (const [restart, offset] of [
      ['first', 5n],
      ['second', 9n],
    ] as const) {
      await storeOffsets(client, id, [{ topic, offset, metadata: restart, leaderEpoch: 0 }]);
      const before = await fetchStableOffset(client, id, topic);
      expect.undeclared('GOF-004', before.committedOffset, 'offset after its commit').equals(offset).orStop();

      await cluster.restart(await client.coordinatorOf('group', id), 'kill');
      evidence('restarts');
      const after = await fetchStableOffset(client, id, topic);
      for (const { field, name, compares } of fields.filter((each) => before[each.field] !== undefined))
        expect('GOF-001', after[field], `${name} after the ${restart} restart`, compares).equals(
          before[field],
        );
    }
  },
});
