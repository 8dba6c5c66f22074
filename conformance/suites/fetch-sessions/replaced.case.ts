import { defineCase } from '../../case.ts';
import { fetchInSession, openFetchSession } from '../../testkit/records/fetch-session.ts';

/**
 * The most sessions that the broker keeps. Apache Kafka divides them over eight caches, so each cache has
 * one.
 */
const slots = 8;

export default defineCase({
  id: 'fetch-sessions/replaced',
  why: 'Clients that exited without closing their session must not occupy the slots forever.',
  checks: ['FSN-016', 'FSN-017'],
  needs: ['time'],
  apis: { Fetch: 7 },
  config: {
    'max.incremental.fetch.session.cache.slots': String(slots),
    // The connection is unused for a minute.
    'connections.max.idle.ms': '600000',
  },
  minEvidence: { replaced: slots },

  async run({ client, expect, evidence, topicName, untestable }) {
    // Fill the session cache, and keep using only one session. After two minutes new sessions replace the
    // unused ones. The used one is replaced only by a session with more partitions.
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2 });
    const one = [{ topic, offset: 0n }];
    const two = [...one, { topic, partition: 1, offset: 0n }];
    const used = await openFetchSession(client, untestable, { read: one });
    for (let i = 1; i < slots; i++) await openFetchSession(client, untestable, { read: one });
    /** Requests a session from each of the caches, and returns how many were created. */
    const created = async (read: typeof one) => {
      let sessions = 0;
      for (let i = 0; i < slots; i++) {
        if ((await fetchInSession(client, { id: 0, epoch: 0 }, { read })).sessionId !== 0) sessions++;
      }
      return sessions;
    };
    expect('FSN-016', await created(one), 'new sessions while all existing ones are recent').equals(0);
    for (let i = 0; i < 2; i++) {
      await client.sleep(61_000);
      expect('FSN-016', (await used.fetch()).errorCode, 'error code of the session in use').isError('NONE');
    }
    const afterTwoMinutes = await created(one);
    expect('FSN-016', afterTwoMinutes, 'new sessions after the others were unused').equals(slots - 1);
    expect('FSN-016', (await used.fetch()).errorCode, 'error code of the session in use').isError('NONE');
    const larger = await created(two);
    expect('FSN-017', larger, 'new sessions with more partitions').equals(1);
    const old = await used.fetch();
    expect('FSN-017', old.errorCode, 'error code of the smaller session').isError(
      'FETCH_SESSION_ID_NOT_FOUND',
    );
    evidence('replaced', afterTwoMinutes + larger);
  },
});
