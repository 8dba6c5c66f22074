/**
 * Goal    a broker forwards the request of a client unchanged, and answers it whatever the controller
 *         does. @requirement REG-016
 * Method  the test takes the place of the channel, and answers the Envelopes by hand.
 */

import { expect, test } from 'vitest';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type MonotonicMs, monotonicMs } from '../../core/base/ids.ts';
import { ANONYMOUS } from '../../core/base/principal.ts';
import { codec, type Messages } from '../../core/protocol/codec.ts';
import { decodeRequestHeader, encodeAnswer, encodeRequest } from '../../core/protocol/headers.ts';
import type { Channel } from '../../network/channels/channel.ts';
import { Disconnected } from '../../network/channels/disconnected.ts';
import { addressBytes } from '../../security/authorization/client-host.ts';
import { isPrincipal } from './envelope.ts';
import { forwardedApis } from './forwarded-apis.ts';
import { RemoteController } from './remote-controller.ts';

type Reply = Messages['EnvelopeResponse'] | Disconnected;

interface Sent {
  readonly body: Messages['EnvelopeRequest'];
  readonly reply: (answer: Reply, atMs: number) => void;
}

const correlationId = 7;

/** A fake controller: what was sent to it, and over how many connections. */
function remote() {
  const sent: Sent[] = [];
  let connections = 1;
  const channel = {
    send: (api: string, _: number, body: Sent['body'], replied: (answer: Reply, now: unknown) => void) => {
      expect(api).toBe('Envelope');
      sent.push({ body, reply: (answer, atMs) => replied(answer, { monotonicMs: monotonicMs(atMs) }) });
    },
    reconnect: () => {
      connections += 1;
    },
  };
  const controller = new RemoteController(channel as unknown as Channel, { id: 1, epoch: () => 1 });
  return { controller, sent, connections: () => connections };
}

/** A client's request on its way: what was sent to the controller, and what the client has got. */
function forward(name: keyof typeof bodies, version: number) {
  const { controller, sent, connections } = remote();
  const got: unknown[] = [];
  const frame = encodeRequest(name, version, { correlationId, clientId: 'one' }, bodies[name]).subarray(4);
  const original = Uint8Array.from(frame);
  const request = {
    connection: 1,
    apiKey: apiKeys[name],
    apiVersion: version,
    correlationId,
    clientId: 'one',
    principal: ANONYMOUS,
    clientAddress: '10.1.2.3',
    receivedAt: 0 as MonotonicMs,
    frame,
    body: codec(`${name}Request`, version).decode(codec(`${name}Request`, version).encode(bodies[name]))
      .value,
  };
  const { handler } = forwardedApis(controller).find((api) => api.name === name)!;
  const respond = { answer: (body: unknown) => got.push(body), close: () => got.push('closed') };
  handler(request as never, respond as never, {} as never);
  frame.fill(0); // The buffer is used for the next request.
  return { sent, got, original, connections };
}

const partition = { partitionIndex: 0, replicas: [1] };
const bodies = {
  CreateTopics: { topics: [{ name: 'a' }], timeoutMs: 1_000 },
  DeleteTopics: { topics: [{ name: 'a' }], timeoutMs: 1_000 },
  CreatePartitions: { topics: [{ name: 'a', count: 2, assignments: null }], timeoutMs: 1_000 },
  ElectLeaders: { electionType: 0, topicPartitions: [{ topic: 'a', partitions: [0] }] },
  AlterPartitionReassignments: { topics: [{ name: 'a', partitions: [partition] }] },
  ListPartitionReassignments: { topics: [{ name: 'a', partitionIndexes: [0] }] },
} as const;

const envelope = (errorCode: number, responseData: Uint8Array | null = null): Reply => ({
  errorCode,
  responseData,
});

function created(id: number): Uint8Array {
  const topics = [{ name: 'a', errorCode: 36, errorMessage: 'exists' }];
  const [bytes] = encodeAnswer('CreateTopicsResponse', apiKeys.CreateTopics, 7, id, { topics });
  return (bytes as Uint8Array).subarray(4);
}

test('the controller gets the bytes of the client, its principal and its address; the client gets the response', () => {
  const { sent, got, original } = forward('CreateTopics', 7);
  const { requestData, requestPrincipal, clientHostAddress } = sent[0]!.body;
  expect(requestData).toEqual(original);
  expect(isPrincipal(requestPrincipal)).toBe(true);
  expect([...clientHostAddress]).toEqual([10, 1, 2, 3]);
  sent[0]!.reply(envelope(0, created(correlationId)), 5);
  expect(got).toMatchObject([{ topics: [{ name: 'a', errorCode: 36, errorMessage: 'exists' }] }]);
});

test.each([
  ['an error of the Envelope', envelope(errorCodes.CLUSTER_AUTHORIZATION_FAILED)],
  ['a response to another request', envelope(0, created(correlationId + 1))],
  ['a response that is cut short', envelope(0, created(correlationId).subarray(0, 9))],
  ['no response inside', envelope(0)],
])('the client gets UNKNOWN_SERVER_ERROR for %s', (_, answer) => {
  const { sent, got } = forward('CreateTopics', 7);
  sent[0]!.reply(answer, 5);
  expect(got).toMatchObject([{ topics: [{ name: 'a', errorCode: errorCodes.UNKNOWN_SERVER_ERROR }] }]);
});

test('the connection of the client closes if the controller does not support the version', () => {
  const { sent, got } = forward('CreateTopics', 7);
  sent[0]!.reply(envelope(errorCodes.UNSUPPORTED_VERSION), 5);
  expect(got).toEqual(['closed']);
});

test('an Envelope is sent again on a new connection after NOT_CONTROLLER', () => {
  const { sent, got, connections } = forward('CreateTopics', 7);
  sent[0]!.reply(envelope(errorCodes.NOT_CONTROLLER), 5);
  expect(connections()).toBe(2);
  sent[1]!.reply(envelope(0, created(correlationId)), 30);
  expect(got).toHaveLength(1);
});

test.each(Object.keys(bodies) as (keyof typeof bodies)[])(
  '%s gets REQUEST_TIMED_OUT when the controller has been away for 60 s',
  (name) => {
    const version = name === 'DeleteTopics' ? 6 : name === 'ListPartitionReassignments' ? 0 : 1;
    const { sent, got } = forward(name, name === 'CreateTopics' ? 7 : version);
    sent[0]!.reply(new Disconnected('refused'), 0);
    sent[1]!.reply(new Disconnected('refused'), 59_999);
    expect(got).toEqual([]);
    sent[2]!.reply(new Disconnected('refused'), 60_000);
    expect(sent).toHaveLength(3);
    expect(JSON.stringify(got)).toContain('"errorCode":7');
    codec(`${name}Response`, name === 'CreateTopics' ? 7 : version).encode(got[0] as never);
  },
);

test('what a broker asks on behalf of a client goes in an Envelope with the header of the client', () => {
  const { controller, sent } = remote();
  const client = {
    principal: ANONYMOUS,
    correlationId,
    clientId: 'one',
    clientAddress: '::1',
    apiVersion: 0,
  };
  const change = { name: 'retention.ms', operation: 0, value: '1' };
  const resource = { type: 2, name: 'a', replace: false, changes: [change] };
  const topic = { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  controller.alterConfigs({ resources: [resource], validateOnly: false, client }, () => undefined);
  controller.createTopics({ topics: [topic], validateOnly: false, client }, () => undefined);
  const headers = sent.map(({ body }) => decodeRequestHeader(body.requestData));
  const shared = { correlationId, clientId: 'one' };
  expect(headers).toMatchObject([
    { ...shared, apiKey: apiKeys.IncrementalAlterConfigs, apiVersion: 0 },
    { ...shared, apiKey: apiKeys.CreateTopics, apiVersion: 7 },
  ]);
});

test.each([
  ['127.0.0.1', [127, 0, 0, 1]],
  ['::1', [...Array(15).fill(0), 1]],
  ['2001:db8::a:0:1', [0x20, 1, 0xd, 0xb8, 0, 0, 0, 0, 0, 0, 0, 10, 0, 0, 0, 1]],
])('the address %s in bytes', (address, bytes) => {
  expect([...addressBytes(address)]).toEqual(bytes);
});
