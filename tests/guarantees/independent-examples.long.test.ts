/**
 * Goal    an example that fails hides no later one, fails no later one, and takes a bounded time.
 * Method  the simulated reference behind a layer that mistreats chosen requests.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { invalidRequest } from '../../conformance/driver/endings.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { promised } from '../../conformance/driver/waits.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import {
  allProfiles,
  briefSuite,
  isCheap,
  isInSample,
  isThorough,
  limits,
  lineOf,
  simRun,
} from '../support/sim-run.ts';

/** The client id of a request says what becomes of its response. */
async function resultOf(run) {
  const inner = await openSimulated(allProfiles);
  const fates = new Map();
  const waitsMs = [];
  const call = async (name, args) => {
    if (name === 'wire.send' && !fates.has(args.connection)) {
      const { clientId } = decodeRequest(Buffer.from(args.bytes, 'base64').subarray(4)).header;
      if (['closed', 'silent', 'late', 'misdirected'].includes(clientId))
        fates.set(args.connection, clientId);
    }
    const fate = name === 'wire.receive' && fates.get(args.connection);
    if (!fate) return await inner.call(name, args);
    if (fate === 'closed') return { ok: { closed: true } };
    if (fate === 'misdirected' || (fate === 'late' && args.timeoutMs === 0))
      return { ok: { frame: 'AAAAAAAA' } };
    if (args.timeoutMs > 0) waitsMs.push(args.timeoutMs);
    return { ok: { timedOut: true } };
  };
  const definition = { id: 'a/b', why: '', checks: ['PRD-002', 'PRD-009'], run };
  const { results } = await simRun({ ...inner, call }, [definition]);
  const verdicts = results[0].checks.map(({ req, verdict }) => `${req} ${verdict}`);
  return { ...results[0], verdicts, waitsMs, entries: entriesOf({ cases: results }) };
}

const ask = (over, clientId) =>
  over.request('DeleteTopics', 1, { topicNames: [], timeoutMs: 1_000 }, { clientId });

const asking =
  (clientIds, { isShared = true, method = 'eachExample' } = {}) =>
  async (context) => {
    const over = isShared ? context.client : await context.client.connect();
    await context[method](clientIds, async (clientId) => {
      await ask(over, clientId);
      context.expect('PRD-002', clientId, 'the example').equals('right');
    });
    context.expect('PRD-009', true, 'the step after the examples').equals(true);
  };

test.each(
  ['closed', 'silent', 'misdirected'].flatMap((fate) => [
    [fate, true],
    [fate, false],
  ]),
)('later examples get their own verdicts after a %s one (shared connection: %s)', async (fate, isShared) => {
  for (const [next, verdict] of [
    ['right', 'pass'],
    ['wrong', 'fail'],
  ])
    expect((await resultOf(asking([fate, next], { isShared }))).verdicts).toEqual([
      `PRD-002 ${verdict}`,
      'PRD-009 pass',
      fate === 'misdirected' ? 'PRD-002 fail' : 'PIPE-011 fail',
    ]);
});

test('each cause is reported once', async () => {
  const { checks } = await resultOf(asking(['closed', 'silent', 'closed']));
  expect(checks.filter(({ verdict }) => verdict === 'fail').map(({ diag }) => diag)).toEqual([
    'closed',
    'no-answer',
  ]);
});

test('a warning of one example does not replace the failure of another', async () => {
  const { entries } = await resultOf(({ client, eachExample }) =>
    eachExample(['BAT-011', 'PRD-002'], (id) => invalidRequest(id, 'DeleteTopics', ask(client, 'closed'))),
  );
  expect(entries.map(({ verdict }) => verdict)).toContain('fail');
});

test('steps that rely on a failed example do not run', async () => {
  const { verdicts } = await resultOf(asking(['closed', 'right'], { method: 'eachRequiredExample' }));
  expect(verdicts).toEqual(['PRD-002 pass', 'PIPE-011 fail']);
});

test('only the first of many unanswered examples waits in full', async () => {
  const { afterTimeoutMs, timedOutExamples } = thresholds;
  const { waitsMs, verdicts, gaps } = await resultOf(asking(Array(50).fill('silent')));
  // The first response is awaited twice.
  expect(waitsMs.slice(2)).toEqual(Array(timedOutExamples - 1).fill(afterTimeoutMs));
  expect([verdicts, gaps.length]).toEqual([['PIPE-011 fail'], 1]);
});

test('a request that is carried out late fails no later example', async () => {
  expect((await resultOf(asking(['late', 'wrong']))).verdicts).toEqual(['PIPE-011 fail']);
});

test.each([
  ['is unsupported', ({ untestable }) => untestable('no such feature'), 'untestable'],
  [
    'times out',
    ({ client }) =>
      client.waitFor(promised('PRD-009', 'a state'), async () => undefined, undefined, { timeoutMs: 100 }),
    'fail',
  ],
])('an example that %s hides no failure, and is no pass', async (_, first, verdict) => {
  const before = (value) => (context) =>
    context.eachExample([first, () => context.expect('PRD-002', value, 'x').equals(1)], async (work) =>
      work(context),
    );
  expect((await resultOf(before(1))).verdict).toBe(verdict);
  expect((await resultOf(before(2))).verdicts).toContain('PRD-002 fail');
});

/** The case with unsupported examples. `isLeftOut` gets the numbers of the loop and of the example. */
const withoutExamples = (definition, isLeftOut) => ({
  ...definition,
  run(context) {
    let loops = 0;
    const leavingOut = (method) => (examples, work) => {
      const loop = loops++;
      return context[method]([...examples].entries(), async ([at, example]) =>
        isLeftOut(loop, at) ? context.untestable('left out') : await work(example),
      );
    };
    const methods = {
      eachExample: leavingOut('eachExample'),
      eachRequiredExample: leavingOut('eachRequiredExample'),
    };
    return definition.run({ ...context, ...methods });
  },
});

test('errors that a later example expects do not fail an unsupported one', limits, async () => {
  const definition = (await briefSuite()).find(({ id }) => id === 'controller/internal-replicas');
  const cases = [withoutExamples(definition, (_, at) => at === 0)];
  const { results } = await simRun(await openSimulated(allProfiles), cases);
  expect(results.map(({ verdict }) => verdict)).toEqual(['untestable']);
});

test.each([
  ['every second example', (_, at) => at % 2 === 0],
  ['the examples of its even loops', (loop) => loop % 2 === 0],
  ['the examples of its odd loops', (loop) => loop % 2 === 1],
])('no case fails a correct broker without %s', limits, async (name, isLeftOut) => {
  const isSampled = (each) => isCheap(each) && /each\w*Example/.test(each.run) && isInSample(each, name, 4);
  const chosen = (await briefSuite()).filter((each) => !each.isDrawn && (isThorough || isSampled(each)));
  const cases = chosen.map((each) => withoutExamples(each, isLeftOut));
  const { results } = await simRun(await openSimulated(allProfiles), cases);
  expect(results.filter(({ reason }) => reason === 'left out').length).toBeGreaterThan(0);
  const others = results.filter(({ verdict }) => !['pass', 'untestable', 'inapplicable'].includes(verdict));
  expect(others.map(lineOf)).toEqual([]);
});
