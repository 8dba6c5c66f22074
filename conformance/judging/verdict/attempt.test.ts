/**
 * Tests the exit code for every combination of verdicts, and the verdict for single observations.
 */

import { describe, expect, test } from 'vitest';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Ending } from '../../driver/endings.ts';
import { checked } from '../../runner/testing/made-results.ts';
import type { Claims } from '../claims.ts';
import { type CaseResult, type Verdict, verdicts } from '../result.ts';
import { assess } from './assessment.ts';
import { judge, type Trace } from './attempt.ts';
import { withRequiredGap } from './change-result.ts';
import { exitOf } from './run/exit.ts';

const result = (verdict: Verdict, extra: Partial<CaseResult> = {}): CaseResult => ({
  caseId: 'produce/x',
  caseDigest: '',
  reqs: ['PRD-002'],
  level: 'MUST',
  surface: 'wire',
  axes: {},
  verdict,
  attempt: 1,
  startedAt: 0,
  durationMs: 0,
  checks: [],
  vacuity: { need: {}, got: {} },
  evidence: [],
  repro: { command: '', env: {} },
  ...extra,
});

describe('exit codes', () => {
  test('the most severe verdict determines the exit code', () => {
    for (let set = 0; set < 2 ** verdicts.length; set++) {
      const present = verdicts.filter((_, i) => (set >> i) & 1);
      const has = (...some: Verdict[]): boolean => some.some((verdict) => present.includes(verdict));
      const wanted = has('kit-fault')
        ? 70
        : has('fail', 'crash', 'timeout')
          ? 1
          : has('inconclusive', 'harness-fault')
            ? 2
            : 0;
      const results = present.map((verdict) => result(verdict));
      const isUntested = wanted === 0 && !has('pass', 'warn');
      expect([present, exitOf({ cases: results }, [], {}).exitCode]).toEqual([
        present,
        isUntested ? 2 : wanted,
      ]);
      expect([
        present,
        exitOf({ cases: results }, [], { strict: true, needsResult: false }).exitCode,
      ]).toEqual([present, wanted === 0 && has('untestable') ? 2 : wanted]);
    }
  });

  test('an unused capability makes the result undecided only if it was claimed', () => {
    const missed = withRequiredGap(result('untestable'), 'not-occurred', 'it was throttled');
    expect(assess({ cases: [missed] }).exitCode).toBe(2);
    expect(
      assess({ cases: [result('untestable', { level: 'SHOULD' })] }, { strict: true, needsResult: false })
        .exitCode,
    ).toBe(0);
  });
});

const definition = defineCase({
  id: 'produce/x',
  why: 'for this test',
  checks: ['PRD-002'],
  minEvidence: { seen: 1 },
  run: async () => undefined,
});
const claims: Claims = { profiles: ['protocol'], release: '4.3.1' };
const seen = (passed: boolean, requirement: RequirementId = 'PRD-002'): Observation => ({
  requirement,
  passed,
  diagnosis: 'equals',
  expected: '1',
  actual: '2',
});
const verdictOf = (trace: Partial<Trace>, claimed = claims): Verdict =>
  judge(definition, { observations: [], counters: { seen: 1 }, ...trace }, claimed).verdict;
const unexpected: Ending = { kind: 'unexpected', diagnosis: 'closed', message: 'closed' };

describe('verdicts', () => {
  test('passes if all expectations hold with enough evidence', () =>
    expect(verdictOf({ observations: [seen(true)] })).toBe('pass'));
  test('fails if a MUST is violated', () =>
    expect(verdictOf({ observations: [seen(true), seen(false)] })).toBe('fail'));
  test('does not fail for a profile that the subject does not claim', () =>
    expect(verdictOf({ observations: [seen(false)] }, { ...claims, profiles: ['disk'] })).toBe(
      'inapplicable',
    ));
  test('does not fail for a release before the requirement applies', () =>
    expect(verdictOf({ observations: [seen(false)] }, { ...claims, release: '0.7' })).toBe('inapplicable'));
  test('enforces a requirement of the profile isr under isr and apache only', () => {
    const ofIsr = { ...definition, checks: ['ISR-021'] as const };
    const trace = { observations: [seen(false, 'ISR-021')], counters: { seen: 1 } };
    const verdicts = (['protocol', 'isr', 'apache'] as const).map(
      (profile) => judge(ofIsr, trace, { profiles: [profile], release: '4.3.1' }).verdict,
    );
    expect(verdicts).toEqual(['inapplicable', 'fail', 'fail']);
  });
  test('does not fail for a requirement of the other mode', () => {
    const ofZkMode = { ...definition, checks: ['MEM-001'] as const };
    const trace = { observations: [seen(false, 'MEM-001')], counters: { seen: 1 } };
    const verdictIn = (mode: 'zk' | 'kraft'): Verdict =>
      judge(ofZkMode, trace, { profiles: ['apache'], release: '3.9.2', mode }).verdict;
    expect([verdictIn('zk'), verdictIn('kraft')]).toEqual(['fail', 'inapplicable']);
  });
  test('reports a declared but unchecked requirement as kit-fault', () =>
    expect(verdictOf({})).toBe('kit-fault'));
  test('does not expect all checks from a case that ended early', () =>
    expect(verdictOf({ ending: unexpected })).toBe('fail'));
  test('does not pass with too little evidence', () =>
    expect(verdictOf({ observations: [seen(true)], counters: {} })).toBe('untestable'));
  test('fails even with too little evidence', () =>
    expect(verdictOf({ observations: [seen(false)], counters: {} })).toBe('fail'));
  test.each([
    ['PRD-002', 'fail'],
    ['RSP-007', 'warn'],
  ] as const)('keeps a violation of %s although the rest of the case is skipped', (id, verdict) => {
    const endings: Ending[] = [
      { kind: 'untestable', cause: 'declined', reason: 'no kill' },
      { kind: 'inapplicable', reason: 'no API' },
    ];
    for (const ending of endings) {
      const trace = { observations: [seen(false, id)], counters: {}, ending };
      const judgement = judge({ ...definition, checks: [id] }, trace, {
        ...claims,
        profiles: ['protocol', 'disk', 'apache'],
      });
      expect(judgement).toMatchObject({ verdict, endedEarly: true });
      if (verdict === 'warn') expect(judgement.reason).toBe('reason' in ending && ending.reason);
    }
  });
  test('reports a crash even if all earlier checks passed', () => {
    const ending: Ending = { kind: 'gone', how: 'crash', message: 'gone' };
    expect(verdictOf({ observations: [seen(true)], ending })).toBe('crash');
  });
  test('reports an exception in the case as kit-fault, whatever else happened', () =>
    expect(verdictOf({ observations: [seen(false)], error: { of: 'kit', message: 'x' } })).toBe('kit-fault'));
});

test.each([
  ['passes', 'PRD-029', 1, undefined, 'covered-pass'],
  ['fails another requirement', 'PRD-009', 2, undefined, 'undecided'],
  ['has a warning', 'PRD-024', 2, undefined, 'covered-pass'],
  ['stops at a warning', 'PRD-024', 2, { kind: 'stopped' }, 'untestable'],
])('the state of a requirement whose case %s', (_, other, value, ending, state) => {
  const act = (check) => [check('PRD-002', 1).equals(1), check(other, value).equals(1)];
  const cases = [checked(act, { id: 'produce/invalid-acks', ending })];
  expect(assess({ cases }).requirements.find(({ id }) => id === 'PRD-002').state).toBe(state);
});
