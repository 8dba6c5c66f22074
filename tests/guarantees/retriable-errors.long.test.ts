/**
 * Goal    no case fails a correct broker because one of its requests has got a retriable error.
 * Method  the simulated reference, with one error for each request of a case in turn.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { needsRetry } from '../../conformance/judging/verdict/result-of.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { refusal } from '../../conformance/other-subjects/client-cases/proxy/answers.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { runCase } from '../support/one-case.ts';
import {
  allProfiles,
  briefSuite,
  isCheap,
  isInSample,
  limits,
  lineOf,
  repeating,
  simRun,
} from '../support/sim-run.ts';
import { withEachError } from './retriable-errors.ts';

const again = repeating('tests/guarantees/retriable-errors.long.test.ts');
const suite = (await briefSuite())
  .filter((each) => !each.isDrawn && !each.isOpenEnded && !each.id.startsWith('situations/'))
  .filter(({ checks }) => checks.some((id) => requirements[id].profile === 'protocol'));
const isSimple = (each) => isCheap(each) && (each.needs ?? []).every((need) => need === 'time');

const refusing = (api, error, isDue) => ({
  apis: [api],
  answer: ({ version, body }) => (isDue(body) ? refusal({ api, version, request: body }, error) : undefined),
});

test.each([
  ['on one plain broker', suite.filter(isSimple), 20],
  ['with faults, settings or several brokers', suite.filter((each) => !isSimple(each)), 4],
])('an attempt %s passes with one retriable error, or is repeated', limits, async (_, cases, mostErrors) => {
  const results = [];
  for (const definition of cases.filter((each) => isInSample(each, 'retriable', 30)))
    results.push(...(await withEachError(definition, mostErrors)));

  const final = results.filter((own) => own.verdict !== 'pass' && !needsRetry([{ own, mayDiffer: true }]));
  expect(results.length).toBeGreaterThan(0);
  expect(
    final.map((result) => `${result.axes.error} ${lineOf(result)}`),
    again,
  ).toEqual([]);
});

test('the end of a log does not come from a ListOffsets that has failed', async () => {
  const results = await withEachError(
    suite.find(({ id }) => id === 'produce/size-limit'),
    Infinity,
  );
  const ofReads = results.filter(({ axes }) => /ListOffsets|Fetch/.test(axes.error));
  expect([...new Set(ofReads.map(({ verdict }) => verdict))]).toEqual(['pass']);
});

test('the first FindCoordinator for each key may get COORDINATOR_NOT_AVAILABLE', async () => {
  const known = new Set();
  const hasNewKey = ({ key, coordinatorKeys = [key] }) =>
    coordinatorKeys.filter((each) => !known.has(each) && known.add(each)).length > 0;
  const starting = refusing('FindCoordinator', 'COORDINATOR_NOT_AVAILABLE', hasNewKey);
  const subject = asReal(withLimitations(await openSimulated(allProfiles), [starting]));
  const select = ['protocol/independent-entries[api=FindCoordinator]'];
  const { results } = await simRun(
    subject,
    await loadCases(['protocol/independent-entries']),
    {},
    { select },
  );
  expect(results.map(({ verdict, attempt }) => [verdict, attempt])).toEqual([['pass', 1]]);
});

test.each([
  ['a correct broker passes', [], 'pass'],
  [
    'a broker that accepts the late commit fails',
    [
      {
        apis: ['EndTxn'],
        response: (body) => withNumbers(body, /^errorCode$/, (code) => (code === 90 ? 0 : code)),
      },
    ],
    'fail',
  ],
])('if a short transaction expires before its first write, %s', async (_, bugs, expected) => {
  const inner = await openSimulated(allProfiles);
  const delayWrites = async (name) => name === 'Produce' && (await inner.call('time.advance', { ms: 2_000 }));

  const result = await runCase('transactions/timeout', inner, bugs, delayWrites);
  expect(result.verdict, lineOf(result)).toBe(expected);
});

test('the retry after a retriable error passes a correct broker, and fails a faulty one', async () => {
  const accepts = {
    apis: ['Produce'],
    response: (body) => withNumbers(body, /^errorCode$/, (code) => (code === 45 ? 0 : code)),
  };
  const verdicts = [];
  for (const bugs of [[], [accepts]]) {
    let requests = 0;
    const once = refusing('Produce', 'NOT_LEADER_OR_FOLLOWER', () => requests === 2);
    const count = (name, number) => {
      if (name === 'Produce') requests = number;
    };
    const { verdict, otherAttempts } = await runCase(
      'idempotence/gap',
      await openSimulated(allProfiles),
      [once, ...bugs],
      count,
    );
    verdicts.push([verdict, otherAttempts?.length]);
  }
  expect(verdicts).toEqual([
    ['pass', 1],
    ['fail', 1],
  ]);
});
