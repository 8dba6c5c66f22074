/**
 * `npm run flakiness`: repeats a run, each time with another seed, and lists the cases whose verdicts differ.
 *
 * Errors  exit 1 if a verdict differs, 64 for invalid flags, 69 for a subject that cannot be opened, 130 when
 *         it is interrupted.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes, exitWhenInterrupted } from '../cli/exit.ts';
import { continuedRun, settledVerdicts } from '../cli/run/continued-run.ts';
import { type RunRequest, runSubject } from '../cli/run/run-subject.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import type { Report } from '../conformance/judging/report.ts';
import type { CaseResult } from '../conformance/judging/result.ts';
import { caseName } from '../conformance/judging/result.ts';
import { Progress } from '../conformance/reports/progress.ts';
import { standardScreen } from '../conformance/reports/terminal.ts';
import { flagsOf, refuse, toggle, wholeNumber } from './flags.ts';
import { externalSubjects } from './products/external-subjects.ts';
import { readVerdicts, verdictsFolder, writeVerdicts } from './products/verdict-files.ts';

const help = `Repeats a run, each time with another seed, and lists the cases whose verdicts differ.

  npm run flakiness                                      three runs on the reference broker
  npm run flakiness -- --runs 100                        a hundred
  npm run flakiness -- --subject apache-kafka@4.3.1      on any subject of npm run test:external
  npm run flakiness -- --select 'fetch/*'                only these cases
  npm run flakiness -- --write                           also writes the result into docs/generated/verdicts; then run npm run verdicts -- --pages
  npm run flakiness -- --continue --runs 10              continues the last series; cases that changed since run again
`;

const { values: asked } = flagsOf(help, {
  options: {
    runs: { type: 'string', default: '3' },
    subject: { type: 'string', default: 'builtin:reference' },
    select: { type: 'string', multiple: true, default: [] },
    write: toggle,
    continue: toggle,
  },
});
const root = join(import.meta.dirname, '..');
const screen = standardScreen();
const runs = wholeNumber(help, 'runs', asked.runs, 2);
const subject = externalSubjects(root).find(({ name }) => name === asked.subject);
if (!subject) refuse(help, `'${asked.subject}' is not a subject of npm run test:external.`);
const series = join('.ktck/flakiness', subject.file);
if (asked.write && asked.select.length > 0) refuse(help, '--write needs a run of all cases.');

/** The seeds that gave each verdict, by case. */
type Verdicts = Map<string, Map<string, number[]>>;

function note(found: Verdicts, results: readonly CaseResult[], seed: number): void {
  for (const { caseId, axes, verdict } of results) {
    const name = caseName(caseId, axes);
    const seeds = found.get(name) ?? new Map<string, number[]>();
    seeds.set(verdict, [...(seeds.get(verdict) ?? []), seed]);
    found.set(name, seeds);
  }
}

const textOf = (verdicts: ReadonlyMap<string, readonly number[]>): string =>
  [...verdicts].map(([verdict, seeds]) => `${verdict} with seed ${seeds.slice(0, 5).join(', ')}`).join('; ');

async function main(): Promise<void> {
  const found: Verdicts = new Map();
  if (!asked.continue) rmSync(series, { recursive: true, force: true });
  for (let seed = 1; seed <= runs; seed++) {
    screen.write(`\nRun ${seed} of ${runs}\n`);
    note(found, (await runWith(seed)).cases, seed);
    summarize(found, seed);
  }
}

/** Runs the cases with this seed, or those that the report of an earlier series with it lacks. */
async function runWith(seed: number): Promise<Report> {
  const connection = await subject!.connect();
  const out = join(series, `seed-${seed}`);
  const request: RunRequest = {
    ...connection,
    seed,
    out,
    selection: { select: asked.select, skip: [], reqs: [], levels: [] },
    progress: new Progress(screen),
    argv: ['run', connection.address],
  };
  const isBegun = ['report.json', 'events.ndjson'].some((file) => existsSync(join(out, file)));
  const { report } = await (isBegun ? continuedRun(request, out, settledVerdicts.all) : runSubject(request));
  if (!report) throw new Error('no report was written');
  // A hundred runs leave a hundred reports.
  for (const file of ['report.html', 'events.ndjson']) rmSync(join(out, file), { force: true });
  return report;
}

/**
 * Says which verdicts differ so far. With --write it is on record after each run, so that an interrupted
 * series counts as far as it came.
 */
function summarize(found: Verdicts, done: number): void {
  if (done < 2) return;
  const differing = [...found].filter(([, verdicts]) => verdicts.size > 1);
  screen.write(`\n${found.size} results, ${differing.length} differ between ${done} runs.\n`);
  for (const [name, verdicts] of differing) screen.write(`${name}: ${textOf(verdicts)}\n`);
  const committed = readVerdicts(verdictsFolder(root), subject!.file);
  if (asked.write && committed) {
    const repeated = { runs: done, differing: differing.map(([name]) => name) };
    writeVerdicts(verdictsFolder(root), subject!.file, { ...committed, repeated });
  }
  process.exitCode = differing.length > 0 ? 1 : 0;
}

exitWhenInterrupted();
await main().catch((error: unknown) => {
  if (!(error instanceof SubjectUnavailable)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = exitCodes.unavailable;
});
