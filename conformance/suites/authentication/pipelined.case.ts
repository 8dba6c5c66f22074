import { defineCase } from '../../case.ts';
import { bearerMessage, unsecuredToken } from '../../driver/sasl/oauth-bearer.ts';
import { brokersRequest, saslApis } from '../../testkit/security/logins.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';

function framed(correlationId: number, api: string, version: number, body: Tree): Uint8Array {
  const payload = encodeRequest(api, version, body, { correlationId, clientId: 'ktck' });
  const size = new Uint8Array(4);
  new DataView(size.buffer).setInt32(0, payload.length);
  return joinBytes([size, payload]);
}

export default defineCase({
  id: 'authentication/pipelined',
  why: 'The first request can be in the same packet as the last token.',
  checks: ['AUN-011'],
  needs: ['sasl'],
  apis: saslApis,

  async run({ client, security, expect }) {
    // Send the handshake, the token and a Metadata request in one write, and expect three responses in order.
    // An unsigned token is no secret, so these bytes may stand in a report.
    const { name: sub } = await security.user('OAUTHBEARER');
    const exp = Math.floor((await client.now()).wallMs / 1000) + 3600;
    const connection = await security.connect();
    const frames = [
      framed(1, 'SaslHandshake', 1, { mechanism: 'OAUTHBEARER' }),
      framed(2, 'SaslAuthenticate', 1, { authBytes: bearerMessage(unsecuredToken({ sub, exp })) }),
      framed(3, ...brokersRequest),
    ];
    await connection.sendBytes(joinBytes(frames));

    for (const correlationId of [1, 2, 3]) {
      const reply = await connection.receiveFrame();
      const found = reply.kind === 'frame' ? reply.frame[3] : reply.kind;
      expect('AUN-011', found, 'correlation id of the next response').equals(correlationId).orStop();
    }
  },
});
