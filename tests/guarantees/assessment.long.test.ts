/**
 * Goal    a run claims no more than it knows: about requirements, features, the next stage and its exit code.
 * Method  whole runs in the simulator on mutants and on brokers with changed messages. `KTCK_SEED` draws
 *         mutants, selections and budgets.
 */
import { describe, expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { upgraded } from '../../cli/io/earlier-reports.ts';
import { endingText } from '../../cli/run/run-ending.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { decidingCases } from '../../conformance/judging/verdict/deciding-cases.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { headlineOf } from '../../conformance/reports/headline.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { countsOf, statementOf } from '../../conformance/reports/statement.ts';
import { statesOfLines } from '../../conformance/reports/traceability/case-line.ts';
import { committedVerdicts } from '../../conformance/reports/traceability/verdict-file.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { featureOf, featureOfCase } from '../../spec/features/index.ts';
import { allProfiles, isCheap, isThorough, lotOf, repeating, seed } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-assessment-');
const screen = { columns: 200, isTTY: false, colour: false, write() {} };

/** A budget ends when the test after `tests` begins, so that the speed of the machine does not matter. */
async function run(select, { limitations = [], tests, skip = [], ...more } = {}) {
  const limit = new AbortController();
  let begun = 0;
  const started = () => begun++ === tests && limit.abort(timeIsUp);
  const open = async () => withLimitations(await openSimulated(allProfiles), limitations, 1);
  const outcome = await runSubject({
    ...(!more.address && { address: 'builtin:limited/changed', adapter: { open } }),
    ...(tests !== undefined && { budget: 3_600_000, signal: limit.signal }),
    out,
    selection: { select, skip, reqs: [], levels: [] },
    progress: Object.assign(new Progress(screen), { started }),
    argv: ['run'],
    ...more,
  });
  const { requirements, features, nextStage } = assess(outcome.report);
  return {
    ...outcome,
    nextStage,
    text: endingText(outcome, screen, { verbose: true }),
    stateOf: (id) => requirements.find((each) => each.id === id).state,
    featureNamed: (id) => features.find(({ feature }) => feature?.id === id),
  };
}

const fixed = (await loadSuite()).filter(({ isDrawn, mayCrash }) => !isDrawn && !mayCrash);
const mutants = (await loadMutants())
  .filter(({ killedBy, release, mode }) => !release && !mode && fixed.some(({ id }) => id === killedBy))
  .filter(({ fundamental }) => !fundamental)
  .sort((a, b) => lotOf(a, 'cut', 2 ** 30) - lotOf(b, 'cut', 2 ** 30))
  .slice(0, Number(process.env.KTCK_CELLS ?? (isThorough ? 300 : 1)));

/** A pattern for the case with one of its parameters, if it has a list of them. */
function withOneValue({ id, axes = {} }, draw) {
  const [name, values] = Object.entries(axes).find(([, axis]) => Array.isArray(axis)) ?? [];
  return name ? `${id}[${name}=${values[draw(values.length)]}]` : id;
}

describe(repeating('tests/guarantees/assessment.long.test.ts'), { timeout: 300_000 }, () => {
  test.each(mutants)(
    '$id never meets its requirement in a cut run',
    async ({ id, requirement, killedBy }) => {
      const draw = chanceOf(seed, id);
      const feature = featureOf(requirement);
      const checking = fixed.filter(({ checks }) => checks.includes(requirement));
      const some = [0, 1, 2].map(() => checking[draw(checking.length)]);
      const cuts = [
        { select: some.map((each) => withOneValue(each, draw)), briefly: draw(2) === 0 },
        { select: [killedBy, ...some.map((each) => each.id)], tests: 1 + draw(4) },
        { select: [feature.id], tests: 1 + draw(6) },
      ];
      for (const { select, ...cut } of cuts) {
        const { stateOf, featureNamed, text } = await run(select, {
          address: `builtin:mutant/${id}`,
          ...cut,
        });
        expect(stateOf(requirement), text).not.toBe('covered-pass');
        expect(featureNamed(feature.id).state, text).not.toBe('conforming');
      }
    },
  );

  test('a requirement needs its own case, with every parameter', async () => {
    const whole = await run(['validation/max-timestamp']);
    expect(whole.stateOf('VAL-024')).toBe('covered-pass');
    for (const cut of [{ tests: 1 }, { briefly: true }, { skip: ['validation/max-timestamp[codec=gzip]'] }])
      expect((await run(['validation/max-timestamp'], cut)).stateOf('VAL-024')).toBe('untestable');
    const other = await run(['offsets/lookups-are-fenced']);
    expect(other.report.cases[0].checks).toContainEqual(
      expect.objectContaining({ req: 'LOF-009', verdict: 'pass' }),
    );
    expect(other.stateOf('LOF-009')).toBe('not-selected');
  });

  test('a version that the probe finds unusable fails, also if the budget ends before its case', async () => {
    const select = ['metadata/usable-versions', 'metadata/advertised-is-served', 'protocol/correlation-ids'];
    const limitations = [limitationNamed('closes:OffsetCommit:8')];
    const { stateOf, exitCode } = await run(select, { limitations, tests: 0 });
    expect([stateOf('META-002'), exitCode]).toEqual(['covered-fail', 1]);
  });

  test('a fallback that the mutant passes does not meet the requirement', async () => {
    const inner = await openSimulated(allProfiles);
    const capabilities = new Set([...inner.capabilities].filter((each) => each !== 'powerLoss'));
    const adapter = { open: async () => ({ ...inner, capabilities }) };
    const { stateOf, report } = await run(['log/written-after-recovery'], { adapter });
    expect([report.cases[0].verdict, stateOf('RCV-037')]).toEqual(['pass', 'untestable']);
  });

  test('a feature whose first test gets no answer is partial', async () => {
    const { featureNamed } = await run(['transactions/atomic'], {
      limitations: [limitationNamed('drops:EndTxn:0')],
    });
    expect(featureNamed('transactions')).toMatchObject({
      state: 'partial',
      met: 0,
      reason: expect.stringContaining('transactions/atomic did not pass'),
    });
  });

  test('a report of an earlier release meets a requirement only by the same rule', async () => {
    for (const [select, met] of [
      ['validation/max-timestamp', true],
      ['validation/max-timestamp[codec=none]', false],
    ]) {
      const { report } = await run([select]);
      const cases = report.cases.map(({ parameterSets: _, ...result }) => result);
      const requirements = ['PIPE-011', 'VAL-024'].map((id) => ({ id, state: 'covered-pass' }));
      const { summary } = upgraded({ ...report, cases, summary: { ...report.summary, requirements } });
      expect(summary.requirements.map(({ state }) => state === 'covered-pass')).toEqual([false, met]);
    }
  });

  test('a report of an earlier release is judged by the faults of its final reads', async () => {
    const { report } = await run(['log/killed']);
    const stateAfter = (...faults) => {
      const cases = report.cases.map(({ shown: _shown, faults: _faults, ...result }) => ({
        ...result,
        readBack: { ...result.readBack, faults, withoutEffect: [] },
      }));
      const { summary } = upgraded({ ...report, cases });
      return summary.requirements.find(({ id }) => id === 'RCV-001');
    };
    expect(stateAfter('kill').reason ?? '').not.toContain('after a kill');
    expect(stateAfter('restart')).toMatchObject({
      state: 'undecided',
      reason: expect.stringContaining('after a kill'),
    });
  });

  test('a feature has a tick only with all its cases and APIs', async () => {
    expect((await run(['fencing'])).text).toContain('✓ Epoch fencing');
    const cut = await run(['fencing'], { tests: 5 });
    expect(cut.text).toMatch(/~ Epoch fencing.*partial: [1-3] of \d+ cases ran/);
    expect(cut.text).toMatch(/Left out +\d+ test cases/);
    expect(statementOf(cut.report).summary).toMatch(
      /partial run \(--select, --budget 3600s\).*\d+ test cases/,
    );
    const limitations = ['max:OffsetFetch:5', 'max:TxnOffsetCommit:2'].map(limitationNamed);
    expect((await run(['transactions/atomic'], { limitations })).text).toMatch(
      /~ Transactions.*the broker lacks TxnOffsetCommit v3, OffsetFetch v7/,
    );
  });

  test('a claimed feature whose first test is left out gives the reason for the exit code', async () => {
    const select = ['protocol/correlation-ids', 'produce/read-your-write', 'transactions/atomic'];
    const { text, summary } = await run(select, { tests: 1, features: ['transactions'] });
    expect(text).toMatch(
      /Undecided \(exit code 2\): --budget 3600s ended before .*, the first test of a claimed feature/,
    );
    expect(text).toContain(summary.exitReason);
  });

  const ofOffsets = ['committed-offsets/last-commit', 'committed-offsets/what-is-fetched'];
  const wrongOffsets = (isWrong) => ({
    apis: ['OffsetCommit'],
    request: (request) =>
      isWrong(request.version)
        ? {
            ...request,
            body: withRows(request.body, 'topics.partitions', (row) => ({ ...row, committedOffset: 77n })),
          }
        : request,
  });

  test('a first test that fails in only some versions is an ordinary failure', async () => {
    const some = await run(ofOffsets, { limitations: [wrongOffsets((version) => version === 3)] });
    expect(some.featureNamed('committed-offsets')).toMatchObject({ state: 'failing', reason: undefined });
    const all = await run(ofOffsets, { limitations: [wrongOffsets(() => true)] });
    expect(all.featureNamed('committed-offsets').reason).toContain('its first test');
    expect(all.nextStage.text).toMatch(/is 5, .*make committed-offsets\/last-commit/);
  });

  test('the rows of the terminal add up to the counts of the report, also with a skipped feature', async () => {
    const isOfOtherFeature = ({ checks, id }) =>
      checks.some((req) => featureOf(req) !== featureOfCase(checks) && `${decidingCases[req]}` === id);
    const some = fixed.filter(isCheap).filter(isOfOtherFeature).slice(0, 3);
    const texts = [];
    for (const { id } of some) {
      const { report, text } = await run([id]);
      const rows = [...text.matchAll(/(\d+) requirements? met/g)].reduce(
        (sum, [, met]) => sum + Number(met),
        0,
      );
      const { features, summary } = statementOf(report);
      expect(
        report.summary.requirements.filter(({ state }) => state === 'covered-pass'),
        text,
      ).toHaveLength(rows);
      expect(features.reduce((sum, { items }) => sum + countsOf(items)[0], 0)).toBe(rows);
      expect(summary).toContain(`Requirements met: ${rows}.`);
      texts.push(text);
    }
    expect(texts.join()).toMatch(/~ .* met, partly tested/);
  });

  test('a detail of its first test does not void a feature, and all counts agree', async () => {
    const lenient = { apis: ['DeleteTopics'], response: (body) => withNumbers(body, /^errorCode$/, () => 0) };
    const select = ['controller/deleted-is-gone', 'controller/what-was-created'];
    const { report, featureNamed } = await run(select, { limitations: [lenient] });
    expect(featureNamed('topics').met).toBeGreaterThan(0);
    const met = assess(report).features.reduce((sum, each) => sum + each.met, 0);
    expect(statementOf(report).summary).toMatch(new RegExp(`met: ${met}\\..*Other violations: 1\\.`));
    expect(headlineOf(report).answer).toContain(`: ${report.summary.counts.fail} test`);
    const published = committedVerdicts(report, {}, () => ({ digest: '-', date: 'x', commit: 'y' }));
    expect(statesOfLines(published.cases)).toMatchObject(published.requirements);
  });
});
