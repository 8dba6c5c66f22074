/** `ktck model`: searches all states that the replication rules can reach, and tells the shortest way to a lost record. */
import { Command, InvalidArgumentError } from 'commander';
import { checkReplication, smallBounds } from '../../conformance/model/replication/model.ts';
import { sentenceOf, stateLines } from '../../conformance/model/replication/sentences.ts';
import { type Variant, variants } from '../../conformance/model/replication/variants.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';
import { positiveInteger } from './run.ts';

interface ModelFlags {
  readonly replicas: number;
  readonly logSize: number;
  readonly records: number;
  readonly epochs: number;
}

/** About two gigabytes. */
const mostStates = 30_000_000;
const known: Readonly<Record<string, Variant>> = variants;
const widest = Math.max(...Object.keys(known).map(({ length }) => length));

const examples = `
A state is the logs, leaders, ISRs and high watermarks of one partition. The search begins with empty logs and applies each rule to each
state: elections, failures, late LeaderAndIsr requests, appends, fetches, truncations and changes of the ISR. Checked in each state:
  WeakIsr    records that a leader has committed are on all members of the ISR that it knows
  StrongIsr  they are on all replicas that the controller may elect

Variants:
${Object.entries(known)
  .map(([name, { title }]) => `  ${name.padEnd(widest)}  ${title}`)
  .join('\n')}

Examples:
  ktck model
  ktck model before-kip-101
  ktck model kip-320 --epochs 4

Exit codes:
  0    the checks hold in every state
  1    a check fails
  2    undecided: there are too many states
  64   wrong usage
  70   a bug in ktck`;

/** The command. */
export function modelCommand(): Command {
  return new Command('model')
    .description('search all states of the replication rules for lost records')
    .argument('[variant]', 'rules of an earlier release, or the current rules with a bug', 'kip-320')
    .option('--replicas <n>', 'number of replicas, 1 to 4', upTo(4), smallBounds.replicas)
    .option('--log-size <n>', 'maximum records in a log, 1 to 4', upTo(4), smallBounds.logSize)
    .option('--records <n>', 'maximum records written, 1 to 4', upTo(4), smallBounds.records)
    .option('--epochs <n>', 'maximum leader epochs, 1 to 6', upTo(6), smallBounds.maxEpoch + 1)
    .addHelpText('after', helpText(examples))
    .action(modelAction);
}

const upTo =
  (most: number) =>
  (text: string): number => {
    const count = positiveInteger(text);
    if (count > most) throw new InvalidArgumentError(`The maximum is ${most}.`);
    return count;
  };

function modelAction(name: string, { epochs, ...sizes }: ModelFlags): void {
  const variant = known[name];
  if (variant === undefined)
    throw new CommandError(
      exitCodes.usage,
      `There is no variant "${name}", only ${Object.keys(known).join(', ')}.`,
    );
  const bounds = { ...sizes, maxEpoch: epochs - 1 };
  const { states, levels, broken, isComplete } = checkReplication({ ...variant, bounds, mostStates });
  const counterexamples = Object.entries(broken);
  const shortest = counterexamples.toSorted(([, one], [, other]) => one.length - other.length)[0];
  const lines = [`${name}: ${variant.title}`, ''];
  if (shortest) {
    const [, steps] = shortest;
    lines.push(...steps.map((step, at) => `${String(at + 1).padStart(3)}  ${sentenceOf(step)}`), '');
    lines.push(...stateLines(steps.at(-1)!.state).map((line) => `     ${line}`), '');
  }
  for (const [invariant, { length }] of counterexamples)
    lines.push(`${invariant} is broken after ${length} steps.`);
  const count = `${states.toLocaleString('en-US')} states`;
  if (!isComplete) lines.push(`Undecided: the search ended after ${count}.`);
  else if (!shortest)
    lines.push(`WeakIsr and StrongIsr hold in all ${count}, up to ${levels - 1} steps deep.`);
  process.stdout.write(`${lines.join('\n')}\n`);
  process.exitCode = shortest ? 1 : isComplete ? 0 : 2;
}
