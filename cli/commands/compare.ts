/**
 * `ktck compare <first> [second]`: sends the same generated requests to two brokers and shows where their
 * answers differ.
 */

import { join, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { prefixOf } from '../../conformance/driver/subject/subject.ts';
import { exitCodeOfData } from '../../conformance/judging/verdict/data-rule.ts';
import {
  Comparison,
  type Recorders,
  sequencesOf,
  sharedRange,
  withRecorders,
} from '../../conformance/properties/compare/compare.ts';
import type { Difference } from '../../conformance/properties/compare/differences.ts';
import { graceMs } from '../../conformance/properties/compare/recorder.ts';
import { isKnownDifference } from '../../conformance/properties/compare/reference-differences.ts';
import type { ReportedDifference } from '../../conformance/properties/compare/reported-differences.ts';
import { requests, stepsPerSequence } from '../../conformance/properties/models/requests.ts';
import { type ApiSet, apiSets } from '../../conformance/properties/requests/api-sets.ts';
import type { RequestStep } from '../../conformance/properties/requests/templates.ts';
import { scenarioOf } from '../../conformance/properties/scenarios/model.ts';
import { drawnCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models } from '../../conformance/properties/scenarios/models.ts';
import { saveFile } from '../../conformance/reports/own-files.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { type Pair, type SubjectFlags, withPair } from '../compare/compared-subjects.ts';
import { differenceLine, differenceText, summaryLines } from '../compare/comparison-text.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readScenario } from '../io/cases-file.ts';
import { readPatterns } from '../io/text-input.ts';
import { requirementsNamed } from '../run/named-requirements.ts';
import { makeDirectories } from '../run/report-folder.ts';
import { addSelection, type SelectionFlags, selectionOf } from '../run/selection-flags.ts';
import { whileInterruptible } from '../run/stop-signal.ts';
import { connectToOption } from '../subjects/connect-to.ts';
import { positiveInteger, positiveNumber } from './run.ts';

interface CompareFlags extends SelectionFlags, Omit<SubjectFlags, 'seed' | 'progress'> {
  readonly model?: string[];
  readonly sequences: number;
  readonly seed?: number;
  readonly scenario?: string;
  readonly accepted?: string;
  readonly out: string;
}

/** Says what to send: the steps of a saved scenario, or else random requests of the selected sets of APIs. */
interface Plan extends CompareFlags {
  readonly seed: number;
  readonly selected: readonly ApiSet[];
  readonly saved: readonly RequestStep[] | undefined;
  readonly acceptedRows: ReadonlySet<string>;
}

/** The number of differences that are shrunk and printed. */
const worstCount = 10;
const progressMs = 5_000;

const examples = `
Both subjects get the same requests, generated from the schemas of all client and admin APIs. Ids, addresses, times, error messages and the
order of lists are not compared. The ten worst differences are shown with a few requests each. A difference is not a verdict: \`ktck run\`
shows which broker is right.

A subject is an address as for \`ktck run\`, or file:PATH for a subject file. The file of --accepted has one field in each line, as this command
names it, or a field with two errors (Heartbeat.errorCode: NONE / ILLEGAL_GENERATION); # begins a comment.

Sets of APIs for --select:
${apiSets.map(({ name }) => `  properties/${name}`).join('\n')}

Examples:
  ktck compare tcp:127.0.0.1:9092
  ktck compare tcp:127.0.0.1:9092 --scenario .ktck/compare/JoinGroup.leader.json
  ktck compare file:ktck.subject.yaml apache-kafka@4.3.1 --accepted differences.txt
  ktck compare tcp:127.0.0.1:9092 tcp:127.0.0.1:9192 --select properties/transactions --sequences 50

Exit codes:
  0    no difference, apart from accepted ones
  1    a difference was found
  2    undecided: a sequence could not run, nothing was compared, or fetched records differed only once
  64   wrong usage
  69   a subject cannot be reached or started
  130  interrupted`;

export const compareCommand = (): Command =>
  addSelection(new Command('compare'))
    .description('send the same random requests to two brokers, and show where the responses differ')
    .argument('<first>', 'a subject, for example tcp:127.0.0.1:9092')
    .argument('[second]', 'another one (default: the reference broker)')
    .option('--model <list>', 'the same as --select properties/NAME', (names) => names.split(','))
    .option(
      '--sequences <n>',
      `number of sequences of ${stepsPerSequence} steps for each set of APIs`,
      positiveInteger,
      5,
    )
    .addOption(
      new Option('--scenario <file>', 'send only the saved steps of a difference').conflicts([
        'select',
        'skip',
        'req',
        'level',
        'model',
        'sequences',
      ]),
    )
    .option(
      '--brokers <n>',
      'number of brokers of the clusters that ktck starts (default: 1)',
      positiveInteger,
    )
    .option('--seed <n>', 'random seed (default: a new one)', positiveInteger)
    .option('--accepted <file>', 'fields whose differences do not count')
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--out <dir>', 'folder for the steps of each difference', '.ktck/compare')
    .option('--command-config <file>', 'TLS and SASL settings for the first subject (client.properties)')
    .option('--second-command-config <file>', 'the same for the second subject')
    .addOption(
      connectToOption('--connect-to', 'reach an advertised address of the first subject at another one'),
    )
    .addOption(connectToOption('--second-connect-to', 'the same for the second subject'))
    .option(
      '--allow-remote <host>',
      'allow a host other than this machine (repeatable)',
      (value: string, all: string[]) => [...all, value],
      [],
    )
    .addHelpText('after', commandsAsTyped(examples))
    .action(compareAction);

const progress = (line: string): void => void process.stderr.write(`${line}\n`);

async function compareAction(first: string, second: string | undefined, flags: CompareFlags): Promise<void> {
  const { accepted, scenario, seed = 1 + (Date.now() % 1_000_000) } = flags;
  const acceptedRows = new Set(
    accepted === undefined ? [] : readPatterns(accepted, 'The list of accepted differences'),
  );
  if (first === second && first.startsWith('tcp:'))
    throw new CommandError(exitCodes.usage, `Both subjects are the broker at ${first}: name two brokers.`);
  const saved = scenario === undefined ? undefined : stepsIn(scenario);
  const plan = { ...flags, seed, acceptedRows, saved, selected: selectedApiSets(flags) };
  prepare(flags.out);
  await withPair(first, second, { ...plan, progress }, async (pair) => {
    await whileInterruptible((signal) => comparePair(pair, plan, signal));
  });
}

/** Compares the responses of the two subjects, prints the result, and sets the exit code. */
async function comparePair(pair: Pair, plan: Plan, interruption: AbortSignal): Promise<void> {
  const [one, other] = pair.sessions;
  const isAccepted = (difference: Difference): boolean =>
    plan.acceptedRows.has(difference.field) ||
    plan.acceptedRows.has(difference.cause) ||
    (isWithReference(pair) && isKnownDifference(difference, other.release));
  const run = digest(`${Date.now()}-${process.pid}`).slice(0, 8);
  const prefix = `${prefixOf(one.limits?.prefix === undefined ? other.limits : one.limits)}${run}-`;
  progress(`Comparing ${pairText(pair)}. Names begin with ${prefix}`);
  interruption.addEventListener('abort', () =>
    progress(`Removing the names of the current sequence, for at most ${graceMs / 1_000} s.`),
  );
  const compare = async (recorders: Recorders): Promise<void> => {
    const comparison = new Comparison({ record: recorders.record, isAccepted, interruption });
    await showingProgress(pair, recorders, async (setStage) => {
      const work = { comparison, recorders, setStage, interruption };
      await (plan.saved ? comparison.add(plan.saved) : addSequences(work, pair, plan));
      for (const reported of comparison.differences.slice(0, worstCount)) {
        if (interruption.aborted) break;
        setStage(`Shrinking ${reported.cause}`);
        await comparison.shrink(reported);
      }
    });
    process.stdout.write(resultText(comparison, pair, plan));
    process.exitCode = exitCodeOfData({
      harmed: comparison.differences.length > 0,
      unread: comparison.gaps.size > 0 || comparison.hasUnrepeatedRecords,
      untested: comparison.counts.compared === 0,
    });
    if (pair.machines.some(({ wasFull }) => wasFull)) process.exitCode = 2;
    if (interruption.aborted) process.exitCode = exitCodes.interrupted;
  };
  await withRecorders(pair.sessions, prefix, compare, interruption);
}

interface Work {
  readonly comparison: Comparison;
  readonly recorders: Recorders;
  readonly interruption: AbortSignal;
  /** Names the work in the lines of progress. */
  setStage(text: string): void;
}

/**
 * Prints the stage at intervals. If it has not changed, the line also says which subject is busy with which
 * request.
 */
async function showingProgress(
  { names }: Pair,
  { busyWith }: Recorders,
  work: (setStage: Work['setStage']) => Promise<void>,
): Promise<void> {
  let stage = 'Sending the first steps';
  let shown = stage;
  const show = (): void => {
    const waits = busyWith().flatMap((api, at) => (api ? `; waiting for ${names[at]} after ${api}` : []));
    progress(stage === shown ? `${stage}${waits.join('')}` : stage);
    shown = stage;
  };
  const timer = setInterval(show, progressMs);
  await work((text) => {
    stage = text;
  }).finally(() => clearInterval(timer));
}

/** Generates sequences of requests and compares the responses, until their number or the time is reached. */
async function addSequences(
  { comparison, recorders, setStage, interruption }: Work,
  { sessions }: Pair,
  { selected, sequences, seed }: Plan,
): Promise<void> {
  const ownsClusters = sessions.every(({ subject }) => subject.capabilities.has('restart'));
  const allowed = selected.filter(({ needsOwnCluster }) => ownsClusters || !needsOwnCluster);
  for (const { name } of selected.filter((apiSet) => !allowed.includes(apiSet)))
    progress(`properties/${name} is left out: it needs clusters that ktck has started.`);
  let number = 0;
  for await (const steps of sequencesOf(allowed, sequences, seed, await recorders.sharedSettings())) {
    setStage(
      `Sequence ${++number} of ${allowed.length * sequences}; differences: ${comparison.differences.length}`,
    );
    await comparison.add(steps);
    if (comparison.isOver || interruption.aborted) return;
    if (number === 1) progress(`The first sequence compared ${comparison.counts.compared} requests.`);
  }
}

/** Whether the second subject is the reference. */
const isWithReference = ({ names }: Pair): boolean => names[1].startsWith('builtin:reference');

/** Names the two subjects for the heading of the output. */
const pairText = (pair: Pair): string =>
  `${pair.names.join(' with ')}${isWithReference(pair) ? `, which follows Apache Kafka ${pair.sessions[1].release}` : ''}`;

/** Formats the result of a comparison, and writes the files that it names. */
function resultText(comparison: Comparison, pair: Pair, { selected, out, seed }: Plan): string {
  const { differences, unrepeated } = comparison;
  const texts = differences.map((reported) => differenceText(reported, pair.names, save(reported, out)));
  const apis = new Set(selected.flatMap((apiSet) => Object.keys(apiSet.apis)));
  const absent = [...apis].filter((api) => !sharedRange(pair.sessions, api));
  const notes = [
    ...absent.map((api) => `Not shared: ${api}`),
    ...unrepeated.map((cause) => `Did not repeat: ${cause}`),
  ];
  const path = saveFile(join(out, 'differences.txt'), [...texts, ...notes, ''].join('\n'));
  return [
    ...texts.slice(0, worstCount),
    `Compared ${pairText(pair)}.`,
    ...differences.slice(0, worstCount).map(differenceLine),
    ...(differences.length > 0
      ? [
          `All differences (${differences.length}): ${path}. To repeat one, add --scenario with the file of its steps.`,
        ]
      : []),
    ...summaryLines(comparison, absent, seed),
    '',
  ].join('\n');
}

/** Returns the sets of APIs that the selection flags choose. */
function selectedApiSets({ model: names = [], ...flags }: CompareFlags): ApiSet[] {
  const select = [...flags.select, ...names.map((name) => `properties/${name}`)];
  const selectable = apiSets.map((apiSet) => {
    const checksOfModel = models.find(({ name }) => name === apiSet.name)?.checks ?? [];
    const checks = [...checksOfModel, ...Object.keys(apiSet.apis).flatMap(requirementsNamed)];
    return { ...drawnCase(requests), id: `properties/${apiSet.name}`, checks, apiSet };
  });
  return selectCases(selectable, selectionOf({ ...flags, select })).map(({ apiSet }) => apiSet);
}

/** Reads the steps of a saved scenario, and refuses those of another model than `requests`. */
function stepsIn(file: string): readonly RequestStep[] {
  const { model, steps } = readScenario(file);
  if (model === requests.name) return steps as readonly RequestStep[];
  throw new CommandError(
    exitCodes.badData,
    `${file} has steps of the model ${model}: run it with ${asTyped('ktck run --cases')}.`,
  );
}

/** Creates the output folder, or refuses `--out`. */
function prepare(out: string): void {
  try {
    makeDirectories(resolve(out));
  } catch (error) {
    const why = `${(error as Error).message}. Choose another folder with --out.`;
    throw new CommandError(exitCodes.usage, `Nothing can be written to ${out}: ${why}`);
  }
}

/** Writes the steps, and returns the path of their file. */
function save({ cause, steps }: ReportedDifference, out: string): string {
  const path = join(out, `${cause.replace(/[^\w.]+/g, '-')}.json`);
  return saveFile(path, `${JSON.stringify(scenarioOf(requests, steps), null, 2)}\n`);
}
