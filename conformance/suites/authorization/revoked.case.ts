import { NONE, TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { Acls, aclApis, allow, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/revoked',
  why: 'A consumer whose permission is deleted must stop getting records, even if it never reconnects.',
  checks: ['ACL-008'],
  needs: ['acls'],
  apis: { ...aclApis, Fetch: 7 },

  async run(context) {
    // Ann fetches on one connection and in one fetch session, while her Allow is created and deleted again.
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    const { topicId } = await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    const connection = await security.as(ann).connect(await client.leaderOf(topic));
    const version = client.version('Fetch');
    const topics = [
      { topic, topicId, partitions: [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 1_000 }] },
    ];
    let session = { sessionId: 0, sessionEpoch: 0 };
    const fetch = async () => {
      const isFull = session.sessionEpoch === 0;
      const response = await connection.call('Fetch', version, {
        maxWaitMs: 0,
        minBytes: 0,
        ...session,
        topics: isFull ? topics : [],
      });
      const sessionId = Number(response.sessionId);
      session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : session.sessionEpoch + 1 };
      return valuesAt(response, 'responses.partitions.errorCode');
    };
    // An incremental Fetch omits a partition without news. This record keeps it in each response.
    await client.store(topic, 0, batch(records(1, await wallClock(client))));
    expect('ACL-008', await fetch(), 'error codes before the Allow', 'error').equals([
      TOPIC_AUTHORIZATION_FAILED,
    ]);
    await acls.set(allow(ann, 'Read', 'Topic', topic));
    expect(
      'ACL-008',
      await acls.soon(fetch, [NONE]),
      'error codes in the same session after the Allow',
      'error',
    ).equals([NONE]);
    await acls.set();
    expect(
      'ACL-008',
      await acls.soon(fetch, [TOPIC_AUTHORIZATION_FAILED]),
      'error codes in the same session after the Allow is deleted',
      'error',
    ).equals([TOPIC_AUTHORIZATION_FAILED]);
  },
});
