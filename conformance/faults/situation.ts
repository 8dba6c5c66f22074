/**
 * The nodes and the workload during one situation or pair, and the questions that are asked meanwhile.
 *
 * Units   milliseconds.
 */

import { isDeepStrictEqual } from 'node:util';
import { splitClause, type WithClause } from '../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Capability } from '../driver/subject/capabilities.ts';
import type { Loss } from '../testkit/cluster/away-nodes.ts';
import type { Brokers } from '../testkit/cluster/brokers.ts';
import type { PartitionView } from '../testkit/cluster/durable-topics.ts';
import { askLeader, auditLog } from './questions/audit.ts';
import type { Derivation } from './questions/derived-answers.ts';
import type { WorkloadContext } from './workload/context.ts';
import type { KnownLog } from './workload/known-log.ts';
import { type ByLog, describe, type Logs, ledBy } from './workload/requests.ts';
import { needsIsr } from './workload/topics.ts';
import { isEmpty, type Workload } from './workload/workload.ts';
import { isUnanswered } from './workload/writers.ts';

/** A row of `situations.ts`. */
export interface SituationDefinition {
  readonly needs: readonly Exclude<Capability, 'wire'>[];
  readonly apis?: readonly string[];
  /** It keeps no broker away for long, so in a pair it happens while the first situation is held. */
  readonly isBrief?: boolean;
  /** Makes and holds the situation. The driver brings back the nodes that it leaves away. */
  inject(situation: Situation): Promise<unknown>;
}

/** When a question is asked. */
export interface Moments {
  /** Run at each leader, with the batches that it has just returned. */
  readonly atLeader?: readonly Derivation[];
  /**
   * Called at any time, also during a fault. No response is due, but each one must be true. It must not wait.
   */
  anyTime?(): Promise<void>;
  /** Called when at most one broker is away, and these partitions have leaders. */
  settled?(logs: Logs): Promise<void>;
  /** Called when all replicas are in sync again, and no transaction is open. */
  atEnd?(): Promise<void>;
  close?(): Promise<void>;
}

/** A row of `questions.ts`. */
export interface Question {
  readonly checks: readonly RequirementId[];
  /** It is not asked about a workload without replication. */
  readonly needsReplicas?: boolean;
  /** Prepares the question before the situation, and returns what to do at each moment. */
  open(situation: Situation): Promise<Moments> | Moments;
}

export interface SituationOptions {
  /** The broker that the situation is about. */
  readonly victim: number;
  /** A second broker, which leads partitions that the first one follows. */
  readonly other?: number;
  /** The time between the last requests and a fault. */
  readonly delayMs?: number;
  /** The number of transactions that are open at the fault, by default two. */
  readonly open?: number;
  /** While the situation is held, each partition gets only one batch. */
  readonly isShort?: boolean;
  /** The questions are also asked before the first fault of the workload. */
  readonly asksBefore?: boolean;
  /**
   * An earlier step has asked all questions, so this one asks fewer leaders for what follows from their
   * batches: only the victim, where leaders move on request.
   */
  readonly isLaterStep?: boolean;
  /** No broker is killed only to make another one the leader. */
  readonly keepsLeaders?: boolean;
  /** Draws the order of changes. Without it, the same history gets the same order. */
  readonly random?: (bound: number) => number;
}

/** For a state that a broker reaches with its next metadata or its next Fetch. */
const soonMs = 6_000;
const firstWriteMs = 2_000;

export class Situation {
  readonly workload: Workload;
  readonly brokers: Brokers;
  readonly context: WorkloadContext;
  readonly options: SituationOptions;
  victim: number;
  readonly questions = new Map<string, Moments & Pick<Question, 'checks'>>();
  /** The questions that have compared a response since the situation began. */
  readonly answered = new Set<string>();
  hasBegun = false;
  /** The logs that the victim led before the situation, until their next leaders have been asked. */
  formerlyLed: Logs = [];
  /** The second situation of a pair, until it begins. */
  next: SituationDefinition | undefined;
  missed: string | undefined;
  isOverlapping = false;
  lacksController = false;
  /** The brokers whose last fault was a kill. */
  readonly killed = new Set<number>();
  /** Whether the state of the coordinators has three replicas. */
  coordinatorsFailOver = false;
  /** Called when the brokers have returned, also after a failure. */
  readonly afterRepair: (() => Promise<unknown>)[] = [];

  constructor(workload: Workload, options: SituationOptions) {
    this.workload = workload;
    this.brokers = workload.brokers;
    this.context = workload.context;
    this.options = options;
    this.victim = options.victim;
  }

  /** A broker other than the victim, if possible the one that the options name. */
  get other(): number {
    const others = this.context.cluster.nodes.filter((node) => node !== this.victim);
    return others.find((node) => node === this.options.other) ?? others[0]!;
  }

  /** The nodes that `lose` has taken away and that have not been brought back. */
  get away(): number[] {
    return this.brokers.away.nodes;
  }

  /** Whether coordinators must be available: no broker is away, or they can fail over. */
  get hasCoordinators(): boolean {
    return this.brokers.isWhole || this.coordinatorsFailOver;
  }

  /** Notes that the event of a situation has not happened. */
  miss(what: string): void {
    this.missed = what;
    this.context.noteGap('not-occurred', what, 'all');
  }

  /** Applies the fault to the nodes, and remembers how to bring them back. */
  async lose(how: Loss, ...nodes: number[]): Promise<void> {
    const isKill = how === 'kill' || how === 'power';
    for (const node of nodes) {
      if (isKill) this.killed.add(node);
      else this.killed.delete(node);
      if (how === 'power') for (const log of this.workload.logs) log.lostPower.add(node);
    }
    this.workload.isAfterKill ||= isKill;
    for (const log of this.workload.logs) log.wasAsked = false;

    // A roll truncates a preallocated segment, which stores its size. Real files do not show whether it has.
    const isPreallocated = this.workload.logs.some(({ state }) => state.configs?.preallocate === 'true');
    const loss = isPreallocated && this.context.client.clock === 'real' ? 'zeros' : 'cut';
    await (how === 'power' ? this.brokers.cutPower(loss, ...nodes) : this.brokers[how](...nodes));
  }

  /** Brings back all lost nodes, and then runs the `afterRepair` callbacks. */
  async repair(): Promise<void> {
    await this.brokers.bringBack();
    while (this.afterRepair.length > 0) await this.afterRepair.shift()!();
  }

  /** Makes the second situation of a pair now, if it is brief. Returns whether it did. */
  async overlap(): Promise<boolean> {
    const { next } = this;
    if (!next?.isBrief) return false;
    this.next = undefined;
    this.isOverlapping = true;
    try {
      await next.inject(this);
    } finally {
      this.isOverlapping = false;
    }
    return true;
  }

  /** Asks each question that has something to do at this moment. */
  async ask(moment: 'anyTime' | 'atEnd'): Promise<void> {
    for (const [name, moments] of this.questions) await this.#askOne(name, () => moments[moment]?.());
  }

  /**
   * Audits the logs, whichever questions are selected, and then asks the questions for `anyTime` and
   * `settled`.
   */
  async askSettled(logs: Logs = this.workload.available): Promise<void> {
    const { brokers, workload, options, victim } = this;
    const derivations = this.#derivations;
    if (!options.isLaterStep || !workload.movesLeaders) await this.audit(logs, derivations);
    else if (brokers.isWhole) await this.audit(await ledBy(brokers, logs, victim), derivations);
    else await this.audit(logs);

    await this.ask('anyTime');
    for (const [name, { settled }] of this.questions)
      await this.#askOne(name, () =>
        settled?.(logs.filter(({ isRetired, isStalled }) => !isRetired && !isStalled)),
      );
  }

  /**
   * Asks the new leader of one of these logs for what follows from its batches, before its first write and
   * after it. Each call takes another log.
   */
  async askAroundFirstWrite(logs: Logs): Promise<void> {
    const { workload } = this;
    const busy = logs.filter(({ state, isRetired, isStalled }) => !state.isIdle && !isRetired && !isStalled);
    const log = busy[workload.audits % busy.length];
    if (log === undefined || this.#derivations.length === 0) return;

    await workload.attempt('first write', async () => {
      this.#noteAnswered(await askLeader(workload, log, this.#derivations));
      if (!log.isRetired && isEmpty(await workload.plain.tryWriteAll([log], firstWriteMs)))
        this.#noteAnswered(await askLeader(workload, log, this.#derivations));
    });
  }

  /** Checks each log that is not retired at its leader. */
  async audit(logs: Logs, derivations: readonly Derivation[] = []): Promise<void> {
    this.workload.audits += 1;
    const views = await this.#viewsOfLeaders(logs);
    for (const log of logs) {
      if (log.isRetired) continue;
      const asked = this.#hasTurn(log) ? derivations : [];
      this.#noteAnswered(await auditLog(this.workload, log, asked, views.get(log)));
    }
  }

  /**
   * Reads until each log in the result has the expected value, and reports the outcome under the requirement.
   * A missing answer may take as long as a failover. It does not even read if the requirement is not enforced
   * or already violated, and it reports only the first wrong log.
   */
  async expectSoon(
    named: WithClause<RequirementId>,
    what: string,
    read: () => Promise<ByLog<unknown>>,
    expected: unknown,
    timeoutMs = soonMs,
  ): Promise<void> {
    const { violated } = this.workload;
    const { requirement } = splitClause<RequirementId>(named);
    if (!this.context.enforces(requirement) || violated.has(requirement)) return;

    const wrongIn = (values: ByLog<unknown>) =>
      [...values].find(([log, value]) => !log.isRetired && !isDeepStrictEqual(value, expected));
    const isAnswered = (found: ByLog<unknown>): boolean => !isUnanswered(wrongIn(found)?.[1]);
    const soon = await this.brokers.lastWithin(timeoutMs, read, (found) => !wrongIn(found));
    const values = isAnswered(soon)
      ? soon
      : await this.brokers.lastWithin(this.brokers.failoverMs, read, isAnswered);

    if (wrongIn(values)) violated.add(requirement);
    const [log, value] = wrongIn(values) ?? [...values][0] ?? [];
    log?.advise(
      named,
      `${what} for ${log.name}`,
      value,
      expected,
      isAnswered(values) ? {} : { consequence: 'stall' },
    );
  }

  /** Returns the view of each log from the one running broker that names itself as its leader. */
  async #viewsOfLeaders(logs: Logs): Promise<ByLog<PartitionView | undefined>> {
    const { brokers } = this;
    const views = new Map<KnownLog, PartitionView | undefined>();
    for (const node of logs.length > brokers.running.length ? brokers.running : [])
      for (const [log, view] of await describe(brokers, logs, node))
        if (view.leader === node) views.set(log, views.has(log) ? undefined : view);
    return views;
  }

  /**
   * Whether this audit asks for what follows from the log's batches. In a later step the states that differ
   * only in their replication take turns, because their leaders store and search alike.
   */
  #hasTurn({ state }: KnownLog): boolean {
    if (!this.options.isLaterStep || !needsIsr(state)) return true;
    const alike = [...new Set(this.workload.logs.map((log) => log.state))].filter(needsIsr);
    return state === alike[this.workload.audits % alike.length];
  }

  get #derivations(): Derivation[] {
    return [...this.questions.values()].flatMap(({ atLeader = [] }) => atLeader);
  }

  /** Notes the questions to which these derivations belong as answered, once the situation has begun. */
  #noteAnswered(compared: readonly Derivation[]): void {
    for (const [name, { atLeader }] of this.questions)
      if (this.hasBegun && atLeader?.some((each) => compared.includes(each))) this.answered.add(name);
  }

  /** Runs one question so that its ending stops no other, and notes whether it has compared a response. */
  async #askOne(name: string, ask: () => Promise<void> | undefined): Promise<void> {
    const { compared } = this.workload;
    const { checks } = this.questions.get(name)!;
    compared.clear();
    await this.workload.attempt(name, ask);
    const hasCompared = checks.length > 0 ? checks.some((id) => compared.has(id)) : compared.size > 0;
    if (this.hasBegun && hasCompared) this.answered.add(name);
  }
}
