import { NONE, NOT_LEADER_OR_FOLLOWER } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/topic-deleted',
  why: 'A session outlives its topics, and must not continue with a new topic of the same name.',
  checks: ['FSN-022', 'FSN-023'],
  apis: { Fetch: 13, DeleteTopics: 0 },

  async run({ client, expect, topicName, untestable }) {
    // Delete the topic of a session, and create it again with a record. The session must return errors, and
    // never that record.
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Fetch', 16);
    const session = await openFetchSession(client, untestable, { read: [{ topic, offset: 0n }], version });
    const next = async () => {
      const { errorCode, partitions } = await session.fetch();
      const [partition] = partitions.values();
      return { errorCode: errorCode || (partition?.errorCode ?? 0), offsets: partition?.offsets ?? [] };
    };

    await client.deleteTopic(topic);
    // NOT_LEADER_OR_FOLLOWER comes while the replica is being removed.
    const deleted = await client.eventually(
      next,
      ({ errorCode }) => errorCode !== NONE && errorCode !== NOT_LEADER_OR_FOLLOWER,
    );
    expect('FSN-022.1', deleted.errorCode, 'error code after the deletion', 'error').notEquals(NONE);
    expect('FSN-023', deleted.errorCode, 'error code after the deletion').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );

    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 1 });
    const replaced = await next();
    expect('FSN-022.2', replaced.offsets, 'offsets from the new topic', 'records').equals([]);
    expect('FSN-022.1', replaced.errorCode, 'error code with the new topic', 'error').notEquals(NONE);
    expect('FSN-023', replaced.errorCode, 'error code with the new topic').isError('INCONSISTENT_TOPIC_ID');
    await session.close();
  },
});
