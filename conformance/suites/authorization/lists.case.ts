import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { Acls, aclApis, allow, valuesAt } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/lists',
  why: 'A list of all topics or groups must not show those that the user may not describe.',
  checks: ['ACL-012'],
  needs: ['acls'],
  apis: { ...aclApis, Metadata: 1, OffsetCommit: 2, OffsetFetch: 2 },

  async run(context) {
    // Ann may describe one of two topics, and one of two groups; each list shows her only that one. Describe
    // on the cluster shows her all groups, but no topic.
    const { client, security, expect, topicName } = context;
    const [shown, hidden] = [topicName('shown'), topicName('hidden')];
    const both = [shown, hidden];
    for (const topic of both) await client.createTopic(topic);
    const topics = both.map((name) => ({ name, partitions: [{ partitionIndex: 0, committedOffset: 0n }] }));
    for (const groupId of both.map(groupIdFor))
      await client.call('OffsetCommit', client.version('OffsetCommit', 8), {
        groupId,
        memberId: '',
        topics,
      });
    const ann = await security.user();
    const acls = new Acls(context);

    const expectListed = async (
      api: string,
      maxVersion: number,
      body: Tree,
      path: string,
      expected = [shown],
    ): Promise<void> => {
      if (client.versions(api) === undefined) return;
      const ask = async () => {
        const names = valuesAt(
          await security.as(ann).request(api, client.version(api, maxVersion), body),
          path,
        );
        return both.filter((name) => names.includes(api === 'ListGroups' ? groupIdFor(name) : name));
      };
      expect('ACL-012.1', await acls.soon(ask, expected), `names in ${api}`).equals(expected);
    };
    await acls.set(
      allow(ann, 'Describe', 'Topic', shown),
      allow(ann, 'Describe', 'Group', groupIdFor(shown)),
    );
    await expectListed('Metadata', 12, { topics: null }, 'topics.name');
    await expectListed('DescribeTopicPartitions', 0, { topics: [] }, 'topics.name');
    await expectListed('OffsetFetch', 7, { groupId: groupIdFor(shown), topics: null }, 'topics.name');
    if (client.version('OffsetFetch') >= 8)
      await expectListed(
        'OffsetFetch',
        9,
        { groups: [{ groupId: groupIdFor(shown), topics: null }] },
        'groups.topics.name',
      );
    await expectListed('ListGroups', 4, {}, 'groups.groupId');
    await acls.set(allow(ann, 'Describe', 'Cluster'));
    await expectListed('ListGroups', 4, {}, 'groups.groupId', both);
    await expectListed('Metadata', 12, { topics: null }, 'topics.name', []);
  },
});
