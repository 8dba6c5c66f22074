/** Tests the comparisons of `expect`, and the common versions of a subject and a release. */
import { expect as check, describe, test } from 'vitest';
import { CaseEnded } from '../endings.ts';
import { commonRange, specifiedRange } from '../subject/ranges.ts';
import { appliesTo, compareReleases } from '../subject/releases.ts';
import { makeExpect, type Observation } from './expectations.ts';

function observed(act: (expect: ReturnType<typeof makeExpect>) => unknown): Observation[] {
  const seen: Observation[] = [];
  act(makeExpect(['PRD-002'], (observation) => seen.push(observation)));
  return seen;
}
const passed = (act: (expect: ReturnType<typeof makeExpect>) => unknown): boolean => observed(act)[0]!.passed;

describe('expectations', () => {
  test('number and bigint are never equal', () => {
    check(passed((expect) => expect('PRD-002', 1).equals(1n))).toBe(false);
    check(passed((expect) => expect('PRD-002', 1n).equals(1n))).toBe(true);
    check(passed((expect) => expect('PRD-002', 5).atLeast(1n))).toBe(false);
  });
  test.each([undefined, Number.NaN])('no comparison passes on %s', (missing) => {
    const seen = observed((expect) => {
      const value = expect('PRD-002', missing);
      value.equals(missing);
      value.notEquals(0);
      value.oneOf([0, missing]);
      value.atMost(5);
      value.holds(() => true, 'anything');
      value.isPresent();
      expect('PRD-002', [1, missing]).notEquals([1, 2]);
      expect('PRD-002', 1).notEquals(missing === undefined ? missing : 1n);
    });
    check(seen.filter((one) => one.passed)).toEqual([]);
  });
  test('an absence is stated with isAbsent, and in own cases also with equals', () => {
    check(passed((expect) => expect('PRD-002', undefined).isAbsent())).toBe(true);
    check(passed((expect) => expect('PRD-002', null).isAbsent())).toBe(false);
    const own = makeExpect(['PRD-002'], () => undefined, { mayEqualUndefined: true });
    check(own('PRD-002', undefined).equals(undefined).passed).toBe(true);
    check(own('PRD-002', undefined).notEquals(0).passed).toBe(false);
  });
  test('compares bytes by content', () => {
    check(
      passed((expect) => expect('PRD-002', { a: [Uint8Array.of(1)] }).equals({ a: [Buffer.from([1])] })),
    ).toBe(true);
    check(passed((expect) => expect('PRD-002', Uint8Array.of(1)).equals(Uint8Array.of(2)))).toBe(false);
  });
  test('accepts error names, and throws on an unknown name', () => {
    check(passed((expect) => expect('PRD-002', 21).isError('INVALID_REQUIRED_ACKS'))).toBe(true);
    check(observed((expect) => expect('PRD-002', 3).isError('NONE'))[0]!.actual).toBe(
      '3 UNKNOWN_TOPIC_OR_PARTITION',
    );
    check(() => observed((expect) => expect('PRD-002', 3).isError('NO_SUCH_ERROR'))).toThrow(
      'is not the name',
    );
  });
  test('distinguishes responses, closed connections and timeouts', () => {
    check(passed((expect) => expect('PRD-002', { kind: 'closed' }).isClosed())).toBe(true);
    check(passed((expect) => expect('PRD-002', { kind: 'timeout' }).isAnswer())).toBe(false);
  });
  test('orStop ends the case only if the expectation failed', () => {
    check(() => observed((expect) => expect('PRD-002', 1).equals(2).orStop())).toThrow(CaseEnded);
    check(() => observed((expect) => expect('PRD-002', 1).equals(1).orStop())).not.toThrow();
  });
  test('rejects an expectation for a requirement that the case does not declare', () => {
    check(() => observed((expect) => expect('PRD-001', 1).equals(1))).toThrow('does not declare');
  });
});

describe('releases and versions', () => {
  test('compares releases by number', () => {
    check(compareReleases('3.10.0', '3.9.2')).toBeGreaterThan(0);
    check(compareReleases('4.0', '4.0.0')).toBe(0);
    check([
      appliesTo('4.3.1', '4.0', undefined),
      appliesTo('3.9.2', '4.0', undefined),
      appliesTo('4.0', '3.0', '4.0'),
    ]).toEqual([true, false, false]);
  });
  test('the common versions of Produce start at v3 in 4.x, although brokers advertise v0', () => {
    check(commonRange({ min: 0, max: 13 }, specifiedRange('Produce', '4.3.1'))).toEqual({ min: 3, max: 13 });
    check(specifiedRange('InitProducerId', '4.3.1')?.max).toBe(5);
    check(specifiedRange('LeaderAndIsr', '4.3.1')).toBeUndefined();
    check(commonRange({ min: 5, max: 6 }, { min: 7, max: 9 })).toBeUndefined();
  });
});
