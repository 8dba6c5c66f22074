/**
 * Runs an *attempt*: one run of a test on a cluster. `scheduling/run.ts` has chosen that cluster.
 *
 * A case only sends requests, injects faults, and compares the responses with a requirement. It cannot know
 * whether it has passed. A check may have failed because the broker has crashed, or because it lacks a topic
 * setting that the case needs. And a case whose checks all hold may have overlooked a lost record. So the
 * runner stands between the case and the cluster, and keeps what passes by:
 *
 *     case ── requests and faults ──▶ recorder, journal ──▶ cluster
 *      │                                        │              │
 *      │ trace: its checks,                     │ acknowledged │ read back
 *      │ and how it has ended                   │ records      │ after a fault
 *      ▼                                        ▼              ▼
 *     judging ◀─────────────────────────────── check of the data
 *      │
 *      ▼
 *     result of the attempt
 *
 * The invariant is: an attempt only collects facts, and `judging` derives the verdict from them. So every
 * case gets the same check of acknowledged data, and a stored attempt can be judged again without the broker.
 *
 * The broker is expected to be unfinished. One missing API or one bug should give one failure, and should not
 * hide the others. So the runner finds out once which advertised versions are unusable (`version-probe.ts`),
 * and waits in full only once for a state that never comes (`results/overdue-states.ts`). A case does without
 * a setting or an API where it can, and its result lists what it has left out as gaps.
 * `tools/mutants/limited/expected-verdicts.json` has the requirements that each such limitation may affect.
 *
 * The machine is expected to be busy. A slow machine may delay a verdict or leave it open, but it never
 * excuses a lost or wrong record. The deadlines are in `driver/thresholds.ts`, each with its reason.
 */
import type { CaseDefinition, OpenEnded } from '../../case.ts';
import type { Ending } from '../../driver/endings.ts';
import { isUndecided } from '../../driver/gaps.ts';
import type { Session } from '../../driver/subject/session.ts';
import { answeredKinds } from '../../driver/subject/stalls.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { WaitWatcher } from '../../driver/waits.ts';
import { lastingFaults } from '../../judging/acknowledged/state/faults.ts';
import { showsWrongData } from '../../judging/diagnosis/checks.ts';
import type { CaseResult, ExcusedEvent } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { factsOfWait } from '../../judging/timeline/timeline.ts';
import { withoutConclusionsAfterLoss } from '../../judging/verdict/after-loss.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import { isOutage, type Suspected, withExit } from '../../judging/verdict/crashes.ts';
import { hasSeenAnything } from '../../judging/verdict/cut-off-attempt.ts';
import { resultOfAttempt } from '../../judging/verdict/result-of.ts';
import { timeLimitOf } from '../background-work.ts';
import { caseResult } from '../case-result.ts';
import type { Test } from '../parameters.ts';
import type { Execution } from './case-run.ts';
import type { ClusterHost } from './cluster-host.ts';
import type { CutOff } from './cut-off.ts';
import { DataCheck } from './data-check.ts';
import { type Executed, execute } from './execute.ts';
import { Recorder } from './recording/recorder.ts';
import { firstUnansweredApi } from './request-kinds.ts';
import { isOverdue } from './results/overdue-states.ts';
import type { RunContext } from './run-context.ts';
import { type StepAttempt, StepSequence } from './step-sequence.ts';
import { judgeExecution } from './unusable-answers.ts';
import { countedIn, noWork } from './work.ts';

/** A test, with what the scheduler has decided about its next attempt. */
export interface PlannedTest extends Test {
  /** Its topics stay on the cluster, and are read again after a restart that follows all tests there. */
  readonly keepsData?: boolean;
  /** It begins only when the tests before it have ended or only wait. */
  readonly followsOthers?: true;
  /** It waits in full even for a state whose wait has timed out in another test. */
  readonly needsFullWaits?: boolean;
  /** The round at which a sequence of faults goes on, after it has lost its cluster. */
  readonly firstRound?: number | undefined;
  /** It is a situation that uses the filled topics of the situation before it (`step-sequence.ts`). */
  readonly isStep?: boolean;
}

/** What an attempt shares with other tests: the processors, or the faults on its cluster. */
export interface Sharing {
  /** Wraps the subject, to notice when the test only waits, or to hold back its faults for the others. */
  wrap(subject: Subject): Subject;
  /** Whether the test has waited so long that another one has begun in its place. */
  readonly hasWaited?: boolean;
  readonly hasSharedFault?: boolean;
  /** Waits for the tests with which it shares its faults. */
  readonly awaitOthers?: () => Promise<void>;
}

/** An attempt that is about to begin. `given` is added to the session that its case sees. */
export interface AttemptRequest {
  readonly run: RunContext;
  readonly host: ClusterHost;
  readonly test: PlannedTest;
  readonly sharing: Sharing;
  readonly given?: Pick<Session, 'existingTopic' | 'overdue'>;
}

/** An attempt, with all that the scheduler needs to decide whether the test runs again, and where. */
export interface FinishedAttempt extends PlannedTest, Suspected {
  /** The result by the checks of the case itself. `result` also has the check of acknowledged data. */
  readonly own: CaseResult;
  readonly hasWaited: boolean;
  /** It has ended early after a fault, which may therefore still last. */
  readonly leavesFault: boolean;
  /** The check of its data, if it has kept its topics. */
  readonly kept: DataCheck | undefined;
  /** The round of faults with which a new cluster can go on, after a crash or an unusable cluster. */
  readonly nextRound: number | undefined;
}

/** Runs one attempt, and adds it to the results of the run. It throws once the run has been cut off. */
export async function runAttempt(request: AttemptRequest): Promise<FinishedAttempt> {
  const { run, host, test, sharing } = request;
  const { definition, axis } = test;

  return await run.underWay.run(async (cutOff) => {
    // 1. Number the attempt, so that a retry gets other topic names.
    const attempt = begin(request, cutOff);

    const runCase = async (): Promise<Observations> => {
      // 2. Put a recorder and a journal of acknowledged data between the case and the cluster.
      const observers = observe(attempt);
      const { data, step } = observers;

      // 3. Run the code of the case within its time limit. If it goes wrong, `execute` asks the cluster
      // whether a node is down or a precondition of the case was unmet. At the end it deletes the topics.
      const executed = await execute({
        ...executionOf(attempt, observers),
        // Before that, read the acknowledged data back if there was a fault or a sign of a loss.
        afterCase: async (trace, topics, unmetSettings) => {
          await data.afterCase(trace, topics, unmetSettings);
          step?.end(data.observed.journal, data.isSound(trace), topics);
        },
      });
      return await withLossesAndExits(attempt, observers, executed);
    };
    // Broker settings that the case has changed are restored as soon as no other test runs there.
    const seen = await host.settings.during(runCase, (each) => isClusterIntact(attempt, each));

    // 4. Note what the attempt has left on its cluster, because the next tests there depend on it.
    noteEffects(attempt, seen);

    // A broker may be unable to create topics. The attempt then starts again with a topic of the user.
    const existingTopic = topicInPlaceOfRefused(attempt, seen.executed.trace.ending);
    if (existingTopic)
      return await runAttempt({ run, host, test: { definition, axis }, sharing, given: { existingTopic } });

    // 5. Have the trace judged, and store the requests and responses that show a failure.
    const { claims, seed, openReference } = run.options;
    run.results.overdue.noteAttempt(attempt.name, definition, seen.executed.waits ?? []);
    const judgement = await judgeExecution({ definition, axis, claims, seed }, seen.executed, openReference);
    const own = ownResultOf(attempt, seen, judgement);

    // 6. Add the check of the data, and hand the result to the run. The scheduler decides about a retry.
    return finish(attempt, seen, own);
  });
}

// ── 1. The attempt begins ──

interface Attempt extends Required<AttemptRequest> {
  /** The name of the test, such as `produce/acks[version=9]`. */
  readonly name: string;
  /** It counts from 1. */
  readonly number: number;
  readonly cutOff: CutOff;
  /** When it began, by `performance.now()`, and in milliseconds since the run began. */
  readonly beganMs: number;
  readonly startedAt: number;
}

/** Numbers the attempt, and tells the listener. A new start with a topic of the user keeps its number. */
function begin({ given = {}, ...request }: AttemptRequest, cutOff: CutOff): Attempt {
  const { options, results, attemptCounts } = request.run;
  const { definition, axis } = request.test;
  const name = caseName(definition.id, axis);
  const number = (attemptCounts.get(name) ?? results.attemptCount(name)) + (given.existingTopic ? 0 : 1);

  attemptCounts.set(name, number);
  options.listener.started(definition, axis);
  results.noteBegun(definition.id, name);
  return {
    ...request,
    given,
    name,
    number,
    cutOff,
    beganMs: performance.now(),
    startedAt: results.elapsedMs,
  };
}

// ── 2. The runner observes the case ──

interface Observers extends Pick<Execution, 'prefix' | 'tidy'> {
  /** Keeps every call to the subject with its answer, so that `ktck recheck` can replay the attempt. */
  readonly recorder: Recorder;
  readonly data: DataCheck;
  /** Reports the waits of the case that last longer than a failover. */
  readonly waitWatcher: WaitWatcher;
  readonly step: StepAttempt | undefined;
  readonly openEnded: OpenEnded;
}

function observe(attempt: Attempt): Observers {
  const { run, host, test, sharing, given, name, number, cutOff } = attempt;
  const { options, results } = run;
  // The topics of earlier attempts may still exist.
  const prefix = number === 1 ? run.prefix : `${run.prefix}${number}-`;
  const naming = { prefix, tidy: host.keepsTopics };

  const work = results.workOfTests.getOrInsertComputed(name, noWork);
  const subject = countedIn(work, sharing.wrap(host.subject));
  const recorder = new Recorder({ ...host.session, subject, answered: [...host.answered], ...given }, naming);
  const waitWatcher = results.lateWaits.watcherFor(test.definition, name, () => factsOfWait(data.observed));
  const step = isStep(test)
    ? run.stepSequences.getOrInsertComputed(host, () => new StepSequence(host, results.leftovers)).begin()
    : undefined;

  const { awaitOthers } = sharing;
  const data: DataCheck = new DataCheck(host, test, {
    earlier: step?.earlier,
    waitWatcher,
    options,
    prefix,
    cutOff,
    // The final read repairs the faults, and must not wait for the tests that have shared them.
    subject: awaitOthers ? countedIn(work, host.subject) : subject,
    awaitOthers,
  });
  return { ...naming, recorder, data, waitWatcher, step, openEnded: openEndedOf(attempt, data, waitWatcher) };
}

/** Whether the test runs as a step. The form of a situation for a single node never does. */
const isStep = (test: PlannedTest): boolean => test.isStep === true && (test.definition.nodes ?? 1) > 1;

/** The rounds of faults leave the rest of a budget for the last repair and the final read. */
const shareOfRounds = 0.95;

/** Tells a case that injects one fault after another how long it may go on, and whether data was lost. */
function openEndedOf({ run, test, number }: Attempt, data: DataCheck, { noteLate }: WaitWatcher): OpenEnded {
  const { options } = run;
  const { definition, firstRound = 1 } = test;
  const leastRounds = options.leastRounds?.[definition.id];

  // A retry with little time left would pass, so it has no time limit.
  const isRetry = number > 1 && firstRound === 1;
  const runEndMs = (isRetry ? undefined : options.endMs) ?? Infinity;
  const hasBudget = run.hasOnlyRounds && runEndMs < Infinity;
  const endMs = performance.now() + shareOfRounds * (runEndMs - performance.now());

  return {
    firstRound,
    runLeftMs: () => runEndMs - performance.now(),
    leftMs: hasBudget ? () => endMs - performance.now() : undefined,
    mayBeWhole: () => isRetry || performance.now() < (options.wholeUntilMs ?? Infinity),
    leastRounds,
    mostRounds: options.scope === 'quick' ? leastRounds : undefined,
    findings: data.pollViolations,
    mustEnd: (hasWrongData) => options.failFast && (hasWrongData || data.isAnnounced),
    announce: () => data.announce({ observations: [], counters: {} }),
    noteLate,
  };
}

// ── 3. The case runs ──

interface Observations extends Observers {
  readonly executed: Executed;
  readonly nextRound: number | undefined;
}

/** Returns the input of `execute`, and notes on the host that the case begins. */
function executionOf(
  { run, host, test: { definition, axis }, cutOff }: Attempt,
  observers: Observers,
): Execution {
  const { seed, claims, debugging, timeoutScale } = run.options;
  const { recorder, data, step, openEnded, prefix, tidy, waitWatcher } = observers;
  const { journal } = data.observed;
  const added = definition.isOpenEnded ? { openEnded } : step && { step: step.context };
  const runWithAdded: CaseDefinition['run'] = (context) => definition.run({ ...context, ...added });

  host.exitCauses.noteBegun(definition, journal);
  return {
    definition: added ? { ...definition, run: runWithAdded } : definition,
    axis,
    session: { ...recorder.session, journal },
    seed,
    claims,
    prefix,
    tidy,
    loss: () => host.loss ?? host.exits.whileCaseRuns(),
    exitAfterSteps: () => host.exits.afterSteps(),
    cutOff,
    waitWatcher,
    onViolation: data.noteViolation,
    debugging: debugging?.(host.subject),
    limitMs: timeLimitOf(definition, host.subject, timeoutScale),
  };
}

/**
 * Corrects the trace by what the final read has shown. Checks that have only failed because records were lost
 * no longer count, and a node that has ended by itself becomes the ending of the case.
 */
async function withLossesAndExits(
  { run, host, cutOff }: Attempt,
  observers: Observers,
  executed: Executed,
): Promise<Observations> {
  const { data, openEnded } = observers;
  const scenarios = [
    ...(executed.scenarios ?? []),
    ...(data.hasViolations && openEnded.scenario ? [openEnded.scenario] : []),
  ];
  // An attempt that is cut off and has seen nothing gets no result, and so no later exit either.
  if (cutOff.isDue && run.stop.isTimeUp) await host.subject.exits?.settle();

  const violations = data.hasViolations ? data.data.acknowledged.violations : [];
  const seen = withoutConclusionsAfterLoss(executed.trace, data.observed.journal, violations);
  const trace = withExit(seen, host.exits.afterFinalRead());
  const isClusterLost = trace.ending?.kind === 'gone' || openEnded.needsNewCluster;
  const nextRound = isClusterLost ? openEnded.nextRound : undefined;
  return { ...observers, executed: { ...executed, trace, scenarios }, nextRound };
}

/**
 * Whether settings can be restored now. Otherwise the host does it at the end, after it has started the
 * nodes.
 */
const isClusterIntact = ({ host, cutOff }: Attempt, { executed }: Observations): boolean =>
  !cutOff.isDue && executed.trace.ending?.kind !== 'gone' && lastingFaults(host.watch.calls).length === 0;

// ── 4. The attempt has ended ──

/**
 * Notes a lost cluster, the answered kinds of requests, the remaining topics and the faults. It throws if the
 * run has ended and the attempt has seen nothing, because there is no time to collect its evidence.
 */
function noteEffects(
  { run, host, test: { definition, axis } }: Attempt,
  { executed, data }: Observations,
): void {
  const { trace, frames, leftovers } = executed;
  if (trace.ending?.kind === 'gone' && !definition.destructive) host.loss ??= trace.ending;
  if (host.session.hasServed) for (const kind of answeredKinds(frames)) host.answered.add(kind);
  for (const topic of leftovers) run.results.leftovers.add(topic);
  run.results.controlCalls.add(host.watch.calls);
  host.leftovers += leftovers.length;

  run.options.listener.ended?.(definition, axis);
  if (!data.hasViolations && data.data.isAvailable && !hasSeenAnything(trace)) run.underWay.throwIfEnded();
}

/** Takes one of the user's topics, if the case has ended because the subject did not create one. */
function topicInPlaceOfRefused({ run, name, given }: Attempt, ending?: Ending): Session['existingTopic'] {
  const inPlaceOf = ending && 'refusedTopic' in ending ? ending.refusedTopic : undefined;
  if (given.existingTopic || inPlaceOf === undefined) return undefined;
  const topic = run.takeExistingTopic(name);
  return topic === undefined ? undefined : { name: topic, inPlaceOf };
}

// ── 5. The attempt is judged ──

/** Stores the evidence, and builds the result by the checks of the case itself. */
function ownResultOf(attempt: Attempt, seen: Observations, judgement: Judgement): CaseResult {
  const { run, host, test, number, startedAt } = attempt;
  const { definition, axis, firstRound } = test;
  const { executed, recorder, data } = seen;
  const { frames, trace } = executed;

  // Rounds of faults depend on timing, and a step on the steps before it, so neither can be replayed.
  const replayable = !definition.isOpenEnded && !isStep(test) && { recorder };
  const evidence = run.options.listener.keepEvidence({
    executed,
    judgement,
    ...replayable,
    observed: data.observed,
  });
  const timing = { startedAt, durationMs: run.results.elapsedMs - startedAt, attempt: number };
  const facts = { ...run.options, recognisedAs: recorder.session.recognisedAs };
  const judged = caseResult({
    definition,
    axis,
    judgement,
    evidence,
    timing,
    counters: trace.counters,
    run: facts,
  });

  // The last requests before a crash or an outage are the best hint at its cause.
  const before = run.lastRequests.note(host.session, definition.id, frames).join(', ') || 'none';
  const api = judged.verdict === 'crash' && !trace.isAfterFault && firstUnansweredApi(frames);
  const excusedEvents = [...host.exitCauses.takeExcused(), ...excusedAnswers(judged, data.disturbance)];
  return {
    ...judged,
    ...(excusedEvents.length > 0 && { excusedEvents }),
    ...(api && judged.ending && { ending: { ...judged.ending, api } }),
    ...(isOutage(judged) && { reason: `${judged.reason}; the last requests that it answered: ${before}` }),
    ...(firstRound !== undefined && { firstRound }),
    ...(isStep(test) && ({ isStep: true, isShortened: true } as const)),
  };
}

/** Lists the answers that do not count, because an election or a stall lets correct answers disagree. */
const excusedAnswers = ({ gaps = [] }: CaseResult, disturbance: string | undefined): ExcusedEvent[] =>
  disturbance ? gaps.filter(isUndecided).map(({ text }) => ({ event: text, cause: disturbance })) : [];

// ── 6. The run gets the result ──

/** Adds the attempt to the results of the run, and returns what the scheduler needs to know about it. */
function finish(attempt: Attempt, seen: Observations, own: CaseResult): FinishedAttempt {
  const { run, host, test, sharing, given, name, cutOff } = attempt;
  const { options, results } = run;
  const { definition, axis, firstRound, keepsData = false } = test;
  const { executed, data, nextRound } = seen;
  const { ending, isAfterFault } = executed.trace;
  const { hasSharedFault = false, hasWaited = false } = sharing;
  const facts = { own, data: data.facts(), disturbance: data.disturbance, hasSharedFault };
  const result = resultOfAttempt(facts);

  // A signal that interrupts the run may also have reached the broker, so only wrong data counts then.
  if (!cutOff.isDue || run.stop.isTimeUp || result.checks.some(showsWrongData)) {
    const awaited = ending ? executed.awaited : 'the final read';
    const isLate = results.lateWaits.open.some((wait) => wait.test === name);
    results.add(own, {
      ...facts,
      cutOff: cutOff.isDue && data.isCutOff ? { awaited, isLate } : undefined,
      trouble: options.troubleBetween?.(attempt.beganMs, performance.now()),
      mayDiffer: host.subject.clock === 'real' && !isOverdue(result, given.overdue ?? {}),
      isListed: options.isListed?.(result) ?? false,
    });
    const { journal, session } = data.observed;
    results.laterExits.noteAttempt(host, { definition, own, observed: { journal, session } });
    if (own.verdict === 'crash') host.exits.noteReported();
  }
  if (!cutOff.isDue) results.noteEnded(name);

  return {
    definition,
    axis,
    keepsData,
    firstRound,
    own,
    result,
    hasWaited,
    askedNewKind: run.requestKinds.note(executed.frames),
    leavesFault: ending !== undefined && isAfterFault === true,
    needsFullWaits: executed.needsFullWaits ?? false,
    kept: data.isKept ? data : undefined,
    nextRound,
  };
}
