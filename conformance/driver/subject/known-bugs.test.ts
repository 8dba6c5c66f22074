import { expect, test } from 'vitest';
import { hasKnownBug } from './known-bugs.ts';

test.for([
  [{ address: 'apache-kafka@4.3.1' }, true],
  [{ address: 'apache-kafka@4.3.1?mode=mixed' }, true],
  [{ address: 'ktck.subject.yaml', knownAs: 'apache-kafka@4.3.1' }, true],
  [{ address: 'apache-kafka@3.9.2?mode=zk' }, false],
  [{ address: 'builtin:reference' }, false],
  [{ address: 'tcp:127.0.0.1:9092' }, false],
] as const)('%j has FAULT-14: %s', ([subject, expected]) => {
  expect(hasKnownBug({ subject }, 'FAULT-14')).toBe(expected);
});

test('a release that was only recognised has no bug to avoid', () => {
  expect(hasKnownBug({ subject: { address: 'tcp:127.0.0.1:9092' }, recognisedAs: '4.3.1' }, 'FAULT-14')).toBe(
    false,
  );
});

test('an id that is not recorded throws on every subject', () => {
  expect(() => hasKnownBug({ subject: { address: 'builtin:reference' } }, 'FAULT-0')).toThrow('no known bug');
});
