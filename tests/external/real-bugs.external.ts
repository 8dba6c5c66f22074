/**
 * Runs the case of each bug in `real-bugs.ts` and `unseen-bugs.ts` on the affected and on the fixed release.
 * A bug is found if its requirement fails on the first and passes on the second.
 *
 * Shape   Exit 0 each bug without a `gap` is found, 1 one is not.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes } from '../../cli/exit.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { parsePattern } from '../../conformance/runner/selection.ts';
import { flagsOf, refuse } from '../../tools/flags.ts';
import { type RealBug, realBugs } from './real-bugs.ts';
import { pageOf } from './real-bugs-page.ts';
import { unseenBugs } from './unseen-bugs.ts';

const allBugs = [...realBugs, ...unseenBugs];
const page = 'docs/generated/real-bugs.md';
const help = `Runs cases on releases of Apache Kafka with known bugs, and on releases with their fixes.

  node tests/external/real-bugs.external.ts                 all bugs
  node tests/external/real-bugs.external.ts 16310 16371     only these tickets
  node tests/external/real-bugs.external.ts --sample        a few bugs of one release, as in CI
  node tests/external/real-bugs.external.ts --write         also updates ${page}
`;
const { values, positionals: tickets } = flagsOf(help, {
  allowPositionals: true,
  options: { sample: { type: 'boolean', default: false }, write: { type: 'boolean', default: false } },
});
const unknown = tickets.find((each) => !allBugs.some(({ ticket }) => String(ticket) === each));
if (unknown !== undefined) refuse(help, `${page} has no ticket ${unknown}.`);
if (values.write && (tickets.length > 0 || values.sample))
  refuse(help, '--write needs the results of all bugs: name no ticket, and leave out --sample.');

const screen = standardScreen();
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => interruption.abort());

type State = 'fails' | 'passes' | 'is undecided';

/** One run for the cases of these bugs. */
async function statesOn(release: string, seed: number, bugs: readonly RealBug[]): Promise<State[]> {
  const address = `apache-kafka@${release}`;
  const { report, exitCode } = await runSubject({
    address,
    adapter: await adapterFor(address),
    selection: { select: bugs.map(({ foundBy }) => foundBy![0]), skip: [], reqs: [], levels: [] },
    seed,
    hasWholeForms: true,
    out: join('.ktck/real-bugs', `${release}-${seed}`),
    progress: new Progress(screen),
    signal: interruption.signal,
    argv: ['run', address],
  });
  if (exitCode === exitCodes.interrupted) process.exit(exitCode);
  return bugs.map(({ foundBy }) => {
    const [pattern, requirement] = foundBy!;
    const results = (report?.cases ?? []).filter(({ caseId }) => parsePattern(pattern).id.test(caseId));
    const checks = results.flatMap((result) => result.checks).filter(({ req }) => req === requirement);
    if (checks.some(({ verdict }) => verdict === 'fail')) return 'fails';
    // A wait that ends in time is no check.
    const hasPassed = results.length > 0 && results.every(({ verdict }) => verdict === 'pass');
    return hasPassed || checks.some(({ verdict }) => verdict === 'pass') ? 'passes' : 'is undecided';
  });
}

/** For each bug why it is missed, or nothing. */
async function missesOf(bugs: readonly RealBug[]): Promise<Map<RealBug, string>> {
  const misses = new Map(bugs.flatMap((bug) => (bug.foundBy ? [] : [[bug, bug.gap!] as const])));
  const runs = bugs.flatMap((bug) =>
    bug.foundBy ? [bug.affected, bug.fixed].map((release) => ({ bug, release })) : [],
  );
  for (const same of Map.groupBy(runs, ({ bug, release }) => `${release} ${bug.seed ?? 1}`).values()) {
    const [{ release, bug: first }] = same as [(typeof runs)[number]];
    const states = await statesOn(
      release,
      first.seed ?? 1,
      same.map(({ bug }) => bug),
    );
    for (const [at, { bug }] of same.entries())
      if (states[at] !== (release === bug.affected ? 'fails' : 'passes') && !misses.has(bug))
        misses.set(bug, `${bug.foundBy![1]} ${states[at]} on ${release}`);
  }
  return misses;
}

try {
  const chosen = allBugs.filter(({ ticket, isInSample }) =>
    tickets.length > 0 ? tickets.includes(String(ticket)) : isInSample || !values.sample,
  );
  const misses = await missesOf(chosen);
  if (values.write) writeFileSync(join(import.meta.dirname, '../..', page), pageOf(misses));
  for (const [{ ticket }, why] of misses) screen.write(`KAFKA-${ticket} is missed: ${why}\n`);
  screen.write(`${chosen.length - misses.size} of ${chosen.length} fixed bugs of Apache Kafka are found\n`);
  process.exitCode = [...misses.keys()].some(({ gap }) => gap === undefined) ? 1 : 0;
} catch (error) {
  screen.write(`${error instanceof Error ? error.message : error}\n`);
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
}
