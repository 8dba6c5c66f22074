/**
 * The steps of the workload: each leads to a state that a broker leaves on disk.
 *
 * Shape   a step makes a topic of its own or goes on with one of an earlier round. All steps of a round run
 *         side by side.
 * Units   offsets are bigint, times milliseconds.
 * Errors  what a broker refuses is an error. What has not happened in time, such as a cleaning, is left to
 *         the counts of `states.ts`.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pollInRealTime } from '../../../conformance/driver/real-time-waits.ts';
import type { TransactionalProducer } from '../../../conformance/testkit/producers/transactional-producer.ts';
import { buildBatch, type RecordSpec } from '../../../conformance/wire/batch.ts';
import { codecNames } from '../../../conformance/wire/compression.ts';
import type { Tree } from '../../../conformance/wire/tree.ts';
import { writeGroup } from '../coordinators.ts';
import type { Clients } from './clients.ts';
import type { Nodes } from './nodes.ts';

/** A source of chance: a whole number below the bound. */
export type Draw = (bound: number) => number;

/** What a step works with. */
export interface StepContext {
  readonly nodes: Nodes;
  readonly clients: Clients;
  readonly release: string;
  readonly draw: Draw;
  /** Whether the cluster has been upgraded to transactions of version 2. */
  readonly hasVersion2: boolean;
  /** Topics of earlier rounds, by step. */
  readonly topics: Map<string, string[]>;
}

type Configs = Readonly<Record<string, string>>;
interface Wanted {
  readonly configs?: Configs;
  readonly replicas?: readonly number[];
  /** `always` goes on with the topic of an earlier round; a draw decides otherwise. */
  readonly reuse?: 'always' | 'never';
}

const cleaned: Configs = {
  'cleanup.policy': 'compact',
  'min.cleanable.dirty.ratio': '0.01',
  'delete.retention.ms': '100',
};
const softWaitMs = 15_000;
/** No batch is larger, so that each fits into a segment. */
const largestBatchBytes = 4_000;

/** The steps by name. */
export const steps: Readonly<Record<string, (context: StepContext) => Promise<void>>> = {
  codecs: writeCodecs,
  idempotence: writeNumbered,
  transactions: writeTransactions,
  fencing: fence,
  compaction: compact,
  'copied replica': copyReplica,
  DeleteRecords: deleteRecords,
  retention: outlive,
  'expired producer': expire,
  groups: async (context) => await writeGroups(context),
  'unknown group record': writeUnknownRecord,
  'moved replica': moveReplica,
  'deleted topic': deleteTopic,
  'remote storage': moveToRemoteStorage,
};

/** A topic of this step. */
async function topicOf(
  context: StepContext,
  step: string,
  { configs, replicas, reuse }: Wanted = {},
): Promise<string> {
  const { clients, draw, release, topics } = context;
  const known = topics.get(step) ?? [];
  if (known.length > 0 && reuse !== 'never' && (reuse === 'always' || draw(2) === 0)) {
    const topic = known[draw(known.length)]!;
    await clients.leading(topic);
    return topic;
  }
  const topic = `${step.replace(/[^a-z]+/gi, '-')}-${known.length}`;
  topics.set(step, [...known, topic]);
  const segmentBytes = release.startsWith('3.') ? 'segment.bytes' : 'internal.segment.bytes';
  const all = {
    [segmentBytes]: String(largestBatchBytes + draw(4_000)),
    'index.interval.bytes': String(200 + draw(600)),
    'segment.index.bytes': '4096',
    ...configs,
  };
  const brokerIds = replicas ?? (draw(2) === 0 ? [1, 2] : [2, 1]);
  const made = {
    name: topic,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: Object.entries(all).map(([name, value]) => ({ name, value })),
  };
  await clients.ask(clients.to(), 'CreateTopics', 5, {
    topics: [made],
    timeoutMs: 30_000,
    validateOnly: false,
  });
  await clients.leading(topic);
  return topic;
}

const nowMs = (): bigint => BigInt(Date.now());

/** Records with keys of a small set, so that later ones replace earlier ones. */
function recordsOf(draw: Draw, count: number, keys = 6, valueBytes = 200): RecordSpec[] {
  return Array.from({ length: count }, () => ({
    key: `k${draw(keys)}`,
    // Noise, so that compression does not keep a segment from growing full.
    value: draw(8) === 0 ? null : Uint8Array.from({ length: 1 + draw(valueBytes) }, () => draw(256)),
    timestamp: nowMs(),
  }));
}

/** Plain batches, enough to close at least one segment. */
async function fill({ clients, draw }: StepContext, topic: string, batches: number): Promise<void> {
  for (let at = 0; at < batches; at++) {
    const codec = codecNames[draw(codecNames.length)]!;
    await clients.write(topic, buildBatch({ records: recordsOf(draw, 1 + draw(4), 6, 900), codec }));
  }
}

/** Every codec, records without a key, with headers, and with times that step back, are 0, or missing. */
async function writeCodecs(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const stamped = draw(3) === 0 ? { 'message.timestamp.type': 'LogAppendTime' } : {};
  const topic = await topicOf(context, 'codecs', {
    configs: { 'retention.ms': '-1', 'segment.ms': String(400 + draw(5_000)), ...stamped },
  });
  const bornMs = nowMs();
  const times = [0n, 0n, -1n, bornMs, bornMs - 5_000n, bornMs + 2n];
  for (const codec of [...codecNames, ...codecNames]) {
    const records = recordsOf(draw, 1 + draw(5)).map((record, at) => ({
      ...record,
      key: at % 2 === 0 ? null : record.key!,
      timestamp: times[draw(times.length)]!,
      headers: draw(2) === 0 ? [{ key: 'h', value: null }] : [],
    }));
    await clients.write(topic, buildBatch({ records, codec }));
  }
  // A segment whose greatest time is 0.
  const epoch = await topicOf(context, 'time zero', { configs: { 'retention.ms': '-1' }, reuse: 'never' });
  await clients.write(epoch, buildBatch({ records: [{ key: 'k', value: 'v', timestamp: 0n }] }));
}

/** Several producers that number their batches, side by side. */
async function writeNumbered(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const topic = await topicOf(context, 'idempotence');
  const producers: { producerId: bigint; producerEpoch: number; baseSequence: number }[] = [];
  for (let at = 0; at < 3; at++)
    producers.push({ ...(await clients.to().initProducerId()), baseSequence: 0 });
  for (let at = 0; at < 15; at++) {
    const producer = producers[draw(producers.length)]!;
    const records = recordsOf(draw, 1 + draw(3));
    const { errorCode } = await clients.send(topic, buildBatch({ records, ...producer }));
    // Its state may have expired on the way.
    producer.baseSequence = errorCode === 0 ? producer.baseSequence + records.length : 0;
  }
}

/** From version 2 on, Produce adds its partition to the transaction. */
async function writeInTransaction(
  producer: TransactionalProducer,
  topic: string,
  records: readonly RecordSpec[],
  isVersion2 = false,
): Promise<void> {
  if (!isVersion2) await producer.add(topic);
  await producer.write(topic, records);
}

/** Transactions in two topics that are committed or aborted; the last one stays open. */
async function writeTransactions(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const topics = [
    await topicOf(context, 'transactions'),
    await topicOf(context, 'transactions', { reuse: 'never' }),
  ];
  const transaction = await clients.transactionalProducer(`t${draw(3)}`, context.hasVersion2);
  for (let count = 3 + draw(3); count >= 0; count--) {
    for (const topic of topics)
      for (let batches = 1 + draw(2); batches > 0; batches--)
        await writeInTransaction(transaction, topic, recordsOf(draw, 1 + draw(3)), context.hasVersion2);
    await fill(context, topics[draw(2)]!, draw(3));
    if (count > 0) await transaction.end(draw(2) === 0);
  }
}

/**
 * An open transaction in a compacted topic is ended by the next producer with its id; then its records are
 * cleaned away. Its marker is cleaned too in every second topic. In the others it stays.
 */
async function fence(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const keepsMarkers = (context.topics.get('fencing')?.length ?? 0) % 2 === 1;
  const configs = keepsMarkers ? { ...cleaned, 'delete.retention.ms': '86400000' } : cleaned;
  const topic = await topicOf(context, 'fencing', { configs, reuse: 'never' });
  const id = `f-${topic}-${draw(1_000)}`;
  const open = await clients.transactionalProducer(id, context.hasVersion2);
  await writeInTransaction(open, topic, recordsOf(draw, 2), context.hasVersion2);
  await clients.transactionalProducer(id, context.hasVersion2);
  for (let pass = 0; pass < 3; pass++) {
    await fillAndClean(context, topic);
    await clients.to().sleep(150);
  }
}

/** Later records replace some of an idempotent batch, also its latest one. */
async function compact(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const policy = draw(3) === 0 ? { 'cleanup.policy': 'compact,delete' } : {};
  const topic = await topicOf(context, 'compaction', { configs: { ...cleaned, ...policy } });
  const producer = await clients.to().initProducerId();
  const timestamp = nowMs();
  const records = ['only-here', 'k1', 'k0'].map((key, at) => ({
    key: at === 0 ? `${key}-${draw(1_000)}` : key,
    value: 'v',
    timestamp: timestamp + BigInt(at),
  }));
  await clients.send(topic, buildBatch({ records, ...producer, baseSequence: 0 }));
  await clients.write(topic, buildBatch({ records: [{ key: 'k0', value: 'later', timestamp: nowMs() }] }));
  await fillAndClean(context, topic);
  if (draw(2) === 0) await fillAndClean(context, topic);
}

/** Writes until there is something to clean, and waits for the cleaner of the leader. */
async function fillAndClean(context: StepContext, topic: string): Promise<void> {
  const before = cleanerRows(context, topic);
  await fill(context, topic, 14);
  await until(() => cleanerRows(context, topic) !== before);
}

/** What the checkpoints of the cleaners say of a topic. */
function cleanerRows({ nodes }: StepContext, topic: string): string {
  const files = nodes.directories(1).map((directory) => join(directory, 'cleaner-offset-checkpoint'));
  const lines = files.flatMap((file) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []));
  return lines.filter((line) => line.startsWith(`${topic} `)).join();
}

/** Waits a while; what has not come by then is not an error. */
const until = async (isSo: () => boolean | Promise<boolean>): Promise<boolean> =>
  (await pollInRealTime(isSo, Boolean, { timeoutMs: softWaitMs, intervalMs: 50 })).value;

/** A second broker copies a compacted log, with its gaps. */
async function copyReplica(context: StepContext): Promise<void> {
  const { clients } = context;
  const topic = await topicOf(context, 'copied', { configs: cleaned, replicas: [1], reuse: 'never' });
  await fillAndClean(context, topic);
  const partitions = [{ partitionIndex: 0, replicas: [1, 2] }];
  const body = { timeoutMs: 30_000, topics: [{ name: topic, partitions }] };
  await clients.ask(clients.to(), 'AlterPartitionReassignments', 0, body);
  await until(async () => (await isrOf(context, topic)).length === 2);
}

async function isrOf({ clients }: StepContext, name: string): Promise<readonly number[]> {
  const answer = await clients
    .to()
    .request('Metadata', 9, { topics: [{ name }], allowAutoTopicCreation: false });
  const [topic] = answer.topics as readonly Tree[];
  return (topic!.partitions as readonly Tree[])[0]!.isrNodes as readonly number[];
}

/** The log start moves into a batch, often past the end of a leader epoch. */
async function deleteRecords(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const topic = await topicOf(context, 'trimmed', { reuse: 'always' });
  const client = await clients.leading(topic);
  const { offset: from } = await client.listOffset(topic, 0, -1n);
  const records = recordsOf(draw, 4, 6, 20);
  for (let batches = 3; batches > 0; batches--) await clients.write(topic, buildBatch({ records }));
  const offset = draw(5) === 0 ? -1n : from + BigInt(1 + draw(10));
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }];
  await clients.ask(client, 'DeleteRecords', 1, { topics, timeoutMs: 30_000 });
}

/** Retention by size deletes segments, retention by time deletes all of them. */
async function outlive(context: StepContext): Promise<void> {
  const { clients } = context;
  const bySize = await topicOf(context, 'retention', { configs: { 'retention.bytes': '5000' } });
  const configs = { 'retention.ms': '700', 'segment.ms': '500' };
  const byTime = await topicOf(context, 'retention', { configs, reuse: 'never' });
  for (const topic of [bySize, byTime]) await fill(context, topic, 20);
  const client = await clients.leading(byTime);
  const { offset: end } = await client.listOffset(byTime, 0, -1n);
  await until(async () => (await client.listOffset(byTime, 0, -2n)).offset === end);
}

/** A transactional producer is idle until the broker forgets it, and comes back. */
async function expire(context: StepContext): Promise<void> {
  const { clients, draw } = context;
  const topic = await topicOf(context, 'expired', { replicas: [1, 2] });
  const transaction = await clients.transactionalProducer(`e-${topic}-${draw(1_000)}`);
  await writeInTransaction(transaction, topic, recordsOf(draw, 2));
  await transaction.end(draw(2) === 0);
  const client = await clients.leading(topic);
  const partitions = [{ name: topic, partitionIndexes: [0] }];
  await until(async () => {
    const answer = await client.request('DescribeProducers', 0, { topics: partitions });
    const [row] = (answer.topics as readonly Tree[])[0]!.partitions as readonly Tree[];
    return (row!.activeProducers as readonly Tree[]).length === 0;
  });
  await writeInTransaction(transaction, topic, recordsOf(draw, 1 + draw(3)));
}

/** A consumer group commits offsets. */
async function writeGroups(context: StepContext, name = 'groups'): Promise<void> {
  const { clients, draw } = context;
  const topic = await topicOf(context, name);
  const id = `${name}-${draw(3)}`;
  await writeGroup(clients.to(), topic, id);
}

/** A record that a later release would have written: a coordinator skips it. */
async function writeUnknownRecord(context: StepContext): Promise<void> {
  const { clients } = context;
  await writeGroups(context, 'unknown');
  const client = await clients.leading('__consumer_offsets');
  const records = buildBatch({ records: [{ key: Uint8Array.of(0, 99, 1), value: 'v', timestamp: nowMs() }] });
  const partitionData = [{ index: 0, records }];
  const body = { transactionalId: null, acks: -1, timeoutMs: 15_000 };
  // Only the admin client may write to an internal topic.
  await client.request(
    'Produce',
    9,
    { ...body, topicData: [{ name: '__consumer_offsets', partitionData }] },
    { clientId: '__admin_client' },
  );
}

/** A replica moves to the other log directory of its broker. */
async function moveReplica(context: StepContext): Promise<void> {
  const { clients, draw, nodes } = context;
  const topic = await topicOf(context, 'moved');
  await fill(context, topic, 10);
  const path = nodes.directories(1)[draw(2)]!;
  await clients.ask(clients.to(1), 'AlterReplicaLogDirs', 2, {
    dirs: [{ path, topics: [{ name: topic, partitions: [0] }] }],
  });
  await until(() => existsSync(join(path, `${topic}-0`)));
}

/** A topic is deleted: its directories are renamed, and removed later. */
async function deleteTopic(context: StepContext): Promise<void> {
  const { clients } = context;
  const topic = await topicOf(context, 'deleted', { reuse: 'never' });
  await fill(context, topic, 5);
  await clients.ask(clients.to(), 'DeleteTopics', 5, { topicNames: [topic], timeoutMs: 30_000 });
}

/** Closed segments move to remote storage, and the broker deletes its own copies of them. */
async function moveToRemoteStorage(context: StepContext): Promise<void> {
  const configs = { 'remote.storage.enable': 'true', 'local.retention.bytes': '3000' };
  const topic = await topicOf(context, 'tiered', { configs });
  await fill(context, topic, 14);
  const client = await context.clients.leading(topic);
  await until(async () => (await client.listOffset(topic, 0, -4n)).offset > 0n);
}

/** Releases from 4.0 on have transactions in which every end raises the epoch of the producer (KIP-890). */
export async function upgradeTransactions(clients: Clients): Promise<void> {
  const featureUpdates = [{ feature: 'transaction.version', maxVersionLevel: 2, upgradeType: 1 }];
  await clients.ask(clients.to(), 'UpdateFeatures', 1, {
    timeoutMs: 30_000,
    featureUpdates,
    validateOnly: false,
  });
}
