/**
 * Runs a sequence of steps on the logs of a node on a simulated disk, and records which data must survive a
 * power failure.
 *
 * Shape   `promises()` returns what must be there after a power failure at this moment, also in the middle of
 *         a step; `disk.onChange` is called for each change of the disk. Records of one topic have the same
 *         bytes at the same offset in every history.
 * Units   offsets count records; times are milliseconds after T0.
 * Errors  `TypeError` if the log rejects a step.
 */
import { offset } from '../../reference/core/base/ids.ts';
import type { Random } from '../../reference/core/ports/random.ts';
import { batchesIn } from '../../reference/core/records/batch-cursor.ts';
import { lastOffset, maxTimestamp, sizeInBytes } from '../../reference/core/records/batch-header.ts';
import { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import type { LogManager } from '../../reference/storage/directories/log-manager.ts';
import { isLogError } from '../../reference/storage/log/log-results.ts';
import type { PartitionLog } from '../../reference/storage/log/partition-log.ts';
import { LogSegment } from '../../reference/storage/log/segment.ts';
import {
  append,
  at,
  batchOf,
  logConfig,
  mustBe,
  put,
  record,
  startManager,
  T0,
} from '../../reference/testing/disk-log.ts';

/** The possible steps. */
export const STEPS = [
  'produce',
  'produce-much',
  'produce-other',
  'flush',
  'delete-records',
  'retention',
  'delete-topic',
  'new-leader',
  'replace-segments',
  'tick',
  'clean-restart',
  'kill-restart',
  'truncate',
  'restart-at',
] as const;
export type Step = (typeof STEPS)[number];

/** Small segments, an index entry for every second batch, and retention after a minute. */
export const config = logConfig({
  'internal.segment.bytes': '420',
  'index.interval.bytes': '130',
  'retention.ms': '60000',
  'file.delete.delay.ms': '30000',
});

/** A topic between its creation and its deletion. */
export interface Incarnation {
  readonly topic: string;
  readonly topicId: string;
  /** Every batch that was appended, by base offset, as the log must store it. */
  batches: Map<number, Uint8Array>;
  /** The highest possible log end offset. */
  end: number;
  /** The highest possible log start offset. */
  maxStart: number;
  /** All records below this offset were flushed and must exist. */
  durable: number;
  isDeleted: boolean;
}

/** The required state of a topic after a power failure at this moment. */
export type Promised = Pick<
  Incarnation,
  'topic' | 'topicId' | 'batches' | 'end' | 'maxStart' | 'durable' | 'isDeleted'
>;

/** The time that one tick advances, after which all regular work is due. */
const LONG_MS = 61_000;

export class History {
  readonly disk: SimDisk;
  readonly incarnations: Incarnation[] = [];
  #manager: LogManager;
  #elapsedMs = 0;
  #epoch = 0;
  readonly #live = new Map<string, { readonly log: PartitionLog; readonly incarnation: Incarnation }>();

  constructor(random: Random) {
    this.disk = new SimDisk({ random });
    this.#manager = startManager(this.disk, { config });
  }

  get now() {
    return at(this.#elapsedMs);
  }

  obey(step: Step): void {
    this.#elapsedMs += 10;
    const [orders] = this.#live.values();
    if (step === 'produce') this.#produce('orders', 1, 10);
    else if (step === 'produce-much') this.#produce('orders', 3, 60);
    else if (step === 'produce-other') this.#produce('other', 1, 10);
    else if (step === 'flush') for (const { log } of this.#live.values()) log.flush();
    else if (step === 'tick') this.#tick();
    else if (step === 'clean-restart' || step === 'kill-restart') this.#restart(step);
    else if (orders === undefined) return;
    else if (step === 'delete-records') this.#deleteRecords(orders.log, orders.incarnation);
    else if (step === 'retention') this.#retain(orders.log, orders.incarnation);
    else if (step === 'delete-topic') this.#deleteTopic(orders.incarnation);
    else if (step === 'truncate') this.#truncate(orders.log, orders.incarnation);
    else if (step === 'restart-at') this.#restartAt(orders.log, orders.incarnation);
    else if (step === 'replace-segments') orders.log.logDir.guard(() => this.#replaceSegments(orders.log));
    else this.#lead(orders.log);
  }

  /** Whether a log directory failed, so that the node continues without it or could not start. */
  get isBroken(): boolean {
    return this.#manager.offlineDirectories().length > 0;
  }

  /** Whether any log still accepts a record. */
  takesRecords(): boolean {
    const bytes = batchOf([record('probe', T0)]);
    return [...this.#live.values()].some(({ log }) => !isLogError(append(log, bytes, this.#epoch, this.now)));
  }

  /** The required state during the current step. */
  promises(): Promised[] {
    for (const { log, incarnation } of this.#live.values()) {
      // A new log start offset also moves the recovery point, without a flush.
      if (log.recoveryPoint > incarnation.maxStart)
        incarnation.durable = Math.max(incarnation.durable, log.recoveryPoint);
    }
    return this.incarnations.map((incarnation) => ({ ...incarnation }));
  }

  #produce(topic: string, count: number, bytes: number): void {
    const { log, incarnation } = this.#live.get(topic) ?? this.#create(topic);
    const values = Array.from({ length: count }, (_, index) =>
      `${log.logEndOffset + index}`.padEnd(bytes, '.'),
    );
    const records = values.map((value, index) => record(value, T0 + this.#elapsedMs + index));
    const baseSequence = log.producers.entry(9)?.batches.at(-1)?.lastSequence ?? -1;
    const batch = batchOf(records, { producerId: 9, producerEpoch: 0, baseSequence: baseSequence + 1 });
    incarnation.batches.set(log.logEndOffset, batch); // The log changes these bytes in place.
    incarnation.end += count;
    put(log, batch, this.#epoch, this.now);
    log.updateHighWatermark(log.logEndOffset);
  }

  #create(topic: string): { log: PartitionLog; incarnation: Incarnation } {
    const number = this.incarnations.length + 1;
    const topicId = number.toString(16).padStart(32, 'a');
    const incarnation: Incarnation = {
      topic,
      topicId,
      batches: new Map(),
      end: 0,
      maxStart: 0,
      durable: 0,
      isDeleted: false,
    };
    this.incarnations.push(incarnation);
    const log = mustBe(this.#manager.getOrCreate(topic, 0, { topicId, config }, this.now));
    const live = { log, incarnation };
    this.#live.set(topic, live);
    return live;
  }

  #deleteRecords(log: PartitionLog, incarnation: Incarnation): void {
    const to = Math.ceil((log.logStartOffset + log.highWatermark) / 2);
    incarnation.maxStart = Math.max(incarnation.maxStart, to);
    log.raiseLogStartOffset(to as never);
  }

  #retain(log: PartitionLog, incarnation: Incarnation): void {
    this.#elapsedMs += LONG_MS;
    incarnation.maxStart = log.logEndOffset;
    log.applyRetention(this.now);
  }

  /** The leader does not have the second half; when this returns, nothing of it may come back. */
  #truncate(log: PartitionLog, incarnation: Incarnation): void {
    const target = Math.ceil((log.logStartOffset + log.logEndOffset) / 2);
    const batchBefore = [...incarnation.batches.keys()].filter((base) => base <= target).at(-1) ?? 0;
    incarnation.durable = Math.min(incarnation.durable, batchBefore);
    log.truncateTo(offset(target), this.now);
    this.#manager.truncated([log], this.now);
    this.#forgetFrom(log.logEndOffset, incarnation);
    incarnation.end = log.logEndOffset;
  }

  /** The leader begins later than this log ends. */
  #restartAt(log: PartitionLog, incarnation: Incarnation): void {
    const start = log.logEndOffset + 2;
    incarnation.maxStart = start;
    incarnation.end = start;
    incarnation.durable = 0;
    log.restartAt(offset(start), this.now);
    this.#manager.truncated([log], this.now);
    this.#forgetFrom(0, incarnation);
  }

  /** Points in the middle of the step keep the old map. */
  #forgetFrom(end: number, incarnation: Incarnation): void {
    if (this.isBroken) return;
    incarnation.batches = new Map([...incarnation.batches].filter(([base]) => base < end));
  }

  #deleteTopic(incarnation: Incarnation): void {
    incarnation.isDeleted = true;
    this.#live.delete(incarnation.topic);
    this.#manager.deleteLog(incarnation.topic, 0, this.now);
  }

  /** Merges the closed segments, as the cleaner does if it finds nothing to remove. */
  #replaceSegments(log: PartitionLog): undefined {
    const old = log.segments.slice(0, -1);
    if (old.length === 0) return undefined;
    const made = { config, nowMs: this.now.wallMs, rollJitterMs: 0 };
    const cleaned = LogSegment.createCleaned(this.disk, log.directory, old[0]!.baseOffset, made);
    for (const segment of old) {
      const bytes = new Uint8Array(segment.sizeBytes);
      segment.file.read(0, bytes);
      for (const position of batchesIn(bytes).positions) {
        const batch = bytes.slice(position, position + sizeInBytes(bytes, position));
        const last = offset(lastOffset(batch, 0));
        cleaned.append({ bytes: batch, lastOffset: last, maxTimestampMs: maxTimestamp(batch, 0) });
      }
    }
    cleaned.becomeInactive();
    log.replaceSegments([cleaned], old, this.now);
    return undefined;
  }

  #lead(log: PartitionLog): void {
    this.#epoch++;
    log.assignEpochStartOffset(this.#epoch as never);
  }

  #tick(): void {
    this.#elapsedMs += LONG_MS;
    // Retention is part of a tick.
    for (const { incarnation } of this.#live.values()) incarnation.maxStart = incarnation.end;
    this.#manager.tick(this.now);
  }

  #restart(how: 'clean-restart' | 'kill-restart'): void {
    if (how === 'clean-restart') this.#manager.close({ brokerEpoch: 1 }, this.now);
    this.promises();
    this.disk.kill();
    const incarnations = [...this.#live.values()].map(({ incarnation }) => incarnation);
    this.#live.clear(); // Opening a log adds no new requirement.
    this.#manager = startManager(this.disk, { config, now: this.now });
    for (const incarnation of incarnations) {
      const log = this.#manager.get(incarnation.topic, 0);
      if (log !== undefined) this.#live.set(incarnation.topic, { log, incarnation });
    }
  }
}
