import { expect, test } from 'vitest';
import { waitsFrom } from './described-waits.ts';

const backoff = 'log.cleaner.backoff.ms';
const interval = 'log.retention.check.interval.ms';
const defaults = { [backoff]: '15000', [interval]: '300000' };

test.each([
  ['the defaults of Apache Kafka', [defaults], { compactionMs: 15_000, retentionMs: 300_000 }],
  ['the slowest broker', [defaults, { [backoff]: '20000' }], { compactionMs: 20_000 }],
  ['short intervals', [{ [backoff]: '1', [interval]: '1' }], { compactionMs: 5_000, retentionMs: 30_000 }],
  [
    'a short initial delay',
    [{ [interval]: '6000', 'log.initial.task.delay.ms': '0' }],
    { retentionMs: 6_000 },
  ],
  ['a disabled cleaner', [{ ...defaults, 'log.cleaner.enable': 'false' }], { retentionMs: 300_000 }],
  ['no cleaner thread', [{ ...defaults, 'log.cleaner.threads': '0' }], { retentionMs: 300_000 }],
  ['no settings', [{}], {}],
  ['values that are no times', [{ [backoff]: null, [interval]: '-1' }], {}],
  ['the largest int64', [{ [interval]: '9223372036854775807' }], {}],
])('the waits follow from %s', (_, brokers, expected) => {
  expect(waitsFrom(brokers)).toEqual(expected);
});
