import { defineCase } from '../../case.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';
import { Acls, aclApis, allow, deny, valuesAt } from '../../testkit/security/acls.ts';
import { createResources } from './row-requests.ts';

/** The value of a field of authorized operations that is not filled in. */
const omitted = -2_147_483_648;
/** The bits of all operations that a topic has. The number of a bit is the code of its operation. */
const allOnTopic = 3_576;

export default defineCase({
  id: 'authorization/authorized-operations',
  why: 'Tools show a user what it may do, and hide the rest.',
  checks: ['ACL-018'],
  needs: ['acls'],
  apis: { ...aclApis, Metadata: 8, DescribeGroups: 3 },

  async run(context) {
    const { client, security, expect } = context;
    const { topic, groupId } = await createResources(context);
    const ann = await security.user();
    const acls = new Acls(context);

    const user = security.as(ann);
    const shown = async () => {
      const asked = {
        ...metadataRequest(10, [topic]),
        includeTopicAuthorizedOperations: true,
        includeClusterAuthorizedOperations: true,
      };
      const metadata = await user.call('Metadata', client.version('Metadata', 10), asked);
      const groups = await user.call('DescribeGroups', {
        groups: [groupId],
        includeAuthorizedOperations: true,
      });
      return [
        ...valuesAt(metadata, 'topics.topicAuthorizedOperations'),
        ...valuesAt(groups, 'groups.authorizedOperations'),
        metadata.clusterAuthorizedOperations,
      ];
    };
    const [read, write, alter, describe] = [1 << 3, 1 << 4, 1 << 7, 1 << 8];
    // Ann's ACLs, and the bits that she then sees for the topic, the group and the cluster.
    const trials = [
      ['no ACL', [], [omitted, omitted, 0]],
      [
        'Write on the topic, Read on the group, Alter on the cluster',
        [
          allow(ann, 'Write', 'Topic', topic),
          allow(ann, 'Read', 'Group', groupId),
          allow(ann, 'Alter', 'Cluster'),
        ],
        [write | describe, read | describe, alter | describe],
      ],
      [
        'All but Read on the topic, Describe on the group, Create on the cluster',
        [
          allow(ann, 'All', 'Topic', topic),
          deny(ann, 'Read', 'Topic', topic),
          allow(ann, 'Describe', 'Group', groupId),
          allow(ann, 'Create', 'Cluster'),
        ],
        [allOnTopic & ~read, describe, 0],
      ],
    ] as const;
    await context.eachRequiredExample(trials, async ([what, set, expected]) => {
      await acls.set(...set);
      expect(
        'ACL-018',
        await acls.soon(shown, expected),
        `operations on topic, group and cluster with ${what}`,
      ).equals(expected);
    });
  },
});
