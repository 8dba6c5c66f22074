/**
 * A case checks only its own requirements, and could overlook that the broker has lost a record. So every
 * attempt keeps a journal of the records and offsets that the broker has acknowledged. This file decides when
 * they are read back, and turns the verdict of judging/acknowledged/check-data.ts into facts for the
 * attempt's result.
 *
 * A test with faults may run for minutes, so a failure that is already certain is announced before its end.
 */
import { ofAcknowledgedData } from '../../../spec/requirements/ack.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import type { CaseDefinition, CaseFacts } from '../../case.ts';
import { consequenceOfObservation, isAboutData } from '../../driver/checks/consequences.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { Gap } from '../../driver/gaps.ts';
import { addressOfKnownBugs, derivationOf } from '../../driver/subject/apache-release.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { WaitWatcher } from '../../driver/waits.ts';
import type { AcknowledgedData } from '../../judging/acknowledged/acknowledged-data.ts';
import { CaseData } from '../../judging/acknowledged/case-data.ts';
import { readAfterFaults, readWithoutFault } from '../../judging/acknowledged/check-data.ts';
import { type DataVerdict, dataVerdict } from '../../judging/acknowledged/data-verdict.ts';
import {
  faultKinds,
  faultWithoutEffect,
  incompleteFaults,
  kindOf,
} from '../../judging/acknowledged/state/faults.ts';
import { FrameArchive } from '../../judging/acknowledged/state/frame-archive.ts';
import { Journal } from '../../judging/acknowledged/state/journal.ts';
import { journalToBytes } from '../../judging/acknowledged/stored-journal.ts';
import { failedChecks, hasFailed } from '../../judging/attempts.ts';
import { isEnforced } from '../../judging/claims.ts';
import { heldNames, isViolation, showsWrongData } from '../../judging/diagnosis/checks.ts';
import type { CheckResult } from '../../judging/result.ts';
import { untilEnded } from '../../judging/timeline/node-output.ts';
import { judge, type Trace } from '../../judging/verdict/attempt.ts';
import { asDataChecks, type DataFacts, withData } from '../../judging/verdict/data-checks.ts';
import { classifyResponse, silences } from '../../judging/verdict/retry-rule.ts';
import { caseResult, checkWithoutSecrets } from '../case-result.ts';
import type { Test } from '../parameters.ts';
import { type Execution, topicStemOf } from './case-run.ts';
import type { ClusterHost } from './cluster-host.ts';
import type { CutOff } from './cut-off.ts';
import type { JudgedRun, RunOptions } from './run-options.ts';
import type { EarlierStep } from './step-sequence.ts';

/** A failure waits so long for the final read, which tells whether records are lost or have only moved. */
const slowReadMs = 1_000;

/** Describes an omitted part of the data check. It names no requirement, because no check was made. */
const gapOfChecker = (text: string): Gap => ({ cause: 'not-occurred', text, requirements: [] });

type Attempted = Test & { readonly keepsData?: boolean };

interface Surroundings {
  readonly options: RunOptions;
  readonly prefix: string;
  /** The subject through which the data is read. */
  readonly subject: Subject;
  /** Waits for the tests with which it shares its faults. */
  readonly awaitOthers: (() => Promise<void>) | undefined;
  readonly cutOff: CutOff;
  readonly waitWatcher: WaitWatcher;
  /** The topics and the journal of the test before, if this one reuses them (step-sequence.ts). */
  readonly earlier?: EarlierStep | undefined;
}

export class DataCheck {
  readonly observed: JudgedRun['observed'] & { readonly session: Session };
  readonly data: CaseData;
  /** The topics of the attempt stay, to be read after the restart that follows all tests on the cluster. */
  isKept = false;
  /** An election or a stall that the case had not caused. The runner looks for one only after a failure. */
  disturbance: string | undefined;
  /** The run has ended before the case or its final read. */
  isCutOff = true;
  /** The listener has been told that the attempt fails. */
  isAnnounced = false;
  readonly #attempted: Attempted;
  readonly #surroundings: Surroundings;
  #whyOff: string | undefined;
  #wasRead = false;
  #announcement: NodeJS.Timeout | undefined;
  #wrongAnswers = 0;
  #isConcluded = false;
  #storedJournal: Uint8Array | undefined;
  #verdict: DataVerdict = { outcome: 'kept', observations: [] };

  /** Starts the journal of the attempt, and a checker that judges only the topics of this case. */
  constructor({ watch, session }: ClusterHost, attempted: Attempted, surroundings: Surroundings) {
    const { definition, axis } = attempted;
    const { prefix, subject, earlier } = surroundings;
    const journal = earlier?.journal ?? new Journal(watch, session);
    earlier?.journal.beginStep();
    // An open-ended case runs rounds of faults, and asks for old records. So bursts of writes must not
    // displace these from the journal.
    if (definition.isOpenEnded) journal.scopes().topics.mostOffsets = Number.POSITIVE_INFINITY;
    if (definition.isOpenEnded) journal.archive = new FrameArchive();

    const stem = topicStemOf(definition, axis);
    // A case that starts again with other topics adds `b-` to its prefix.
    const isOwn = (topic: string): boolean =>
      topic
        .split(prefix)[1]
        ?.replace(/^(b-)+/, '')
        .startsWith(stem) ?? false;
    const isJudged = (topic: string): boolean => isOwn(topic) || (earlier?.topics.includes(topic) ?? false);
    // An announcement stores no journal, which would be outdated by the next round.
    const storedJournal = (): Uint8Array | undefined => {
      if (this.#isConcluded) this.#storedJournal ??= journalToBytes({ journal, session, isJudged });
      return this.#storedJournal;
    };
    this.observed = { journal, session, storedJournal };

    const demands = {
      isJudged,
      statedLoss: definition.mayLoseData,
      runsRounds: definition.isOpenEnded === true,
    };
    this.data = new CaseData(
      { ...session, subject },
      journal,
      demands,
      (number) => `${prefix}control-${number}-${stem}`,
    );
    if (subject.clock === 'real') this.data.watcher = surroundings.waitWatcher;
    this.#attempted = attempted;
    this.#surroundings = surroundings;
  }

  /**
   * Checks the data when the case has ended: it reads it back after a fault or a sign of a loss, and takes
   * the verdict. Topics that stay for the restart of the cluster are removed from `names`.
   */
  readonly afterCase: NonNullable<Execution['afterCase']> = async (trace, names, unmet) => {
    const { data } = this;
    const { ending, isAfterFault } = trace;
    const { awaitOthers, cutOff, options } = this.#surroundings;
    clearTimeout(this.#announcement);
    const crash = ending?.kind === 'gone' && ending.how === 'crash' ? ending : undefined;
    const crashed = crash?.node;
    if (crashed !== undefined && crash?.exit === undefined)
      await untilEnded(this.observed.session.subject, crashed);
    data.permitRemovalsWithout(unmet.map(({ name }) => name));

    const failed = trace.observations.filter(
      ({ passed, requirement }) => !passed && isEnforced(requirements[requirement], options.claims),
    );
    await this.#findDisturbance(trace, failed);
    if (cutOff.isDue) return await this.conclude();

    const hadFault = isAfterFault && data.journal.ownCalls.length > 0;
    // On a running cluster the user causes the faults of a soak.
    const isRead =
      hadFault || this.#attempted.definition.isOpenEnded === true || this.#mayHideLoss(trace, failed);
    if (isRead) {
      const timer = setTimeout(() => this.announce(trace), slowReadMs);
      // The tests that share its faults may still need them.
      if (awaitOthers) await Promise.race([awaitOthers(), cutOff.due]);
      if (!cutOff.isDue) await Promise.race([this.#read(crashed), cutOff.due]);
      clearTimeout(timer);
      for (const name of data.controlTopics) names.add(name);
    }
    this.isCutOff = cutOff.isDue;

    const mayKeep = this.#attempted.keepsData && !hadFault && ending?.kind !== 'gone' && data.isAvailable;
    if (mayKeep && isWorthKeeping(data.acknowledged)) {
      this.isKept = true;
      for (const name of names) data.names.add(name);
      names.clear();
    }
    if (isRead || this.isKept || data.journal.hasWritten) await this.conclude();
  };

  /** Announces a failed check at once in the rounds of faults, and otherwise unless the case soon ends. */
  readonly noteViolation = (trace: Trace): void => {
    const { isOpenEnded, destructive } = this.#attempted.definition;
    clearTimeout(this.#announcement);
    if (isOpenEnded) this.announce(trace);
    else if (destructive && trace.isAfterFault && this.#surroundings.subject.clock === 'real')
      this.#announcement = setTimeout(() => this.announce(trace), slowReadMs).unref();
  };

  /**
   * Tells the listener about wrong data that no retry can clear, before the attempt has its result; after a
   * fault, about any certain failure. It renews the verdict on the data, stores the evidence and
   * sets `isAnnounced`. In a simulation it does nothing.
   */
  readonly announce = (trace: Trace): void => {
    const { definition, axis } = this.#attempted;
    const { options, subject } = this.#surroundings;
    if (subject.clock !== 'real') return;

    this.#verdict = dataVerdict(this.data);
    // Only the end of the attempt shows what has stopped the case, and which checks it has left out.
    const { ending: _ending, error: _error, ...seen } = trace;
    const judgement = judge(definition, { ...seen, unchecked: definition.checks }, options.claims);
    // A test with faults may go on for minutes, so it announces any failure that no retry clears.
    const isOwnFailure = ({ followUpOf, unsettledError }: CheckResult): boolean =>
      trace.isAfterFault === true && !followUpOf && !unsettledError;
    const failed = failedChecks(judgement).filter((check) => definition.isOpenEnded || isOwnFailure(check));
    const urgent = [...failed, ...judgement.checks.filter(showsWrongData)];
    const isCertain = urgent.some((check) => classifyResponse(check) === 'wrong');
    if (!isCertain && !this.hasViolations) return;

    const executed = { trace: seen, frames: [] };
    const evidence = options.listener.keepEvidence({ executed, judgement, observed: this.observed });
    const run = { ...options, recognisedAs: this.observed.session.recognisedAs };
    const own = caseResult({ definition, axis, judgement, evidence, run });
    const result = withData(own, this.facts());
    if (!hasFailed(result) || result.knownFault) return;

    this.isAnnounced = true;
    options.listener.failing?.(result);
  };

  /** Returns the number of violations of acknowledged data, and announces each new kind of wrong answer. */
  readonly pollViolations = (): number => {
    const { violations, answers } = this.data.acknowledged;
    const wrong = answers?.().filter(({ passed }) => !passed).length ?? 0;
    if (wrong > this.#wrongAnswers) this.announce({ observations: [], counters: {} });
    this.#wrongAnswers = wrong;
    return violations.length;
  };

  /** Reads the data back, after ending the faults if there were any. */
  async #read(crashed: number | undefined): Promise<void> {
    const { data } = this;
    await (data.journal.ownCalls.length > 0 ? readAfterFaults(data, crashed) : readWithoutFault(data));
    this.#wasRead = true;
  }

  /**
   * After a failure on a real clock, asks the brokers for their roles, and sets `disturbance` if an election
   * or a stall shows.
   */
  async #findDisturbance(trace: Trace, failed: readonly Observation[]): Promise<void> {
    const { data } = this;
    // A wrong response below the case becomes a gap, or a failure if the case ends without a verdict.
    const wentWrong =
      trace.ending?.kind === 'unexpected' ||
      trace.wrongResponses?.some(
        ({ needsFailure }) => !needsFailure || trace.ending?.kind === 'inconclusive',
      ) ||
      failed.some(({ excusedBy }) => !excusedBy);
    // In a simulation no node stalls unless a case wants it.
    if (!wentWrong || trace.ending?.kind === 'gone' || this.observed.session.subject.clock !== 'real') return;
    await Promise.race([data.askForRoles(), this.#surroundings.cutOff.due]);
    const signs = data.disturbances;
    this.disturbance = (signs.find(({ kind }) => kind === 'move') ?? signs[0])?.text;
  }

  /**
   * Whether the data must be read although no fault was injected: after a change of leader, a failed check
   * about data, or a failure that may not count.
   */
  #mayHideLoss({ ending, earlierEndings = [] }: Trace, failed: readonly Observation[]): boolean {
    const { data } = this;
    if (ending?.kind === 'gone' || !data.journal.hasWritten) return false;
    const hasEnded =
      ending?.kind === 'unexpected'
        ? silences.includes(ending.diagnosis) || isAboutData(ending.consequence)
        : ending?.kind === 'inconclusive' || earlierEndings.length > 0;
    const mayNotCount = (each: Observation): boolean =>
      each.excusedBy !== undefined || isAboutData(consequenceOfObservation(each));
    return (
      hasEnded ||
      this.disturbance !== undefined ||
      failed.some(mayNotCount) ||
      data.hasMoved ||
      data.acknowledged.violations.length > 0
    );
  }

  /** Whether the attempt has violated no MUST, and all its data was there at the end. */
  isSound({ observations }: Trace): boolean {
    const { claims } = this.#surroundings.options;
    const isViolated = observations.some(
      ({ passed, requirement: id }) =>
        !passed && requirements[id].level === 'MUST' && isEnforced(requirements[id], claims),
    );
    return !isViolated && this.#verdict.outcome === 'kept' && !this.isCutOff;
  }

  /** Whether the last verdict on the data has found a violation. */
  get hasViolations(): boolean {
    return this.#verdict.outcome === 'violated';
  }

  /**
   * Takes the verdict on the data so far, and lets the user hold the cluster as the read has found it.
   * Unreadable data is no violation if the machine's disk was full.
   */
  async conclude(): Promise<void> {
    // A correct broker takes a log offline when the disk of the machine is full.
    const trouble = this.data.unreadable && this.#surroundings.options.troubleBetween?.(0, performance.now());
    if (trouble?.kind === 'disk') this.data.unreadable = undefined;

    this.#verdict = dataVerdict(this.data);
    this.#isConcluded = true;
    const { whyOff, hasExcusedCommits } = this.data.acknowledged;
    this.#whyOff = whyOff;
    if (hasExcusedCommits?.())
      this.data.leftOut.push(
        'the final read of some commits from before a wipe or power loss, because no other broker was seen to have them',
      );

    const debugging = this.#surroundings.options.debugging?.(this.observed.session.subject);
    await debugging?.isHeldAfter(this.#attempted, { observations: this.#verdict.observations, counters: {} });
  }

  /**
   * Returns the current verdict on the data as facts for the result, and stores the evidence of wrong or
   * unread data. The restart after the tests calls it again, with its own definition. If the topics are kept,
   * it also frees the frames of the journal.
   */
  facts(definition: CaseFacts & Pick<CaseDefinition, 'isOpenEnded'> = this.#attempted.definition): DataFacts {
    const { options } = this.#surroundings;
    const { claims, listener } = options;
    const { readBack, whyUnread = this.#verdict.reachedLimit, isAvailable, journal, leftOut } = this.data;
    const { outcome } = this.#verdict;
    // Acknowledged data counts under every profile.
    const observations = this.#verdict.observations.filter(
      ({ requirement: id }) =>
        ofAcknowledgedData.some((each) => each === id) || isEnforced(requirements[id], claims),
    );
    const profiles = [...claims.profiles, 'protocol' as const];
    const trace: Trace = { observations, counters: {} };
    // The rounds declare the requirements of their answers, besides those of the data.
    const declared = definition.isOpenEnded ? definition.checks : ofAcknowledgedData;
    const judgement = judge({ ...definition, checks: declared }, trace, { ...claims, profiles });
    const checks = asDataChecks(judgement.checks.map(checkWithoutSecrets));

    const isWrong = checks.some(isViolation);
    const judged: JudgedRun = {
      executed: { trace, frames: [] },
      judgement: { ...judgement, verdict: isWrong ? judgement.verdict : 'inconclusive' },
      observed: this.observed,
    };
    const evidence = isWrong || !isAvailable ? listener.keepEvidence(judged) : [];
    if (this.isKept) journal.dropFrames();

    const off = this.#whyOff === undefined ? [] : [`the check of acknowledged data: ${this.#whyOff}`];
    const { faults, withoutEffect } = faultKinds(journal.ownCalls);
    const idle = faultWithoutEffect(journal.ownCalls);
    const identifiable = { ...this.observed.session, subject: options.subject };
    return {
      isLogChecked:
        (this.#wasRead || !journal.hasWritten) &&
        outcome !== 'violated' &&
        off.length === 0 &&
        !this.data.hasSkippedRecords,
      hasAllRecords: off.length === 0 && (this.data.hasReadAll ?? !journal.hasWritten),
      checks,
      held: heldNames(observations, []),
      evidence,
      readBack,
      faults: [...faults, ...withoutEffect],
      shown: journal.shown,
      whyUnread: this.data.unreadable && isWrong ? undefined : whyUnread,
      gaps: [...off, ...leftOut, ...incompleteFaults(journal.ownCalls)].map(gapOfChecker),
      noEffect: idle && `the ${kindOf(idle)} removed nothing: ${idle.noEffect}`,
      knownAs: addressOfKnownBugs(identifiable),
      basis: derivationOf(identifiable)?.basis,
    };
  }
}

/** Whether the data has partitions, and is small enough to stay for the restart. */
export function isWorthKeeping({ topics, partitions }: AcknowledgedData): boolean {
  const count = topics.reduce((sum, { acknowledged }) => sum + acknowledged!.count, 0);
  return (
    count > 0 &&
    count <= thresholds.keptPartitions &&
    partitions.reduce((sum, { log }) => sum + log.sent.bytes, 0) <= thresholds.keptBytes
  );
}
