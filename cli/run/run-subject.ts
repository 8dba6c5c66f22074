/**
 * Performs a whole run: it opens the subject at an address, selects the cases, passes them to the runner, and
 * writes the report. `ktck run`, `npm start` and the external tests use it.
 *
 * Shape   a broker gets the cases of the suite. A library, a client and a directory each have their own.
 * Errors  a subject that cannot be opened is thrown as `SubjectUnavailable`. An interrupted run still has its
 *         footer, unless its subject was not ready.
 */

import { parseApacheAddress } from '../../adapters/apache-kafka/address.ts';
import type { CaseDefinition, CaseOutline } from '../../conformance/case.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import type { AdapterOptions, Subject } from '../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { recordingEvidence } from '../../conformance/reports/evidence-recording.ts';
import { withSlowWork } from '../../conformance/runner/background-work.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { untestableFeaturesOf } from '../../conformance/runner/case-needs.ts';
import { plannedMs, recordedDurations } from '../../conformance/runner/durations.ts';
import { evidenceOf } from '../../conformance/runner/execution/evidence.ts';
import { brokerFacts } from '../../conformance/runner/execution/header.ts';
import type { RunListener, RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { stopReason } from '../../conformance/runner/execution/run-stop.ts';
import { timelineEvidence } from '../../conformance/runner/execution/timeline-evidence.ts';
import { needsProbe, probingCase, VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { firstOfEachAxis, shortFormOf, valuesOf, wholeFormOf } from '../../conformance/runner/parameters.ts';
import { mostRequirementsFirst } from '../../conformance/runner/scheduling/order.ts';
import { endedInTime } from '../../conformance/runner/scheduling/run-outcome.ts';
import { parsePatterns, selectCases, wantsAxis } from '../../conformance/runner/selection.ts';
import { addOwnCases, outlineSuite } from '../../conformance/runner/suite.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { withPrerequisites } from '../../spec/features/index.ts';
import { lastZooKeeperRelease, newestRelease } from '../../spec/protocol/releases.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { completedBroker, refuseBrokerFlags } from '../subjects/broker-facts.ts';
import { isClientAddress } from '../subjects/client-address.ts';
import { requireOwnCasesOf } from '../subjects/own-case-kinds.ts';
import { anyAdapterFor, referenceFor } from '../subjects/subjects.ts';
import { chosenCases, inSteps, loadChosenCases } from './chosen-cases.ts';
import { prepareDebugging } from './debug-flags.ts';
import { DebuggedRun } from './debugged-run.ts';
import { defaultJobs } from './default-jobs.ts';
import { diskIsFull, type MachineWatch, requireTemporarySpace, watchingMachine } from './machine-watch.ts';
import { outputFilesIn } from './node-outputs.ts';
import { watchRoom } from './own-load.ts';
import { RunReport, reportPath, type SubjectRun } from './run-report.ts';
import type { RunRequest } from './run-request.ts';
import {
  endOfBudget,
  type StopSignal,
  stopSignal,
  unlessInterrupted,
  unlessStartHangs,
} from './stop-signal.ts';
import { runWithControl } from './upstream-control.ts';

export type { RunRequest };

type WatchedRequest = RunRequest & { readonly machine: MachineWatch; readonly onHurry: () => void };

/**
 * Determines the profiles, release, features and mode that a subject claims. The default profiles are
 * `protocol` for brokers, and all for the reference, Apache Kafka and directories. Only the opened `subject`
 * shows the mode of a subject file or an adapter.
 */
export function claimsOf(
  request: Pick<RunRequest, 'address' | 'profiles' | 'release' | 'features'>,
  subject?: Pick<Subject, 'capabilities'>,
): Claims {
  const { address } = request;
  const known = /^(apache-kafka@|builtin:reference|builtin:mutant\/|reference-process|dir:)/.test(address);
  const brokerProfiles = known ? (['protocol', 'disk', 'apache'] as const) : (['protocol'] as const);
  const profiles = request.profiles ?? (isClientAddress(address) ? (['client'] as const) : brokerProfiles);
  const apache = parseApacheAddress(address);
  const named = typeof apache === 'string' ? undefined : apache;
  const isNamedZk = named?.mode === 'zk' || named?.mode === 'mixed' || address.endsWith('?mode=zk');
  const isZk = isNamedZk || subject?.capabilities.has('zookeeper');
  const release = request.release ?? named?.release ?? (isZk ? lastZooKeeperRelease : newestRelease);
  const features = request.features && withPrerequisites(request.features);
  return { profiles, release, ...(features && { features }), ...(isZk ? { mode: 'zk' } : {}) };
}

/**
 * How long a run may go on after an interruption: while the subject is still being built or started, and
 * later, when tests clean up and nodes stop.
 */
const [startGraceMs, stopGraceMs] = [1_000, 10_000];

/**
 * Opens the subject and runs the selected cases on it. After an interruption it returns within seconds,
 * whatever the subject does. It throws if the subject had not answered by then.
 */
export async function runSubject(request: RunRequest): Promise<SubjectRun> {
  const { signal } = request;
  if (signal === undefined) return await openAndRun(request);

  let report: RunReport | undefined;
  const onOpened = (opened: RunReport): void => {
    report = opened;
  };
  const run = await unlessInterrupted(openAndRun({ ...request, onOpened }), signal, () =>
    report ? stopGraceMs : startGraceMs,
  );
  if (run) return run;
  if (report) return report.abandon(stopReason(signal));
  throw new CommandError(exitCodes.interrupted, 'Interrupted before the subject was ready.');
}

/** Opens the subject, runs the selected cases on it, and stops it. */
async function openAndRun(request: RunRequest): Promise<SubjectRun> {
  if (request.hold && (request.jobs ?? 1) > 1)
    throw new CommandError(exitCodes.usage, '--hold runs one case at a time: leave out --jobs.');
  if (request.address.startsWith('dir:') || isClientAddress(request.address)) {
    refuseBrokerFlags(request);
    refuseQuick(request);
    prepareDebugging(request);
  }
  if (request.address.startsWith('dir:'))
    return (await import('./run-directory.ts')).runOnDirectory(request, claimsOf(request), request.seed ?? 1);
  if (!request.few) await addSoakCases(request.selection.select);
  // Reports a wrong pattern before anything starts.
  const isClient = isClientAddress(request.address);
  if (!request.few && !isClient)
    selectCases([...(await outlineSuite()), ...caseIndex.libraries], request.selection);
  if (request.quick) chosenCases(await outlineSuite(), request);
  if (isClient) requireTemporarySpace();
  const adapter = isClient ? undefined : (request.adapter ?? (await anyAdapterFor(request.address)));
  const { path: workDirectory, remove: removeFiles } = temporaryDirectory('ktck-');
  const hurry = new AbortController();
  const options: AdapterOptions = {
    seed: request.seed ?? 1,
    release: claimsOf(request).release,
    allowRemote: request.allowRemote ?? [],
    timeoutScale: request.timeoutScale ?? 1,
    workDirectory,
    outputFile: request.outputFile ?? outputFilesIn(reportPath(request)),
    progress: (line) => request.progress.note(line),
    hurry: hurry.signal,
  };
  try {
    if (adapter === undefined)
      return await (await import('./run-on-client.ts')).runOnClient(request, claimsOf(request), options);
    const subject = await unlessStartHangs(adapter.open(request.address, options), request.budget);
    const { name = subject.name, version = subject.version } = request;
    try {
      requireOwnCasesOf('operations' in subject ? 'libraries' : 'brokers');
      prepareDebugging(request, 'operations' in subject ? undefined : subject);
      if ('operations' in subject) return await runOnLibrary(request, { ...subject, name, version }, options);
      return await watchingMachine(subject, options.progress, (machine) =>
        runOnBroker(
          { ...request, machine, onHurry: () => hurry.abort(), ...(request.hold && { jobs: 1 }) },
          { ...subject, name, version },
          options,
        ),
      );
    } finally {
      await subject.stop();
    }
  } finally {
    await removeFiles();
  }
}

/** Adds those cases of a soak to the suite that the patterns name, so that their failures can be repeated. */
async function addSoakCases(select: readonly string[]): Promise<void> {
  for (const id of select.filter((pattern) => pattern.startsWith('soak/'))) {
    const definition = (await import('../../conformance/soak/soak-cases.ts')).soakCaseNamed(id);
    if (definition && !(await outlineSuite()).some((each) => each.id === id)) addOwnCases([definition]);
  }
}

/** Runs the selected cases against an opened broker, and writes the report. */
async function runOnBroker(
  request: WatchedRequest,
  opened: Subject,
  opening: AdapterOptions,
): Promise<SubjectRun> {
  const { selection, budget } = request;
  const { seed } = opening;
  const stop = stopSignal(request.signal, budget);
  const { suite, cases: selected, facts } = await loadChosenCases(request);
  const needsWaits = selected.some(({ waitsFor }) => waitsFor !== undefined);
  const { subject, release } = await unlessStartHangs(
    completedBroker(opened, request, { ...opening, needsWaits }),
    budget,
  );
  const claims = claimsOf({ ...(release && { release }), ...request }, subject);
  const shortened = (all: readonly CaseDefinition[], release: string): readonly CaseDefinition[] =>
    (request.hasShortForms ? all.map(shortFormOf) : request.hasWholeForms ? all.map(wholeFormOf) : all).map(
      (each) =>
        (typeof request.briefly === 'function' ? request.briefly(each.id) : request.briefly)
          ? firstOfEachAxis(each, release)
          : each,
    );
  const cases = shortened(selected, claims.release);
  const durations = request.durations ?? withSlowWork(recordedDurations, cases, subject);
  const report = new RunReport(request);
  const { tally } = request.progress;
  for (const each of cases) {
    const results = valuesOf(each, claims.release);
    // Waits take no time on a virtual clock, and those on a shared cluster overlap.
    const share = each.destructive && !each.sharesFaults ? 1 : 0.5;
    const ms = subject.clock === 'virtual' ? 0 : share * plannedMs(each, durations);
    tally.plan(each.id, results, ms);
  }
  if (budget) tally.limit(budget);
  const jobs = request.jobs ?? defaultJobs(subject, opening.progress);
  const listener = listenerOf({ ...request, stop, claims, subject }, report, suite, { seed, jobs, ...facts });
  const options: RunOptions = {
    subject,
    cases,
    select: selection.select,
    skip: selection.skip,
    claims,
    allowCrash: request.allowCrash ?? false,
    jobs,
    ...(jobs > 1 && (await watchRoom())),
    durations,
    seed,
    timeoutScale: request.timeoutScale ?? 1,
    failFast: request.failFast ?? false,
    onHurry: request.onHurry,
    skipsRestarts: request.few !== undefined || request.skipsRestarts === true,
    existingTopics: request.topic ?? [],
    openReference: referenceFor(request.address),
    probe: probeFor(request),
    isShard: request.shard !== undefined,
    troubleBetween: (fromMs, toMs) => request.machine.troubleBetween(fromMs, toMs),
    listener,
    scope: scopeOf(request, subject),
    ...((budget || request.postponed) && {
      plan: (runnable) => inSteps(runnable, request.postponed).map((some) => ({ cases: some })),
    }),
    repetitionsOf: report.repetitionsOf,
    isListed: report.isListed,
    leastRounds: request.leastRounds,
    wholeUntilMs: request.wholeUntilMs,
    endMs: budget && endOfBudget(budget),
    signal: stop.signal,
  };
  const debugged = new DebuggedRun(request, options, stop);
  const hasVariants =
    request.address === 'builtin:reference' && request.release === undefined && !options.scope && !budget;
  const running = hasVariants
    ? (await import('./reference-variants.ts')).runInVariants(
        { ...options, cases: selected },
        opening,
        shortened,
      )
    : runWithControl(debugged.options);
  const outcome = await unlessStartHangs(
    running,
    budget,
    () => report.isOpened || subject.clock === 'virtual',
  );
  const finished = report.finish(budget ? endedInTime(outcome, cases, budget) : outcome);
  await debugged.holdAfterFailure(finished.folder);
  return finished;
}

/**
 * Tells the scheduler which kind of run it orders: `quick`, or `whole` for all cases in their usual forms,
 * also with `--skip` or `--shard`. A simulation counts as `whole` only with a budget, because otherwise its
 * order does not matter.
 */
function scopeOf(request: RunRequest, { clock }: Subject): RunOptions['scope'] {
  const { quick, selection, budget, few, briefly, hasShortForms, hasWholeForms } = request;
  if (quick) return 'quick';
  const isSelection = selection.select.length + selection.reqs.length > 0 || few !== undefined;
  const hasOtherForms = briefly || hasShortForms || hasWholeForms;
  return isSelection || hasOtherForms || (clock === 'virtual' && !budget) ? undefined : 'whole';
}

/** Throws if `--quick` was given for a subject that is no broker. */
function refuseQuick({ quick }: RunRequest): void {
  if (quick)
    throw new CommandError(
      exitCodes.usage,
      '--quick is only for brokers and proxies: leave it out, or use --budget.',
    );
}

/** Returns the probe of the broker's API versions, unless the subject needs none or `--skip` excludes it. */
function probeFor({ address, selection }: RunRequest): VersionProbe | undefined {
  return !needsProbe(address) || wantsAxis(parsePatterns(selection.skip), probingCase, {})
    ? undefined
    : new VersionProbe();
}

/** Returns the listener that passes the runner's events to the progress and the report. */
function listenerOf(
  request: WatchedRequest & { readonly stop: StopSignal; readonly claims: Claims; readonly subject: Subject },
  report: RunReport,
  suite: readonly CaseOutline[],
  plan: Parameters<RunReport['opened']>[3],
): RunListener {
  const { progress, stop, machine, claims, evidence, keepEveryFrame = false } = request;
  const untestableFeatures = untestableFeaturesOf(suite, request.subject);
  return {
    opened: (session, rtt) =>
      report.opened({ ...brokerFacts(session, rtt), untestableFeatures }, suite, claims, plan),
    expanded: (caseId, results) => progress.tally.plan(caseId, results),
    counted: () => progress.tally.showTotal(),
    started: (definition, axis) => {
      stop.check();
      progress.started(caseName(definition.id, axis));
    },
    ended: (definition, axis) => {
      machine.sample(); // Before the files of a crashed cluster are removed.
      progress.tally.ended(caseName(definition.id, axis));
    },
    failing: report.failing,
    failedOnce: report.failedOnce,
    late: (wait) => request.early?.late(wait),
    judged: (result) => {
      report.judged(result);
      if (machine.wasFull) stop.end(diskIsFull);
    },
    note: (line) => progress.note(line),
    detail: (line) => progress.detail(line),
    keepEvidence: (judged) => {
      const { scenarios = [] } = judged.executed;
      // An interruption makes the running case fail, so its scenario is not worth saving.
      for (const scenario of request.signal?.aborted ? [] : scenarios) report.keepScenario(scenario);
      return [
        ...evidenceOf(judged.executed, judged.judgement, report.folder, keepEveryFrame),
        ...timelineEvidence(judged, report.folder, keepEveryFrame),
        ...recordingEvidence(judged, report.folder, keepEveryFrame || evidence === 'all'),
        ...(request.moreEvidence?.(judged, report.folder) ?? []),
      ];
    },
  };
}

/** Runs the cases for libraries against an opened library, and writes the report. */
async function runOnLibrary(
  request: RunRequest,
  subject: LibrarySubject,
  { seed, workDirectory }: AdapterOptions,
): Promise<SubjectRun> {
  const { selection, progress, budget, failFast = false, durations = recordedDurations } = request;
  refuseBrokerFlags(request);
  refuseQuick(request);
  requireTemporarySpace();
  const { libraryCases } = await import('../../conformance/other-subjects/library-cases/library-cases.ts');
  const { lackingFor, runLibrary } = await import('../../conformance/runner/other-subjects/run-library.ts');
  // A library claims the requirements of the operations that it offers.
  const claims = claimsOf({ profiles: ['protocol', 'disk', 'apache'], ...request });
  const stop = stopSignal(request.signal, budget);
  const { cases: selected, facts } = chosenCases(libraryCases, request);
  const quick = selected.filter(
    (each) => !each.kills && !each.isDrawn && lackingFor(each, subject).length === 0,
  );
  const all = request.few ? quick.slice(0, request.few.length) : selected;
  const ranked = budget ? mostRequirementsFirst(all, ({ id }) => durations.of(id)) : all;
  const cases = inSteps(ranked, request.postponed).flat();
  const report = new RunReport(request);
  const described = { ...subject, kind: 'library', capabilities: [...subject.operations] };
  report.opened(described, libraryCases, claims, { seed, jobs: 1, ...facts });
  const outcome = await runLibrary({
    subject,
    cases,
    select: selection.select,
    skip: selection.skip,
    claims,
    seed,
    failFast,
    workDirectory,
    signal: stop.signal,
    started: (definition, axis) => {
      stop.check();
      progress.started(caseName(definition.id, axis));
    },
    judged: report.judged,
    store: (bytes) => report.folder.store(bytes),
    keepScenario: (scenario) => report.folder.scenario(scenario),
  });
  return report.finish(budget ? endedInTime(outcome, cases, budget) : outcome);
}
