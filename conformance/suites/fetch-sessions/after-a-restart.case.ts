import { defineCase } from '../../case.ts';
import { type ClientSession, openFetchSession } from '../../testkit/records/fetch-session.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'fetch-sessions/after-a-restart',
  why: 'A consumer that has not noticed a restart must not continue the new session of another consumer.',
  checks: ['FSN-021'],
  apis: { Fetch: 7 },
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,

  async run({ client, cluster, expect, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const openSome = async (): Promise<ClientSession[]> => {
      const sessions: ClientSession[] = [];
      while (sessions.length < 8)
        sessions.push(await openFetchSession(client, untestable, { read: [{ topic, offset: 0n }] }));
      return sessions;
    };
    const before = new Set((await openSome()).map(({ id }) => id));
    await cluster.restart(await client.leaderOf(topic), 'clean');
    await untilServed(client, topic);
    const repeated = (await openSome()).map(({ id }) => id).filter((id) => before.has(id));
    expect('FSN-021', repeated, 'session ids that were also issued before the restart').equals([]);
  },
});
