import { FETCH_SESSION_ID_NOT_FOUND, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { fetchInSession, openFetchSession } from '../../testkit/records/fetch-session.ts';

export default defineCase({
  id: 'fetch-sessions/wrong-epoch',
  why: 'A lost or duplicated request must not be handled as if client and broker were in sync.',
  checks: ['FSN-002', 'FSN-003'],
  apis: { Fetch: 7 },
  axes: { version: { api: 'Fetch', from: 7 } },

  async run({ client, expect, axis, topicName, untestable, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    const version = Number(axis.version);
    const prepare = async (): ReturnType<typeof openFetchSession> => {
      const opened = await openFetchSession(client, untestable, { version, read: [{ topic, offset: 0n }] });
      await opened.fetch();
      return opened;
    };
    let session = await prepare();
    await eachExample([1, 3, 99], async (epoch) => {
      const send = (): ReturnType<typeof fetchInSession> =>
        invalidRequest('FSN-002', 'Fetch', fetchInSession(client, { id: session.id, epoch }, { version }));
      let refused = await send();
      // An earlier refusal has ended the session, which the check of FSN-003 reports.
      if (epoch > 1 && refused.errorCode === FETCH_SESSION_ID_NOT_FOUND) {
        session = await prepare();
        refused = await send();
      }
      expect('FSN-002', refused.errorCode, `error code for epoch ${epoch} instead of 2`).isError(
        'INVALID_FETCH_SESSION_EPOCH',
      );
      if (refused.errorCode === NONE) session = await prepare();
      else
        expect
          .undeclared('WIRE-021.2', [refused.sessionId, refused.partitions.size], 'session id and partitions')
          .equals([0, 0]);
    });
    const next = await session.fetch();
    expect('FSN-003', [next.errorCode, next.sessionId], 'error code and session id for epoch 2', [
      'error',
    ]).equals([NONE, session.id]);
    await session.close();
  },
});
