import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ClientSession, fetchInSession } from '../../testkit/records/fetch-session.ts';

const maxSessions = 16;

export default defineCase({
  id: 'fetch-sessions/slots',
  why: 'Sessions use broker memory, and replication needs them more than consumers do.',
  checks: ['FSN-015', 'FSN-018', 'FSN-025'],
  apis: { Fetch: 7 },
  config: { 'max.incremental.fetch.session.cache.slots': String(maxSessions) },
  minEvidence: { sessions: maxSessions, declined: 8 },

  async run({ client, expect, evidence, topicName }) {
    // Fill the session cache with consumers. Further consumers must be served without a session, but a
    // follower gets one, which evicts one consumer.
    const topic = topicName();
    await client.createTopic(topic);
    const read = [{ topic, offset: 0n }];
    const sessions: ClientSession[] = [];
    for (let i = 0; i < maxSessions; i++) {
      const opening = await fetchInSession(client, { id: 0, epoch: 0 }, { read });
      expect('FSN-025', opening.sessionId, `session id of request ${i + 1}`)
        .atLeast(1)
        .orStop();
      sessions.push(new ClientSession(client, client.version('Fetch', 12), opening));
      evidence('sessions');
    }
    for (let i = 0; i < 8; i++) {
      const declined = await fetchInSession(client, { id: 0, epoch: 0 }, { read });
      expect('FSN-015', declined.sessionId, `session id of request ${maxSessions + 1 + i}`).equals(0);
      expect('FSN-015', [...declined.partitions.keys()], 'partitions').equals([`${topic}-0`]);
      evidence('declined');
    }
    const replica = await fetchInSession(client, { id: 0, epoch: 0 }, { read, replicaId: 99 });
    expect('FSN-018', replica.sessionId, 'session id of a replica').atLeast(1);
    let ended = 0;
    for (const session of sessions) if ((await session.fetch()).errorCode !== NONE) ended++;
    expect('FSN-018', ended, 'sessions of consumers that ended').equals(1);
  },
});
