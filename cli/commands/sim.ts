/**
 * `ktck sim`: runs the reference brokers in virtual time under faults, and checks replication all the time.
 */
import { Command, InvalidArgumentError, Option } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { exitCodeOfData } from '../../conformance/judging/verdict/data-rule.ts';
import { type Counts, noCounts } from '../../reference/simulation/counts.ts';
import { type Mode, modes, type Size } from '../../reference/simulation/layout.ts';
import {
  type FaultKind,
  faultKinds,
  kindsIn,
  type PlannedFault,
  tieredFaultKinds,
} from '../../reference/simulation/planned-fault.ts';
import { planRun, type RunOptions, type RunPlan } from '../../reference/simulation/run-plan.ts';
import { shrink } from '../../reference/simulation/shrink.ts';
import { type SimulationResult, simulate } from '../../reference/simulation/simulation.ts';
import { hasRemoteTier } from '../../reference/simulation/tiered-run.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { duration } from '../duration.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { notOverTcp, replayOverTcp } from '../sim/replay-over-tcp.ts';
import { readSimulation, saveSimulation } from '../sim/saved-simulation.ts';
import {
  countsText,
  coverageText,
  missingIn,
  planText,
  powerLossText,
  sumOf,
  verdictText,
} from '../sim/simulation-text.ts';
import { runAll } from '../sim/simulations.ts';
import { positiveInteger } from './run.ts';

interface SimFlags {
  brokers?: number;
  controllers?: number;
  time?: number;
  /** The names as they were typed, because the meaning of `all` depends on `tiered`. */
  faults?: readonly string[];
  tiered?: boolean;
  secured?: boolean;
  budget?: number;
  seed?: number;
  runs: number;
  mode: Mode;
  jobs: number;
  trials?: number;
  out: string;
  replay?: string;
  over?: 'tcp';
}

const defaultMs = 600_000;
/** The default duration of a migration. Without other faults it is over by then. */
const migrationMs = 30_000;
/** Without `--trials` the search for fewer faults ends after so many simulations, or after this time. */
const defaultTrials = 200;
const shrinkMs = 120_000;

const examples = `
The reference brokers and their controller run on simulated clocks, disks and links, so that an hour passes in minutes and
a seed always gives the same run. Producers, consumers and administrators, which differ from seed to seed, run while faults are injected:
  crash      a node is stopped or killed; some lose what they had not flushed, one at a time
  pause      a process is suspended
  cut        links between nodes are cut, in one or both directions
  slow       links between nodes are slow
  late       requests and responses of one API take up to four seconds, so that others overtake them: a broker learns of a new leader late
  hold       the connections of one API, or one of them, deliver nothing for up to ten seconds: a broker's metadata is late while its heartbeats pass
  disk       a disk returns I/O errors
  directory  in KRaft mode: one of a broker's log directories fails, and the broker runs on
  remote     with --tiered: the remote tier is slow, fails, or completes a write after it has reported a failure
  files      with --tiered: a broker starts with lost or damaged leader epochs, producer snapshots, indexes or checkpoints
  start      with --tiered: a broker starts seconds after the others
After each 10 virtual milliseconds the logs, leaders and in-sync replicas are checked, and at the end all replicas must have equal logs with
every acknowledged record. Committed offsets, the partitions of consumers and the effective settings are checked, too.

When a rule is violated, the run is shrunk to the time, faults and clients that the violation needs, and saved in a file with a diagram of the
messages between the nodes. The file gives the same run on every machine. --over tcp repeats its faults at the same times on brokers as
processes, with the clients of \`ktck soak\`. Errors of disks, late APIs, held connections, the loss of unflushed bytes and faults at the clients exist only in
the simulation.

With --tiered the topics keep their closed segments in a remote tier, and one of them has unclean elections. No record may be deleted locally before
its copy is complete, no remote segment may be removed without a reason, and in the end a consumer must get every acknowledged record from every replica.

With --mode zk the cluster has a ZooKeeper node, and one of the brokers is elected controller. The znodes are checked as well: a
controller that was replaced must not have written any. An operator deletes /controller from time to time, so that another broker is elected.
Only ZooKeeper itself loses what it had not flushed, because a controller of this mode does not learn that a broker has lost records.

With --mode migration three brokers migrate from ZooKeeper to KRaft, step by step, under load. In each run one node has a power failure: the
seed says which one and when, and --runs 21 has a controller, a broker and ZooKeeper fail at every step. --faults adds other faults.

With --brokers and --controllers the brokers have several controllers, with failovers. With --mode quorum, or --controllers alone, there are no brokers:
the controllers elect leaders, which write records of their own. An epoch must have one leader, and what is committed must stay and be the same
on all nodes.

Examples:
  ktck sim
  ktck sim --time 1h --seed 7
  ktck sim --brokers 5 --faults crash,cut --runs 20
  ktck sim --brokers 3 --controllers 3
  ktck sim --tiered --time 1m --runs 20
  ktck sim --tiered --secured --time 30s --budget 10m
  ktck sim --mode zk
  ktck sim --mode migration --runs 21
  ktck sim --mode quorum --runs 20
  ktck sim --time 10s --runs 1000 --jobs 4
  ktck sim --replay .ktck/sim/kraft-7.json
  ktck sim --replay .ktck/sim/kraft-7.json --trials 500
  ktck sim --replay .ktck/sim/kraft-7.json --over tcp

Exit codes:
  0    no rule was violated
  1    a rule was violated
  2    undecided: too little activity
  64   wrong usage
  70   a bug in ktck`;

export function simCommand(): Command {
  return new Command('sim')
    .description('run the reference brokers in virtual time under faults, and check that no record is lost')
    .optionsGroup('Cluster and faults:')
    .option('--brokers <n>', 'number of brokers, 3 to 9 (default: 3)', brokerCount)
    .option(
      '--controllers <n>',
      'use a quorum of 3 to 9 controllers in place of the single one',
      controllerCount,
    )
    .option(
      '--time <time>',
      'virtual time with faults, for example 90s or 1h (default: 10m; in a migration 30s)',
      duration,
    )
    .option(
      '--faults <list>',
      `all, none, or some of ${tieredFaultKinds.join(',')} (default: all; in a migration none)`,
      faultNames,
    )
    .option('--tiered', 'the brokers have a remote tier, and the topics use it')
    .option(
      '--secured',
      'every run has logins, ACLs and a user to whom everything is denied (default: one run of four)',
    )
    .addOption(new Option('--mode <mode>', 'kind of cluster').choices(modes).default('kraft'))
    .optionsGroup('Runs:')
    .option('--seed <n>', 'random seed (default: a new one)', positiveInteger)
    .option('--runs <n>', 'number of runs, each with the next seed', positiveInteger, 1)
    .addOption(
      new Option(
        '--for, --budget <time>',
        'start runs with the next seeds until this wall-clock time has passed, for example 10m',
      )
        .argParser(duration)
        .conflicts('runs'),
    )
    .option('--jobs <n>', 'number of threads for --runs', positiveInteger, 1)
    .optionsGroup('Failures:')
    .option(
      '--trials <n>',
      `maximum simulations for shrinking a failure (default: ${defaultTrials}, for at most two minutes)`,
      positiveInteger,
    )
    .option('--out <dir>', 'folder for failed simulations', '.ktck/sim')
    .option('--replay <file>', 'run a saved simulation again')
    .addOption(
      new Option(
        '--over <network>',
        'with --replay: repeat the faults on processes with real sockets and files',
      ).choices(['tcp']),
    )
    .addHelpText('after', commandsAsTyped(examples))
    .action(simAction);
}

function brokerCount(text: string): number {
  const count = positiveInteger(text);
  if (count < 3 || count > 9) throw new InvalidArgumentError('There can be 3 to 9 brokers.');
  return count;
}

function controllerCount(text: string): number {
  const count = positiveInteger(text);
  if (count < 3 || count > 9)
    throw new InvalidArgumentError('There can be 3 to 9 controllers. For one, leave the flag out.');
  return count;
}

function faultNames(text: string): readonly string[] {
  const asked = text.split(',');
  const known: readonly string[] = ['all', 'none', ...tieredFaultKinds];
  if (!asked.every((name) => known.includes(name)))
    throw new InvalidArgumentError(`There are ${known.join(', ')}.`);
  return asked;
}

/** Returns the kinds of faults that `--faults` names, with `all` expanded. */
const kindsOf = (asked: readonly string[], tiered: boolean): readonly FaultKind[] =>
  (tiered ? tieredFaultKinds : faultKinds).filter((kind) => asked.includes(kind) || asked.includes('all'));

const say = (line: string): void => void process.stdout.write(`${line}\n`);

async function simAction(flags: SimFlags): Promise<void> {
  if (flags.replay !== undefined) {
    await replay(flags.replay, flags);
    return;
  }
  if (flags.over !== undefined) throw new CommandError(exitCodes.usage, '--over needs --replay.');
  const { seed = Date.now() % 1_000_000, jobs } = flags;
  const runs = flags.budget === undefined ? flags.runs : Number.POSITIVE_INFINITY;
  const untilMs = performance.now() + (flags.budget ?? Number.POSITIVE_INFINITY);
  const options = optionsOf(flags);
  const { mode, durationMs } = options;
  function* plans(): Iterable<RunPlan> {
    for (let at = 0; at < runs && performance.now() < untilMs; at++)
      yield planRun({ ...options, seed: seed + at });
  }
  let counts = noCounts();
  let virtualMs = 0;
  let last: { plan: RunPlan; result: SimulationResult } | undefined;
  const progress = (nowMs: number, soFar: Counts): void =>
    say(`${Math.round(nowMs / 60_000)} min: ${countsText(soFar)}`);
  const ended = (plan: RunPlan, result: SimulationResult): boolean => {
    if (last?.result.violation !== undefined) return false;
    last = { plan, result };
    counts = sumOf(counts, result.counts);
    virtualMs += durationMs;
    if (plan.powerLoss !== undefined) say(`Seed ${plan.seed}: ${powerLossText(plan.powerLoss)}`);
    else if (runs > 1) say(`Seed ${plan.seed}: ${result.violation?.message ?? 'no rule was broken'}`);
    return result.violation === undefined;
  };
  const coverage = await runAll(plans(), { jobs: Math.min(jobs, runs), progress, ended });
  const { plan, result } = last!;
  const missing = result.violation === undefined ? missingIn(counts, options, virtualMs) : [];
  say(`\n${countsText(counts)}\n${coverageText(coverage)}\n${verdictText(mode, result.violation, missing)}`);
  const seen = { harmed: result.violation !== undefined, unread: false, untested: missing.length > 0 };
  process.exitCode = exitCodeOfData(seen);
  if (result.violation !== undefined) shrinkAndSave(plan, result, flags);
  say(`${process.exitCode === 0 ? 'Seed' : 'Repeat it'}: ${commandOf(options, plan.seed)}`);
  say(`Trace: ${result.hash}`);
}

type Options = Omit<RunOptions, 'seed'> & Size;

/** Converts the flags into the options of a simulation, and refuses those that contradict each other. */
function optionsOf(flags: SimFlags): Options {
  const {
    mode: named,
    brokers,
    controllers,
    time,
    faults,
    tiered: isTiered = false,
    secured: isSecured = false,
  } = flags;
  const isQuorum = named === 'kraft' && controllers !== undefined && brokers === undefined;
  const mode = isQuorum ? 'quorum' : named;
  const refuse = (why: string): never => {
    throw new CommandError(exitCodes.usage, why);
  };
  if (faults?.includes('remote') && !isTiered) refuse('Faults of the remote tier need --tiered.');
  if (faults?.some((kind) => kind === 'files' || kind === 'start') && !isTiered)
    refuse('The faults files and start need --tiered.');
  if (faults?.includes('directory') && mode !== 'kraft')
    refuse('The fault directory needs brokers in KRaft mode.');
  if (mode === 'quorum' && isSecured) refuse('A quorum has no clients: leave out --secured.');
  if (mode === 'quorum' && isTiered) refuse('A quorum has no topics: leave out --tiered.');
  if (mode === 'migration') {
    if (controllers !== undefined || brokers !== undefined)
      refuse('A migration has 3 brokers and 3 controllers: leave out --brokers and --controllers.');
    const kinds = kindsIn(mode, kindsOf(faults ?? [], isTiered));
    return { mode, brokers: 3, controllers: 3, durationMs: time ?? migrationMs, kinds, isTiered, isSecured };
  }
  if (mode === 'zk' && controllers !== undefined)
    refuse('In ZooKeeper mode the brokers elect their controller: leave out --controllers.');
  if (mode === 'quorum' && brokers !== undefined)
    refuse('A quorum has only controllers: leave out --brokers.');
  const kinds = kindsIn(mode, kindsOf(faults ?? ['all'], isTiered));
  const run = { mode, durationMs: time ?? defaultMs, kinds, isTiered, isSecured };
  if (mode === 'quorum') return { ...run, brokers: 0, controllers: controllers ?? 3 };
  return { ...run, brokers: brokers ?? 3, ...(controllers === undefined ? {} : { controllers }) };
}

/** Returns the command that repeats a simulation. */
function commandOf(
  { mode, brokers, controllers, durationMs, kinds, isTiered, isSecured }: Options,
  seed: number,
): string {
  const flags = mode === 'kraft' ? [] : [`--mode ${mode}`];
  if (mode === 'kraft' || mode === 'zk') flags.push(`--brokers ${brokers}`);
  if (mode !== 'migration' && controllers !== undefined) flags.push(`--controllers ${controllers}`);
  if (isTiered) flags.push('--tiered');
  if (isSecured) flags.push('--secured');
  flags.push(`--time ${durationMs / 1_000}s`, `--faults ${kinds.join(',') || 'none'}`, `--seed ${seed}`);
  return asTyped(`ktck sim ${flags.join(' ')}`);
}

/**
 * Shrinks a failed simulation to the time, the faults and the clients that its violation needs, and saves it.
 */
function shrinkAndSave(plan: RunPlan, found: SimulationResult, { out, trials }: SimFlags): void {
  const untilMs = performance.now() + (trials === undefined ? shrinkMs : Number.POSITIVE_INFINITY);
  say(`\nShrinking the failing run: ${planText(plan)} …`);
  const shrunk = shrink(plan, found, {
    run: simulate,
    mayTry: (tried) => tried < (trials ?? defaultTrials) && performance.now() < untilMs,
    progress: (smaller) => say(`  ${planText(smaller)}`),
  });
  say(`After ${shrunk.trials} simulations: ${planText(shrunk.plan)}`);
  say(`${verdictText(plan.mode, shrunk.result.violation)}\n`);
  const [file, diagram] = saveSimulation(out, shrunk.plan, shrunk.result);
  const command = asTyped(`ktck sim --replay ${quoted(file)}`);
  say(`Diagram: ${diagram}\nSaved: ${command}`);
  if (!shrunk.isComplete) say(`The run may shrink further: ${command} --trials ${defaultTrials}`);
}

/** Runs a saved simulation again, and with `--over` also on processes. */
async function replay(path: string, flags: SimFlags): Promise<void> {
  const { plan, violation, trace } = readSimulation(path);
  if (flags.over !== undefined && plan.mode !== 'kraft' && plan.mode !== 'zk')
    throw new CommandError(exitCodes.usage, `A ${plan.mode} exists only in the simulator: leave out --over.`);
  if (flags.over !== undefined && hasRemoteTier(plan.config))
    throw new CommandError(
      exitCodes.usage,
      'The faults of a remote tier exist only in the simulator: leave out --over.',
    );
  say(`Saved violation: ${violation}`);
  const result = simulate(plan);
  say(`${countsText(result.counts)}\n${verdictText(plan.mode, result.violation)}`);
  if (result.hash !== trace)
    say('It was saved by a different version of the reference: the same plan now gives a different run.');
  if (result.violation !== undefined && flags.trials !== undefined) shrinkAndSave(plan, result, flags);
  say(`Trace: ${result.hash}`);
  process.exitCode = result.violation === undefined ? 0 : 1;
  if (flags.over !== undefined) await replayInProcesses(plan, result.violation?.faults ?? plan.faults);
}

/** Repeats the faults of a simulation on processes, prints the result, and sets the exit code. */
async function replayInProcesses(plan: RunPlan, faults: readonly PlannedFault[]): Promise<void> {
  const missing = notOverTcp(plan, faults);
  say(`\nOver TCP: ${faults.length} faults${missing.length === 0 ? '' : `, without ${missing.join(', ')}`}`);
  const { exitCode, summary, folder } = await replayOverTcp(plan, faults, say);
  say(exitCode === 0 ? 'Over TCP no acknowledged record is lost.' : `Over TCP: ${summary.exitReason}`);
  say(`Report: ${folder}`);
  // A violation in the simulator stands, although the processes may not show it.
  if (process.exitCode !== 1) process.exitCode = exitCode;
}
