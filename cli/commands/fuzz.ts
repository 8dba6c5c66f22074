/** `ktck fuzz <subject>`: runs the cases with random steps again and again, each round with a new seed. */
import { Command } from 'commander';
import { Progress, standardScreen } from '../../conformance/reports/terminal.ts';
import type { Shard } from '../../conformance/runner/shards.ts';
import { duration } from '../duration.ts';
import { helpText } from '../help.ts';
import { readBaseline } from '../io/baseline-file.ts';
import { endingText } from '../run/run-ending.ts';
import { runSubject } from '../run/run-subject.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { chosenAdapter, ofBroker } from '../subjects/chosen-adapter.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import { patterns, positiveInteger, positiveNumber, shard } from './run.ts';

interface FuzzFlags extends SubjectFlags {
  readonly time: number;
  readonly seed?: number;
  readonly shard?: Shard;
  readonly select: string[];
  readonly skip: string[];
  readonly baseline?: string;
  readonly timeoutScale?: number;
  readonly out: string;
}

const examples = `
A round is ktck run --select 'properties/*' with one seed: random requests, compared with a model, and kills in their middle if ktck has
started the subject. The first round that fails ends the command. Its steps are shortened, and saved for ktck run --cases FILE.

Examples:
  ktck fuzz --subject ktck.subject.yaml --time 10m
  ktck fuzz tcp:127.0.0.1:9092 --select 'properties/transactions'
  ktck fuzz tcp:127.0.0.1:9092 --seed "$BUILD_NUMBER"000 --shard 2/4

Exit codes are those of ktck run, for the last round.`;

/** The command. */
export const fuzzCommand = (): Command =>
  addSubject(new Command('fuzz'))
    .description('send random requests, with new seeds until the time is up, and check the answers')
    .option('--time <time>', 'no round begins after this time (default: 1m)', duration)
    .option('--seed <n>', 'seed of the first round (default: a new one)', positiveInteger)
    .option('--shard <i/n>', 'only every nth seed, so that n jobs with the same --seed repeat nothing', shard)
    .option('--select <pattern>', "only cases that match (repeatable; default: 'properties/*')", patterns, [])
    .option('--skip <pattern>', 'no cases that match (repeatable)', patterns, [])
    .option('--baseline <file>', 'list of known failures, which do not count (see ktck baseline)')
    .option('--timeout-scale <x>', 'factor for all timeouts', positiveNumber)
    .option('--out <dir>', 'folder for the report of the last round', '.ktck/fuzz')
    .addHelpText('after', helpText(examples))
    .action(fuzzAction);

/** The exit code of a known failure that did not occur, which says nothing about one seed. */
const knownFailureGone = 3;

async function fuzzAction(named: string | undefined, flags: FuzzFlags): Promise<void> {
  const { time = 60_000, seed = 1 + (Date.now() % 1_000_000_000), skip, out, allowRemote, baseline } = flags;
  const { index, count } = flags.shard ?? { index: 1, count: 1 };
  const choice = choiceOf(named, flags);
  const { address, adapter } = await chosenAdapter(choice);
  const select = flags.select.length > 0 ? flags.select : ['properties/*'];
  const screen = standardScreen();
  const argv = process.argv.slice(2);
  const request = {
    ...choice.described?.file.claims,
    ...(baseline === undefined ? {} : { known: { path: baseline, baseline: readBaseline(baseline) } }),
    address,
    adapter: ofBroker(adapter),
    selection: { select, skip, reqs: [], levels: [] },
    timeoutScale: flags.timeoutScale ?? 1,
    failFast: true,
    allowRemote,
    out,
    argv,
  };
  const endMs = performance.now() + time;
  await whileInterruptible(async (signal) => {
    for (let round = 1; ; round++) {
      const own = seed + index - 1 + (round - 1) * count;
      const outcome = await runSubject({
        ...request,
        seed: own,
        signal,
        progress: new Progress(screen, argv),
      });
      const exitCode = outcome.exitCode === knownFailureGone ? 0 : outcome.exitCode;
      screen.write(`Round ${round}, seed ${own}: ${outcome.summary.counts.pass} passed\n`);
      if (exitCode === 0 && performance.now() < endMs) continue;
      screen.write(endingText(outcome, screen));
      process.exitCode = exitCode;
      // Cases that were running may wait for minutes.
      if (outcome.report?.footer.complete === false) process.exit();
      return;
    }
  });
}
