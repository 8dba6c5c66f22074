/**
 * The acknowledged data of one attempt of a case, from its end to its last read.
 *
 * Units   milliseconds of the journal.
 */
import type { CaseDefinition } from '../../../case.ts';
import { absence, type Session } from '../../../driver/session.ts';
import { type AcknowledgedData, acknowledgedData } from '../../../timeline/acknowledged-data.ts';
import { faultKinds } from '../../../timeline/faults.ts';
import type { Journal } from '../../../timeline/journal.ts';
import type { ReadBack } from '../../result.ts';
import { tidyUp } from '../execute.ts';
import { endFaults } from './end-faults.ts';
import { FinalRead } from './final-read.ts';
import { Reader, withoutResult } from './reader.ts';

/** "Eventually" in chapter 39. */
const recoveryMs = 60_000;

export class CaseData {
  readonly journal: Journal;
  /** The topics to delete at the end. */
  readonly names = new Set<string>();
  /** Of the last read after a fault. */
  readBack: ReadBack | undefined;
  /** What that read has left undecided, such as `partition orders-0`. */
  undecided: string[] = [];
  readonly #session: Session;
  readonly #prefix: string;
  readonly #stem: string;
  readonly #mayLoseData: boolean;
  readonly #controlNames: string[] = [];

  /** `stem` begins with `prefix`, and no other attempt has it. */
  constructor(
    { mayLoseData }: CaseDefinition,
    session: Session,
    journal: Journal,
    { prefix, stem }: Record<'prefix' | 'stem', string>,
  ) {
    this.#mayLoseData = mayLoseData !== undefined;
    this.#session = { ...session, journal };
    this.journal = journal;
    this.#prefix = prefix;
    this.#stem = stem;
  }

  get acknowledged(): AcknowledgedData {
    const isOwn = (topic: string): boolean =>
      topic.includes(this.#prefix) && !this.#controlNames.includes(topic);
    return acknowledgedData(this.journal, this.#session, (topic) => !this.#mayLoseData && isOwn(topic));
  }

  /** Ends the faults, starts the node that has crashed, and reads. Without all nodes it does not wait for a recovery. */
  async readAfterFaults(crashed: number | undefined): Promise<void> {
    if (this.acknowledged.topics.length === 0) return;
    const refusal = await endFaults(this.journal.watch, this.#session, crashed);
    await this.read(refusal === undefined && (await absence(this.#session)) === undefined);
  }

  /** With a value, it afterwards writes this to each partition. */
  async read(mayRecover: boolean, value?: string): Promise<void> {
    await this.#withRead(async (read) => {
      await (mayRecover ? read.until(this.deadlineMs) : read.once()).catch(withoutResult);
      this.#count(read);
      if (value !== undefined && read.isDone) await read.writeEverywhere(value);
    });
  }

  /** The cluster is not asked: all counts as unread. */
  async giveUp(): Promise<void> {
    await this.#withRead(async (read) => this.#count(read));
  }

  /** Writes to each partition. From now on the cluster must keep what it returns, whatever other faults it has. */
  async readBeforeRestart(value: string): Promise<void> {
    await this.#withRead(async (read) => await read.writeEverywhere(value));
    await this.#withRead(async (read) => {
      await read.once().catch(withoutResult);
      const { topics, partitions, groups } = read.open;
      const { length: findings } = this.acknowledged.findings;
      for (const scope of partitions) scope.isUnreadable = true;
      for (const scope of this.acknowledged.partitions) {
        scope.isUnreadable ||= findings > 0;
        scope.log.requireServed(read.beganMs);
      }
      for (const topic of topics) topic.acknowledged = undefined;
      for (const offset of [...groups].flatMap(({ offsets }) => offsets)) offset.forget();
    });
  }

  /** The control topics that a read has created. */
  get controlTopics(): string[] {
    return this.#controlNames.filter((name) => this.journal.scopes().topics.states.has(name));
  }

  /** Returns those that are still there. */
  async deleteTopics(session: Session): Promise<string[]> {
    const { client } = new Reader(session);
    const left = await tidyUp(session, client, new Set([...this.names, ...this.controlTopics]));
    await client.dispose().catch(withoutResult);
    return left;
  }

  /** The time that the case has waited since the last repair counts. */
  get deadlineMs(): number {
    const { subject, deadlines } = this.#session;
    const waitMs = Math.max(recoveryMs, 2 * (subject.waits?.failoverMs ?? 0));
    const repairedMs = Math.max(...this.journal.calls.map(({ doneMs = 0 }) => doneMs));
    return repairedMs + Math.max(waitMs, deadlines.scaled(waitMs));
  }

  async #withRead(work: (read: FinalRead) => Promise<void>): Promise<void> {
    const reader = new Reader(this.#session);
    this.#controlNames.push(`${this.#stem}-control-${this.#controlNames.length}`);
    await work(new FinalRead(reader, this.journal, this.acknowledged, this.#controlNames.at(-1)!)).catch(
      withoutResult,
    );
    await reader.client.dispose().catch(withoutResult);
  }

  #count(read: FinalRead): void {
    const counts = { found: 0, lost: 0, unread: 0 };
    const isOld = ({ sentMs }: { readonly sentMs: number }): boolean => sentMs < read.beganMs;
    for (const scope of this.acknowledged.partitions) {
      const unread = read.unreadIn(scope).filter(isOld).length;
      counts.found += scope.log.requiredAt(read.wallMs).filter(isOld).length - unread;
      counts.unread += unread;
      counts[scope.isUnreadable ? 'unread' : 'lost'] += scope.log.lost;
    }
    this.readBack = { ...counts, faults: faultKinds(this.journal.calls) };
    const { topics, partitions, groups } = read.open;
    this.undecided = [
      ...[...partitions].map(({ name }) => name),
      ...[...topics].map(({ name }) => `topic ${name}`),
      ...[...groups].map(({ group }) => group.name),
    ];
  }
}
