import { defineCase } from '../../case.ts';
import {
  bodyStart,
  clientId,
  expectMalformed,
  joinFrame,
  sendOnNewConnection,
  validPayload,
} from '../../testkit/cluster/raw-requests.ts';

export default defineCase({
  id: 'protocol/request-headers',
  why: `The header version follows from the request version, and the client id is never a compact string.`,
  checks: ['WIRE-003', 'WIRE-006'],
  axes: { version: { api: 'Metadata', from: 0 } },

  async run({ client, expect, axis }) {
    // Send Metadata with a valid header, with the client id as a compact string, and in flexible versions
    // without the header's count of tagged fields. Only the first may be accepted.
    const version = Number(axis.version);
    const sound = validPayload('Metadata', version);
    expect('WIRE-003.1', await sendOnNewConnection(client, sound), 'reply to a valid header').isAnswer();

    const body = sound.slice(bodyStart('Metadata', version));
    const name = joinFrame([...clientId].map((letter) => letter.charCodeAt(0)));
    // Read as a 16-bit length, these two bytes reach far past the end of the frame.
    const compact = joinFrame(sound.slice(0, 8), [name.length + 1], name, version >= 9 ? [0] : [], body);
    expectMalformed(
      expect,
      'WIRE-003',
      await sendOnNewConnection(client, compact),
      'reply to a compact client id',
    );

    if (version >= 9) {
      const untagged = validPayload('Metadata', version, { headerVersion: 1 });
      expectMalformed(
        expect,
        'WIRE-003',
        await sendOnNewConnection(client, untagged),
        'reply to a header without tags',
      );
    }
    await client.expectAlive();
  },
});
