/**
 * `ktck model`: searches all states that the rules of replication can reach, and prints the shortest way to a
 * lost record if there is one.
 */

import { Command, InvalidArgumentError } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { checkDurability, defaultBounds } from '../../spec/model-checker/durability/model.ts';
import { boundsText, logLines, stepText } from '../../spec/model-checker/durability/sentences.ts';
import { type DurabilityVariant, durabilityVariants } from '../../spec/model-checker/durability/variants.ts';
import type { Exploration, Step } from '../../spec/model-checker/explore.ts';
import { checkReplication, smallBounds } from '../../spec/model-checker/replication/model.ts';
import { sentenceOf, stateLines } from '../../spec/model-checker/replication/sentences.ts';
import { type Variant, variants } from '../../spec/model-checker/replication/variants.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { positiveInteger } from './run.ts';

interface ModelFlags {
  readonly replicas?: number;
  readonly records?: number;
  readonly changes?: number;
  readonly crashes?: number;
  readonly logSize?: number;
  readonly epochs?: number;
}

/** The search ends at this number of states, which take about two gigabytes. */
const mostStates = 30_000_000;
const historical: Readonly<Record<string, Variant>> = variants;
const names = [...Object.keys(historical), ...Object.keys(durabilityVariants)];
const widest = Math.max(...names.map(({ length }) => length));

/** Lists variants with their titles for the help. */
const listOf = (some: Readonly<Record<string, { readonly title: string }>>): string =>
  Object.entries(some)
    .map(([name, { title }]) => `  ${name.padEnd(widest)}  ${title}`)
    .join('\n');

const examples = `
A state is the logs, leaders, ISRs and high watermarks of one partition. The search begins with empty logs, and applies each event to each state.

The model of KRaft mode has eligible replicas, changes of min.insync.replicas, crashes, late proposals and late metadata. It checks:
  CompleteCandidates  every replica that can be elected has every committed record
  CompleteLeader      the leader has them
Without flags it searches within these bounds. With flags, the first line supplies the missing ones:
${defaultBounds.map((bounds) => `  ${boundsText(bounds)}`).join('\n')}

Its variants:
${listOf(durabilityVariants)}

The model of earlier releases has late LeaderAndIsr requests, and the history of the rules for truncation. It checks:
  WeakIsr    records that a leader has committed are on all members of the ISR that it knows
  StrongIsr  they are on all replicas that the controller may elect
Its defaults are --replicas ${smallBounds.replicas} --records ${smallBounds.records} --log-size ${smallBounds.logSize} --epochs ${smallBounds.maxEpoch + 1}. These flags alone select kip-320.

Its variants:
${listOf(historical)}

Examples:
  ktck model
  ktck model apache-kafka
  ktck model reference --changes 5
  ktck model before-kip-101
  ktck model kip-320 --epochs 4

Exit codes:
  0    the checks hold in every state
  1    a check fails
  2    undecided: there are too many states
  64   wrong usage
  70   a bug in ktck`;

export function modelCommand(): Command {
  return new Command('model')
    .description('search all states of the replication rules for lost records')
    .argument('[variant]', 'the rules to search; by default those of the reference')
    .option('--replicas <n>', 'number of replicas, 1 to 4', upTo(4))
    .option('--records <n>', 'maximum records written, 1 to 4', upTo(4))
    .option('--changes <n>', 'KRaft mode: maximum decisions of the controller, 1 to 7', upTo(7))
    .option('--crashes <n>', 'KRaft mode: maximum crashes, 1 to 3', upTo(3))
    .option('--log-size <n>', 'earlier releases: maximum records in a log, 1 to 4', upTo(4))
    .option('--epochs <n>', 'earlier releases: maximum leader epochs, 1 to 6', upTo(6))
    .addHelpText('after', commandsAsTyped(examples))
    .action(modelAction);
}

/** Returns a parser of a whole number from 1 to `most`. */
const upTo =
  (most: number) =>
  (text: string): number => {
    const count = positiveInteger(text);
    if (count > most) throw new InvalidArgumentError(`The maximum is ${most}.`);
    return count;
  };

const print = (...lines: readonly string[]): void => void process.stdout.write(`${lines.join('\n')}\n`);

function modelAction(wanted: string | undefined, flags: ModelFlags): void {
  const hasKraftFlags = flags.changes !== undefined || flags.crashes !== undefined;
  const name = wanted ?? (hasKraftFlags || Object.keys(flags).length === 0 ? 'reference' : 'kip-320');
  if (!names.includes(name))
    throw new CommandError(exitCodes.usage, `There is no variant "${name}", only ${names.join(', ')}.`);

  const kraftVariant = durabilityVariants[name];
  if (kraftVariant && (flags.logSize !== undefined || flags.epochs !== undefined))
    throw new CommandError(
      exitCodes.usage,
      `${name} takes --records and --changes, not --log-size or --epochs.`,
    );
  if (!kraftVariant && hasKraftFlags)
    throw new CommandError(exitCodes.usage, `${name} takes --epochs, not --changes or --crashes.`);

  print(`${name}: ${(kraftVariant ?? historical[name]!).title}`, '');
  process.exitCode = kraftVariant
    ? searchKraft(kraftVariant, flags)
    : searchHistorical(historical[name]!, flags);
}

/** Searches within each set of bounds until a check fails, and returns the exit code. */
function searchKraft({ changedRules }: DurabilityVariant, flags: ModelFlags): number {
  const all = Object.keys(flags).length === 0 ? defaultBounds : [{ ...defaultBounds[0]!, ...flags }];
  for (const bounds of all) {
    print(`Searching with ${boundsText(bounds)}`);
    const result = checkDurability(changedRules, bounds);
    const steps = result.broken.CompleteLeader ?? result.broken.CompleteCandidates;
    if (steps) printSteps(steps, stepText, logLines);

    const exitCode = conclude(result, 'CompleteCandidates and CompleteLeader');
    if (exitCode !== 0) return exitCode;
  }
  return 0;
}

/**
 * Searches the rules of an earlier release, prints the shortest counterexample, and returns the exit code.
 */
function searchHistorical(
  variant: Variant,
  { epochs = smallBounds.maxEpoch + 1, ...sizes }: ModelFlags,
): number {
  const bounds = { ...smallBounds, ...sizes, maxEpoch: epochs - 1 };
  const result = checkReplication({ ...variant, bounds, mostStates });
  const [shortest] = Object.values(result.broken).toSorted((one, other) => one.length - other.length);
  if (shortest) printSteps(shortest, sentenceOf, stateLines);
  return conclude(result, 'WeakIsr and StrongIsr');
}

/** Prints the numbered steps of a counterexample, and its last state. */
function printSteps<State>(
  steps: readonly Step<State>[],
  textOf: (step: Step<State>) => string,
  linesOf: (state: State) => string[],
): void {
  print(...steps.map((step, at) => `${String(at + 1).padStart(3)}  ${textOf(step)}`), '');
  print(...linesOf(steps.at(-1)!.state).map((line) => `     ${line}`), '');
}

/** Prints the result of one search, and returns its exit code. */
function conclude({ states, levels, broken, isComplete }: Exploration<unknown>, checks: string): number {
  const counterexamples = Object.entries(broken);
  for (const [invariant, { length }] of counterexamples)
    print(`${invariant} is broken after ${length} steps.`);

  const count = `${states.toLocaleString('en-US')} states`;
  if (!isComplete) print(`Undecided: the search ended after ${count}.`);
  else if (counterexamples.length === 0)
    print(`${checks} hold in all ${count}, up to ${levels - 1} steps deep.`);
  return counterexamples.length > 0 ? 1 : isComplete ? 0 : 2;
}
