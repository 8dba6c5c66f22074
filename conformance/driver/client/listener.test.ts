/**
 * Goal: a case can act as the peer of a node that is newer than the runner. Method: a subject that delivers
 * two given requests.
 */
import { expect, test } from 'vitest';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';
import { CaseListener } from './listener.ts';
import { Transcript } from './transcript.ts';

test('rejects an unknown version of ApiVersions, and offers only known versions in the response to the retry', async () => {
  const request = (correlationId, apiVersion) =>
    encodeRequest('ApiVersions', 4, {}, { correlationId, clientId: 'node', apiVersion }).toBase64();
  const frames = [request(7, 5), request(8, 4)];
  const sent = [];
  const operations = {
    'wire.listen': () => ({ listener: 1, host: '127.0.0.1', port: 1 }),
    'wire.accept': () => ({ connection: 2 }),
    'wire.receive': () => (frames.length > 0 ? { frame: frames.shift() } : { timeout: true }),
    'wire.send': ({ bytes }) => sent.push(Uint8Array.fromBase64(bytes).subarray(4)),
  };
  const subject = { call: async (name, args) => ({ ok: operations[name](args) }) };
  const listener = await CaseListener.open(subject, new Transcript());
  await listener.take();

  const [retry] = await listener.take();
  await listener.answer(retry, { errorCode: 0, apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }] });
  expect([
    decodeResponse('ApiVersions', 0, sent[0]),
    decodeResponse('ApiVersions', 4, sent[1]),
  ]).toMatchObject([
    { header: { correlationId: 7 }, body: { errorCode: 35, apiKeys: [{ apiKey: 18, maxVersion: 4 }] } },
    { header: { correlationId: 8 }, body: { errorCode: 0, apiKeys: [{ apiKey: 18, maxVersion: 4 }] } },
  ]);
});
