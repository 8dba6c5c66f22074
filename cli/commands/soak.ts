/**
 * `ktck soak <subject>`: kills, pauses and cuts off nodes while clients write, and checks that nothing that
 * was acknowledged is lost.
 */

import { Command, InvalidArgumentError } from 'commander';
import { mostNodes } from '../../adapters/launch/launch-options.ts';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { lackOf } from '../../conformance/runner/case-needs.ts';
import { fewestForFailover } from '../../conformance/soak/load.ts';
import { killsCase, usualPlan } from '../../conformance/soak/soak-cases.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { historyWriter } from '../io/history-file.ts';
import { addDebugFlags, type DebugFlags } from '../run/debug-flags.ts';
import { endingText } from '../run/run-ending.ts';
import { type PassRequest, type SoakPlan, soakPasses } from '../run/soak-passes.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { chosenAdapter, ofBroker } from '../subjects/chosen-adapter.ts';
import { withSubject } from '../subjects/own-subject.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import { addClaims, type ClaimFlags, claimsIn, positiveInteger, positiveNumber } from './run.ts';

interface SoakFlags extends SubjectFlags, DebugFlags, ClaimFlags {
  budget?: number;
  brokers: number;
  rounds?: number;
  kills?: number;
  records?: number;
  seed?: number;
  timeoutScale?: number;
  history?: string;
  baseline?: string;
  out: string;
}

const defaultRounds = 100;

const examples = `
A soak runs rounds of quick faults while clients write, as in the case properties/fault-rounds, and then reads everything again.

With --kills, --records or --history, a steady load follows the rounds, and gets a fifth of --budget. Producers write with acks=all and
min.insync.replicas=2, readers follow them, offsets are committed and transactions written. Meanwhile a leader is killed again and again, and with
several controllers every second kill hits the active one. Clients that the subject does not serve are left out. At the end the history of the
clients is checked as by \`ktck history check\`.

A subject whose nodes ktck cannot kill gets only this load. On a running cluster (tcp:) it lasts six seconds for each of --kills: inject faults
yourself while it runs.

A long soak has several passes of at most 100 rounds and about ten minutes. Each is an ordinary run with the next seed. The first
pass with a failure that --baseline does not list is the last one, and its report stays, for \`ktck verify\` and \`ktck baseline update\`. The reports of the
passes before it are in the folder passes beside it.

After Ctrl-C, SIGTERM or SIGHUP no further fault begins. The soak reads back what was acknowledged, and reports the result. A second signal ends it at once.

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

Exit codes are those of \`ktck run\`, except that 3 becomes 0: the faults are drawn, so a soak need not meet a failure that --baseline lists.`;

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
      `number of kills under a steady load (default with a load: ${usualPlan.faults}, or as many as fit --budget)`,
      positiveInteger,
    )
    .option(
      '--budget <time>',
      'inject faults for this time, for example 10m, and then read everything again',
      duration,
    )
    .option(
      '--records <n>',
      `minimum number of records in a steady load (default with a load: ${usualPlan.records})`,
      positiveInteger,
    )
    .option('--seed <n>', 'random seed, which chooses the faults (default: a new one)', positiveInteger)
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option(
      '--history <file>',
      'write what the clients of a steady load did and saw, for `ktck history check`',
    )
    .option('--out <dir>', 'folder for the report of the last pass', '.ktck/soak')
    .option('--baseline <file>', 'list of known failures, which do not count (see `ktck baseline`)')
    .addHelpText('after', commandsAsTyped(examples))
    .action(soakAction);
}

function brokerCount(value: string): number {
  const count = positiveInteger(value);
  if (count < fewestForFailover) throw new InvalidArgumentError(`At least ${fewestForFailover} are needed.`);
  if (count > mostNodes) throw new InvalidArgumentError(`ktck starts at most ${mostNodes}.`);

  return count;
}

/**
 * The exit code of `ktck run` if a known failure did not occur. A soak ignores it, because its random faults
 * need not cause that failure.
 */
const knownFailureGone = 3;

async function soakAction(named: string | undefined, flags: SoakFlags): Promise<void> {
  const { allowRemote, out, baseline, keepData, hold, timeoutScale = 1 } = flags;
  const { seed = 1 + (Date.now() % 1_000_000) } = flags;
  const screen = standardScreen('stdout');
  const choice = choiceOf(named, flags);
  const { described } = choice;
  const { address, adapter } = await chosenAdapter(choice);
  const request: PassRequest = {
    ...described?.file.claims,
    ...claimsIn(flags),
    ...(described && { name: described.file.name, version: described.file.version }),
    ...(baseline !== undefined && { known: { path: baseline, baseline: readBaseline(baseline) } }),
    ...{ address, adapter, allowRemote, out, keepData, hold, timeoutScale },
  };

  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  const wanted = { address, adapter: ofBroker(adapter), allowRemote, timeoutScale, progress };
  const plan = await withSubject(wanted, async (subject) => planFor(subject, flags));

  await whileInterruptible(async (signal) => {
    for await (const run of soakPasses({ ...request, seed, signal }, plan)) {
      const exitCode = run.exitCode === knownFailureGone ? 0 : run.exitCode;
      screen.write(endingText({ ...run, summary: { ...run.summary, exitCode } }, screen));
      process.exitCode = exitCode;
      if (exitCode !== 0 || signal.aborted) break;
    }
    if (signal.aborted) process.exitCode ||= exitCodes.interrupted;
    const words = [...process.argv.slice(2), ...(flags.seed === undefined ? ['--seed', `${seed}`] : [])];
    screen.write(`\nRepeat the soak: ${asTyped(`ktck ${words.map(quoted).join(' ')}`)}\n`);
    // A case that was interrupted may wait for minutes.
    if (signal.aborted) process.exit();
  });
}

/** Derives what the soak does from the flags and from the faults that the subject offers. */
function planFor(subject: Subject, flags: SoakFlags): SoakPlan {
  const { budget: budgetMs, history } = flags;
  const brokers = brokersOf(subject, flags.brokers);
  const roundsByDefault = flags.kills === undefined ? defaultRounds : 0;
  const rounds = flags.rounds ?? (budgetMs === undefined ? roundsByDefault : Infinity);
  const hasRounds = brokers !== undefined && subject.capabilities.has('kill');
  if (!hasRounds && flags.rounds !== undefined)
    process.stderr.write('--rounds is left out, because ktck cannot kill the nodes of this subject.\n');

  // The rounds find more bugs in the same time, so the load runs only on request or in their place.
  const hasLoad = !hasRounds || (flags.kills ?? flags.records ?? history) !== undefined;
  const { kills = budgetMs === undefined ? usualPlan.faults : Infinity, records = usualPlan.records } = flags;
  return {
    brokers,
    rounds: hasRounds ? rounds : 0,
    kills: hasLoad ? kills : 0,
    records: hasLoad ? records : 0,
    budgetMs,
    record: history === undefined ? undefined : historyWriter(history),
  };
}

/**
 * Returns how many brokers ktck starts, or `undefined` for a running cluster. It refuses a simulation, and a
 * subject that ktck starts but may not disturb, because nobody else can disturb its nodes.
 */
function brokersOf(subject: Subject, wanted: number): number | undefined {
  const { name, clock, capabilities, refusesRestart } = subject;
  if (clock === 'virtual')
    throw new SubjectUnavailable(
      `${name} cannot be used for a soak test: it has a simulated clock. Use reference-process, or ${asTyped('ktck sim')}.`,
    );
  if (!capabilities.has('restart')) return undefined;

  const hasFault = (['kill', 'pause', 'partition', 'isolate'] as const).some((each) =>
    capabilities.has(each),
  );
  if (!hasFault && refusesRestart)
    throw new CommandError(
      exitCodes.usage,
      `${name} offers no fault: add kill or restart to "control" in its subject file. For the load alone, start it yourself and name it as tcp:HOST:PORT.`,
    );

  const lack = lackOf(killsCase(wanted), subject);
  if (lack === undefined) return wanted;
  const brokers = lackOf(killsCase(fewestForFailover), subject) === undefined ? fewestForFailover : 1;
  process.stderr.write(`The soak has ${brokers === 1 ? 'one broker' : `${brokers} brokers`}: ${lack}.\n`);
  return brokers;
}
