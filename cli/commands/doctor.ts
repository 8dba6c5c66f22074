/**
 * `ktck doctor`: checks a setup before the first long run. It starts the subject, prints what that offers and
 * how many cases can run on it, and says what to add or to implement next.
 *
 * Errors  exit 2 if an answer of the adapter has a wrong form; `SubjectUnavailable` if the subject cannot be
 *         started.
 */

import { Command } from 'commander';
import { openClient } from '../../adapters/client/client-adapter.ts';
import { asTyped, commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { checkedAnswer, requireForm } from '../../conformance/driver/library/check-answer.ts';
import { AdapterError, type LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { clientFeatures, clientOperations } from '../../conformance/driver/subject/client-adapter.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import type { AdapterOptions, Subject } from '../../conformance/driver/subject/subject.ts';
import { type Claims, isClaimed } from '../../conformance/judging/claims.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { clientCases } from '../../conformance/other-subjects/client-cases/client-cases.ts';
import { exampleRequests } from '../../conformance/other-subjects/library-cases/example-requests.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { blockingApiText } from '../../conformance/reports/client-needs.ts';
import { outlineFor, untestableFeaturesOf } from '../../conformance/runner/case-needs.ts';
import { defaultFolder } from '../../conformance/runner/command-line.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { brokerFacts } from '../../conformance/runner/execution/header.ts';
import { probingCase, VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { lackingOperations } from '../../conformance/runner/other-subjects/run-client.ts';
import { axesOf } from '../../conformance/runner/other-subjects/run-each.ts';
import { lackingFor } from '../../conformance/runner/other-subjects/run-library.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { type MissingApi, untestableLines } from '../../conformance/runner/untestable-requirements.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { wrap } from '../explain/layout.ts';
import { offerRows } from '../explain/library-offer.ts';
import { readReport } from '../io/read-report.ts';
import { refuseLoginFor } from '../login/with-access.ts';
import { watchingMachine } from '../run/machine-watch.ts';
import { outputFilesIn } from '../run/node-outputs.ts';
import { claimsOf } from '../run/run-subject.ts';
import { reachLines } from '../subjects/additions.ts';
import { completedBroker } from '../subjects/broker-facts.ts';
import { chosenAdapter } from '../subjects/chosen-adapter.ts';
import { clientCommand, isClientAddress } from '../subjects/client-address.ts';
import { refuseMappingsFor } from '../subjects/connect-to.ts';
import { faultAdvice, seemsToShareStorage } from '../subjects/storage-advice.ts';
import { addSubject, choiceOf, type SubjectFlags } from '../subjects/subject-flags.ts';
import { timerAdvice } from '../subjects/timer-advice.ts';

const examples = `
Examples:
  ktck doctor 'stdio:python3 adapter.py'
  ktck doctor 'client:python3 client_adapter.py'
  ktck doctor 'exec:./my-broker --listen $KTCK_LISTEN'
  ktck doctor --subject ktck.subject.yaml

Exit codes:
  0    the subject can be tested
  2    a response of the adapter is malformed
  69   the subject cannot be reached or started`;

export const doctorCommand = (): Command =>
  addSubject(new Command('doctor').description('check how a subject is connected, and say what to do next'))
    .addHelpText('after', commandsAsTyped(examples))
    .action(examine);

/** Performs `ktck doctor`: opens the subject, describes it, and says what to do next. */
async function examine(named: string | undefined, flags: SubjectFlags): Promise<void> {
  if (named?.startsWith('dir:'))
    throw new CommandError(exitCodes.usage, `A directory needs no connection: use ${asTyped('ktck run')}.`);
  if (flags.adapter === undefined) refuseLoginFor(named, flags.commandConfig);
  refuseMappingsFor(named, flags);
  if (isClientAddress(named)) return await examineClient(named!);
  const choice = choiceOf(named, flags);
  const { address, adapter } = await chosenAdapter(choice);
  const claimed = { address, ...choice.described?.file.claims };
  const sizes = choice.described?.file.topology?.nodes ?? [];
  const isSingle = /^(exec|tcp|file):/.test(address) && sizes.every((size) => size === 1);
  const { path: workDirectory, remove: removeFiles } = temporaryDirectory('ktck-');
  const options: AdapterOptions = {
    seed: 1,
    release: claimsOf(claimed).release,
    allowRemote: flags.allowRemote,
    workDirectory,
    outputFile: outputFilesIn('.ktck/doctor'),
    progress: tell,
  };
  try {
    const subject = await adapter.open(address, options);
    try {
      const isUsable = await ('operations' in subject
        ? examineLibrary(subject)
        : watchingMachine(subject, tell, async () => {
            const { subject: broker, release } = await completedBroker(
              subject,
              {},
              { ...options, needsWaits: true },
            );
            const claims = claimsOf({ ...(release && { release }), ...claimed }, broker);
            return await examineBroker(broker, { claims, isSingle });
          }));
      sayNext(isUsable, 'operations' in subject ? [] : ['--quick']);
    } finally {
      await subject.stop();
    }
  } finally {
    await removeFiles();
  }
}

const tell = (line: string): void => void process.stdout.write(`${line}\n`);
const row = (name: string, text: string): void => tell(`  ${name.padEnd(12)}${text}`);

/** Sends one request for each operation that needs no other before it, and checks the form of the answers. */
async function examineLibrary(subject: LibrarySubject): Promise<boolean> {
  const applicable = libraryCases.filter((each) => lackingFor(each, subject).length === 0);
  tell(`${subject.name} ${subject.version} answers.`);
  for (const [name, text] of offerRows(subject.operations)) row(name, text);
  row('cases', `${applicable.length} of ${libraryCases.length} apply`);
  const requests = await exampleRequests(applicable);
  let isUsable = subject.operations.size > 0;
  for (const [operation, { args }] of requests) {
    try {
      checkedAnswer(operation, await subject.call(operation, args as never), subject.source);
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
      row('wrong', error.message);
      isUsable = false;
    }
  }
  return isUsable;
}

/** Says what the adapter of a client offers, and checks the form of its answer to `events`. */
async function examineClient(address: string): Promise<void> {
  const subject = await openClient(address, clientCommand(address), 1);
  const all = Object.keys(clientOperations);
  const applicable = clientCases.filter((each) => lackingOperations(each, subject).length === 0);
  tell(`${subject.name} ${subject.version} answers.`);
  row('offers', all.filter((name) => subject.operations.has(name)).join(', ') || 'no operation of a client');
  row('lacks', all.filter((name) => !subject.operations.has(name)).join(', ') || 'nothing');
  const [named, others] = [true, false].map((has) =>
    clientFeatures.filter((name) => subject.features.has(name) === has),
  );
  row('features', `${named!.join(', ') || 'none'}${others!.length > 0 ? `; not ${others!.join(', ')}` : ''}`);
  const unknown = [...subject.features].filter((name) => !named!.some((known) => known === name));
  if (unknown.length > 0) row('unknown', `ktck has no feature ${unknown.join(', ')}`);
  const [runs, total] = [applicable, clientCases].map(
    (cases) => cases.flatMap((each) => axesOf(each, [])).length,
  );
  row(
    'cases',
    `a run has ${total} tests: ${runs} need nothing that the adapter lacks, and ${total! - runs!} are skipped`,
  );
  row('', 'more are skipped where the library refuses a setting, or does not use a feature of Kafka');
  const adapter = subject.newProcess();
  let isUsable = applicable.length > 0;
  try {
    requireForm('events', clientOperations.events.ok, await adapter.call('events', {}), subject.source);
  } catch (error) {
    if (!(error instanceof AdapterError)) throw error;
    row('wrong', error.message);
    isUsable = false;
  }
  await adapter.kill();
  sayNext(isUsable);
}

/** Prints the next command. If the adapter has not answered correctly, it sets the exit code 2. */
function sayNext(isUsable: boolean, flags: readonly string[] = []): void {
  if (!isUsable) process.exitCode = 2;
  const words = [...process.argv.slice(3), ...flags].map(quoted).join(' ');
  tell(
    `\nNext:  ${isUsable ? asTyped(`ktck run ${words}`) : 'correct the adapter, and run this command again'}`,
  );
}

/** The facts about a broker that the command line and the subject file state. */
interface Stated {
  readonly claims: Claims;
  /** Whether ktck starts at most one node of the broker. */
  readonly isSingle: boolean;
}

/** Prints the nodes of a cluster and the number of its APIs. */
function describeCluster(session: Session): void {
  const nodes = session.nodes
    .toSorted((one, other) => one.id - other.id)
    .map(({ id, host, port }) => `${id} at ${host}:${port}`);
  tell(`${session.subject.name} answers: node ${nodes.join(', ')}.`);
  row('advertises', `${session.advertised.size} APIs`);
}

/** Starts a broker, and prints what it offers and which cases can run on it. */
async function examineBroker(subject: Subject, stated: Stated): Promise<boolean> {
  const { release } = stated.claims;
  const probe = new VersionProbe({ began: describeCluster, found: (line) => row('wrong', line) });
  const session = await startCluster(subject, { config: {}, brokers: 1, release, probe });
  if (probe.loss) row('wrong', `${probe.loss}. The case ${probingCase} repeats this.`);
  if (probe.leftovers.length > 0 && !subject.capabilities.has('restart'))
    row('left', `topics that could not be deleted: ${probe.leftovers.join(', ')}`);
  for (const advice of faultAdvice(subject)) row('faults', advice);
  for (const advice of await timerAdvice(session, isClaimed('isr', stated.claims))) row('timers', advice);
  await describeCases(subject, session, stated);
  await describeNextWork(subject, session, stated.claims);
  return true;
}

/**
 * Prints the missing API that blocks the most clients, and the next stage of the broker. Only a run shows
 * which stages pass, so the last report of the subject counts.
 */
async function describeNextWork(subject: Subject, session: Session, claims: Claims): Promise<void> {
  const { apiVersions = {}, derivedFrom } = brokerFacts(session, 0);
  const blocking = blockingApiText(apiVersions, claims.features);
  if (blocking !== undefined) tell(`\n${wrap(`For clients, begin here: ${blocking}`)}`);

  const folder = defaultFolder(subject.address);
  const cases = resultsIn(folder);
  const untestableFeatures = untestableFeaturesOf(await outlineSuite(), subject);
  const header = {
    subject: { claims, identity: { apiVersions }, untestableFeatures, ...(derivedFrom && { derivedFrom }) },
  };
  const { nextStage } = assess({ header, cases });
  const basis =
    cases.length > 0
      ? `This includes the results in ${folder}${nextStage?.isReached ? '' : ', which do not cover all earlier stages'}.`
      : 'No case has run yet, so an earlier stage may still fail.';
  if (nextStage !== undefined) tell(`\n${wrap(`${nextStage.text} ${basis}`)}`);
}

/** Reads the results of a report; none if it is missing or damaged. */
function resultsIn(folder: string): readonly CaseResult[] {
  try {
    return readReport(folder).cases;
  } catch (error) {
    if (error instanceof CommandError) return [];
    throw error;
  }
}

/**
 * Prints how many cases can run, and what to add for more. It takes the capabilities from `opened`, the
 * subject as its adapter returned it, because the subject of the session does not know its topology.
 */
async function describeCases(opened: Subject, session: Session, { claims, isSingle }: Stated): Promise<void> {
  const capabilities = new Set(opened.capabilities);
  if (isSingle && session.nodes.length < 2) capabilities.delete('nodes');
  const subject = { ...opened, capabilities, hasSharedStorage: seemsToShareStorage(opened) };
  const missingApi: MissingApi = ({ apis = {} }) => {
    const [api, lowest] =
      Object.entries(apis).find(([name, from]) => (session.common(name)?.max ?? -1) < from) ?? [];
    return api && (session.common(api) ? `${api} v${lowest}` : api);
  };
  const suite = await outlineSuite();
  const served = suite.filter((definition) => !missingApi(outlineFor(definition, subject)));
  for (const line of reachLines(served, subject, claims)) tell(line);
  for (const line of untestableLines(suite, subject, claims, missingApi)) tell(line);
}
