/** Tests that a request beyond the limits of a subject is not sent. */
import { expect, test } from 'vitest';
import { produceBody } from '../../conformance/driver/client/data-requests.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import { encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { withLimits } from './limits.ts';
import { subjectOf } from './subject.ts';

const subject = withLimits(
  subjectOf({
    name: 'any',
    version: '1',
    address: 'any',
    capabilities: ['wire'],
    clock: 'real',
    handlers: { 'wire.send': async () => ({}) },
    diagnostics: () => '',
    stop: async () => undefined,
  }),
  { maxRecordBytes: 100, maxTopics: 2 },
);

const isSent = async (payload: Uint8Array): Promise<boolean> =>
  'ok' in (await subject.call('wire.send', { connection: 1, bytes: framed(payload).toBase64() }));
const request = (api: string, body: Tree): Uint8Array =>
  encodeRequest(api, 3, body, { correlationId: 1, clientId: 'x' });

test('records above maxRecordBytes are not sent, but bytes that are no request are', async () => {
  const produce = (size: number): Uint8Array =>
    request('Produce', produceBody(3, { topic: 't', id: '', partition: 0, records: new Uint8Array(size) }));
  expect([await isSent(produce(100)), await isSent(produce(101))]).toEqual([true, false]);
  expect([await isSent(new Uint8Array(200).fill(255)), await isSent(new Uint8Array(1))]).toEqual([
    true,
    true,
  ]);
});

test('a topic above maxTopics is created only after another one was deleted', async () => {
  const create = async (name: string): Promise<boolean> =>
    await isSent(request('CreateTopics', { topics: [{ name, numPartitions: 1, replicationFactor: 1 }] }));
  expect([await create('a'), await create('b'), await create('c')]).toEqual([true, true, false]);
  await isSent(request('DeleteTopics', { topicNames: ['a'] }));
  expect(await create('c')).toBe(true);
});
