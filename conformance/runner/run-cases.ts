/**
 * Runs cases on one cluster, several at a time, and continues on a new cluster after a case has ended the subject.
 *
 * Shape   cases that ran beside a crash run again, one at a time: only the case that ended the subject is reported as `crash` or
 *         `timeout`. When the subject does not come back, its remaining cases are untestable, with the reason. A destructive case that
 *         failed may have left stopped nodes and cut links, so a new cluster follows that, too. A failure that only a deadline decided
 *         runs again after the other cases.
 */
import type { CaseDefinition } from '../case.ts';
import type { Ending } from '../driver/endings.ts';
import { tooManyTopics } from '../driver/operations.ts';
import type { Permits } from '../driver/permits.ts';
import { throttled } from '../driver/restrictions.ts';
import { type Session, stoppedServing } from '../driver/session.ts';
import { waitingMsOf } from './background-work.ts';
import { caseName, caseResult } from './case-result.ts';
import type { ClusterHost } from './cluster-host.ts';
import { DeadlineFailures } from './deadline-failures.ts';
import { execute } from './execute.ts';
import { Recorder } from './history/recorder.ts';
import { hasWaitedInVain, isOtherVersion, mostAtOnce } from './long-waits.ts';
import type { AxisValues } from './plan.ts';
import { RequestKinds } from './request-kinds.ts';
import type { CaseResult } from './result.ts';
import type { RunOptions } from './run-options.ts';
import type { RunRecord } from './run-record.ts';
import { judgeExecution } from './unusable-answers.ts';

const caseLimitMs = 180_000;

/** One case with one combination of axis values. */
export interface Planned {
  readonly definition: CaseDefinition;
  readonly axis: AxisValues;
  /** It has run beside other cases, which may have used up a limit or a quota. */
  readonly isAlone?: boolean;
}

/** A case during which the subject ended. */
interface Suspect extends Planned {
  readonly result: CaseResult;
  /** Whether it has an unanswered request of a kind that the subject had never answered. */
  readonly askedNewKind: boolean;
}

/** Cases that run again, one at a time, after the others of their cluster. */
interface Postponed {
  readonly crowded: Planned[];
  /** Only a deadline has failed them. */
  readonly late: Suspect[];
}

/** Objects that all cases of a run share. */
export interface RunParts {
  readonly options: RunOptions;
  readonly record: RunRecord;
  /** Limits the cases that run at the same time, over all clusters. */
  readonly permits: Permits;
  /** The prefix of all topic names of this run. */
  readonly prefix: string;
}

/** Runs cases and records their results. */
export class CaseRunner {
  readonly #parts: RunParts;
  readonly #kinds = new RequestKinds();
  readonly #deadlines = new DeadlineFailures();
  /** Those that no case has used yet. */
  readonly #existingTopics: string[];

  constructor(parts: RunParts) {
    this.#parts = parts;
    this.#existingTopics = [...new Set(parts.options.existingTopics)];
  }

  /** Runs the cases on this host, at most `width` at a time. */
  async runAll(host: ClusterHost, planned: readonly Planned[], width: number): Promise<void> {
    const queue = [...planned];
    const { crowded, late }: Postponed = { crowded: [], late: [] };
    let why: string | undefined;
    while (queue.length > 0 && why === undefined) {
      const suspects = await this.#runUntilGone(host, queue, width, { crowded, late });
      if (suspects.length === 0 && (queue.length === 0 || !this.#parts.record.mayGoOn())) break;
      why = suspects.length > 0 ? await this.#afterCrash(host, suspects) : await host.replace();
    }
    why = await this.#repeatLate(host, late, why);
    if (why !== undefined) this.#leaveOut(host, [...queue, ...crowded], why);
    else if (crowded.length > 0) await this.runAll(host, crowded, 1);
  }

  /** Records the cases, after a repetition where there is a cluster for it. Takes and returns the reason why there is none. */
  async #repeatLate(host: ClusterHost, late: readonly Suspect[], gone?: string): Promise<string | undefined> {
    const { record, permits, options } = this.#parts;
    let why = gone;
    for (const first of late) {
      const isDue = record.mayGoOn() && this.#deadlines.needsRepetition(first.result);
      if (isDue && first.definition.destructive) why ??= await host.replace();
      if (!isDue || why !== undefined) {
        record.keep(first.result);
        continue;
      }
      const { result } = await permits.use(async () => await this.#runOnce(host, first, 2));
      if (result.verdict === 'pass')
        options.listener.note(
          `${caseName(result.caseId, result.axes)} missed a deadline, and passed when it ran again.`,
        );
      record.keep(this.#deadlines.decide(first.result, result));
      if (isGone(result)) why = await host.replace();
    }
    return why;
  }

  /** Runs cases from the queue until it is empty, the cluster cannot be used any more or the run is stopped. Returns the cases that lost the subject. */
  async #runUntilGone(
    host: ClusterHost,
    queue: Planned[],
    width: number,
    { crowded, late }: Postponed,
  ): Promise<Suspect[]> {
    const { record, permits } = this.#parts;
    const suspects: Suspect[] = [];
    let isSpoiled = false;
    const hasNext = (): boolean =>
      queue.length > 0 && suspects.length === 0 && !isSpoiled && record.mayGoOn();
    const runAndKeep = async (planned: Planned): Promise<Suspect> => {
      const found = await this.#runOnce(host, planned, planned.isAlone ? 2 : 1);
      const mayRepeat = host.subject.clock === 'real' && !planned.isAlone;
      if (isGone(found.result)) suspects.push(found);
      else if (width > 1 && isCrowded(found.result)) crowded.push({ ...planned, isAlone: true });
      else if (mayRepeat && this.#deadlines.needsRepetition(found.result)) late.push(found);
      else record.keep(found.result);
      return found;
    };
    const worker = async (): Promise<void> => {
      while (hasNext()) {
        await permits.use(async () => {
          if (!hasNext()) return; // It may have changed during the wait for the permit.
          const found = await runAndKeep(queue.shift()!);
          if (hasWaitedInVain(found.definition, found.result, host.session))
            await Promise.all(this.#takeSiblings(found, queue).map(runAndKeep));
          isSpoiled ||= found.definition.destructive === true && mayHaveEndedEarly(found.result);
        });
      }
    };
    await Promise.all(Array.from({ length: Math.min(width, queue.length) }, worker));
    return suspects;
  }

  /** Takes the other values of a case that has waited in vain out of the queue, and returns those that can run at the same time. */
  #takeSiblings({ definition, axis }: Planned, queue: Planned[]): Planned[] {
    const isAlone = definition.destructive === true || definition.mayCrash === true;
    const siblings = queue
      .filter(
        (each) => each.definition === definition && (!isAlone || isOtherVersion(definition, axis, each.axis)),
      )
      .slice(0, this.#parts.record.mayGoOn() ? mostAtOnce : 0);
    for (const sibling of siblings) queue.splice(queue.indexOf(sibling), 1);
    if (!isAlone) return siblings;
    const reason = `${caseName(definition.id, axis)} ran into its deadline; select this version alone to run it`;
    for (const sibling of siblings)
      this.#parts.record.refuse(definition, sibling.axis, {
        verdict: 'untestable',
        cause: 'declined',
        reason,
      });
    return [];
  }

  /** Replaces the cluster and records the suspects; returns the reason if no new cluster could be started. */
  async #afterCrash(host: ClusterHost, suspects: readonly Suspect[]): Promise<string | undefined> {
    const { record } = this.#parts;
    const refused = await host.replace();
    // An earlier case may have caused an outage, so even a single suspect runs again.
    const isUnclear = suspects.length > 1 || isOutage(suspects[0]!.result);
    if (isUnclear && refused === undefined) return await this.#repeatAlone(host, suspects);
    const blamed = mostLikely(suspects);
    record.keep(suspects.length === 1 ? blamed.result : explained(blamed, suspects, 'cannot run again'));
    if (refused === undefined) return undefined;
    const why = `the subject ended during ${caseName(blamed.definition.id, blamed.axis)} and did not come back: ${refused}`;
    const others = suspects.filter((each) => each !== blamed);
    this.#leaveOut(host, others, why);
    return why;
  }

  /** Runs each suspect again alone, so that only the case that ended the subject is reported as `crash` or `timeout`. */
  async #repeatAlone(host: ClusterHost, suspects: readonly Suspect[]): Promise<string | undefined> {
    const { record, permits } = this.#parts;
    const results = new Map<Suspect, CaseResult>();
    let why: string | undefined;
    for (const suspect of suspects) {
      if (why !== undefined) break;
      const { result } = await permits.use(async () => await this.#runOnce(host, suspect, 2));
      results.set(suspect, result);
      if (isGone(result)) why = await host.replace();
    }
    if (![...results.values()].some(isGone)) {
      const blamed = mostLikely(suspects);
      const outcome = isOutage(blamed.result)
        ? 'did not stop a new cluster, so the cause may be an earlier request'
        : 'did not end it alone';
      results.set(blamed, explained(blamed, suspects, outcome));
    }
    for (const result of results.values()) record.keep(result);
    const rest = suspects.filter((suspect) => !results.has(suspect));
    if (why !== undefined) this.#leaveOut(host, rest, why);
    return why;
  }

  /** Records cases that cannot run because there is no cluster. */
  #leaveOut(host: ClusterHost, planned: readonly Planned[], why: string): void {
    const { record } = this.#parts;
    if (host.subject.capabilities.has('lifecycle')) {
      for (const definition of new Set(planned.map((each) => each.definition)))
        record.notStarted(definition, why);
      return;
    }
    record.noteGone(why);
    for (const { definition, axis } of planned) record.refuseAsGone(definition, axis, why);
  }

  async #runOnce(
    host: ClusterHost,
    { definition, axis }: Planned,
    attempt: number,
    existingTopic?: Session['existingTopic'],
  ): Promise<Suspect> {
    const { options, record, prefix } = this.#parts;
    const { seed, timeoutScale, claims, listener } = options;
    listener.started(definition, axis);
    const startedAt = record.elapsedMs;
    const naming = {
      // The topics of the first attempt may still exist.
      prefix: attempt === 1 ? prefix : `${prefix}${attempt}-`,
      tidy: host.subject.keepsTopics ?? !host.subject.capabilities.has('lifecycle'),
    };
    const recorder = new Recorder(existingTopic ? { ...host.session, existingTopic } : host.session, naming);
    const executed = await execute({
      definition,
      axis,
      session: recorder.session,
      seed,
      ...naming,
      limitMs: (caseLimitMs + waitingMsOf(definition, host.subject)) * Math.max(1, timeoutScale),
    });
    for (const name of executed.leftovers) record.leftovers.add(name);
    const instead = existingTopic ? undefined : this.#topicInPlaceOf(executed.trace.ending);
    if (instead) return await this.#runOnce(host, { definition, axis }, attempt, instead);
    const judgement = await judgeExecution(
      { definition, axis, claims, seed },
      executed,
      options.openReference,
    );
    const result = caseResult({
      definition,
      axis,
      judgement,
      evidence: listener.keepEvidence({ executed, judgement, recorder }),
      timing: { startedAt, durationMs: record.elapsedMs - startedAt, attempt },
      counters: executed.trace.counters,
      run: options,
    });
    return { definition, axis, result, askedNewKind: this.#kinds.note(executed.frames) };
  }

  /** One of the user's topics, if the case ended because the subject did not create one. */
  #topicInPlaceOf(ending: Ending | undefined): Session['existingTopic'] {
    if (ending === undefined || !('refusedTopic' in ending) || ending.refusedTopic === undefined)
      return undefined;
    const name = this.#existingTopics.shift();
    return name === undefined ? undefined : { name, inPlaceOf: ending.refusedTopic };
  }
}

const isCrowded = ({ verdict, reason = '' }: CaseResult): boolean =>
  verdict === 'untestable' && (reason.includes(tooManyTopics) || reason.startsWith(throttled));

const isGone = ({ verdict }: CaseResult): boolean => verdict === 'crash' || verdict === 'timeout';

const isOutage = ({ reason = '' }: CaseResult): boolean => reason.startsWith(stoppedServing);

/** At its end a case has undone what it did to the nodes. */
const mayHaveEndedEarly = ({ verdict }: CaseResult): boolean =>
  ['fail', 'inconclusive', 'harness-fault', 'kit-fault'].includes(verdict);

/** The most likely cause if repeating the cases does not show it: a case with an unanswered request of a new kind, else the first case. */
const mostLikely = (suspects: readonly Suspect[]): Suspect =>
  suspects.find(({ askedNewKind }) => askedNewKind) ?? suspects[0]!;

/** The result of the most likely case, with the names of the other cases that were running. */
function explained({ result }: Suspect, suspects: readonly Suspect[], outcome: string): CaseResult {
  const names = suspects.map((each) => caseName(each.definition.id, each.axis)).sort();
  const reason = `${result.reason ?? 'the subject is gone'}; these cases were running and ${outcome}: ${names.join(', ')}`;
  return { ...result, reason };
}
