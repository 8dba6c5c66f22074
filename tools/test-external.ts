/**
 * `npm run test:external`: the tests that need more than npm: the suite on Apache Kafka and on other
 * products, and every script `tests/external/*.external.ts`. `--quick` is a short run for continuous
 * integration, `--brief` takes the first value of each parameter.
 *
 * Shape   each step is `passed`, `failed`, or `skipped` with the missing tool. `--write` renews the committed
 *         verdicts; without it the failures of other products are compared with the committed ones and must
 *         be the same.
 * Errors  exit 1 when a step failed, 64 for invalid flags, 130 when interrupted, else 0; a skipped step does
 *         not fail the run.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { duration } from '../cli/duration.ts';
import { exitCodes, exitWhenInterrupted } from '../cli/exit.ts';
import { continuedRun, settledVerdicts } from '../cli/run/continued-run.ts';
import { type RunRequest, runSubject } from '../cli/run/run-subject.ts';
import type { CaseDefinition } from '../conformance/case.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import { isClaimed } from '../conformance/judging/claims.ts';
import { Progress } from '../conformance/reports/progress.ts';
import { standardScreen } from '../conformance/reports/terminal.ts';
import {
  type CommittedVerdicts,
  committedVerdicts,
  differences,
} from '../conformance/reports/traceability/verdict-file.ts';
import { clusterKeyOf } from '../conformance/runner/case-groups.ts';
import { recordedDurations } from '../conformance/runner/durations.ts';
import { loadSuite } from '../conformance/runner/suite.ts';
import { newestRelease, releasesWith } from '../spec/protocol/releases.ts';
import type { Profile } from '../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../spec/requirements/index.ts';
import { repetitionLine } from '../tests/support/sample-seed.ts';
import { isInSample, isThorough } from '../tests/support/sim-run.ts';
import { flagsOf, refuse, toggle, wholeNumber } from './flags.ts';
import { commitVerdicts } from './products/commit-verdicts.ts';
import { type ExternalSubject, externalSubjects } from './products/external-subjects.ts';
import { readVerdicts, verdictsFolder } from './products/verdict-files.ts';

const root = join(import.meta.dirname, '..');
const folder = verdictsFolder(root);
const screen = standardScreen();
const measured = releasesWith('measured')
  .map(({ name }) => name)
  .join(', ');
/** The scripts are divided among so many turns. */
const turns = 7;
const help = `Runs the suite on Apache Kafka, the products of tests/products and the reference, and the scripts of tests/external.

  npm run test:external                          everything, every value of every parameter (about an hour)
  npm run test:external -- --brief               everything, the first value of each parameter
  npm run test:external -- --quick               a sample on Apache Kafka ${newestRelease}, which the commit's day or KTCK_SAMPLE chooses;
                                                 with KTCK_ALL_CASES=1 every case that stops no broker
  npm run test:external -- --only 3.9.2          steps whose name contains 3.9.2
  npm run test:external -- --turn 3              only the scripts of one of ${turns} turns, as the nightly workflow runs them
  npm run test:external -- --write               also updates docs/generated/verdicts; then run npm run verdicts -- --pages
  npm run test:external -- --only 3.9.2 --continue      only cases that the last run lacks, that changed or did not pass
  npm run test:external -- --only kfake --budget 20m     runs for 20 minutes; cases that check the most come first

It tests Apache Kafka ${measured}, also in ZooKeeper mode and with changed defaults, and the directories
of 2.8.2. The scripts test the ZooKeeper server of the reference with Apache Kafka, secured clusters, S3 and HDFS as
remote tiers, real clients, the examples of adapters, the site and the guides. For example:

  --only citations          looks up the code that the requirements cite in the source jars of Apache Kafka.
  --only laxest-broker      compares the results of real clients on the laxest brokers that pass with those on the reference.
  --only bug-programs       runs the Java program of each known bug, and its control.
  --only cluster-services   runs the guide's subject file with services: etcd, the AWS CLI and the S3 server of rclone.
                            The reference finds its peers in etcd, and has its remote tier in the bucket.
  --only cluster-compose    checks the Compose file and its flags with the real Docker Compose. The commands run against
                            a stand-in that follows Docker's documentation: containers are local processes, and networks
                            carry no traffic.
  --only secured-cluster    logs in to Apache Kafka with each kind of file, and runs the cases over SASL_SSL twice: as a
                            super user, and on three brokers with ACLs for one prefix, quotas, and a topic policy that
                            requires three replicas and large segments.

All steps together need JDK 17, Maven, micromamba, kcat, librdkafka-dev, Go, Rust and Python.
A step whose tool is missing is skipped.
`;

const { values: asked } = flagsOf(help, {
  options: {
    quick: toggle,
    brief: toggle,
    only: { type: 'string' },
    turn: { type: 'string' },
    write: toggle,
    budget: { type: 'string' },
    continue: toggle,
  },
});
const budget = asked.budget === undefined ? {} : { budget: milliseconds(asked.budget) };
const quick = asked.quick;
/** The first value of each parameter alone: every case once or a few times. */
const brief = asked.brief || quick;
const write = asked.write;
if (asked.continue && (brief || asked.budget !== undefined))
  refuse(help, '--continue completes a full run: it cannot be used with --quick, --brief or --budget.');
if (write && quick) refuse(help, '--write needs the results of all cases: it cannot be used with --quick.');
const turn = asked.turn === undefined ? undefined : wholeNumber(help, 'turn', asked.turn, 0) % turns;
if (turn !== undefined && quick) refuse(help, '--turn and --quick each choose the steps: give only one.');
if (quick) process.stdout.write(repetitionLine('npm run test:external -- --quick'));

exitWhenInterrupted();

function milliseconds(text: string): number {
  try {
    return duration(text);
  } catch (error) {
    return refuse(help, `--budget: ${(error as Error).message}`);
  }
}

type Ending = { readonly passed: string } | { readonly failed: string } | { readonly skipped: string };

/** On real processes, the cases that need longer take two thirds of the time. */
const slowMs = 5_000;

/**
 * Whether the case is in the sample of `--quick`. Most time goes into starting JVMs, so no case stops a
 * broker. Beside the plain clusters of one and of three brokers, it has a twelfth of the kinds
 * of clusters, and a sixth of the slow cases.
 */
function isOfQuickRun(one: CaseDefinition): boolean {
  if (one.destructive) return false;
  if (isThorough) return true;

  const cluster = clusterKeyOf(one);
  const isPlain = [1, 3].some(
    (nodes) => cluster === clusterKeyOf({ id: one.id, why: '', checks: [], run: one.run, nodes }),
  );
  const hasCluster = isPlain || isInSample({ id: cluster }, 'quick clusters', 12);
  return hasCluster && (recordedDurations.of(one.id) <= slowMs || isInSample(one, 'quick run', 6));
}

/**
 * A product is spared cases that cannot fail, because it claims no profile of theirs; some of them wait for
 * minutes.
 */
async function skippedCases(profiles: readonly Profile[] | undefined): Promise<string[]> {
  const counts = (id: RequirementId): boolean =>
    !profiles || isClaimed(requirements[id].profile, { profiles });
  return (await loadSuite())
    .filter((one) => (quick && !isOfQuickRun(one)) || !one.checks.some(counts))
    .map((one) => one.id);
}

async function runSuite(subject: ExternalSubject): Promise<Ending> {
  const { file, mayFail } = subject;
  try {
    const connection = await subject.connect();
    // A short run must not be taken for the beginning of a whole one.
    const out = join('.ktck', brief ? `${file}-brief` : file);
    const request: RunRequest = {
      ...connection,
      out,
      selection: { select: [], skip: await skippedCases(connection.profiles), reqs: [], levels: [] },
      briefly: brief,
      ...budget,
      progress: new Progress(screen),
      argv: ['run', connection.address],
    };
    const goesOn =
      asked.continue && ['report.json', 'events.ndjson'].some((file) => existsSync(join(out, file)));
    const outcome = await (goesOn
      ? continuedRun(request, out, mayFail ? settledVerdicts.ofReleased : settledVerdicts.withoutFailure)
      : runSubject(request));
    if (!outcome.report) return { failed: 'no report was written' };
    const committed = readVerdicts(folder, file);
    const { report } = outcome;
    const found = committedVerdicts(report, committed?.apis);
    if (write) await commitVerdicts(subject, { report, isBrief: brief }, (line) => screen.write(`${line}\n`));
    const verdict = `exit ${outcome.exitCode}, ${outcome.folder}/report.html`;
    if (!mayFail) return outcome.exitCode === 0 ? { passed: verdict } : { failed: verdict };
    if (outcome.exitCode === exitCodes.kitBug) return { failed: `ktck has a bug (${verdict})` };
    if (write) return { passed: `committed anew (${verdict})` };
    return compared(committed, found, verdict);
  } catch (error) {
    if (error instanceof SubjectUnavailable) return { skipped: error.message };
    throw error;
  }
}

function compared(
  committed: CommittedVerdicts | undefined,
  found: CommittedVerdicts,
  verdict: string,
): Ending {
  if (!committed) return { failed: 'no verdicts are committed; run with --write' };
  const changed = differences(committed, found);
  return changed.length === 0
    ? { passed: `fails as committed (${verdict})` }
    : { failed: changed.join('; ') };
}

/**
 * Runs a script of tests/external. Each exits with 0 if it has passed, and with 69 if a tool is missing.
 * Any other code is a failure. Its last line on standard error gives the verdict, or names the tool.
 */
async function runScript(path: string): Promise<Ending> {
  const script = spawn(process.execPath, [join(root, path)], {
    cwd: root,
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  const end = (): void => void script.kill();
  process.once('exit', end);
  const [errors, [status]] = await Promise.all([text(script.stderr), once(script, 'exit')]);
  process.off('exit', end);
  const last = errors.trim().split('\n').at(-1) ?? '';
  if (status === exitCodes.unavailable) return { skipped: last };
  return status === 0 ? { passed: last } : { failed: `exit ${status}: ${last}` };
}

/** The step of this name, or all whose names contain the text. */
function chosen<Step>(steps: ReadonlyMap<string, Step>, only = ''): [string, Step][] {
  const exact = steps.get(only);
  return exact ? [[only, exact]] : [...steps].filter(([name]) => name.includes(only));
}

async function main(): Promise<void> {
  const subjects = externalSubjects(root).filter(({ isQuick }) => turn === undefined && (!quick || isQuick));
  const scripts = globSync(`tests/external/${quick ? 'compare' : '*'}.external.ts`, { cwd: root })
    .sort()
    .filter((_, at) => turn === undefined || at % turns === turn);
  const steps = new Map([
    ...subjects.map((subject) => [subject.name, async () => await runSuite(subject)] as const),
    ...scripts.map((path) => [path, async () => await runScript(path)] as const),
  ]);
  const wanted = chosen(steps, asked.only);
  if (wanted.length === 0) refuse(help, `No step has a name that contains '${asked.only}'.`);
  const endings: (readonly [string, Ending])[] = [];
  for (const [name, run] of wanted) {
    screen.write(`\n${name}\n`);
    endings.push([name, await run()]);
  }
  screen.write('\n');
  for (const [name, ending] of endings) {
    const [[kind, text]] = Object.entries(ending) as [[string, string]];
    screen.write(`${kind}: ${name}: ${text}\n`);
  }
  const count = (kind: string): number => endings.filter(([, ending]) => kind in ending).length;
  screen.write(`${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped\n`);
  process.exitCode = count('failed') > 0 ? 1 : 0;
}

await main();
