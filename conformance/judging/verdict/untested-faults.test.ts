import { expect, test } from 'vitest';
import { faultsOfRequirement } from '../../../spec/requirements/faults.ts';
import { requirementIds, requirements } from '../../../spec/requirements/index.ts';
import { caseLine, requirementsOfLines } from '../../reports/traceability/case-line.ts';
import { checked } from '../../runner/testing/made-results.ts';
import { assess } from './assessment.ts';
import { caseOutcomes } from './case-outcomes.ts';
import { decidingCases } from './deciding-cases.ts';

const passed = (id, caseId, recorded) => ({
  ...checked((expect) => expect(id, 1, 'a value').equals(1), { id: caseId }),
  ...recorded,
});
const after = (faults) => ({ shown: faults.map((fault) => ({ effect: 'response', fault })) });
const deciding = (id, recorded) =>
  [...new Set(decidingCases[id].flat())].map((caseId) => passed(id, caseId, recorded));
const standing = (id, cases) => assess({ cases }).requirements.find((each) => each.id === id);

test.each([
  ['RCV-001', ['kill'], ['restart', 'pause']],
  ['RCV-001', ['power loss'], []],
  ['LOG-012', ['restart'], ['kill']],
  ['GUA-014', ['partition'], ['slow link']],
  ['GUA-017', ['pause'], ['kill']],
  ['GUA-012', ['kill', 'wipe'], ['kill']],
  ['GUA-085', ['power loss'], ['kill']],
  ['ACK-002', ['restart', 'kill'], ['restart', 'pause']],
])('%s is met after %j, and undecided after %j', (id, enough, tooFew) => {
  expect(standing(id, deciding(id, after(enough))).state).toBe('covered-pass');
  expect(standing(id, deciding(id, after(tooFew))).state).toBe('undecided');
});

test('another case can inject the missing fault, but only if the requirement has held there', () => {
  const restarted = deciding('ACK-002', after(['restart']));
  const killed = passed('ACK-002', 'a/killed', after(['kill']));
  expect(standing('ACK-002', [...restarted, killed]).state).toBe('covered-pass');

  const unread = { ...killed, verdict: 'inconclusive' };
  const paused = { ...killed, ...after(['pause']) };
  const ofOtherRule = passed('ACK-001', 'a/other', after(['kill']));
  expect(standing('ACK-002', [...restarted, unread, paused, ofOtherRule])).toMatchObject({
    state: 'undecided',
    reason: 'its cases passed, but no test has checked it after a kill',
  });
});

test.each([[[]], [['restart']], [['restart', 'kill']]])(
  'published verdicts agree with the run after %j',
  (faults) => {
    const cases = deciding('ACK-002', after(faults));
    const origin = { digest: '-', date: '2026-12-26', commit: '0123abcd' };
    const lines = [...caseOutcomes(cases)].map(([id, outcome]) => [id, caseLine({ ...origin, ...outcome })]);
    expect(requirementsOfLines(Object.fromEntries(lines))).toEqual(assess({ cases }).requirements);
  },
);

test('a requirement whose title says what survives a fault has a fault', () => {
  const survives = /\b(survives?|across|after) (an? )?(clean )?(restart|crash|kill|power loss|stop)\b/i;
  const ofBrokers = requirementIds.filter((id) => requirements[id].seenBy.includes('lifecycle'));
  const named = ofBrokers.filter((id) => survives.test(requirements[id].title));
  expect(named).toContain('LOG-012');
  expect(named.filter((id) => faultsOfRequirement(id).length === 0)).toEqual([]);
});

test('the form of a deciding case for ZooKeeper mode meets its requirement, and another case does not', () => {
  const [[original]] = decidingCases['REP-015'];
  const skipped = { ...passed('REP-015', original), verdict: 'untestable', checks: [] };
  const stateWith = (caseId) => standing('REP-015', [skipped, passed('REP-015', caseId)]).state;
  expect([`${original}-in-zookeeper-mode`, 'a/other'].map(stateWith)).toEqual(['covered-pass', 'untestable']);
});
