/** `ktck compare <first> <second>`: sends the same requests to two brokers and shows where their answers differ. */

import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { type Compared, compare, type Finding } from '../../conformance/campaigns/compare/compare.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { prefixOf } from '../../conformance/driver/operations.ts';
import type { Session } from '../../conformance/driver/session.ts';
import { stepsText } from '../../conformance/properties/scenarios/model.ts';
import { drawnCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models } from '../../conformance/properties/scenarios/models.ts';
import { saveFile } from '../../conformance/reports/own-files.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { needsProbe, VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { selectCases } from '../../conformance/runner/plan.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';
import { readPatterns } from '../io/text-input.ts';
import type { MachineWatch } from '../run/machine-watch.ts';
import { makeDirectories } from '../run/report-folder.ts';
import { claimsOf } from '../run/run-subject.ts';
import { chosenAdapter, ofBroker } from '../subjects/chosen-adapter.ts';
import { withSubject } from '../subjects/own-subject.ts';
import { choiceOf } from '../subjects/subject-flags.ts';
import { addSelection, positiveInteger, positiveNumber, type SelectionFlags, selectionOf } from './run.ts';

interface CompareFlags extends SelectionFlags {
  readonly model?: string[];
  readonly sequences: number;
  readonly seed?: number;
  readonly accepted?: string;
  readonly timeoutScale?: number;
  readonly out: string;
  readonly commandConfig?: string;
  readonly secondCommandConfig?: string;
  readonly allowRemote: string[];
}

const comparable = models
  .filter(({ hasFreeAnswers }) => !hasFreeAnswers)
  .map((model) => ({ ...drawnCase(model), model }));

const examples = `
Both subjects get the same random steps of each model. Ids, addresses, times, error messages and the order of lists are not compared. Each
field that differs is shown once, with a few steps that show it. A difference is not a verdict: ktck run shows which broker is right.

A subject is an address of ktck run, or file:PATH for a subject file. The file of --accepted has one field in each line, as this command
names it; # begins a comment.

Models for --select:
${comparable.map(({ id }) => `  ${id}`).join('\n')}

Examples:
  ktck compare tcp:127.0.0.1:9092 builtin:reference
  ktck compare file:ktck.subject.yaml apache-kafka@4.3.1 --accepted differences.txt
  ktck compare tcp:127.0.0.1:9092 tcp:127.0.0.1:9192 --select properties/transactions --sequences 50

Exit codes:
  0    no difference, apart from accepted ones
  1    a difference was found
  2    no difference was found, but a model could not run
  64   wrong usage
  69   a subject cannot be reached or started`;

/** The command. */
export const compareCommand = (): Command =>
  addSelection(new Command('compare'))
    .description('send the same random requests to two brokers, and show where the responses differ')
    .argument('<first>', 'a subject, for example tcp:127.0.0.1:9092')
    .argument('<second>', 'another one, for example builtin:reference')
    .option('--model <list>', 'the same as --select properties/NAME', (names) => names.split(','))
    .option('--sequences <n>', 'number of sequences for each model', positiveInteger, 5)
    .option('--seed <n>', 'random seed (default: a new one)', positiveInteger)
    .option('--accepted <file>', 'fields whose differences do not count')
    .option('--timeout-scale <x>', 'multiplier for all timeouts', positiveNumber)
    .option('--out <dir>', 'folder for the steps of each difference', '.ktck/compare')
    .option('--command-config <file>', 'TLS and SASL settings for the first subject (client.properties)')
    .option('--second-command-config <file>', 'the same for the second subject')
    .option(
      '--allow-remote <host>',
      'allow a host other than this machine (repeatable)',
      (value: string, all: string[]) => [...all, value],
      [],
    )
    .addHelpText('after', helpText(examples))
    .action(compareAction);

async function compareAction(first: string, second: string, flags: CompareFlags): Promise<void> {
  const { sequences, out, timeoutScale = 1, seed = 1 + (Date.now() % 1_000_000) } = flags;
  const accepted = new Set(
    flags.accepted === undefined ? [] : readPatterns(flags.accepted, 'The list of accepted differences'),
  );
  if (first === second && first.startsWith('tcp:'))
    throw new CommandError(exitCodes.usage, `Both subjects are the broker at ${first}: name two brokers.`);
  const selected = selectedModels(flags);
  prepare(out);
  const screen = standardScreen();
  const progress = (line: string): void => screen.write(`${line}\n`);
  const withSession = async (
    named: string,
    commandConfig: string | undefined,
    work: (session: Session, machine: MachineWatch) => Promise<void>,
  ): Promise<void> => {
    const choice = choiceOf(named, commandConfig === undefined ? {} : { commandConfig });
    const { address, adapter } = await chosenAdapter(choice);
    const { release } = claimsOf({ address, ...choice.described?.file.claims });
    const wanted = {
      address,
      adapter: ofBroker(adapter),
      allowRemote: flags.allowRemote,
      release,
      seed,
      timeoutScale,
      progress,
    };
    const found = (line: string): void => progress(`${named}: ${line}`);
    const probe = needsProbe(address) ? new VersionProbe({ found }) : undefined;
    await withSubject(
      wanted,
      async (subject, _release, machine) =>
        await work(
          await startCluster(subject, { config: {}, brokers: 1, release, timeoutScale, probe }),
          machine,
        ),
    );
  };
  await withSession(first, flags.commandConfig, async (one, ofOne) => {
    await withSession(second, flags.secondCommandConfig, async (other, ofOther) => {
      const compared = await compare({
        sessions: [one, other],
        models: selected,
        sequences,
        seed,
        prefix: `${prefixOf(one.limits?.prefix === undefined ? other.limits : one.limits)}${digest(`${Date.now()}-${process.pid}`).slice(0, 8)}-`,
        isAccepted: (cause) => accepted.has(cause),
        progress,
      });
      const texts = compared.findings.map((finding) =>
        findingText(finding, [first, second], saved(finding, out)),
      );
      process.stdout.write([...texts, ...compared.gaps, summaryText(compared, seed), ''].join('\n'));
      process.exitCode = compared.findings.length > 0 ? 1 : compared.gaps.length > 0 ? 2 : 0;
      if (ofOne.wasFull || ofOther.wasFull) process.exitCode = 2;
    });
  });
}

function selectedModels({ model: names = [], ...flags }: CompareFlags): typeof models {
  const select = [...flags.select, ...names.map((name) => `properties/${name}`)];
  const selected = selectCases(comparable, selectionOf({ ...flags, select }));
  return comparable.filter((each) => selected.includes(each)).map(({ model }) => model);
}

function prepare(out: string): void {
  try {
    makeDirectories(resolve(out));
  } catch (error) {
    const why = `${(error as Error).message}. Choose another folder with --out.`;
    throw new CommandError(exitCodes.usage, `Nothing can be written to ${out}: ${why}`);
  }
}

/** Writes the steps, and returns the path of their file. */
function saved({ cause, scenario }: Finding, out: string): string {
  return saveFile(join(out, `${cause}.json`), `${JSON.stringify(scenario, null, 2)}\n`);
}

const longestValue = 200;

function findingText(finding: Finding, subjects: readonly string[], path: string): string {
  const { cause, place, values, sequences, scenario } = finding;
  return [
    `${cause} differs in ${sequences} of the sequences (${place})`,
    ...subjects.map((subject, at) => `  ${subject}: ${values[at]!.slice(0, longestValue)}`),
    `  after ${stepsText(scenario.steps)}`,
    `  steps: ${path}`,
    '',
  ].join('\n');
}

const summaryText = ({ findings, accepted, requests }: Compared, seed: number): string =>
  `Requests compared: ${requests}. Fields that differ: ${findings.length}, and ${accepted.size} accepted. Seed: ${seed}.`;
