/**
 * The clients of the mixed workload, and the audit of all their partitions. The models `mixed…` and `ktck soak` share it.
 *
 * Shape   three topics have a partition 0. A client whose APIs the subject does not advertise is left out.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { isRetriable } from '../../../driver/retriable-errors.ts';
import type { Brokers } from '../../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../../testkit/cluster/coordinator.ts';
import {
  acceptedConfigs,
  askController,
  createTopic,
  durability,
  untilInSync,
} from '../../../testkit/cluster/durable-topics.ts';
import { Partition, succeeded } from '../../../testkit/cluster/partition-requests.ts';
import { producerIdFrom } from '../../../testkit/producers/producer-ids.ts';
import type { Stage } from '../../scenarios/model.ts';
import { auditLog, type Judge } from './audit.ts';
import { committedOffset, Group } from './group.ts';
import { type Cleanup, KnownLog } from './known-log.ts';
import type { Rules } from './rules.ts';
import { fetchAt, fetchedRow, fetchRequest, latest, listOffset } from './snapshot.ts';
import { TransactionalWriter } from './transactional-writer.ts';
import { nameOf, Writer } from './writers.ts';

type Configs = Readonly<Record<string, string>>;

export interface WorkloadParts extends Judge, Pick<Stage, 'topicName'> {
  readonly brokers: Brokers;
  readonly replicationFactor: number;
  readonly configs?: Configs;
}

/** A subject gets those of the settings that it accepts. */
const wantedConfigs = {
  'segment.bytes': '1024',
  'internal.segment.bytes': '1024', // KIP-1030
  'index.interval.bytes': '200',
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.after.max.ms': '86400000',
  'retention.ms': '-1',
};
const topics: readonly { suffix: string; cleanups: readonly Cleanup[]; configs: Configs }[] = [
  {
    suffix: 'plain',
    cleanups: ['nothing', 'delete-records'],
    configs: { 'cleanup.policy': 'delete', 'retention.bytes': '-1' },
  },
  {
    suffix: 'compacted',
    cleanups: ['compaction'],
    configs: {
      'cleanup.policy': 'compact',
      'delete.retention.ms': '86400000',
      'min.cleanable.dirty.ratio': '0.01',
    },
  },
  {
    suffix: 'limited',
    cleanups: ['retention'],
    configs: { 'cleanup.policy': 'delete', 'retention.bytes': '2048' },
  },
];

const groupApis = ['FindCoordinator', 'OffsetCommit', 'OffsetFetch'];
const transactionApis = ['FindCoordinator', 'InitProducerId', 'AddPartitionsToTxn', 'EndTxn'];
/** A waiting Fetch that is answered only after this time was not woken. */
const longWaitMs = 30_000;

export class Workload {
  readonly parts: WorkloadParts;
  readonly brokers: Brokers;
  readonly logs: KnownLog[] = [];
  readonly plain: Writer;
  readonly idempotent: Writer[] = [];
  readonly transactional: TransactionalWriter[] = [];
  readonly group: Group | undefined;
  #audits = 0;

  private constructor(parts: WorkloadParts) {
    const { brokers, check, topicName } = parts;
    this.parts = parts;
    this.brokers = brokers;
    this.plain = new Writer(brokers, check);
    if (this.offers(...transactionApis))
      for (const id of ['a', 'b'])
        this.transactional.push(new TransactionalWriter(brokers, check, `${topicName()}-${id}`));
    if (this.offers(...groupApis))
      this.group = new Group(new Coordinator(brokers, 'group', topicName()), check);
  }

  static async open(parts: WorkloadParts): Promise<Workload> {
    const { brokers, check, topicName, replicationFactor } = parts;
    const workload = new Workload(parts);
    const common = { ...(replicationFactor > 2 && durability), ...wantedConfigs, ...parts.configs };
    const shared = await acceptedConfigs(brokers, {
      name: topicName(),
      partitions: 1,
      replicationFactor,
      configs: common,
    });
    for (const { suffix, cleanups, configs: own } of topics) {
      const topic = { name: topicName(suffix), partitions: cleanups.length, replicationFactor };
      const configs = { ...shared, ...(await acceptedConfigs(brokers, { ...topic, configs: own })) };
      await createTopic(brokers, { ...topic, configs });
      for (const [index, cleanup] of cleanups.entries())
        workload.logs.push(new KnownLog(new Partition(brokers, topic.name, index), cleanup, check));
    }
    await workload.untilInSync();
    for (const log of workload.logs) await workload.plain.write(log, 1);
    if (workload.offers('InitProducerId'))
      for (const node of [brokers.running[0]!, brokers.running.at(-1)!])
        workload.idempotent.push(new Writer(brokers, check, await producerIdFrom(brokers, node)));
    return workload;
  }

  get topics(): string[] {
    return [...new Set(this.logs.map(({ partition }) => partition.topic))];
  }

  get rules(): Rules {
    return this.logs[0]!.rules;
  }

  set rules(rules: Rules) {
    for (const log of this.logs) log.rules = rules;
  }

  /** A killed broker may not have stored its log start offset (DRC-002), and may lead before another one has told it. */
  forgetLogStarts(): void {
    for (const log of this.logs) log.startAtLeast = 0n;
  }

  offers(...apis: readonly string[]): boolean {
    return apis.every((api) => this.brokers.client.versions(api));
  }

  async untilInSync(): Promise<void> {
    for (const topic of this.topics) await untilInSync(this.brokers, topic);
  }

  /** The topics of earlier attempts would slow down the later ones. */
  async deleteTopics(): Promise<void> {
    const { brokers, topics: topicNames } = this;
    if ((brokers.client.versions('DeleteTopics')?.min ?? 6) > 5) return;
    await askController(brokers, 'DeleteTopics', brokers.client.version('DeleteTopics', 5), {
      topicNames,
      timeoutMs: 5_000,
    });
  }

  /** Retention may remove the state of a producer at any time, so that a retry would be stored twice. */
  writerFor(log: KnownLog, which: number): Writer {
    return (log.cleanup === 'retention' ? undefined : this.idempotent[which]) ?? this.plain;
  }

  /** About one segment. */
  async fill(log: KnownLog, batches = 8): Promise<void> {
    for (let at = 0; at < batches; at++) await this.writerFor(log, at % 3).write(log, 1 + (at % 4));
  }

  /**
   * Deletes a share of the records from `from` on, up to the middle of a batch. It stays below the last stable offset, so that a new replica
   * still learns of each open transaction.
   */
  async deleteRecords(percent: number, from?: bigint): Promise<void> {
    const log = this.logs.find(({ cleanup }) => cleanup === 'delete-records')!;
    const { brokers } = this;
    const { partition } = log;
    if (!this.offers('DeleteRecords')) return;
    for (const writer of this.idempotent) await writer.settle(log);
    const { leader } = await partition.untilLed();
    const stable = succeeded(await listOffset(log, leader, latest, 1))?.offset ?? 0n;
    // Only a producer whose last batch is in the log must be known after a restart (IDM-007).
    for (const writer of this.transactional)
      if (!writer.open && writer.lastOffsetIn(log) !== undefined) await writer.fence();
    const lastBatches = [...this.idempotent, ...this.transactional].flatMap(
      (one) => one.lastOffsetIn(log) ?? [],
    );
    const limit = [stable, log.end, this.#stableFrom(log) ?? stable, ...lastBatches].reduce(lower);
    const first = lower(from ?? log.startAtMost, limit);
    let offset = first + ((limit - first) * BigInt(percent)) / 100n;
    while (offset < limit && log.sent.get(log.promised.get(offset)?.value ?? '')?.offset === offset) offset++;
    if (offset <= log.startAtMost) return;
    log.startAtMost = offset;
    const partitions = [{ partitionIndex: partition.index, offset }];
    const body = { topics: [{ name: partition.topic, partitions }], timeoutMs: 5_000 };
    const response = await brokers.ask(
      leader,
      'DeleteRecords',
      brokers.client.version('DeleteRecords', 2),
      body,
    );
    const row = response?.topics[0]?.partitions[0];
    if (row === undefined || isRetriable(row.errorCode)) return;
    this.parts.advise(
      'DRC-004.1',
      'the error of DeleteRecords below the high watermark',
      nameOf(row.errorCode),
      'NONE',
    );
    if (row.errorCode === errorCodes.NONE) log.startAtLeast = offset;
  }

  /** A consumer waits at the end of the partition while `work` appends to it. Returns whether it was answered in half of its time. */
  async readDuring(log: KnownLog, isolationLevel: number, work: () => Promise<void>): Promise<boolean> {
    const { leader } = await log.partition.untilLed();
    const offset = succeeded(await listOffset(log, leader, latest, isolationLevel))?.offset;
    const connection = offset === undefined ? undefined : await this.brokers.connect(leader);
    await connection?.send(...fetchRequest(log, offset!, { isolationLevel, maxWaitMs: longWaitMs }));
    await work();
    const reply = await connection?.receive(longWaitMs / 2);
    await connection?.close();
    if (reply?.kind === 'answer') log.observe(fetchedRow(reply.body), isolationLevel);
    if (reply?.kind !== 'timeout') return true;
    // The time decides only if the same broker has records for a new request.
    return log.observe(await fetchAt(log, leader, offset!, { isolationLevel }), 0).length === 0;
  }

  /** Checks each partition at its leader. Then the producers repeat their last batches, and go on. */
  async auditLogs(): Promise<void> {
    const turn = this.#audits++;
    for (const log of this.logs) {
      for (const writer of this.idempotent) await writer.settle(log);
      await auditLog(this.parts, log, this.#stableFrom(log), turn);
      for (const writer of this.idempotent) await writer.retry(log, 1);
      // Every third leader epoch has no records.
      if (turn % 3 !== 2) await this.writerFor(log, turn % 2).write(log, 2);
    }
  }

  async auditGroups(): Promise<void> {
    const { group } = this;
    if (group === undefined) return;
    const { rules, partition: first } = this.logs[0]!;
    const reaches = async (coordinator: Coordinator, partition: Partition, allowed: readonly bigint[]) => {
      const isAllowed = (offset: bigint | undefined): boolean => allowed.some((each) => each === offset);
      const found = await this.parts.eventually(
        async () => await committedOffset(coordinator, partition),
        isAllowed,
      );
      return [found, isAllowed(found) ? found : allowed[0]] as const;
    };
    if (group.offsets.size > 0) await group.heartbeat(rules);
    for (const [partition, { last, repeated }] of group.offsets) {
      const [found, expected] = await reaches(group.coordinator, partition, [last, ...repeated]);
      this.parts.check(rules.keepsOffset, 'the committed offset', found, expected);
    }
    for (const writer of this.transactional) {
      const [found, expected] = await reaches(writer.group, first, writer.offsets);
      this.parts.check(
        rules.keepsTransactionalOffset,
        'the offset of the committed transactions',
        found,
        expected,
      );
    }
  }

  /** The records before the first open transaction must become stable. */
  #stableFrom(log: KnownLog): bigint | undefined {
    const starts = this.transactional.flatMap(({ open }) => open?.addedAt.get(log) ?? []);
    return starts.length > 0 ? starts.reduce(lower) : undefined;
  }
}

const lower = (one: bigint, other: bigint): bigint => (one < other ? one : other);
