import { defineCase } from '../../case.ts';
import { clientId, sendOnNewConnection } from '../../testkit/cluster/raw-requests.ts';
import { encodeRequest } from '../../wire/request.ts';

const limit = 100_000;

/** A Metadata request of exactly this size. Its topic names are longer than Kafka allows. */
function payloadOf(size: number, version: number): Uint8Array {
  const sized = (last: number): Uint8Array => {
    const names = [...Array.from({ length: 3 }, (_, i) => `${i}`.repeat(30_000)), 'x'.repeat(last)];
    const body = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false };
    return encodeRequest('Metadata', version, body, { correlationId: 7, clientId });
  };
  return sized(1 + size - sized(1).length);
}

export default defineCase({
  id: 'protocol/size-limit',
  why: 'A frame of exactly socket.request.max.bytes is accepted.',
  checks: ['WIRE-002'],
  apis: { Metadata: 4 },
  config: { 'socket.request.max.bytes': String(limit), 'queued.max.requests': '1', 'num.io.threads': '1' },

  async run({ client, expect, eachExample }) {
    const version = client.version('Metadata', 8);
    await eachExample([limit - 1, limit], async (size) => {
      expect(
        'WIRE-002',
        await sendOnNewConnection(client, payloadOf(size, version)),
        `reply to ${size} bytes`,
      ).isAnswer();
    });
    const over = await sendOnNewConnection(client, payloadOf(limit + 1, version));
    expect('WIRE-002', over, `reply to ${limit + 1} bytes`).isClosed();
    await client.expectAlive();
  },
});
