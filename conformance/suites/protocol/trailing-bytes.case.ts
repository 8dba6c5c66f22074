import { defineCase } from '../../case.ts';
import { stablePartOfMetadata } from '../../testkit/cluster/metadata.ts';
import {
  clientId,
  joinFrame,
  type RawReply,
  sendOnNewConnection,
} from '../../testkit/cluster/raw-requests.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';

export default defineCase({
  id: 'protocol/trailing-bytes',
  why: 'Some clients send additional bytes after the request body.',
  checks: ['WIRE-009'],
  axes: { version: { api: 'Metadata' } },

  async run({ client, expect, axis, topicName }) {
    const name = topicName();
    await client.createTopic(name);
    const header = { correlationId: 7, clientId };
    const version = Number(axis.version);
    const sound = encodeRequest('Metadata', version, { topics: [{ name }] }, header);
    const usual = comparable(version, await sendOnNewConnection(client, sound));
    const padded = comparable(version, await sendOnNewConnection(client, joinFrame(sound, [1, 2, 3, 4, 5])));
    expect('WIRE-009', padded, 'response to a request followed by five bytes', 'other').equals(usual);
    await client.expectAlive();
  },
});

/** The response without the fields that may differ between two requests. */
function comparable(version: number, reply: RawReply): unknown {
  if (reply.kind !== 'frame') return reply.kind;
  const { header, body, end } = decodeResponse('Metadata', version, reply.frame);
  return { header, body: stablePartOfMetadata(body), rest: reply.frame.length - end };
}
