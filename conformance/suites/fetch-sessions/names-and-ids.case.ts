import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { fetchInSession, openFetchSession } from '../../testkit/records/fetch-session.ts';

export default defineCase({
  id: 'fetch-sessions/names-and-ids',
  why: 'After an update a client names its partitions in another way and has to start a new session.',
  checks: ['FSN-012'],
  apis: { Fetch: 13 },
  axes: { from: [12, 13] },

  async run({ client, expect, axis, topicName, untestable }) {
    const topic = topicName();
    await client.createTopic(topic);
    const read = [{ topic, offset: 0n }];
    const version = Number(axis.from);
    const session = await openFetchSession(client, untestable, { version, read });
    const other = version === 12 ? 13 : 12;
    const refused = await invalidRequest(
      'FSN-012',
      'Fetch',
      fetchInSession(client, { id: session.id, epoch: 1 }, { version: other, read }),
    );
    expect('FSN-012', refused.errorCode, `error code for version ${other}`).isError(
      'FETCH_SESSION_TOPIC_ID_ERROR',
    );
    expect('FSN-012', refused.partitions.size, 'partitions in the response').equals(0);
    await session.close();
  },
});
