/**
 * Goal    a committed verdict blames the requirement that was broken, and a repeated run changes nothing.
 * Method  results made here.
 */

import { describe, expect, test } from 'vitest';
import type { Report } from '../../judging/report.ts';
import type { CaseResult } from '../../judging/result.ts';
import { summarise } from '../../runner/summary.ts';
import { isSameProduct, renewedVerdicts, runsOf, staleCases } from './renewed-verdicts.ts';
import { fromStored, toStored } from './stored-verdicts.ts';
import { committedVerdicts, differences, withKnownFacts } from './verdict-file.ts';

const result = (caseId: string, req: string, check: object): CaseResult =>
  ({
    caseId,
    reqs: [req],
    axes: {},
    level: 'MUST',
    evidence: [],
    verdict: 'fail',
    checks: [{ checkId: `${caseId}#${req}-1`, req, verdict: 'fail', diag: 'equals', ...check }],
  }) as unknown as CaseResult;

const closed = result('groups/leaving', 'PIPE-011', {
  checkId: 'groups/leaving#unexpected',
  diag: 'closed',
  message: 'the connection was closed instead of answering JoinGroup v6',
  exchange: { api: 'JoinGroup', version: 6, request: '{}' },
});
const wrongCode = (run: string): CaseResult =>
  result('produce/acks', 'PRD-002', {
    message: `the error code at 17${run} is 0`,
    expected: '21',
    actual: '0',
    path: `error code of ktck-${run}-000000-acks at 17${run}`,
  });

const reportOf = (...cases: readonly CaseResult[]): Report =>
  ({
    header: {
      subject: {
        name: 'a',
        version: '1',
        address: 'a',
        identity: { apiVersions: { JoinGroup: '0-6', Produce: '0-9' } },
        claims: { profiles: ['protocol'], release: '4.3.1' },
      },
    },
    summary: { counts: {}, requirements: [{ id: 'PIPE-011' }, { id: 'PRD-002' }] },
    cases,
  }) as unknown as Report;
const committed = (cases: readonly CaseResult[]) => committedVerdicts(reportOf(...cases));

test('an API that is never answered is one failure, with its exchange', () => {
  const { requirements, failures } = committed([closed]);
  const inReport = summarise([closed], [], false).requirements;
  expect(Object.fromEntries(inReport.map(({ id, state }) => [id, state]))).toMatchObject(requirements);
  expect(requirements).toEqual({
    'PIPE-011': 'covered-fail',
    'PRD-002': 'not-selected',
  });
  expect(failures).toEqual([
    {
      requirement: 'PIPE-011',
      api: 'JoinGroup',
      verdict: 'fail',
      cases: ['groups/leaving'],
      action: 'Answer JoinGroup instead of closing the connection, or do not advertise this version.',
      example: {
        case: 'groups/leaving',
        found: 'the connection was closed instead of answering JoinGroup v6',
        exchange: ['Sent: JoinGroup v6 {}'],
      },
    },
  ]);
});

test('a repeated run keeps the example of the same failure', () => {
  const first = committed([wrongCode('aaaaaaa1')]);
  const second = committed([wrongCode('bbbbbbb2')]);
  expect(second).not.toEqual(first);
  expect(withKnownFacts(second, first)).toEqual(first);
  expect(differences(first, second)).toEqual([]);
  expect(differences(first, committed([closed]))).toEqual([
    'new: PIPE-011 fail in groups/leaving',
    'no longer: PRD-002 fail in produce/acks',
  ]);
});

test('the table of clients is kept without the requests and the topic names of one run', () => {
  const cell = { client: 'kcat', feature: 'produce', state: 'breaks' };
  const report = reportOf();
  const clients = [
    { ...cell, cause: 'ktck-0123abcd-produce-1 has no leader', exchange: { api: 'Metadata' } },
  ];
  expect(committedVerdicts({ ...report, summary: { ...report.summary, clients } }).clients).toEqual([
    { ...cell, cause: 'produce-1 has no leader' },
  ]);
});

describe('a run of the changed cases', () => {
  const failing = (caseId: string): CaseResult => ({ ...wrongCode('1'), caseId });
  const passing = (caseId: string): CaseResult => ({
    ...result(caseId, 'PRD-002', { verdict: 'pass' }),
    verdict: 'pass',
  });
  function withDigests(...cases: CaseResult[]) {
    const report = reportOf(...cases);
    const count = (verdict: string): number => cases.filter((each) => each.verdict === verdict).length;
    Object.assign(report.summary, { counts: { pass: count('pass'), fail: count('fail') } });
    const originOf = (id) => ({ digest: `of-${id}`, date: '2026-12-26', commit: '0123abcd' });
    return fromStored(toStored(committedVerdicts(report, {}, originOf)));
  }
  const before = withDigests(closed, failing('a/one'), failing('a/two'), passing('a/three'));
  const ids = Object.keys(before.cases);
  const digests = (changed = '') => new Map(ids.map((id) => [id, id === changed ? 'new' : `of-${id}`]));

  test('has those with another digest, and one more for an example that gets lost', () => {
    expect(staleCases(before, digests())).toEqual([]);
    expect(staleCases(before, digests('a/two'))).toEqual(['a/two']);
    expect(staleCases(before, digests('a/one'))).toEqual(['a/one', 'a/two']);
  });

  test('has all cases if the verdicts have no digests', () => {
    expect(staleCases(committed([closed]), digests())).toEqual(ids);
  });

  test.each([
    ['a failure that goes', [passing('a/two')], [failing('a/one'), passing('a/two'), passing('a/three')]],
    ['a new failure', [failing('a/three')], [failing('a/one'), failing('a/two'), failing('a/three')]],
    ['no failure any more', [passing('a/one'), passing('a/two')], ['a/one', 'a/two', 'a/three'].map(passing)],
  ])('gives what a whole run gives: %s', (_, changed, all) => {
    expect(renewedVerdicts(withDigests(...changed), before, new Set(ids))).toEqual(
      withDigests(closed, ...all),
    );
  });

  test('leaves the other cases with the commit of their own run', () => {
    const later = { date: '2026-12-27', commit: '4567cdef' };
    const found = committedVerdicts(reportOf(passing('a/two')), {}, () => ({ digest: 'new', ...later }));
    expect(runsOf(renewedVerdicts(found, before, new Set(ids)))).toEqual([
      { date: '2026-12-26', commit: '0123abcd', cases: 3 },
      { ...later, cases: 1 },
    ]);
  });

  test('replaces only the columns of the table of clients that have run again', () => {
    const cell = (client, feature, state) => ({ client, feature, state, case: `${feature}/known-clients` });
    const kept = cell('Java', 'produce', 'works');
    const renewed = cell('Java', 'groups', 'works');
    const earlier = [cell('Java', 'groups', 'breaks'), kept, cell('retired', 'groups', 'works')];
    const found = { ...withDigests(passing('a/two')), clients: [renewed] };
    const { clients } = renewedVerdicts(found, { ...before, clients: earlier }, new Set(ids));
    expect(clients).toEqual([renewed, kept]);
  });

  test('needs the same version and claims', () => {
    const { claims } = before;
    expect(isSameProduct(before, { version: '1', claims })).toBe(true);
    expect(isSameProduct(before, { version: '2', claims })).toBe(false);
    expect(isSameProduct(before, { claims: { ...claims, profiles: ['protocol', 'isr'] } })).toBe(false);
  });

  test('keeps the failures of two APIs apart', () => {
    const unreadable = (api: string): CaseResult => {
      const id = `a/${api}`;
      return result(id, 'PRD-002', {
        checkId: `${id}#unexpected`,
        diag: 'undecodable',
        message: `the answer to ${api} v1 cannot be read`,
      });
    };
    const whole = withDigests(unreadable('Fetch'), unreadable('Produce'));
    expect(renewedVerdicts(withDigests(unreadable('Produce')), whole, new Set(['a/Fetch']))).toEqual(whole);
  });

  test('drops a case that no longer exists', () => {
    const renewed = renewedVerdicts(withDigests(passing('a/three')), before, new Set(ids.slice(1)));
    expect(renewed).toEqual(withDigests(failing('a/one'), failing('a/two'), passing('a/three')));
  });
});
