/** Runs one attempt of a case on a cluster, and gives the record all that is known about it. */
import type { CaseDefinition, OpenEnded } from '../../case.ts';
import type { Ending } from '../../driver/endings.ts';
import { isUndecided } from '../../driver/gaps.ts';
import { entryOf } from '../../driver/map-entries.ts';
import type { Session } from '../../driver/subject/session.ts';
import { answeredKinds } from '../../driver/subject/stalls.ts';
import { lastingFaults } from '../../judging/acknowledged/state/faults.ts';
import { showsWrongData } from '../../judging/diagnosis/checks.ts';
import type { CaseResult, ExcusedEvent } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { factsOfWait } from '../../judging/timeline/timeline.ts';
import { withoutConclusionsAfterLoss } from '../../judging/verdict/after-loss.ts';
import { isOutage, type Suspected, withExit } from '../../judging/verdict/crashes.ts';
import { type CutOffFacts, hasSeenAnything } from '../../judging/verdict/cut-off-attempt.ts';
import { resultOfAttempt } from '../../judging/verdict/result-of.ts';
import { timeLimitOf } from '../background-work.ts';
import { caseResult } from '../case-result.ts';
import type { ClusterHost } from '../execution/cluster-host.ts';
import type { AttemptsUnderWay, CutOff } from '../execution/cut-off.ts';
import { DataAttempt } from '../execution/data-attempt.ts';
import { type Executed, execute } from '../execution/execute.ts';
import { Recorder } from '../execution/recording/recorder.ts';
import { firstUnansweredApi, LastRequests, RequestKinds } from '../execution/request-kinds.ts';
import { isOverdue } from '../execution/results/overdue-states.ts';
import type { RunResults } from '../execution/results/run-results.ts';
import type { RunOptions } from '../execution/run-options.ts';
import { type StepAttempt, StepSequence } from '../execution/step-sequence.ts';
import { judgeExecution } from '../execution/unusable-answers.ts';
import { countedIn, noWork } from '../execution/work.ts';
import type { AxisValues } from '../parameters.ts';
import { Job, type Jobs } from './jobs.ts';
import type { Participant } from './shared-faults.ts';

/** One case with one combination of axis values. */
export interface Planned {
  readonly definition: CaseDefinition;
  readonly axis: AxisValues;
  /** Its topics stay for the restart of the cluster. */
  readonly isWorkload?: boolean;
  /** It begins only when the tests before it have ended or only wait; see jammed-cluster.ts. */
  readonly followsOthers?: true;
  /** See overdue-states.ts. */
  readonly needsFullWaits?: boolean;
  /** For rounds of faults that go on with a new cluster. */
  readonly firstRound?: number | undefined;
  /** It is played as a step of `faults/step-table.ts`, on the topics of the step before. */
  readonly isStep?: boolean;
}

export interface FinishedAttempt extends Planned, Suspected {
  /** By the checks of the case itself; `result` also has its acknowledged data. */
  readonly own: CaseResult;
  /** Whether it had passed on its job. */
  readonly hasWaited: boolean;
  /** It has ended early after a fault, with whatever verdict. */
  readonly leavesFault: boolean;
  /** Present if it has kept its topics. */
  readonly kept: DataAttempt | undefined;
  /** The round of faults with which a new cluster can go on, after a crash or an unusable cluster. */
  readonly nextRound: number | undefined;
}

interface Execution {
  readonly executed: Executed;
  readonly recorder: Recorder;
  readonly data: DataAttempt;
  readonly nextRound: number | undefined;
}

/** Objects that all cases of a run share. */
export interface RunParts {
  readonly options: RunOptions;
  readonly record: RunResults;
  /** Limits the cases that run at the same time, over all clusters. */
  readonly jobs: Jobs;
  readonly underWay: AttemptsUnderWay;
  /** The prefix of all topic names of this run. */
  readonly prefix: string;
  /** When an open-ended case that begins now must end, by `performance.now()`. */
  readonly endMsOf?: (definition: CaseDefinition) => number | undefined;
}

type Given = Pick<Session, 'existingTopic' | 'overdue'>;

interface Setting {
  readonly place: Job | Participant;
  readonly given: Given;
  readonly cutOff: CutOff;
}

export class CaseAttempts {
  readonly #parts: RunParts;
  readonly #kinds = new RequestKinds();
  readonly #lastRequests = new LastRequests();
  readonly #sequences = new Map<ClusterHost, StepSequence>();
  /** How often each case has run with its axis values. */
  readonly #attempts = new Map<string, number>();
  /** The user's topics that no case has used yet. */
  readonly #existingTopics: string[];
  /** By the name of a case, the last one that it got. */
  readonly #givenTopics = new Map<string, string>();

  constructor(parts: RunParts) {
    this.#parts = parts;
    this.#existingTopics = [...new Set(parts.options.existingTopics)];
  }

  /** Runs and records one attempt, which the end of the run can cut off. It throws once the run has ended. */
  async run(
    host: ClusterHost,
    planned: Planned,
    place: Job | Participant,
    given: Given = {},
  ): Promise<FinishedAttempt> {
    return await this.#parts.underWay.run((cutOff) => this.#attempt(host, planned, { place, given, cutOff }));
  }

  /** Ends the steps on this host, if there were any. After a cut-off their topics are left over. */
  async finishSteps(host: ClusterHost): Promise<void> {
    const sequence = this.#sequences.get(host);
    this.#sequences.delete(host);
    if (!this.#parts.record.isCutOff) await sequence?.finish();
  }

  /** Begins a step on the host, if the test is one. */
  #beginStep(host: ClusterHost, planned: Planned): StepAttempt | undefined {
    if (!isStep(planned)) return undefined;
    return entryOf(this.#sequences, host, () => new StepSequence(host, this.#parts.record.leftovers)).begin();
  }

  /**
   * Executes the case, judges it, stores its evidence and adds it to the record. If the subject has refused
   * to create a topic, it starts again with one of the user's. If the run has ended and the attempt has seen
   * nothing, it throws. After an interruption it records only an attempt with wrong data.
   */
  async #attempt(host: ClusterHost, planned: Planned, setting: Setting): Promise<FinishedAttempt> {
    const { definition, axis, firstRound } = planned;
    const { place, given, cutOff } = setting;
    const { options, record, underWay } = this.#parts;
    const { seed, claims, listener } = options;
    const name = caseName(definition.id, axis);
    const attempt = (this.#attempts.get(name) ?? record.attemptCount(name)) + (given.existingTopic ? 0 : 1);
    this.#attempts.set(name, attempt);
    listener.started(definition, axis);
    record.noteBegun(definition.id, name);

    const beganMs = performance.now();
    const startedAt = record.elapsedMs;
    const { executed, recorder, data, nextRound } = await host.settings.during(
      async () => await this.#execute(host, planned, setting, attempt),
      // Otherwise the end of the cluster restores them, after it has started the nodes.
      ({ executed }) =>
        !cutOff.isDue &&
        executed.trace.ending?.kind !== 'gone' &&
        lastingFaults(host.watch.calls).length === 0,
    );
    const { ending, counters, isAfterFault } = executed.trace;
    this.#noteEffects(host, definition, executed);
    listener.ended?.(definition, axis);

    // At the end of a run there is no time to collect evidence for attempts that have seen nothing.
    if (!data.hasFindings && data.data.isAvailable && !hasSeenAnything(executed.trace))
      underWay.throwIfEnded();
    const existingTopic = given.existingTopic ? undefined : this.#topicInPlaceOf(name, ending);
    if (existingTopic) return await this.run(host, { definition, axis }, place, { existingTopic });

    record.overdue.noteAttempt(name, definition, executed.waits ?? []);
    const judgement = await judgeExecution(
      { definition, axis, claims, seed },
      executed,
      options.openReference,
    );
    const evidence = listener.keepEvidence({
      executed,
      judgement,
      ...(!definition.isOpenEnded && !isStep(planned) && { recorder }),
      observed: data.observed,
    });
    const timing = { startedAt, durationMs: record.elapsedMs - startedAt, attempt };
    const judged = caseResult({
      definition,
      axis,
      judgement,
      evidence,
      timing,
      counters,
      run: { ...options, recognisedAs: recorder.session.recognisedAs },
    });

    const before = this.#lastRequests.note(host.session, definition.id, executed.frames).join(', ') || 'none';
    const api = judged.verdict === 'crash' && !isAfterFault && firstUnansweredApi(executed.frames);
    const excusedEvents = [...host.exitCauses.takeExcused(), ...excusedAnswers(judged, data.disturbance)];
    const own = {
      ...judged,
      ...(excusedEvents.length > 0 && { excusedEvents }),
      ...(api && judged.ending && { ending: { ...judged.ending, api } }),
      ...(isOutage(judged) && { reason: `${judged.reason}; the last requests that it answered: ${before}` }),
      ...(firstRound !== undefined && { firstRound }),
      ...(isStep(planned) && ({ isStep: true, isShortened: true } as const)),
    };
    const hasSharedFault = !(place instanceof Job) && place.hasMetFault;
    const facts = { own, data: data.facts(), disturbance: data.disturbance, hasSharedFault };
    const result = resultOfAttempt(facts);

    // A signal that interrupts the run may also have reached the broker.
    if (!cutOff.isDue || record.isTimeUp || result.checks.some(showsWrongData)) {
      record.add(own, {
        ...facts,
        cutOff: cutOff.isDue && data.isCutOff ? this.#cutOffFacts(name, executed) : undefined,
        trouble: options.troubleBetween?.(beganMs, performance.now()),
        mayDiffer: host.subject.clock === 'real' && !isOverdue(result, given.overdue ?? {}),
        isListed: options.isListed?.(result) ?? false,
      });
      const { journal, session } = data.observed;
      record.laterExits.noteAttempt(host, { definition, own, observed: { journal, session } });
      if (own.verdict === 'crash') host.exits.noteReported();
    }
    if (!cutOff.isDue) record.noteEnded(name);

    return {
      definition,
      axis,
      isWorkload: planned.isWorkload ?? false,
      own,
      result,
      askedNewKind: this.#kinds.note(executed.frames),
      hasWaited: place instanceof Job && place.wasPassedOn,
      leavesFault: ending !== undefined && isAfterFault === true,
      needsFullWaits: executed.needsFullWaits ?? false,
      kept: data.isKept ? data : undefined,
      firstRound,
      nextRound,
    };
  }

  /** Says what an attempt was waiting for when the run ended, and whether that wait was late. */
  #cutOffFacts(name: string, { trace, awaited }: Executed): CutOffFacts {
    return {
      awaited: trace.ending ? awaited : 'the final read',
      isLate: this.#parts.record.lateWaits.open.some(({ test }) => test === name),
    };
  }

  /**
   * Executes the case with a recorder and a checker of acknowledged data, and returns these with its
   * observations.
   */
  async #execute(
    host: ClusterHost,
    planned: Planned,
    { place, given, cutOff }: Setting,
    attempt: number,
  ): Promise<Execution> {
    const { definition, axis, firstRound = 1 } = planned;
    const { options } = this.#parts;
    // The topics of earlier attempts may still exist.
    const prefix = attempt === 1 ? this.#parts.prefix : `${this.#parts.prefix}${attempt}-`;
    const naming = { prefix, tidy: host.keepsTopics };
    const work = entryOf(this.#parts.record.workOfTests, caseName(definition.id, axis), noWork);
    const subject = countedIn(work, place instanceof Job ? place.watching(host.subject) : place.subject);
    const recorder = new Recorder(
      { ...host.session, subject, answered: [...host.answered], ...given },
      naming,
    );

    const waitWatcher = this.#parts.record.lateWaits.watcherFor(
      definition,
      caseName(definition.id, axis),
      () => factsOfWait(data.observed),
    );
    const step = this.#beginStep(host, planned);
    const data: DataAttempt = new DataAttempt(host, planned, {
      earlier: step?.earlier,
      waitWatcher,
      options,
      prefix,
      cutOff,
      subject: place instanceof Job ? subject : countedIn(work, host.subject),
      awaitOthers: place instanceof Job ? undefined : place.awaitEnd,
    });

    // A repetition with little time left would pass.
    const isRepetition = attempt > 1 && firstRound === 1;
    const endMs = isRepetition ? undefined : this.#parts.endMsOf?.(definition);
    const runEndMs = isRepetition ? undefined : options.endMs;
    const openEnded: OpenEnded = {
      firstRound,
      runLeftMs: () => (runEndMs ?? Infinity) - performance.now(),
      leftMs: endMs === undefined ? undefined : () => endMs - performance.now(),
      mayBeWhole: () => isRepetition || performance.now() < (options.wholeUntilMs ?? Infinity),
      leastRounds: options.leastRounds?.[definition.id],
      mostRounds: options.scope === 'quick' ? options.leastRounds?.[definition.id] : undefined,
      findings: data.pollFindings,
      mustEnd: (hasWrongData) => options.failFast && (hasWrongData || data.isAnnounced),
      announce: () => data.announce({ observations: [], counters: {} }),
      noteLate: waitWatcher.noteLate,
    };

    const added = definition.isOpenEnded ? { openEnded } : step && { step: step.context };
    const run: CaseDefinition['run'] = (context) => definition.run({ ...context, ...added });
    host.exitCauses.noteBegun(definition, data.observed.journal);
    const executed = await execute({
      definition: added ? { ...definition, run } : definition,
      axis,
      session: { ...recorder.session, journal: data.observed.journal },
      seed: options.seed,
      claims: options.claims,
      ...naming,
      loss: () => host.loss ?? host.exits.whileCaseRuns(),
      exitAfterSteps: () => host.exits.afterSteps(),
      cutOff,
      waitWatcher,
      onViolation: data.noteViolation,
      debugging: options.debugging?.(host.subject),
      afterCase: async (trace, names, unmet) => {
        await data.afterCase(trace, names, unmet);
        step?.end(data.observed.journal, data.isSound(trace), names);
      },
      limitMs: timeLimitOf(definition, host.subject, options.timeoutScale),
    });

    const scenarios = [
      ...(executed.scenarios ?? []),
      ...(data.hasFindings && openEnded.scenario ? [openEnded.scenario] : []),
    ];
    // An attempt that is cut off and has seen nothing gets no result, and so no later exit either.
    if (cutOff.isDue && this.#parts.record.isTimeUp) await host.subject.exits?.settle();
    const findings = data.hasFindings ? data.data.acknowledged.violations : [];
    const seen = withoutConclusionsAfterLoss(executed.trace, data.observed.journal, findings);
    const trace = withExit(seen, host.exits.afterFinalRead());
    const isClusterLost = trace.ending?.kind === 'gone' || openEnded.needsNewCluster;
    const nextRound = isClusterLost ? openEnded.nextRound : undefined;
    return { executed: { ...executed, trace, scenarios }, recorder, data, nextRound };
  }

  /**
   * Notes on the host and in the record what an attempt has left: a lost cluster, answered kinds of requests,
   * topics and faults.
   */
  #noteEffects(host: ClusterHost, definition: CaseDefinition, executed: Executed): void {
    const { ending } = executed.trace;
    if (ending?.kind === 'gone' && !definition.destructive) host.loss ??= ending;
    if (host.session.hasServed) for (const kind of answeredKinds(executed.frames)) host.answered.add(kind);
    for (const topic of executed.leftovers) this.#parts.record.leftovers.add(topic);
    this.#parts.record.controlCalls.add(host.watch.calls);
    host.leftovers += executed.leftovers.length;
  }

  /**
   * Takes one of the user's unused topics, if the case ended because the subject did not create one. If none
   * is left, a repetition gets its own again.
   */
  #topicInPlaceOf(caseName: string, ending: Ending | undefined): Session['existingTopic'] {
    if (ending === undefined || !('refusedTopic' in ending) || ending.refusedTopic === undefined)
      return undefined;
    const name = this.#existingTopics.shift() ?? this.#givenTopics.get(caseName);
    if (name === undefined) return undefined;
    this.#givenTopics.set(caseName, name);
    return { name, inPlaceOf: ending.refusedTopic };
  }
}

/** Lists the answers that do not count, because an election or a stall lets correct answers disagree. */
const excusedAnswers = ({ gaps = [] }: CaseResult, disturbance: string | undefined): ExcusedEvent[] =>
  disturbance ? gaps.filter(isUndecided).map(({ text }) => ({ event: text, cause: disturbance })) : [];

/** Whether the test is played as a step. The form of a situation for a single node never is. */
const isStep = (planned: Planned): boolean => planned.isStep === true && (planned.definition.nodes ?? 1) > 1;

/** Whether other cases may have used up a limit or a quota that the case needs. */
export const isCrowded = ({ verdict, ending }: CaseResult): boolean =>
  verdict === 'untestable' && (ending?.cause === 'throttled' || ending?.cause === 'topic-limit');

/** Returns the plan for another attempt of the same test, without the facts of the last one. */
export const again = ({ definition, axis, isWorkload = false, firstRound }: Planned): Planned => ({
  definition,
  axis,
  isWorkload,
  firstRound,
});

/**
 * Whether the cluster must be replaced after this attempt: it may have left a fault, or the broker was too
 * busy to accept a connection, and may stay so.
 */
export const spoilsCluster = ({ definition, result, leavesFault }: FinishedAttempt): boolean =>
  result.ending?.cause === 'machine' ||
  (definition.destructive === true && (leavesFault || mayHaveEndedEarly(result)));

/** Whether the verdict allows that the case has not reached its end, where it undoes its faults. */
const mayHaveEndedEarly = ({ verdict }: CaseResult): boolean =>
  ['fail', 'inconclusive', 'harness-fault', 'kit-fault'].includes(verdict);
