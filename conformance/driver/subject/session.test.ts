/**
 * Tests the liveness probe against subjects that answer at once, late or never, and that close, refuse or do
 * not accept connections.
 */
import { expect, test } from 'vitest';
import { deadlinesOf } from '../deadlines.ts';
import type { Answer } from './operations.ts';
import { type Liveness, probe, type Session } from './session.ts';
import type { Subject } from './subject.ts';

type Received = Answer<'wire.receive'>;
const silence: Received = { ok: { timedOut: true } };
const answer: Received = { ok: { frame: '' } };
const closed: Received = { ok: { closed: true } };

/**
 * A subject that returns these results of `wire.receive` in order. The first connections fail with the codes
 * in `refusals`.
 */
function subjectWith(received: Received[], refusals: string[]): Subject {
  const call = async (name: string): Promise<unknown> => {
    if (name === 'node.alive') return { ok: { alive: true } };
    if (name === 'wire.open' && refusals.length > 0)
      return { error: { code: refusals.shift(), definite: true, message: 'no connection' } };
    if (name === 'wire.open') return { ok: { connection: 1 } };
    if (name === 'wire.receive') return received.shift() ?? silence;
    return { ok: {} };
  };
  return {
    name: 'stand-in',
    version: '0',
    address: 'test',
    capabilities: new Set(['wire'] as const),
    clock: 'real',
    call: call as Subject['call'],
    diagnostics: () => '',
    stop: async () => undefined,
  };
}

async function livenessOf(received: Received[], refusals: string[] = []): Promise<Liveness> {
  const session: Session = {
    subject: subjectWith(received, refusals),
    nodes: [{ id: 1, host: '127.0.0.1', port: 1 }],
    deadlines: deadlinesOf('real', 1, 0),
    release: '4.3.1',
    advertised: new Map(),
    common: () => undefined,
  };
  return await probe(session, 1);
}

test('is alive if it answers the first or the third probe', async () => {
  expect(await livenessOf([answer])).toEqual({ alive: true });
  expect(await livenessOf([silence, silence, answer])).toEqual({ alive: true });
  expect(await livenessOf([closed, closed, answer])).toEqual({ alive: true });
});

test('is silent, not crashed, if it answers none of three probes', async () =>
  expect(await livenessOf([silence, silence, silence, answer])).toMatchObject({
    alive: false,
    how: 'timeout',
  }));

test('is crashed if it closes or refuses connections, and silent if connecting times out', async () => {
  expect(await livenessOf([closed, closed, closed])).toMatchObject({ alive: false, how: 'crash' });
  expect(await livenessOf([answer], ['CONNECTION_REFUSED'])).toMatchObject({ alive: false, how: 'crash' });
  expect(await livenessOf([], Array(3).fill('CONNECTION_SLOW'))).toMatchObject({
    alive: false,
    how: 'timeout',
  });
});
