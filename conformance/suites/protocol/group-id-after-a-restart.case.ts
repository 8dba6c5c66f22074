import { defineCase } from '../../case.ts';
import { commitOrJoin, fetchStableOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { beyondAscii, coordinatorOf, type IdSteps, withPlainId, withUnusualId } from './unusual-ids.ts';

export default defineCase({
  id: 'protocol/group-id-after-a-restart',
  why: 'A broker may keep a group id rightly in its memory, and write or load it in another encoding.',
  checks: ['WIRE-026'],
  apis: offsetApis,
  needs: ['restart'],
  destructive: true,

  async run(context) {
    // Commit an offset under a plain group id and under one outside ASCII. Both must survive a restart of
    // their coordinators.
    const { client, cluster, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [plain, unusual] = [topicName('plain'), beyondAscii(topicName('other'))];
    const withBothIds = async (steps: IdSteps): Promise<void> => {
      await withPlainId(context, plain, steps);
      await withUnusualId(context, 'WIRE-026', ['group id', unusual], steps);
    };

    const coordinators = new Set<number>();
    await withBothIds(async (id, checks) => {
      coordinators.add(await coordinatorOf(context, checks, id));
      checks.succeeds('OffsetCommit', (await commitOrJoin(client, id, [{ topic, offset: 5n }]))[0]);
    });

    for (const node of coordinators) await cluster.restart(node, 'clean');
    await withBothIds(async (id, checks) => {
      const { committedOffset } = await fetchStableOffset(client, id, topic);
      checks.equals('the committed offset after a restart', committedOffset, 5n);
    });
  },
});
