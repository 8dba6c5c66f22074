/**
 * Holds what one attempt of a test knows about its acknowledged data, from the end of the case until the last
 * read. That read may come much later, after a restart of the cluster. `check-data.ts` does the reads.
 *
 * The *journal* is the record of the test's requests, responses and faults. A *control topic* is a new topic
 * that a read creates: a broker that knows it has caught up with the metadata of the older ones.
 *
 * Units   milliseconds of the journal.
 */

import { grantedMsOf } from '../../driver/stall-rule.ts';
import type { Session } from '../../driver/subject/session.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { WaitWatcher } from '../../driver/waits.ts';
import { type AcknowledgedData, acknowledgedData, type Demands } from './acknowledged-data.ts';
import { hasEnded } from './end-faults.ts';
import { FinalRead } from './final-read.ts';
import { Reader, withoutResult } from './reader.ts';
import type { Sign } from './state/disturbances.ts';
import { failedFault, faultKinds, faultsSince, kindOf } from './state/faults.ts';
import type { Journal } from './state/journal.ts';
import { PartitionScope } from './state/partition-scope.ts';
import { mayBeElection, type Unreadable } from './unreadable.ts';

/** The acknowledged records of a case, as the final read after its faults has found them. */
export interface ReadBack {
  readonly found: number;
  readonly lost: number;
  /** The records that are neither found nor lost. An unread topic or group counts as one. */
  readonly unread: number;
  /** The kinds of faults before the read, such as `kill` and `pause`. */
  readonly faults: readonly string[];
  /** Faults that were performed and found nothing to remove, such as a power loss without unsynced data. */
  readonly withoutEffect?: readonly string[];
  /** The faults that put no record at risk which the cluster had to keep. */
  readonly withoutRisk?: readonly string[];
}

const coordinatorTopics: readonly string[] = ['__consumer_offsets', '__transaction_state'];

export class CaseData {
  readonly journal: Journal;
  /** The topics to delete at the end. */
  readonly names = new Set<string>();
  /** The counts of the last read after a fault. */
  readBack: ReadBack | undefined;
  /** Why the last read has left data undecided. */
  whyUnread: string | undefined;
  /** The partition that has stayed unreadable in that read, although all nodes ran. */
  unreadable: Unreadable | undefined;
  /** The watcher is told about a read that is late, so that the end of the run does not hide it. */
  watcher: WaitWatcher | undefined;
  /** Whether the last read got an answer for all data. */
  isAvailable = true;
  /** The first read after the case has found all its records. */
  hasReadAll: boolean | undefined;
  /** Descriptions of the data that is not checked, for the result of the case. */
  readonly leftOut: string[] = [];
  /** No further read follows. */
  isFinal = false;
  readonly session: Session;
  readonly demands: Demands;
  readonly #controlName: (number: number) => string;
  readonly #controlNames: string[] = [];
  /** The topics and groups that the cluster did not return before its restart. */
  unserved = 0;
  /** The read waits only for one failover. */
  isBrief = false;
  #reader: Reader | undefined;

  /** Each read may create a control topic, whose name `controlName` returns. */
  constructor(session: Session, journal: Journal, demands: Demands, controlName: (number: number) => string) {
    this.session = { ...session, journal };
    this.journal = journal;
    this.demands = demands;
    this.#controlName = controlName;
  }

  /** The data that the cluster must have and the violations so far, derived anew from the journal. */
  get acknowledged(): AcknowledgedData {
    return acknowledgedData(this.journal, this.session, this.demands);
  }

  /**
   * Permits removal by retention or compaction in all topics if `settings` has a retention or cleanup
   * setting. These topic settings are not in effect, so the broker's own values apply.
   */
  permitRemovalsWithout(settings: readonly string[]): void {
    for (const name of settings.filter((each) => /^(retention|cleanup)\./.test(each))) {
      const { defaults } = this.journal.scopes().topics;
      defaults.byRetention = true;
      defaults.byCompaction ||= name === 'cleanup.policy';
    }
  }

  /** Counts all data as unread for the given reason, without asking the cluster. */
  async giveUp(why: string): Promise<void> {
    await this.withRead(async (read) => this.recordReadBack(read));
    this.whyUnread = `its data was not read back after a restart, because ${why}`;
  }

  /**
   * Asks each broker once more for the leaders and coordinators of the case, so that a move shows. It does
   * nothing after a fault, or on a single broker.
   */
  async askForRoles(): Promise<void> {
    if (this.journal.calls.length > 0 || this.session.nodes.length === 1) return;
    const { coordinated } = this.journal.scopes();
    const names = this.acknowledged.topics.map(({ name }) => name);
    const reader = new Reader(this.session);
    const ask = async (node: number): Promise<void> => {
      if (!(await reader.describe(node, names))) return;
      for (const scope of coordinated) await reader.locate(node, scope);
    };
    await Promise.all(reader.running.map(ask));
    await reader.client.dispose().catch(withoutResult);
  }

  /**
   * The signs of stalls and elections that the case has not caused itself. Those in a topic of another case,
   * or in one that only this broker has, are left out. There are none if the case has impersonated a node.
   */
  get disturbances(): Sign[] {
    const { disturbances, hasFakeNode } = this.journal.scopes();
    const brokers = this.session.nodes.map(({ id }) => id);
    const isOfCase = ({ scope }: Sign): boolean =>
      !(scope instanceof PartitionScope) ||
      this.demands.isJudged(scope.topic.name) ||
      coordinatorTopics.includes(scope.topic.name);
    return hasFakeNode ? [] : disturbances.find(brokers, this.journal.calls).filter(isOfCase);
  }

  /** Whether a Fetch response has skipped a record and served later ones. No replica that lags does that. */
  get hasSkippedRecords(): boolean {
    return this.acknowledged.partitions.some(({ hasSkippedRecords }) => hasSkippedRecords);
  }

  /** Whether a leader or coordinator has moved by itself. */
  get hasMoved(): boolean {
    return this.disturbances.some(({ kind }) => kind === 'move');
  }

  /** The control topics that a read has created. */
  get controlTopics(): string[] {
    return this.#controlNames.filter((name) => this.journal.scopes().topics.states.has(name));
  }

  /** The time by which the cluster must have recovered, counted from the last fault or repair. */
  get deadlineMs(): number {
    const lastCallMs = Math.max(...this.journal.calls.map(({ doneMs = 0 }) => doneMs));
    return lastCallMs + (this.isBrief ? this.#failoverMs : this.recoveryMs);
  }

  get #failoverMs(): number {
    const { subject, deadlines } = this.session;
    const waitMs = subject.waits?.failoverMs ?? thresholds.failoverMs;
    return Math.max(waitMs, deadlines.scaled(waitMs));
  }

  /** How long the cluster may take to recover: at least twice the subject's failover time. */
  get recoveryMs(): number {
    const { subject, deadlines } = this.session;
    const waitMs = grantedMsOf(subject.waits);
    return Math.max(waitMs, deadlines.scaled(waitMs));
  }

  /**
   * Whether the adapter knows that a process has ended. A node that only does not listen may still return.
   */
  async hasNodeEnded(): Promise<boolean> {
    const { subject, nodes } = this.session;
    return (await Promise.all(nodes.map(({ id }) => hasEnded(subject, id)))).includes(true);
  }

  /**
   * Tells the watcher if the read is late, and returns the function that ends this late wait. A read is late
   * after the time of a failover, and at once if a leader repeats an error that no election explains.
   */
  noteIfLate(read: FinalRead): (() => void) | undefined {
    const { watcher } = this;
    const waitedMs = this.journal.nowMs() - read.beganMs;
    if (!watcher || (waitedMs <= watcher.lateMs && read.refusals.every(mayBeElection))) return undefined;

    const { partitions, topics } = read.open;
    const ofOtherData = topics.size > 0 ? 'ACK-001' : 'ACK-004';
    return watcher.noteLate({
      requirement: partitions.size > 0 ? 'ACK-002' : ofOtherData,
      text: `has waited ${Math.ceil(waitedMs / 1000)} s to read back ${read.openText}`,
    });
  }

  /**
   * Runs `work` with a new `FinalRead`. Failures of the subject are ignored. The first call sets
   * `hasReadAll`.
   */
  async withRead(work: (read: FinalRead) => Promise<void>): Promise<void> {
    await this.withReader(async (reader) => {
      this.#controlNames.push(this.#controlName(this.#controlNames.length));
      const read = new FinalRead(reader, this.journal, this.acknowledged, this.#controlNames.at(-1)!);
      await work(read).catch(withoutResult);
      this.hasReadAll ??= read.hasReadAll;
    });
  }

  /** Runs `work` with a client that all reads within it share, and closes its connections afterwards. */
  async withReader(work: (reader: Reader) => Promise<void>): Promise<void> {
    if (this.#reader) return await work(this.#reader);

    const reader = new Reader(this.session);
    this.#reader = reader;
    await work(reader).finally(() => {
      this.#reader = undefined;
    });
    await reader.client.dispose().catch(withoutResult);
  }

  /**
   * Sets `readBack`, `isAvailable` and `whyUnread` from the records that the read has found, lost or not
   * read. If a fault could not be performed, the found records count as unread.
   */
  recordReadBack(read: FinalRead): void {
    const { topics, groups } = read.open;
    const counts = { found: 0, lost: 0, unread: this.unserved + topics.size + groups.size };
    const wasSentBeforeRead = ({ sentMs }: { readonly sentMs: number }): boolean => sentMs < read.beganMs;
    let firstSentMs = Infinity;
    for (const scope of this.acknowledged.partitions) {
      const { log } = scope;
      const required = log.requiredAt(read.wallMs).filter(wasSentBeforeRead);
      firstSentMs = required.reduce((first, { sentMs }) => Math.min(first, sentMs), firstSentMs);
      const unread = read.unreadIn(scope).filter(wasSentBeforeRead).length;
      counts.found += required.length - unread + log.moved;
      counts.lost += log.lost;
      counts.unread += unread + log.unserved + log.displaced.length;
    }

    const calls = this.journal.ownCalls;
    const { faults, withoutEffect } = faultKinds(calls);
    const failed = failedFault(calls);
    // What was read has not survived the fault that was asked for.
    if (failed) [counts.found, counts.unread] = [0, counts.unread + counts.found];

    // A lost record is no longer required, so its time is unknown.
    const withRisk = counts.lost > 0 ? faults : faultKinds(faultsSince(calls, firstSentMs)).faults;
    const withoutRisk = faults.filter((kind) => !withRisk.includes(kind));
    this.readBack = {
      ...counts,
      faults,
      ...(withoutEffect.length > 0 && { withoutEffect }),
      ...(withoutRisk.length > 0 && { withoutRisk }),
    };
    this.isAvailable = read.isDone;
    this.whyUnread = this.isAvailable
      ? failed &&
        `its data was not read back after a ${kindOf(failed)}, because ${failed.operation} failed with ${failed.error}`
      : `after the faults had ended, ${unavailableText(read)}`;
  }
}

export const unavailableText = ({ openText }: FinalRead): string =>
  `${openText} stayed unavailable and could not be read back`;
