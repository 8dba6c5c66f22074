/**
 * Tests that recorded frames become one line for each request, with its response, and one for requests that
 * repeat without news.
 */
import { expect, test } from 'vitest';
import type { LinkFrame } from '../../driver/subject/operations.ts';
import { encodeRequest, encodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { encodeZkRequest, type ZkRequest } from '../../wire/zookeeper.ts';
import { eventsOf } from './events.ts';
import { exchangesOf } from './exchanges.ts';
import { transcriptText } from './transcript-text.ts';

const [broker, controller] = [2, 4];
let correlationId = 0;

/** A heartbeat at this time, answered 1.5 ms later. */
function heartbeat(atMs: number, wantShutDown: boolean): LinkFrame[] {
  correlationId++;
  const body: Tree = {
    brokerId: broker,
    brokerEpoch: 7n,
    currentMetadataOffset: BigInt(atMs),
    wantFence: false,
    wantShutDown,
  };
  const request = encodeRequest('BrokerHeartbeat', 1, body, { correlationId, clientId: String(broker) });
  const answered = { errorCode: 0, isCaughtUp: true, isFenced: false, shouldShutDown: false };
  const response = encodeResponse('BrokerHeartbeat', 1, answered, { correlationId });
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  return [
    { from: broker, to: controller, connection: 1, isRequest: true, atMs, frame: text(request) },
    {
      from: controller,
      to: broker,
      connection: 1,
      isRequest: false,
      atMs: atMs + 1.5,
      frame: text(response),
    },
  ];
}

test('a transcript has one line for each request, and one for repeated ones', () => {
  const unasked = heartbeat(0, false).slice(1);
  const frames = [...unasked, ...heartbeat(10, false), ...heartbeat(20, false), ...heartbeat(30, true)];
  const lost = heartbeat(40, false).slice(0, 1);
  const text = transcriptText({
    exchanges: exchangesOf([...frames, ...lost]),
    notes: [{ atMs: 0, text: 'a step', isStep: true }],
    controller,
  });
  expect(text.split('\n')).toEqual([
    '      0.0  -- a step',
    expect.stringMatching(
      /^ +10\.0 {2}broker 2 → controller {2}BrokerHeartbeat v1 .*wantShutDown: false.* ⇒ .* \(1\.5 ms\) ×2$/,
    ),
    expect.stringMatching(/^ +30\.0 {2}.*wantShutDown: true/),
    expect.stringMatching(/^ +40\.0 {2}.* ⇒ no response$/),
    '',
  ]);
});

test('a request to the controller stands before the events that precede its response', () => {
  const accepted = { version: 0, request: {}, response: { errorCode: 0 } };
  const exchanges = [
    { ...accepted, from: broker, to: controller, api: 'BrokerRegistration', atMs: 1, answeredAtMs: 9 },
    { ...accepted, from: 1, to: 3, api: 'WriteTxnMarkers', atMs: 0, answeredAtMs: 5 },
  ];
  expect(eventsOf({ exchanges, controller }).map(({ from }) => from)).toEqual([broker, 1]);
});

test('changes of znodes and watches are events, reads and failed changes are not', () => {
  const zookeeper = 4;
  const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
  const hex = (bytes: string): string => Buffer.from(bytes, 'hex').toString('base64');
  const state = { version: 1, leader: 2, leader_epoch: 3, isr: [3, 2], controller_epoch: 1 };
  const data = new TextEncoder().encode(JSON.stringify(state));
  const path = '/brokers/topics/orders/partitions/0/state';
  const requests: readonly ZkRequest[] = [
    {
      op: 'multi',
      fields: {},
      operations: [
        { op: 'check', fields: { path: '/controller_epoch', version: 1 } },
        { op: 'setData', fields: { path, data, version: 7 } },
      ],
    },
    { op: 'getData', fields: { path, watch: false } },
    { op: 'delete', fields: { path: '/absent', version: -1 } },
  ];
  const replies = [
    `00000001000000000000000200000000${'0000000d0000000000'}${'ffffffff01ffffffff'}`,
    '000000020000000000000002ffffff9b',
    '000000030000000000000002ffffff9b',
  ];
  const link = { connection: 1, atMs: 1 };
  const frames = requests.flatMap((request, at): LinkFrame[] => [
    { ...link, from: 2, to: zookeeper, isRequest: true, frame: text(encodeZkRequest(at + 1, request)) },
    { ...link, from: zookeeper, to: 2, isRequest: false, frame: hex(replies[at]!) },
  ]);
  const event = hex('ffffffffffffffffffffffff000000000000000300000003000000022f61');
  frames.push({ ...link, from: zookeeper, to: 2, isRequest: false, frame: event });
  const exchanges = exchangesOf(frames, zookeeper);
  expect(
    eventsOf({ exchanges, controller: undefined, zookeeper, elected: 2 }).map(({ what }) => what),
  ).toEqual(['sets the state of orders-0: leader 2, epoch 3, ISR 2, 3', '/a has changed']);
});
