import { expect, test } from 'vitest';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { warnOfUnknownAssignors } from './settings.ts';

test.each([
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor, uniform', []],
  ['example.Own, range', ['group.consumer.assignors: the reference lacks example.Own, and offers range']],
])('warns of each assignor in %s that is left out', (assignors, expected) => {
  const warnings = [];
  const config = parseBrokerConfig({ 'group.consumer.assignors': assignors }, newestRelease, (text) =>
    warnings.push(text),
  );
  warnOfUnknownAssignors(config);
  expect(warnings).toEqual(expected);
});
