import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  Acls,
  aclApis,
  allow,
  deny,
  metadataErrorOf,
  prefixed,
  valuesAt,
} from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/deny-and-implied',
  why: 'A Deny must override every Allow, and deny only the operation that it names.',
  checks: ['ACL-004', 'ACL-005'],
  needs: ['acls'],
  apis: { ...aclApis, DescribeConfigs: 0 },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    const user = security.as(ann);
    /** The error codes of Metadata and Fetch. */
    const tried = async () => [
      await metadataErrorOf(user, topic),
      (await user.fetch(topic, 0, 0n, { maxWaitMs: 0 })).errorCode,
    ];
    const read = allow(ann, 'Read', 'Topic', topic);
    // Ann's ACLs, and the error codes of Metadata (needs Describe) and Fetch (needs Read); 29 is
    // TOPIC_AUTHORIZATION_FAILED. An Allow of Read, Write, Delete or Alter implies Describe.
    const trials = [
      ['ACL-005', 'Allow Read', [read], [0, 0]],
      [
        'ACL-004',
        'Allow Read, and Deny All on a prefix',
        [read, prefixed(deny(ann, 'All', 'Topic', topic.slice(0, -1)))],
        [29, 29],
      ],
      ['ACL-005', 'Allow Read and Deny Read', [read, deny(ann, 'Read', 'Topic', topic)], [0, 29]],
      ['ACL-005', 'Allow Read and Deny Describe', [read, deny(ann, 'Describe', 'Topic', topic)], [29, 0]],
      [
        'ACL-004',
        'Allow All, and Deny Read for all users',
        [allow(ann, 'All', 'Topic', topic), deny({ principal: 'User:*' }, 'Read', 'Topic', topic)],
        [0, 29],
      ],
      ['ACL-004', 'Allow Read, and Deny All on all topics', [read, deny(ann, 'All', 'Topic', '*')], [29, 29]],
      ['ACL-005', 'Allow Delete', [allow(ann, 'Delete', 'Topic', topic)], [0, 29]],
      ['ACL-005', 'Allow DescribeConfigs', [allow(ann, 'DescribeConfigs', 'Topic', topic)], [29, 29]],
      ['ACL-005', 'Allow Alter', [allow(ann, 'Alter', 'Topic', topic)], [0, 29]],
      ['ACL-005', 'Allow Write', [allow(ann, 'Write', 'Topic', topic)], [0, 29]],
      [
        'ACL-005',
        'Allow Create and AlterConfigs',
        [allow(ann, 'Create', 'Topic', topic), allow(ann, 'AlterConfigs', 'Topic', topic)],
        [29, 29],
      ],
    ] as const;
    await context.eachRequiredExample(trials, async ([requirement, what, set, expected]) => {
      await acls.set(...set);
      expect(
        requirement,
        await acls.soon(tried, expected),
        `error codes of Metadata and Fetch with ${what}`,
        'error',
      ).equals(expected);
    });
    const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: null }];
    const configs = await user.call('DescribeConfigs', { resources });
    expect(
      'ACL-005.1',
      valuesAt(configs, 'results.errorCode'),
      'error code of DescribeConfigs with Allow AlterConfigs',
      'error',
    ).equals([NONE]);
  },
});
