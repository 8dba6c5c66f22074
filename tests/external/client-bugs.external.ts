/**
 * Public bugs of client libraries: the cases find those that docs/generated/client-bugs.md lists as found.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 all are found again, 1 one is not, 69 a
 *         tool is missing. `--write` also tries the missed ones, and renews the page. `--only kafkajs` (repeatable) takes the bugs of
 *         a library, `--only 1466` one. The reports are in .ktck/client-bugs.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runSubject } from '../../cli/run/run-subject.ts';
import { withCommit } from '../../conformance/ledger/measured-commit.ts';
import { Progress, standardScreen } from '../../conformance/reports/terminal.ts';
import { caseName } from '../../conformance/runner/case-result.ts';
import { quoted } from '../../conformance/runner/command-line.ts';
import { clientLibraries } from '../client-libraries/libraries.ts';
import { type PublicBug, publicBugs } from '../client-libraries/public-bugs.ts';
import {
  fuzzSeeds,
  nameOf,
  publicBugsPage,
  type Sighting,
  type Sightings,
} from '../client-libraries/public-bugs-page.ts';
import { conclude } from '../support/external-session.ts';

const results = join(import.meta.dirname, '../../docs/generated/client-bugs');
const mostRepetitions = 30;
const screen = standardScreen();
const { values } = parseArgs({
  options: { write: { type: 'boolean', default: false }, only: { type: 'string', multiple: true } },
});

async function sightingsIn(
  { library, sign }: PublicBug,
  release: string,
  name: string,
  seed: number,
): Promise<Sighting[]> {
  const address = `client:${clientLibraries[library]!(release).map(quoted).join(' ')}`;
  const { report } = await runSubject({
    address,
    seed,
    selection: { select: [`clients/${name}`], skip: [], reqs: [], levels: [] },
    out: join('.ktck/client-bugs', `${library}-${release}`, `${name}-${seed}`),
    progress: new Progress(screen),
    argv: ['run', address],
  });
  return report!.cases.flatMap(({ caseId, axes, checks }) =>
    checks
      .filter(({ verdict, message }) => ['fail', 'warn'].includes(verdict) && sign.test(message))
      .map(({ req, message }) => ({ caseId: caseName(caseId, axes), seed, requirement: req, message })),
  );
}

function seedsOf(bug: PublicBug, name: string): readonly number[] {
  if (bug.onlySometimes) return new Array(mostRepetitions).fill(1);
  return name === 'mixed-faults' ? fuzzSeeds : [1];
}

async function search(bug: PublicBug): Promise<Sighting | null> {
  for (const name of bug.cases)
    for (const seed of seedsOf(bug, name))
      for (const sighting of await sightingsIn(bug, bug.affected, name, seed)) {
        const afterFix = await sightingsIn(bug, bug.fixed, name, seed);
        if (!afterFix.some(({ caseId }) => caseId === sighting.caseId)) return sighting;
      }
  return null;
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
  const missed: string[] = [];
  for (const bug of bugs) {
    const sighting = await search(bug);
    screen.write(`${nameOf(bug)}: ${sighting ? `${sighting.caseId}: ${sighting.message}` : 'missed'}\n`);
    if (values.write) write({ ...committed(), [nameOf(bug)]: sighting });
    if (!sighting) missed.push(nameOf(bug));
  }
  if (missed.length > 0 && !values.write) throw new Error(`no longer found: ${missed.join(', ')}`);
  return `${bugs.length - missed.length} of ${bugs.length} public bugs of client libraries are found`;
});
