/** Goal: what cases cannot wait for or cannot see: long runs, many clients, and limits of listeners. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { userPrincipal } from '../../core/base/principal.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { ClientQuotas } from './client-quotas.ts';
import { ConnectionRates } from './connection-rates.ts';
import { Meters } from './meters.ts';
import { MutationQuotas } from './mutation-quotas.ts';
import { appliedQuota } from './precedence.ts';
import { changeQuota } from './quota-table.ts';
import { SampledRate } from './sampled-rate.ts';

const at = (monotonicMs) => ({ monotonicMs, wallMs: 0 });
const ann = { principal: userPrincipal('ann'), clientId: 'app', apiVersion: 7 };
const windows = { count: 11, sizeMs: 1_000 };
const defaults = parseBrokerConfig({});

function tableOf(...quotas) {
  const table = new Map();
  for (const [parts, key, value] of quotas) {
    const entity = Object.entries(parts).map(([entityType, entityName]) => ({ entityType, entityName }));
    changeQuota(table, { entity, key, value, remove: false });
  }
  return () => table;
}

test('a producer that waits for its throttle times gets its quota in the long run', async () => {
  const property = fc.property(fc.integer({ min: 1_000, max: 20_000 }), (requestBytes) => {
    const quotas = new ClientQuotas(tableOf([{ user: 'ann' }, 'producer_byte_rate', 10_000]), defaults);
    let sent = 0;
    for (let now = 0; now < 300_000; sent += requestBytes)
      now += 1 + quotas.produced(ann, requestBytes, at(now));
    expect(sent / 300).toBeGreaterThan(8_000);
    expect(sent / 300).toBeLessThan(12_000);
  });
  await fc.assert(property, { numRuns: 10 });
});

test('fetches that are throttled use nothing of the quota', () => {
  const quotas = new ClientQuotas(tableOf([{ user: 'ann' }, 'consumer_byte_rate', 1_000]), defaults);
  expect([1, 2, 3].map(() => quotas.fetched(ann, 12_000, at(0)))).toEqual([2_000, 2_000, 2_000]);
  expect(quotas.fetched(ann, 10_000, at(0))).toBe(0);
});

test.each([0, Number.MIN_VALUE, Infinity, Number.NaN])(
  'a stored quota of %d gives throttle times of 32 bits',
  (value) => {
    const keys = ['producer_byte_rate', 'controller_mutation_rate'];
    const table = tableOf(...keys.map((key) => [{ user: 'ann' }, key, value]));
    const mutation = new MutationQuotas(table, defaults).of({ ...ann, apiVersion: 0 }, 6, at(5));
    mutation.admit(1);
    for (const ms of [new ClientQuotas(table, defaults).produced(ann, 100, at(5)), mutation.throttleTimeMs])
      expect(ms >= 0 && (ms | 0) === ms).toBe(true);
  },
);

test('a client id cannot imitate the entity of a user, and an empty one has no default', () => {
  const table = tableOf(
    [{ 'client-id': 'a', user: 'b' }, 'producer_byte_rate', 1],
    [{ 'client-id': null }, 'consumer_byte_rate', 1],
  )();
  expect(appliedQuota(table, 'producer_byte_rate', 'c', 'a;user=1:b')).toBeUndefined();
  expect(appliedQuota(table, 'consumer_byte_rate', 'c', '')).toBeUndefined();
});

test('meters of clients that have gone are removed, and those in use are kept', () => {
  const meters = new Meters(() => new SampledRate(windows));
  const steady = meters.of('steady', 0);
  for (let now = 0; now < 500_000; now += 100) {
    steady.record(1, now);
    meters.of(`client-${now}`, now).record(1, now);
  }
  expect(meters.size).toBeLessThan(250);
  expect(meters.of('steady', 500_000)).toBe(steady);
});

test('an address has its own quota before the default, and refused connections do not count', () => {
  const key = 'connection_creation_rate';
  const table = tableOf([{ ip: null }, key, 1], [{ ip: '10.0.0.2' }, key, 2], [{ ip: '0:0::1' }, key, 3]);
  const rates = new ConnectionRates({ table, config: () => defaults });
  const served = (address, now) =>
    Array.from({ length: 50 }, () => rates.opened(address, 'A', at(now))).filter(
      ({ isRefused }) => !isRefused,
    ).length;
  expect([served('10.0.0.1', 0), served('10.0.0.2', 0), served('::1', 0)]).toEqual([10, 20, 30]);
  expect([served('10.0.0.1', 5_000), served('10.0.0.1', 11_000 + 5_000)]).toEqual([0, 10]);
});

test('the listener for other brokers has only its own limit', () => {
  const waitsOn = (listener, settings) => {
    const config = parseBrokerConfig(settings);
    const rates = new ConnectionRates({ table: tableOf(), config: () => config, protectedListener: 'INNER' });
    return Array.from({ length: 12 }, () => rates.opened('10.0.0.1', listener, at(0)).waitMs).slice(9);
  };
  expect(waitsOn('OUTER', { 'max.connection.creation.rate': '1' })).toEqual([0, 1_000, 2_000]);
  expect(waitsOn('INNER', { 'max.connection.creation.rate': '1' })).toEqual([0, 0, 0]);
  expect(waitsOn('INNER', { 'listener.name.inner.max.connection.creation.rate': '1' })).toEqual([
    0, 1_000, 2_000,
  ]);
});

test('the limit of a listener is checked like that of the broker', () => {
  const name = 'listener.name.outer.max.connection.creation.rate';
  expect(parseBrokerConfig({ [name]: 'many' })).toMatchObject({ message: expect.stringContaining(name) });
});
