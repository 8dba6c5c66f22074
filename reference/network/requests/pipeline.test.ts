/**
 * Goal: one request of a connection at a time, answers in order, nothing kept of the host's buffer, and
 * back-pressure without loss. Method: the real pipeline with two toy APIs behind a network that writes down
 * what it is told. The host's buffer is scribbled over after each `expire`, so that bytes kept too long are
 * seen to be wrong.
 */
import { expect, test } from 'vitest';
import type { Now } from '../../core/base/actor.ts';
import { monotonicMs, wallMs } from '../../core/base/ids.ts';
import type { Network, OutgoingPart } from '../../core/ports/network.ts';
import { encodeRequest } from '../../core/protocol/headers.ts';
import { ApiRegistry } from './api-registry.ts';
import { type ConnectionLimits, parseOverrides } from './connection-quotas.ts';
import type { Request, Respond } from './handler.ts';
import { type Pipeline, requestPipeline } from './pipeline.ts';

const at = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });

const plenty: ConnectionLimits = { total: 1_000, perAddress: 1_000, overrides: [] };

class Told implements Network {
  readonly log: string[] = [];
  send(connection: number, parts: readonly OutgoingPart[]): void {
    const bytes = Buffer.concat(parts.map((part) => part as Uint8Array));
    this.log.push(`send ${connection} #${bytes.readInt32BE(4)} ${bytes.length - 4 === bytes.readInt32BE(0)}`);
  }
  pause(connection: number): void {
    this.log.push(`pause ${connection}`);
  }
  resume(connection: number): void {
    this.log.push(`resume ${connection}`);
  }
  close(connection: number): void {
    this.log.push(`close ${connection}`);
  }
  take(): string[] {
    return this.log.splice(0);
  }
}

interface Bench {
  readonly network: Told;
  readonly pipeline: Pipeline;
  /** Parked FindCoordinator requests, by key. */
  readonly parked: Map<string, Respond<unknown>>;
  readonly seen: string[];
  deliver(connection: number, bytes: Uint8Array, ms?: number): void;
  work(ms?: number): void;
}

/**
 * ApiVersions answers at once; FindCoordinator parks under its key, and closes for "bad" or says nothing for
 * "mute".
 */
function bench(
  queuedMaxRequests = 500,
  maxIdleMs = 1_000,
  limits: () => ConnectionLimits = () => plenty,
): Bench {
  const network = new Told();
  const parked = new Map<string, Respond<unknown>>();
  const seen: string[] = [];
  const range = { min: 0, max: 2 };
  const apis = new ApiRegistry([
    {
      apiKey: 18,
      name: 'ApiVersions',
      advertised: range,
      served: range,
      handler: (request: Request, respond: Respond<unknown>) => {
        seen.push(`versions ${request.clientId}`);
        respond.answer({ errorCode: 0, apiKeys: [] });
      },
      unsupported: (_request, respond: Respond<unknown>) => respond.answer({ errorCode: 35, apiKeys: [] }),
    },
    {
      apiKey: 10,
      name: 'FindCoordinator',
      advertised: range,
      served: range,
      handler: (request: Request<{ key: string }>, respond: Respond<unknown>) => {
        seen.push(request.body.key);
        if (request.body.key === 'bad') respond.close('bad');
        else if (request.body.key === 'mute') respond.nothing();
        else parked.set(request.body.key, respond);
      },
    },
  ]);
  const counts = { queuedMaxRequests, handlers: 2, backlog: 2 };
  const config = { ...counts, maxRequestBytes: 10_000, maxIdleMs, connectionLimits: limits };
  const pipeline = requestPipeline({ network, apis, config });
  const shared = new Uint8Array(20_000);
  const work = (ms = 0): void => {
    for (const actor of pipeline.actors) {
      const deadline = actor.nextDeadline();
      if (deadline !== undefined && deadline <= ms) actor.turn(at(ms));
    }
    while (pipeline.actors.some((actor) => actor.hasMail())) {
      for (const actor of pipeline.actors) if (actor.hasMail()) actor.turn(at(ms));
    }
  };
  return {
    network,
    pipeline,
    parked,
    seen,
    work,
    deliver(connection, bytes, ms) {
      shared.set(bytes);
      pipeline.server.received(connection, shared.subarray(0, bytes.length));
      work(ms);
      pipeline.server.expire();
      shared.fill(0xee);
    },
  };
}

const versions = (correlationId: number): Uint8Array =>
  encodeRequest('ApiVersions', 0, { correlationId, clientId: `c${correlationId}` }, {});
const find = (correlationId: number, key: string): Uint8Array =>
  encodeRequest('FindCoordinator', 2, { correlationId, clientId: 'c' }, { key, keyType: 0 });
const join = (...frames: Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(frames));
const answer = { errorCode: 0, nodeId: 1, host: 'h', port: 1 };

test('answers two requests in order, the second after the first was sent', () => {
  const { network, pipeline, deliver, work } = bench();
  pipeline.server.opened(1, '');
  deliver(1, join(versions(7), versions(-8)));
  expect(network.take()).toEqual(['send 1 #7 true', 'pause 1']);
  pipeline.server.sent(1);
  work();
  expect(network.take()).toEqual(['send 1 #-8 true']);
  pipeline.server.sent(1);
  expect(network.take()).toEqual(['resume 1']);
});

test('a waiting request delays only its own connection', () => {
  const { network, pipeline, parked, seen, deliver, work } = bench();
  pipeline.server.opened(1, '');
  pipeline.server.opened(2, '');
  deliver(1, find(1, 'slow'));
  deliver(1, versions(2));
  deliver(2, versions(3));
  expect(network.take()).toEqual(['pause 1', 'send 2 #3 true']);
  parked.get('slow')!.answer(answer);
  expect(network.take()).toEqual(['send 1 #1 true']);
  pipeline.server.sent(1);
  work();
  expect(network.take()).toEqual(['send 1 #2 true']);
  expect(seen).toEqual(['slow', 'versions c3', 'versions c2']);
});

test('a full queue keeps all requests in order', () => {
  const { network, pipeline, seen, work } = bench(1);
  for (const id of [1, 2, 3, 4]) pipeline.server.opened(id, '');
  for (const id of [1, 2, 3, 4]) {
    const bytes = versions(id);
    pipeline.server.received(id, bytes);
    pipeline.server.expire();
    bytes.fill(0xee);
  }
  expect(seen).toEqual([]);
  work();
  expect(seen).toEqual(['versions c1', 'versions c2', 'versions c3', 'versions c4']);
  expect(network.take()).toEqual([1, 2, 3, 4].map((id) => `send ${id} #${id} true`));
});

test('handles requests without a response, closed connections and disconnected clients', () => {
  const { network, pipeline, parked, seen, deliver, work } = bench();
  pipeline.server.opened(1, '');
  deliver(1, join(find(1, 'mute'), versions(2)));
  expect(network.take()).toEqual(['send 1 #2 true']);
  pipeline.server.sent(1);
  deliver(1, join(find(3, 'bad'), versions(4)));
  expect(network.take()).toEqual(['close 1']);
  pipeline.server.opened(2, '');
  deliver(2, find(5, 'slow'));
  pipeline.server.closed(2);
  parked.get('slow')!.answer(answer);
  work();
  expect(network.take()).toEqual([]);
  expect(seen).toEqual(['mute', 'versions c2', 'bad', 'slow']);
});

test('PIPE-006: a request that is still queued when its client disconnects is carried out', () => {
  const { network, pipeline, seen, work } = bench();
  pipeline.server.opened(1, '');
  pipeline.server.received(1, versions(1));
  pipeline.server.closed(1);
  work();
  expect([seen, network.take()]).toEqual([['versions c1'], []]);
});

test.each([
  ['an unknown api key', Uint8Array.of(0, 0, 0, 10, 0x7d, 0, 0, 0, 0, 0, 0, 1, 0, 0)],
  [
    'a version that is not served',
    encodeRequest('FindCoordinator', 3, { correlationId: 1, clientId: '' }, {}),
  ],
  ['a header cut short', Uint8Array.of(0, 0, 0, 6, 0, 18, 0, 0, 0, 0)],
  ['an empty frame', new Uint8Array(4)],
  ['a negative size', Uint8Array.of(0xff, 0xff, 0xff, 0xff)],
  ['a size over the limit', Uint8Array.of(0, 0, 0x27, 0x11)],
  [
    'a body cut by one byte',
    (() => {
      const whole = find(1, 'k');
      const cut = whole.slice(0, -1);
      cut[3] = whole[3]! - 1;
      return cut;
    })(),
  ],
])('%s closes only its own connection, without a response', (_, bytes) => {
  const { network, pipeline, deliver } = bench();
  pipeline.server.opened(1, '');
  pipeline.server.opened(2, '');
  deliver(1, bytes);
  deliver(2, versions(9));
  expect(network.take()).toEqual(['close 1', 'send 2 #9 true']);
});

test('answers an unknown version of ApiVersions in version 0', () => {
  const { network, pipeline, deliver } = bench();
  pipeline.server.opened(1, '');
  const frame = Uint8Array.of(0, 0, 0, 12, 0, 18, 0, 99, 0, 0, 0, 5, 0xff, 0xff, 0, 0);
  deliver(1, frame);
  expect(network.take()).toEqual(['send 1 #5 true']);
});

test('closes an idle connection, even if a request is waiting', () => {
  const { network, pipeline, parked, deliver, work } = bench();
  pipeline.server.opened(1, '');
  pipeline.server.opened(2, '');
  work(0);
  deliver(2, find(1, 'slow'), 500);
  work(999);
  expect(network.take()).toEqual([]);
  work(1000);
  expect(network.take()).toEqual(['close 1']);
  deliver(2, versions(2), 1_400); // Not read yet, so it is no activity.
  expect(network.take()).toEqual(['pause 2']);
  work(1500);
  expect(network.take()).toEqual(['close 2']);
  parked.get('slow')!.answer(answer);
  expect(network.take()).toEqual([]);
});

test('a connection is not idle while a response is being sent', () => {
  const { network, pipeline, deliver, work } = bench();
  pipeline.server.opened(1, '');
  deliver(1, versions(1));
  expect(network.take()).toEqual(['send 1 #1 true']);
  for (const ms of [900, 1_800, 2_700]) {
    pipeline.server.wrote(1);
    work(ms);
  }
  expect(network.take()).toEqual([]);
  work(3_700);
  expect(network.take()).toEqual(['close 1']);
});

test('limits the connections of each address', () => {
  const overrides = parseOverrides(' a:1, ::1:0 ,, a:2');
  const { network, pipeline } = bench(500, 1_000, () => ({ total: 100, perAddress: 3, overrides }));
  const open = (address: string, ids: readonly number[]): string[] => {
    for (const id of ids) pipeline.server.opened(id, address);
    return network.take();
  };
  expect(open('b', [1, 2, 3, 4])).toEqual(['close 4']);
  expect(open('a', [5, 6, 7])).toEqual(['close 7']);
  expect(open('::1', [8])).toEqual(['close 8']);
  pipeline.server.closed(4); // It was refused, so nothing is free now.
  expect(open('b', [9])).toEqual(['close 9']);
  pipeline.server.closed(1);
  expect(open('b', [10, 11])).toEqual(['close 11']);
});

test('above max.connections a new connection waits until another one closes', () => {
  let limits = { ...plenty, total: 2 };
  const { network, pipeline, deliver, work } = bench(500, 10_000, () => limits);
  for (const id of [1, 2, 3, 4, 5]) pipeline.server.opened(id, '');
  expect(network.take()).toEqual(['pause 3', 'pause 4', 'close 5']);
  pipeline.server.closed(3);
  pipeline.server.closed(1);
  expect(network.take()).toEqual(['resume 4']);
  deliver(4, versions(1), 10);
  pipeline.server.sent(4);
  limits = { ...plenty, total: 1 };
  deliver(4, versions(2), 20);
  expect(network.take()).toEqual(['send 4 #1 true', 'close 2', 'send 4 #2 true']);
  pipeline.server.opened(6, '');
  limits = plenty;
  pipeline.server.sent(4);
  work(30);
  expect(network.take()).toEqual(['pause 6', 'resume 6']);
});

test('a change of max.connections takes effect without a request', () => {
  let limits = { ...plenty, total: 1 };
  const { network, pipeline, work } = bench(500, 10_000, () => limits);
  for (const id of [1, 2]) pipeline.server.opened(id, '');
  work(10);
  expect(network.take()).toEqual(['pause 2']);
  limits = plenty;
  work(20);
  expect(network.take()).toEqual(['resume 2']);
  limits = { ...plenty, total: 1 };
  work(30);
  expect(network.take()).toEqual(['close 1']);
});

test.each([-1, Number.POSITIVE_INFINITY])('closes no connection with an idle limit of %d', (maxIdleMs) => {
  const { network, pipeline, deliver, work } = bench(500, maxIdleMs);
  pipeline.server.opened(1, '');
  work(0);
  work(Number.MAX_SAFE_INTEGER);
  deliver(1, versions(4));
  expect(network.take()).toEqual(['send 1 #4 true']);
});

test('shortens an error message that is too long; any other long text gets a refusal', () => {
  const { network, pipeline, parked, deliver } = bench();
  const long = 'x'.repeat(40_000);
  pipeline.server.opened(1, '');
  deliver(1, find(1, 'sentence'));
  parked.get('sentence')!.answer({ ...answer, errorMessage: long });
  pipeline.server.sent(1);
  deliver(1, find(2, 'host'));
  parked.get('host')!.answer({ ...answer, host: long });
  pipeline.server.opened(2, '');
  deliver(2, versions(3));
  expect(network.take()).toEqual(['send 1 #1 true', 'send 1 #2 true', 'send 2 #3 true']);
});
