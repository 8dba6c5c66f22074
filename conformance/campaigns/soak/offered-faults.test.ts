/** Tests that a soak causes only faults that its subject offers. */
import { expect, test } from 'vitest';
import { chanceOf } from '../../driver/chance.ts';
import type { Capability } from '../../driver/operations.ts';
import { planFaults } from './fault-plan.ts';
import { offeredFaults } from './offered-faults.ts';

function faultsWith(capabilities: readonly Capability[], hasKafkaFiles = false, canFailOver = true): string {
  const plan = planFaults(60, chanceOf(1, 'faults'));
  const faults = offeredFaults(plan, { capabilities: new Set(capabilities), hasKafkaFiles, canFailOver });
  const traits = (fault: object): string[] =>
    Object.entries(fault).flatMap(([name, value]) => (value === true && name !== 'isOneWay' ? [name] : []));
  return [...new Set(faults.map((fault) => [fault.kind, ...traits(fault)].join('+')))].sort().join(' ');
}

test.each<[Capability[], string]>([
  [[], 'rest'],
  [['lifecycle'], 'restart'],
  [['pause'], 'pause'],
  [['crash'], 'kill'],
  [['crash', 'isolate'], 'isolate kill'],
  [['crash', 'pause', 'wipe', 'links'], 'cut kill kill+isAlone kill+losesDisk pause slow'],
])('a subject with %j gets: %s', (capabilities, faults) => expect(faultsWith(capabilities)).toBe(faults));

test("only a node with Kafka's files loses what it had not flushed", () =>
  expect(faultsWith(['crash', 'wipe'], true)).toBe('kill kill+losesTail'));

test('a node that no other can replace loses no data', () =>
  expect(faultsWith(['crash', 'pause', 'wipe', 'links'], true, false)).toBe('kill pause'));
