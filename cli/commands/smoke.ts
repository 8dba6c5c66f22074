/**
 * `ktck smoke`: shows within seconds what works. It runs five basic cases, and prints a table of the features
 * that each client library can use.
 */

import { Command } from 'commander';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { hasFailed } from '../../conformance/judging/attempts.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { cellOf } from '../../conformance/reports/client-cells.ts';
import { shownCells } from '../../conformance/reports/client-needs.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { clientsText } from '../../conformance/reports/terminal-clients.ts';
import { verdictWords } from '../../conformance/reports/verdict-words.ts';
import { repeatCommand } from '../../conformance/runner/command-line.ts';
import { clientFeatureCase } from '../../conformance/testkit/emulated-clients/client-feature-case.ts';
import {
  clientFeatureOf,
  clientFeatures,
  featureCases,
} from '../../conformance/testkit/emulated-clients/client-features.ts';
import type { ClientKey } from '../../conformance/testkit/emulated-clients/clients.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { exitLine } from '../run/run-ending.ts';
import { type RunRequest, runSubject } from '../run/run-subject.ts';
import { type Choice, chosenAdapter } from '../subjects/chosen-adapter.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import type { AnySubject } from '../subjects/subjects.ts';

/** Cases that every broker should pass, from the first answer to a record that is written and read. */
const brokerCases = [
  'metadata/agrees-with-itself',
  'protocol/correlation-ids',
  'produce/read-your-write',
  'fetch/progress',
  'offsets/both-ends',
];

/** How many cases run at once. Emulated clients mostly wait, so all of them do. A real one is a process. */
const jobs = { emulated: 80, real: 8 };

interface SmokeFlags extends SubjectFlags {
  readonly realClients?: boolean;
}

const examples = `
Examples:
  ktck smoke tcp:127.0.0.1:9092
  ktck smoke tcp:127.0.0.1:9092 --real-clients
  ktck smoke 'stdio:python3 adapter.py'

By default ktck emulates the clients, and none has to be installed. With
--real-clients it installs each library whose toolchain is present (JDK and
Maven, Go, Python, npm, kcat) into ~/.cache/kafka-tck, and runs applications
with it. They connect without TLS or SASL, to the addresses that the broker
advertises. If one is not on this machine, they start only with --allow-remote.

The exit codes are those of \`ktck run\`: a cell that breaks is a failed case.
With --real-clients the code is 2 if no real library ran.`;

export const smokeCommand = (): Command =>
  addSubject(new Command('smoke').description('show which clients work, and run five quick cases'))
    .option('--real-clients', 'run applications with the real client libraries')
    .addHelpText('after', commandsAsTyped(examples))
    .action(smoke);

async function smoke(named: string | undefined, flags: SmokeFlags): Promise<void> {
  if (named?.startsWith('dir:'))
    throw new CommandError(exitCodes.usage, `A directory has no quick cases: use ${asTyped('ktck run')}.`);
  const choice = choiceOf(named, flags);
  const chosen = await chosenAdapter(choice);
  const outcome = await runSubject({
    ...chosen,
    ...(flags.realClients
      ? await withRealClients(choice, chosen.adapter, flags.allowRemote)
      : { moreCases: clientFeatures.map(clientFeatureCase), jobs: jobs.emulated }),
    few: brokerCases,
    briefly: (caseId) => !clientFeatureOf(caseId),
    selection: { select: [], skip: [], reqs: [], levels: [] },
    allowRemote: flags.allowRemote,
    out: '.ktck/smoke',
    progress: new Progress({
      ...standardScreen(),
      ...(!flags.realClients && { isTTY: false, write: () => undefined }),
    }),
    argv: process.argv.slice(2),
  });
  const results = outcome.report?.cases ?? [];
  process.stdout.write(clientsText(outcome.report && shownCells(outcome.report), standardScreen('stdout')));
  // The table has a column for each feature. Show the failure of only one client for each.
  const broken = Object.values(featureCases).flatMap(
    ({ caseId }) => results.find((result) => result.caseId === caseId && hasFailed(result)) ?? [],
  );
  for (const result of [...results.filter(({ caseId }) => !clientFeatureOf(caseId)), ...broken])
    process.stdout.write(textOf(result));
  process.stdout.write(exitLine(outcome.summary, standardScreen('stdout')));
  process.exitCode = outcome.exitCode;
}

/** Extends a run by the cases with real client libraries, which are installed when the subject is opened. */
async function withRealClients(
  choice: Choice,
  adapter: Adapter<AnySubject>,
  allowRemote: readonly string[],
): Promise<Pick<RunRequest, 'adapter' | 'moreCases' | 'jobs'>> {
  const { commandConfig, security, topology } = choice.described?.file ?? {};
  if (choice.commandConfig ?? commandConfig ?? security)
    throw new CommandError(
      exitCodes.usage,
      'The real clients do not log in: leave out --real-clients, or use a listener without TLS and SASL.',
    );
  if (choice.connectTo || topology?.members?.brokers?.some(({ advertised }) => advertised))
    throw new CommandError(
      exitCodes.usage,
      'The real clients do not map addresses: leave out --real-clients, or let the brokers advertise reachable addresses.',
    );
  const { installLibraries, realCases } = await import('../real-clients/real-cases.ts');
  const commands = new Map<ClientKey, readonly string[]>();
  // Nothing is installed for a subject that cannot be used.
  const open: Adapter<AnySubject>['open'] = async (address, options) => {
    const subject = await adapter.open(address, options);
    if ('operations' in subject || subject.clock === 'virtual') {
      await subject.stop();
      throw new CommandError(
        exitCodes.usage,
        `Real clients need a broker with sockets, such as tcp:127.0.0.1:9092 or reference-process; ${address} has none.`,
      );
    }
    for (const [key, command] of installLibraries(options.progress)) commands.set(key, command);
    return subject;
  };
  return { adapter: { ...adapter, open }, moreCases: realCases(commands, allowRemote), jobs: jobs.real };
}

/** Formats the verdict of a test, and for a failure its cause and the command that repeats it. */
function textOf(result: CaseResult): string {
  const { caseId, axes, verdict, reqs, checks, reason, repro } = result;
  const line = `${verdictWords[verdict].padEnd(13)} ${caseName(caseId, axes).padEnd(38)} ${requirements[reqs[0] as RequirementId].title}\n`;
  if (verdict === 'pass') return line;
  const broken = checks.find((check) => check.verdict === 'fail' || check.verdict === 'warn');
  const why = broken?.message ?? reason ?? 'no reason was given';
  // The failure of a real client gets no command, because the repetition would only emulate that client.
  const command = cellOf(result)?.isReal ? '' : `  ${repeatCommand(repro.command, process.argv.slice(2))}\n`;
  return `${line}  ${harmless(why)}\n${command}`;
}
