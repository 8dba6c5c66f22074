/**
 * Public bugs of client libraries: the cases find those that docs/generated/client-bugs.md lists as found.
 *
 * Shape   Exit 0 all are found again, 1 one is not. `--write` also tries the missed ones, and renews the
 *         page. `--only kafkajs` (repeatable) takes the bugs of a library, `--only 1351` one. The reports are
 *         in .ktck/client-bugs, and `--reuse` reads those that are there.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readReport } from '../../cli/io/read-report.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { withCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { clientLibraries } from '../client-libraries/libraries.ts';
import { type PublicBug, publicBugs } from '../client-libraries/public-bugs.ts';
import {
  budget,
  nameOf,
  publicBugsPage,
  type Sighting,
  type Sightings,
  seed,
} from '../client-libraries/public-bugs-page.ts';
import { conclude } from '../support/external-session.ts';

const results = join(import.meta.dirname, '../../docs/generated/client-bugs');
const ktck = join(import.meta.dirname, '../../cli/ktck.ts');
const reports = '.ktck/client-bugs';
const screen = standardScreen();
const { values } = parseArgs({
  options: {
    write: { type: 'boolean', default: false },
    reuse: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true },
  },
});

/**
 * A release runs once for all its bugs. It gets a process of its own, because a budget counts from the start
 * of the process.
 */
function resultsOf(library: string, release: string): readonly CaseResult[] {
  const out = join(reports, `${library}-${release}`);
  if (!existsSync(join(out, 'report.json'))) {
    const address = `client:${clientLibraries[library]!(release).map(quoted).join(' ')}`;
    const cases = publicBugs
      .filter((bug) => bug.library === library && [bug.affected, bug.fixed].includes(release))
      .flatMap((bug) => bug.cases);
    const selection = [...new Set([...cases, 'mixed-faults'])].map((name) => `--select=clients/${name}`);
    const flags = [...selection, `--seed=${seed}`, `--budget=${budget}`, `--out=${out}`];
    spawnSync(process.execPath, [ktck, 'run', address, ...flags], { stdio: 'inherit' });
  }
  return readReport(out).cases;
}

const sightingsIn = ({ sign }: PublicBug, { caseId, axes, checks }: CaseResult): Sighting[] =>
  checks
    .filter(isViolation)
    .filter(({ message }) => sign?.test(message))
    .map(({ req, key, message }) => ({
      caseId: caseName(caseId, axes),
      check: key ? `${req}, ${key}` : req,
      message,
    }));

function search(bug: PublicBug): Sighting | null {
  const sightings = resultsOf(bug.library, bug.affected).flatMap((result) => sightingsIn(bug, result));
  const withoutSymptom = resultsOf(bug.library, bug.fixed)
    .filter(({ verdict }) => ['pass', 'warn', 'fail'].includes(verdict))
    .filter((result) => sightingsIn(bug, result).length === 0)
    .map(({ caseId, axes }) => caseName(caseId, axes));
  return sightings.find(({ caseId }) => withoutSymptom.includes(caseId)) ?? null;
}

const committed = (): Sightings => JSON.parse(readFileSync(`${results}.json`, 'utf8'));

function write(sightings: Sightings): void {
  writeFileSync(`${results}.json`, `${JSON.stringify(sightings, null, 1)}\n`);
  writeFileSync(`${results}.md`, withCommit(publicBugsPage(sightings)));
}

await conclude(async () => {
  const bugs = publicBugs
    .filter((bug) => values.only?.some((word) => word === bug.library || word === bug.report) ?? true)
    .filter((bug) => values.write || committed()[nameOf(bug)]);
  if (bugs.length === 0)
    throw new Error('--only takes a library or the number of a report; a missed bug runs only with --write');
  if (!values.reuse) rmSync(reports, { recursive: true, force: true });
  const missed: string[] = [];
  for (const bug of bugs) {
    const sighting = search(bug);
    screen.write(`${nameOf(bug)}: ${sighting ? `${sighting.caseId}: ${sighting.message}` : 'missed'}\n`);
    if (values.write) write({ ...committed(), [nameOf(bug)]: sighting });
    if (!sighting) missed.push(nameOf(bug));
  }
  if (missed.length > 0 && !values.write) throw new Error(`no longer found: ${missed.join(', ')}`);
  return `${bugs.length - missed.length} of ${bugs.length} public bugs of client libraries are found`;
});
