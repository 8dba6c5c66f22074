/**
 * Goal    a stored topic setting that this release refuses is left out, and a warning says so.
 * Method  a value that releases before 4.0 took for `segment.bytes`.
 */
import { expect, test } from 'vitest';
import { type BrokerConfig, parseBrokerConfig } from '../../core/config/broker-config.ts';
import { logConfig } from './topic-configs.ts';

test('CFG-032: an override of an older release', () => {
  const warnings: string[] = [];
  const broker = parseBrokerConfig({}, undefined, (warning) => warnings.push(warning)) as BrokerConfig;
  const stored = new Map([
    ['segment.bytes', '3000'],
    ['segment.ms', '7000'],
  ]);
  expect(logConfig(stored, broker, 'orders')).toMatchObject({
    segmentBytes: 1_073_741_824,
    segmentMs: 7_000,
  });
  expect(warnings).toEqual([
    'The stored setting segment.bytes of topic orders is ignored: Invalid value 3000 for configuration segment.bytes: Value must be at least 1048576',
  ]);
});
