import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { aclApis, allow, everyAclFilter } from '../../testkit/security/acls.ts';
import { expectFieldsInVersion, fieldValues, inEachVersion, onlyValues } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-permissions',
  why: 'Tools that list or delete permissions stop at the first error code, and show what a user may do with a topic.',
  checks: ['RSP-002', 'RSP-016'],
  needs: ['acls'],
  apis: { ...aclApis, Metadata: 8, DescribeTopicPartitions: 0 },

  async run(context) {
    // Valid requests about ACLs and credentials must have no error code. DescribeTopicPartitions must give
    // the same authorized operations as Metadata, or omit them (the minimum int32).
    const { client, topicName } = context;
    const name = topicName();
    await client.createTopic(name);
    const creations = [allow({ principal: `User:${name}` }, 'Read', 'Topic', name)];
    await client.call('CreateAcls', { creations });
    const filter = { ...everyAclFilter, resourceNameFilter: name };
    await inEachVersion(context, 'RSP-002', 'DescribeAcls', {
      from: 1,
      body: filter,
      expected: { errorCode: [NONE] },
    });
    await expectFieldsInVersion(context, 'RSP-002', ['DeleteAcls', client.version('DeleteAcls')], {
      isOnce: true,
      body: { filters: [filter] },
      expected: { 'filterResults.matchingAcls.errorCode': onlyValues(NONE) },
    });
    if (client.versions('DescribeUserScramCredentials'))
      await inEachVersion(context, 'RSP-002', 'DescribeUserScramCredentials', {
        body: { users: null },
        expected: { errorCode: [NONE] },
      });

    const topics = [{ name }];
    const path = 'topics.topicAuthorizedOperations';
    const asked = { topics, allowAutoTopicCreation: false, includeTopicAuthorizedOperations: true };
    const metadata = await client.call('Metadata', client.version('Metadata', 9), asked);
    await inEachVersion(context, 'RSP-016', 'DescribeTopicPartitions', {
      body: { topics },
      expected: { [path]: onlyValues(...fieldValues(metadata, path), -(2 ** 31)) },
    });
  },
});
