import { defineCase } from '../../case.ts';
import { fetchInSession, openFetchSession } from '../../testkit/records/fetch-session.ts';

export default defineCase({
  id: 'fetch-sessions/closed-by-epoch',
  why: 'A client that starts a new session or closes releases its slot.',
  checks: ['FSN-010'],
  apis: { Fetch: 7 },
  axes: { epoch: [0, -1] },

  async run({ client, expect, axis, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const read = [{ topic, offset: 0n }];
    const session = await openFetchSession(client, untestable, { read });
    const answered = await fetchInSession(client, { id: session.id, epoch: Number(axis.epoch) }, { read });
    expect('FSN-010', answered.errorCode, 'error code').isError('NONE');
    expect('FSN-010', [...answered.partitions.keys()], 'partitions').equals([`${topic}-0`]);
    if (axis.epoch === 0) {
      expect('FSN-010', answered.sessionId, 'id of the new session').notEquals(session.id);
      expect('FSN-010', answered.sessionId, 'id of the new session').atLeast(1);
    } else expect('FSN-010', answered.sessionId, 'session id').equals(0);
    const old = await session.fetch();
    expect('FSN-010', old.errorCode, 'error code of the old session').isError('FETCH_SESSION_ID_NOT_FOUND');
    if (answered.sessionId > 0) await fetchInSession(client, { id: answered.sessionId, epoch: -1 }, {});
  },
});
