/**
 * What the parts of a final read share: its client, its times, and the leaders that the current pass knows.
 *
 * Units   milliseconds of the journal.
 */
import { thresholds } from '../../driver/thresholds.ts';
import type { ResponseOf } from '../../wire/messages.ts';
import type { Reader } from './reader.ts';
import type { Journal } from './state/journal.ts';
import type { PartitionScope } from './state/partition-scope.ts';

export class ReadPass {
  readonly reader: Reader;
  readonly journal: Journal;
  /** The name of the control topic and of the control group. */
  readonly controlName: string;
  /** When the whole read began. */
  readonly readBeganMs: number;
  /** When the current pass began. */
  beganMs = 0;
  /** The subject's wall clock at the last `describe`, by which records expire. */
  wallMs = 0;
  readonly #suspectSinceMs = new Map<object, number>();
  readonly #leaders = new Map<string, number>();
  #descriptions = 0;

  constructor(reader: Reader, journal: Journal, controlName: string) {
    this.reader = reader;
    this.journal = journal;
    this.controlName = controlName;
    this.readBeganMs = journal.nowMs();
  }

  /** How long a wrong state must last before it counts. */
  get settleMs(): number {
    return Math.max(thresholds.settleMs, this.reader.session.deadlines.scaled(thresholds.settleMs));
  }

  get hasDescribed(): boolean {
    return this.#descriptions > 0;
  }

  /** Whether the settling time has passed since the first call for this topic, partition or group. */
  hasLasted(suspect: object): boolean {
    const nowMs = this.journal.nowMs();
    if (!this.#suspectSinceMs.has(suspect)) this.#suspectSinceMs.set(suspect, nowMs);
    return nowMs - this.#suspectSinceMs.get(suspect)! >= this.settleMs;
  }

  leaderOf({ topic, index }: PartitionScope): number | undefined {
    return this.#leaders.get(`${topic.name} ${index}`);
  }

  /**
   * Asks every running broker for the topics, and notes their leaders and the wall clock. If brokers name
   * different leaders, each is believed in turn. Returns the responses, and how long they took.
   */
  async describe(
    names: readonly string[],
  ): Promise<{ responses: (ResponseOf<'Metadata'> | undefined)[]; tookMs: number }> {
    const { running, client } = this.reader;
    const turn = this.#descriptions++ % running.length;
    this.wallMs = (await client.now()).wallMs;

    const beganMs = this.journal.nowMs();
    const responses = [];
    for (const node of [...running.slice(turn), ...running.slice(0, turn)])
      responses.push(await this.reader.describe(node, names));
    const tookMs = this.journal.nowMs() - beganMs;

    for (const { name, partitions } of responses.flatMap((response) => response?.topics ?? []))
      for (const { partitionIndex, leaderId } of partitions.filter((row) => running.includes(row.leaderId)))
        this.#leaders.set(`${name} ${partitionIndex}`, leaderId);
    this.journal.scopes();
    return { responses, tookMs };
  }
}
