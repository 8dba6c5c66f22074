/**
 * Goal    a broker that is built in the stages of the guide passes each one, and a feature that it only
 *         pretends to have is one failure.
 * Method  limited brokers in the simulator. Besides the first tests a seeded sample of the cases runs; with
 *         KTCK_ALL_CASES=1 all of them.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { endingText } from '../../cli/run/run-ending.ts';
import { type RunRequest, runSubject } from '../../cli/run/run-subject.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { featureOfResult, isFirstTest } from '../../conformance/judging/verdict/first-tests.ts';
import { ignoredFeatures } from '../../conformance/mutants/messages/features.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { featureLine, featureTable } from '../../conformance/reports/feature-table.ts';
import { renderMarkdown } from '../../conformance/reports/formats/markdown.ts';
import { renderStatement } from '../../conformance/reports/formats/markdown-statement.ts';
import { openIn } from '../../conformance/reports/open-entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { countsOf, statementOf } from '../../conformance/reports/statement.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { featureOf } from '../../spec/features/index.ts';
import { everyNth, isInSample, isThorough, repeating } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-features-');

const screen = { columns: 120, isTTY: false, colour: false, write() {} };
const suite = await loadSuite();

/** Cases that are named by their id always run. */
async function run(limitations: string, select: readonly string[], more: Partial<RunRequest> = {}) {
  const selection = { select, skip: [], reqs: [], levels: [] };
  const sample = selectCases(suite, selection).filter(
    (each) =>
      isThorough ||
      isFirstTest(each.id) ||
      select.includes(each.id) ||
      (!each.isDrawn && isInSample(each, 'features', 12)),
  );
  const outcome = await runSubject({
    address: `builtin:limited/${limitations}`,
    out,
    briefly: true,
    selection: { ...selection, select: sample.map(({ id }) => id) },
    progress: new Progress(screen),
    argv: [],
    ...more,
  });
  const report = outcome.report!;
  const { features, nextStage } = assess(report);
  const resultOf = (id: string) => features.find(({ feature }) => feature?.id === id)!;
  return { ...outcome, report, resultOf, nextStage };
}

const guide = readFileSync(join(import.meta.dirname, '../../docs/guides/build-a-broker.md'), 'utf8');
const commands = [...guide.matchAll(/^ktck run (--select .*)$/gm)].map(([, flags]) => flags!);

describe(repeating('tests/subjects/features.long.test.ts'), { timeout: 300_000 }, () => {
  test.each(
    everyNth(
      3,
      commands.map((flags, at) => [at + 1, flags] as const),
    ),
  )('stage %i exits with 0, and names the next one', async (stage, flags) => {
    const select = flags.split(' ').filter((word) => word !== '--select');
    const outcome = await run(`stage:${stage}`, select);
    expect(outcome.exitCode, endingText(outcome, screen)).toBe(0);
    // Only the sample keeps a feature from conforming.
    for (const { state, reason = state } of select.map(outcome.resultOf))
      expect(reason).toMatch(/^(conforming|\d+ of \d+ cases ran( \(\d+ in part\))?(, \d+ skipped)?)$/);
    if (stage === commands.length) expect(outcome.nextStage).toBeUndefined();
    else expect(outcome.nextStage.text).toContain(`Test it with ${commands[stage]}.`);
  });

  test('a report advises a stage only if it has passed the earlier ones', async () => {
    const ofStage2 = ['produce/read-your-write', 'fetch/long-poll', 'offsets/by-time'];
    const textAfter = async (select) => renderMarkdown((await run('stage:2', select)).report);
    expect(await textAfter(ofStage2)).not.toContain('next stage');
    expect(await textAfter(['protocol/correlation-ids', ...ofStage2])).toMatch(/next stage .* is 3/);
  });

  test('counts untested requirements as the statement does, and folds untouched features', async () => {
    const { report, resultOf } = await run('stage:9', ['produce/read-your-write']);
    for (const { untested, items, state } of statementOf(report).features)
      expect(countsOf(items).at(-1)).toBe(state === 'not offered' ? 0 : untested);
    const ticked = { ...resultOf('records'), state: 'conforming' };
    expect(featureLine(ticked, 0, screen)).toMatch(/✓ Records .* met, [1-9]\d* not tested\n/);
    expect(renderStatement(report)).toMatch(/Compaction, Transactions.* \| not tested \|/);
  });

  test.each(Object.keys(ignoredFeatures))(
    'a broker that ignores %s fails that first, and meets none of it',
    async (id) => {
      const { report, resultOf, exitCode } = await run(`ignores-feature:${id}`, [id]);
      const entries = entriesOf(report);
      expect([exitCode, resultOf(id).state, resultOf(id).met]).toEqual([1, 'failing', 0]);
      // Only harm to acknowledged data ranks higher, such as aborted records after the last restart.
      const featureOfEntry = ({ sample }) => featureOfResult(sample.result)?.id;
      const first = entries.find((each) => featureOfEntry(each) === id || !each.harmsAcknowledged);
      expect(featureOfEntry(first)).toBe(id);
      const met = report.summary.requirements.filter(({ state }) => state === 'covered-pass');
      expect(met.filter((each) => featureOf(each.id)?.id === id)).toEqual([]);
    },
  );

  test('a broker without markers is not credited with them', async () => {
    const { report, resultOf } = await run('fault:no-markers', [
      'transactions/atomic',
      'markers/wakes',
      'transactions/epochs',
    ]);
    expect(resultOf('transactions')).toMatchObject({ state: 'failing', met: 0 });
    expect(entriesOf(report)[0]!.cases.map(({ id }) => id)).toContain('transactions/atomic');
  });

  test('a claimed feature that is not offered, or cannot be tested, fails the run', async () => {
    const select = [
      'idempotence/retry-of-the-last-five',
      'compaction/last-value-stays',
      'produce/read-your-write',
    ];
    expect((await run('stage:5', select)).exitCode).toBe(0);
    const { exitCode, report } = await run('stage:5', select, { features: ['idempotence', 'compaction'] });
    expect(exitCode).toBe(1);
    expect(featureTable(report, screen)).toMatch(
      /✗ Compaction.*claimed, but not tested: .*waits\.compactionMs.*~ Records.*✗ Idempotence.*claimed, but not offered: the broker lacks InitProducerId/s,
    );
  });

  test('a feature that is no longer claimed is not tested, and leaves no open failure', async () => {
    const first = ['compaction/last-value-stays', 'produce/read-your-write'];
    const before = (await run('ignores-feature:compaction', first)).report;
    const other = await run('ignores-feature:compaction', ['produce/read-your-write']);
    expect(openIn(before, other.report)).toHaveLength(1);
    const withoutWaits = await run('stage:6', first);
    expect(openIn(before, withoutWaits.report)).toEqual([]);
    const { exitCode, report } = await run('ignores-feature:compaction', first, { features: ['records'] });
    expect([exitCode, openIn(before, report)]).toEqual([0, []]);
    expect(renderStatement(report)).toMatch(/\| Records \| partial: .*\| Compaction \| not claimed \|/s);
  });
});
