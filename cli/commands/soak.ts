/**
 * `ktck soak <subject>`: kills, pauses and cuts off nodes under load, and checks that nothing that was
 * acknowledged is lost.
 */

import { mkdirSync, openSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { mostNodes } from '../../adapters/launch/launch-options.ts';
import { mappingText } from '../../adapters/tcp/address-mapping.ts';
import type { Adapter, Subject } from '../../conformance/driver/subject/operations.ts';
import type { Operation } from '../../conformance/judging/history/operations.ts';
import { accountText } from '../../conformance/judging/timeline/account.ts';
import type { Timeline } from '../../conformance/judging/timeline/timeline.ts';
import { renderTimelinePage } from '../../conformance/reports/html/timeline-page.ts';
import { isOwnPage, saveFile } from '../../conformance/reports/own-files.ts';
import { isSpecialFile } from '../../conformance/reports/replace-file.ts';
import { asTyped, quoted } from '../../conformance/runner/command-line.ts';
import { soak } from '../../conformance/soak/soak.ts';
import { fewestForFailover } from '../../conformance/soak/soak-topics.ts';
import type { SoakResult } from '../../conformance/soak/soak-types.ts';
import { canRestart } from '../../conformance/soak/start-cluster.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes, noteFailedOutput } from '../exit.ts';
import { helpText } from '../help.ts';
import { readBaseline } from '../io/baseline-file.ts';
import {
  addDebugFlags,
  copyData,
  type DebugFlags,
  holdCluster,
  prepareDebugging,
} from '../run/debug-flags.ts';
import { outputFilesIn } from '../run/node-outputs.ts';
import { claimsOf } from '../run/run-subject.ts';
import { interruptedSummary, soakSummary } from '../soak-summary.ts';
import { chosenAdapter, ofBroker } from '../subjects/chosen-adapter.ts';
import { withSubject } from '../subjects/own-subject.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import { addClaims, type ClaimFlags, claimsIn, positiveInteger, positiveNumber } from './run.ts';

interface SoakFlags extends SubjectFlags, DebugFlags, ClaimFlags {
  budget?: number;
  brokers: number;
  rounds?: number;
  kills?: number;
  records: number;
  seed?: number;
  timeoutScale?: number;
  history?: string;
  baseline?: string;
  out: string;
}

const defaultRounds = 100;

const examples = `
First come rounds of quick faults, as in the case properties/fault-rounds. They get four fifths of --budget.

Then producers write with acks=all and min.insync.replicas=2, readers follow them, offsets are committed and transactions written. Meanwhile the
nodes get the faults that the subject offers, one after the other: kills, pauses, cut and slow links. Some leaders are killed while the
other brokers are paused, and some killed brokers lose their disk, or what they had not flushed. A running cluster (tcp:) gets only the load:
inject faults yourself while it runs.

The history of the clients is checked as by ktck history check. The faults, states and questions are those of the cases
situations/*. A wrong response is reported once, and only a lost record ends the soak. Clients that the subject does not serve are left out.
If the subject claims the profile disk, all replicas must have equal logs too.
With several controllers every second kill hits the active one. Topics are created all the time, and at the end every broker must know them.

Examples:
  ktck soak --budget 10m
  ktck soak --subject ktck.subject.yaml --history history.ndjson
  ktck soak --subject ktck.subject.yaml --baseline ktck.baseline.yaml
  ktck soak --adapter ./my-adapter.ts
  ktck soak tcp:127.0.0.1:9092,127.0.0.1:9093
  ktck soak apache-kafka@4.3.1
  ktck soak apache-kafka@4.3.1 --kills 20 --records 100000
  ktck soak apache-kafka@3.9.2 --brokers 5 --kills 3 --seed 7
  ktck soak apache-kafka@4.3.1 --history history.ndjson
  ktck soak reference-process      the reference broker, each node in its own process
  ktck soak "reference-process?controllers=3"

Exit codes:
  0    no acknowledged record, offset or transaction is lost, duplicated or reordered
  1    such an anomaly or a wrong response was found, or a node exited unexpectedly
  2    undecided: the cluster did not recover in time
  64   wrong usage
  69   the subject cannot be reached or started
  70   a bug in ktck
  130  interrupted`;

/** Defines `ktck soak`. */
export function soakCommand(): Command {
  return addDebugFlags(addClaims(addSubject(new Command('soak'))))
    .description('kill and isolate brokers under load, and check that no acknowledged record is lost')
    .option('--brokers <n>', `number of brokers, ${fewestForFailover} to ${mostNodes}`, brokerCount, 3)
    .option(
      '--rounds <n>',
      `rounds of quick faults (default: ${defaultRounds}, as many as fit --budget, or none with --kills alone)`,
      positiveInteger,
    )
    .option(
      '--kills <n>',
      'number of kills under load; every second one hits a leader (default: 5, or as many as fit --budget)',
      positiveInteger,
    )
    .option(
      '--budget <time>',
      'inject faults for this time, for example 10m, and then read everything again',
      duration,
    )
    .option('--records <n>', 'minimum number of acknowledged records', positiveInteger, 20_000)
    .option('--seed <n>', 'random seed, which chooses the faults (default: a new one)', positiveInteger)
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--history <file>', 'write what the clients did and saw, for ktck history check')
    .option(
      '--out <dir>',
      'folder for the output of the nodes, and for timeline.html if the soak does not pass',
      '.ktck/soak',
    )
    .option('--baseline <file>', 'its recorded failures do not count, unless records are lost')
    .addHelpText('after', helpText(examples))
    .action(soakAction);
}

/** Parses the value of `--brokers`. */
function brokerCount(value: string): number {
  const count = positiveInteger(value);
  if (count < fewestForFailover) throw new InvalidArgumentError(`At least ${fewestForFailover} are needed.`);
  if (count > mostNodes) throw new InvalidArgumentError(`ktck starts at most ${mostNodes}.`);

  return count;
}

/**
 * Returns the default number of kills. With a budget it is one for each second, which is more than a cluster
 * recovers from, so the time ends the soak.
 */
const killsWithin = (budgetMs: number | undefined): number =>
  budgetMs === undefined ? 5 : Math.min(budgetMs / 1000, 1_000_000);

/** Prints a line to standard output. */
const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** Performs `ktck soak`. */
async function soakAction(named: string | undefined, flags: SoakFlags): Promise<void> {
  const { brokers, records, allowRemote, timeoutScale = 1, seed = Date.now() % 1_000_000 } = flags;
  const { budget, kills = killsWithin(budget) } = flags;
  const { rounds = budget === undefined && flags.kills === undefined ? defaultRounds : undefined } = flags;
  const choice = choiceOf(named, flags);
  const { address, adapter } = await chosenAdapter(choice);
  const { profiles, release } = claimsOf({ address, ...choice.described?.file.claims, ...claimsIn(flags) });
  const baseline = flags.baseline === undefined ? undefined : readBaseline(flags.baseline);
  const record = flags.history === undefined ? () => undefined : historyWriter(flags.history);
  const common = {
    seed,
    release,
    timeoutScale,
    progress: say,
    isDebugged: flags.hold || flags.keepData !== undefined,
  };
  const { scheme, open } = ofBroker(adapter);
  const outputFile = outputFilesIn(flags.out);
  const keepingOutput: Adapter = { scheme, open: (at, options) => open(at, { ...options, outputFile }) };
  const wanted = { address, adapter: keepingOutput, allowRemote, ...common };
  let soFar: (() => SoakResult) | undefined;
  process.once('exit', (code) => soFar && code === exitCodes.interrupted && say(interruptedSummary(soFar())));
  await withSubject(wanted, async (subject, _release, { excuseFor }) => {
    requireFaults(subject);
    prepareDebugging(flags, subject);
    const claimsDisk = profiles.includes('disk');
    if (claimsDisk && !subject.capabilities.has('disk'))
      say(
        'The files are not compared: the subject claims the profile disk, but offers no access to them (control: [dataDir]).',
      );
    const result = await soak(subject, {
      brokers,
      rounds: rounds ?? (budget === undefined ? 0 : Infinity),
      kills,
      budgetMs: budget,
      records,
      profiles,
      baseline,
      claimsDisk,
      record,
      excuseFor,
      began: (resultSoFar) => {
        soFar = resultSoFar;
      },
      ...common,
    });
    soFar = undefined;
    const summary = soakSummary(result);
    say(summary);
    const name = choice.described?.file.name ?? subject.name;
    if (result.timeline) showTimeline(result.timeline, `Soak of ${name}, seed ${seed}`, summary, flags.out);
    process.exitCode = result.problems.length > 0 ? 1 : result.undecided === undefined ? 0 : 2;
    say(
      `${process.exitCode === 0 ? 'Seed' : 'Repeat it'}: ${asTyped(commandOf(named, { ...flags, ...(rounds && { rounds }), kills, seed, brokers: result.brokers }))}`,
    );
    if (process.exitCode === 0) return;
    if (flags.keepData !== undefined) say(await copyData(subject, flags.keepData, 'the soak'));
    if (flags.hold) await holdCluster(subject, 'as the soak has left it.', say);
  });
}

/** Refuses a subject that ktck starts but may not disturb, because nobody else can disturb its nodes. */
function requireFaults(subject: Subject): void {
  const { name, capabilities } = subject;
  const hasFault = (['crash', 'pause', 'links', 'isolate'] as const).some((each) => capabilities.has(each));
  if (capabilities.has('lifecycle') && !hasFault && !canRestart(subject))
    throw new CommandError(
      exitCodes.usage,
      `${name} offers no fault: add kill or restart to "control" in its subject file. For the load alone, start it yourself and name it as tcp:HOST:PORT.`,
    );
}

/** Prints the first account, and writes the page. A failed write does not hide the verdict. */
function showTimeline(timeline: Timeline, title: string, summary: string, folder: string): void {
  for (const { account } of timeline.accounts.slice(0, 1))
    say(accountText(account).map(harmless).join('\n  '));
  const path = join(folder, 'timeline.html');
  const page = renderTimelinePage(title, summary.trim(), timeline);
  try {
    mkdirSync(folder, { recursive: true });
    say(`Picture and output of the nodes: ${saveFile(path, page, isOwnPage)}`);
  } catch (error) {
    process.stderr.write(
      `${path} cannot be written: ${(error as Error).message}. Name another folder with --out.\n`,
    );
  }
}

/**
 * Returns a function that appends each operation to the history file. A former history stays until the first
 * operation. A failed write ends the history, but not the soak.
 */
function historyWriter(path: string): (operation: Operation) => void {
  const sentence = (error: unknown): string =>
    `The history cannot be written to ${path}: ${(error as Error).message}.`;
  let file: number;
  try {
    file = openSync(path, 'a');
  } catch (error) {
    throw new CommandError(exitCodes.usage, sentence(error));
  }
  let state: 'former' | 'writing' | 'failed' = isSpecialFile(path) ? 'writing' : 'former';
  return (operation) => {
    if (state === 'failed') return;
    try {
      if (state === 'former') truncateSync(path);
      state = 'writing';
      writeFileSync(file, `${JSON.stringify(operation)}\n`);
    } catch (error) {
      state = 'failed';
      process.stderr.write(`${sentence(error)}\n`);
      noteFailedOutput();
    }
  };
}

/** The command that repeats the soak. */
function commandOf(address: string | undefined, flags: SoakFlags): string {
  const {
    subject,
    adapter,
    commandConfig,
    allowRemote,
    brokers,
    kills,
    records,
    seed,
    timeoutScale = 1,
  } = flags;
  const words = [
    ...(address === undefined ? [] : [quoted(address)]),
    ...(subject === undefined ? [] : ['--subject', quoted(subject)]),
    ...(adapter === undefined ? [] : ['--adapter', quoted(adapter)]),
    ...(commandConfig === undefined ? [] : ['--command-config', quoted(commandConfig)]),
    ...(flags.baseline === undefined ? [] : ['--baseline', quoted(flags.baseline)]),
    ...(flags.profile === undefined ? [] : ['--profile', flags.profile.join()]),
    ...(flags.release === undefined ? [] : ['--release', flags.release]),
    ...(flags.budget === undefined ? [] : [`--budget ${flags.budget / 1000}s`]),
    ...(flags.rounds === undefined ? [] : [`--rounds ${flags.rounds}`]),
    ...(flags.connectTo ?? []).flatMap((mapping) => ['--connect-to', quoted(mappingText(mapping))]),
    ...allowRemote.flatMap((host) => ['--allow-remote', quoted(host)]),
    ...(timeoutScale === 1 ? [] : [`--timeout-scale ${timeoutScale}`]),
  ];
  return [
    'ktck soak',
    ...words,
    // With any other size, the subject has ignored the flag.
    ...(brokers >= fewestForFailover && brokers <= mostNodes ? [`--brokers ${brokers}`] : []),
    `--kills ${kills} --records ${records} --seed ${seed}`,
  ].join(' ');
}
