import { defineCase } from '../../case.ts';

/** In this time a broker that may keep the connection open has read the length. */
const readMs = 1_000;

export default defineCase({
  id: 'protocol/impossible-lengths',
  why: 'The broker must not wait or allocate memory for a frame length out of range.',
  checks: ['WIRE-002', 'WIRE-013'],
  axes: { length: ['80000000', 'ffffffff', 'fffffffe', '7fffffff', '47455420'] },

  async run({ client, expect, enforces, axis }) {
    // Send only the four bytes of a frame length that is negative or too large; 47455420 is "GET " of an HTTP
    // client. The broker must close this connection and keep serving others.
    const healthy = await client.connect();
    const connection = await client.connect();
    await connection.sendBytes(Uint8Array.from(Buffer.from(String(axis.length), 'hex')));
    const reply = await connection.receiveFrame(enforces('WIRE-002') ? undefined : readMs);
    expect('WIRE-002', reply, `reply to the length 0x${axis.length}`).isClosed();
    const other = await healthy.tryRequest('ApiVersions', 0, {});
    expect('WIRE-013', other, 'a previously opened connection').isAnswer();
    await client.expectAlive();
  },
});
