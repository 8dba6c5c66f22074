import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { type Expected, expectFieldsInVersion, inEachVersion } from './response-fields.ts';

/** From version 8 on the same fields are inside `groups`. */
const inBothForms = (expected: Expected): Expected =>
  Object.fromEntries(
    Object.entries(expected).flatMap(([path, values]) => [
      [path, values],
      [`groups.${path}`, values],
    ]),
  );

export default defineCase({
  id: 'protocol/fields-committed-offset',
  why: 'OffsetFetch has two forms, and a broker can fill in one and omit the other.',
  checks: ['GOF-004', 'RSP-001', 'RSP-002'],
  apis: offsetApis,

  async run(context) {
    // Commit one offset, and expect its topic, partition, metadata and epoch in every version of OffsetFetch.
    const { client, topicName } = context;
    const topic = topicName();
    const { topicId } = await client.createTopic(topic, { partitions: 2, mayHaveMore: true });
    const { id: groupId } = await findGroup(context);
    await storeOffsets(client, groupId, [
      { topic, partition: 1, offset: 7n, metadata: 'note', leaderEpoch: 0 },
    ]);
    const topics = [{ name: topic, topicId, partitionIndexes: [1] }];
    const ask = { from: 1, body: { groupId, topics, groups: [{ groupId, topics }] } };
    const names = inBothForms({ 'topics.name': [topic], 'topics.partitions.partitionIndex': [1] });
    await inEachVersion(context, 'RSP-001', 'OffsetFetch', {
      ...ask,
      expected: { ...names, 'groups.groupId': [groupId], 'groups.topics.topicId': [topicId] },
    });
    await inEachVersion(context, 'RSP-002', 'OffsetFetch', {
      ...ask,
      expected: inBothForms({ errorCode: [NONE], 'topics.partitions.errorCode': [NONE] }),
    });
    await inEachVersion(context, 'GOF-004', 'OffsetFetch', {
      ...ask,
      expected: inBothForms({
        'topics.partitions.committedOffset': [7n],
        'topics.partitions.metadata': ['note'],
        'topics.partitions.committedLeaderEpoch': [client.version('OffsetCommit') >= 6 ? 0 : -1],
      }),
    });
    if (client.versions('OffsetDelete'))
      await expectFieldsInVersion(context, 'RSP-001', ['OffsetDelete', 0], {
        isOnce: true,
        body: { groupId, topics: [{ name: topic, partitions: [{ partitionIndex: 1 }] }] },
        expected: { 'topics.name': [topic], 'topics.partitions.partitionIndex': [1] },
      });
  },
});
