/**
 * Goal: copies keep to their limit in bytes per second, and always go on. Method: examples with a clock of
 * their own.
 */
import { expect, test } from 'vitest';
import type { Now } from '../base/actor.ts';
import { monotonicMs, wallMs } from '../base/ids.ts';
import { parseBrokerConfig } from './broker-config.ts';
import type { BrokerConfig } from './broker-values.ts';
import { ByteQuota } from './byte-quota.ts';

const RATE = 'follower.replication.throttled.rate';
const at = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });
const configOf = (rate?: number): BrokerConfig =>
  parseBrokerConfig(rate === undefined ? {} : { [RATE]: `${rate}` }) as BrokerConfig;

test('pauses after a copy until the average is below the limit', () => {
  const quota = new ByteQuota(RATE, () => configOf(1_000));
  expect(quota.isExceeded(at(5))).toBe(false);
  quota.record(500, at(5));
  quota.record(500, at(5));
  expect(quota.isExceeded(at(1_004))).toBe(true);
  expect(quota.isExceeded(at(1_005))).toBe(false);
});

test('pauses for eleven seconds at most, also with a limit of 0', () => {
  for (const rate of [0, 1]) {
    const quota = new ByteQuota(RATE, () => configOf(rate));
    quota.record(1_000_000, at(0));
    expect(quota.freeAt).toBe(11_000);
  }
});

test('ends the pause when the limit is removed', () => {
  let config = configOf(1);
  const quota = new ByteQuota(RATE, () => config);
  quota.record(1_000, at(0));
  config = configOf();
  expect(quota.isExceeded(at(1))).toBe(false);
  quota.record(1_000, at(1));
  expect(quota.isExceeded(at(1))).toBe(false);
});
