import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { afterHandshake, nextFrameOutcome, saslApis } from '../../testkit/security/logins.ts';

/** The default of sasl.server.max.receive.size. */
const limitBytes = 524_288;

export default defineCase({
  id: 'authentication/frame-limit',
  why: 'A client that has not logged in must not make the broker hold much memory.',
  checks: ['AUN-010'],
  needs: ['sasl'],
  apis: { ...saslApis, Metadata: 9 },
  since: '3.3',

  async run(context) {
    // Before the login, announce a frame that is one byte too large, before or after the handshake: the
    // broker closes the connection. After the login it answers a request above that size.
    const { client, security, expect } = context;
    const ann = await security.user('PLAIN');
    const size = new Uint8Array(4);
    new DataView(size.buffer).setInt32(0, limitBytes + 1);
    await context.eachExample(
      [await security.connect(), await afterHandshake(context, 'PLAIN')],
      async (connection) => {
        await connection.sendBytes(size);
        expect(
          'AUN-010',
          await nextFrameOutcome(connection),
          'the connection after the size of a large frame',
        ).equals('closed');
      },
    );

    const connection = await security.connect();
    await logIn(connection, await security.mechanism(ann, 'PLAIN'));
    const unknownTags = { body: [{ tag: 1000, data: new Uint8Array(limitBytes) }] };
    expect(
      'AUN-010',
      await connection.tryRequest('Metadata', 9, { topics: [] }, { unknownTags }),
      'a large request after the login',
    ).isAnswer();
    await client.expectAlive();
  },
});
