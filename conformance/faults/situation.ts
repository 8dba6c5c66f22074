/**
 * The state of a running situation: one fault that hits one broker, the *victim*. This file also has the
 * types of the faults, and of the *questions*: the requests with checks that are sent before, during and
 * after the fault. `run-situation.ts` explains the whole.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Capability } from '../driver/subject/capabilities.ts';
import type { Loss } from '../testkit/cluster/away-nodes.ts';
import type { Brokers } from '../testkit/cluster/brokers.ts';
import type { Derivation } from './questions/derived-answers.ts';
import type { WorkloadContext } from './workload/context.ts';
import type { Logs } from './workload/requests.ts';
import type { Workload } from './workload/workload.ts';

/** A row of `situation-table.ts`. */
export interface SituationDefinition {
  readonly needs: readonly Exclude<Capability, 'wire'>[];
  readonly apis?: readonly string[];
  /**
   * Whether the fault keeps no broker away for long. In a pair it is then injected while the first is held.
   */
  readonly isBrief?: boolean;
  /** Injects and holds the fault. `runSituation` brings back the nodes that it leaves away. */
  inject(situation: Situation): Promise<unknown>;
}

/** What a question does at each moment of a situation. */
export interface Moments {
  /** The lookups to check against the batches, each time that a whole partition is read from its leader. */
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

/** A row of `question-table.ts`. */
export interface Question {
  readonly checks: readonly RequirementId[];
  /** Whether it is left out if no partition has three replicas. */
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
   * An earlier test on the same topics has asked all questions. This one then checks only the victim's
   * lookups, if leaders move on request.
   */
  readonly isLaterStep?: boolean;
  /** Whether a broker that is away also misses changes of credentials and ACLs. The quick tests omit them. */
  readonly changesSecurity?: boolean;
  /** Draws the order of administrative changes. Without it, the same steps of a model get the same order. */
  readonly random?: (bound: number) => number;
}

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
  /** The event that has not happened, although the situation needs it. */
  missed: string | undefined;
  /** Whether the second fault of a pair is being injected within the first. */
  isOverlapping = false;
  lacksController = false;
  /** The victim will return as the last replica, so nothing may end its eligibility while it is away. */
  returnsAsLastReplica = false;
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

  /** Takes the nodes away, and notes in the workload what they may forget because of it. */
  async lose(how: Loss, ...nodes: number[]): Promise<void> {
    const isKill = how === 'kill' || how === 'power';
    for (const node of nodes) {
      if (isKill) this.killed.add(node);
      else this.killed.delete(node);
      if (how === 'power') for (const log of this.workload.logs) log.lostPower.add(node);
    }
    this.workload.isAfterKill ||= isKill;
    for (const log of this.workload.logs) log.wasAsked = false;

    // A roll truncates a preallocated segment, which makes its size durable. Real files do not show whether
    // that has happened, so their unflushed bytes become zeros, and are not cut off.
    const isPreallocated = this.workload.logs.some(({ state }) => state.configs?.preallocate === 'true');
    const loss = isPreallocated && this.context.client.clock === 'real' ? 'zeros' : 'cut';
    await (how === 'power' ? this.brokers.cutPower(loss, ...nodes) : this.brokers[how](...nodes));
  }

  /** Brings back all lost nodes, and then runs the `afterRepair` callbacks. */
  async repair(): Promise<void> {
    await this.brokers.bringBack();
    while (this.afterRepair.length > 0) await this.afterRepair.shift()!();
  }

  /** Injects the second fault of a pair now, if it is brief. Returns whether it did. */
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
}
