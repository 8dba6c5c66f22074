import { defineCase } from '../../case.ts';
import { joinFrame, sendOnNewConnection, validPayload } from '../../testkit/cluster/raw-requests.ts';
import { decodeResponse } from '../../wire/request.ts';

/** The bytes of each client id in the request header, with its 16-bit length. */
const ids: Readonly<Record<string, readonly number[]>> = {
  null: [0xff, 0xff],
  empty: [0, 0],
  'not ASCII': [0, 9, ...new TextEncoder().encode('é€𝄞')],
  'of 32,767 bytes': [0x7f, 0xff, ...Array<number>(32_767).fill(0x61)],
  'not UTF-8': [0, 4, 0xff, 0xfe, 0x80, 0xc0],
  'with a NUL and a line feed': [0, 3, 0x61, 0x00, 0x0a],
};

export default defineCase({
  id: 'protocol/client-ids',
  why: 'The client id is a free-form label, and no value may cause an error.',
  checks: ['WIRE-010'],
  axes: { clientId: Object.keys(ids), version: [0, 3] },
  apis: { ApiVersions: 3 },
  minEvidence: { answered: 1 },

  async run({ client, expect, evidence, axis }) {
    // Send ApiVersions with an unusual client id. A null, empty or non-ASCII one must be answered; for the
    // others the broker may also close the connection, but must not hang.
    const version = Number(axis.version);
    const usual = validPayload('ApiVersions', version, { clientId: '' });
    const payload = joinFrame(usual.slice(0, 8), ids[String(axis.clientId)]!, usual.slice(10));
    const reply = await sendOnNewConnection(client, payload);
    if (['null', 'empty', 'not ASCII'].includes(String(axis.clientId))) {
      expect('WIRE-010.1', reply, `response to a client id that is ${axis.clientId}`).isAnswer();
      if (reply.kind === 'frame')
        expect(
          'WIRE-010.1',
          decodeResponse('ApiVersions', version, reply.frame).body.errorCode,
          'error code',
        ).isError('NONE');
    } else {
      const definite = expect('WIRE-010.2', reply.kind, `reply to a client id ${axis.clientId}`);
      definite.holds((kind) => kind !== 'timeout', 'a response or a closed connection, not a timeout');
    }
    if (reply.kind !== 'timeout') evidence('answered');
    await client.expectAlive();
  },
});
