/**
 * How a played client finds, writes and reads partition 0 of a topic.
 *
 * Errors  `Broken`; see player.ts.
 */
import { readFetch, readListOffset, readProduce } from '../driver/data-requests.ts';
import { rowsOf } from '../driver/destinations.ts';
import { zeroTopicId } from '../driver/topics.ts';
import { isCommitted } from '../testkit/records/read-committed.ts';
import { type BatchSpec, buildBatch, type ParsedBatch } from '../wire/batch.ts';
import { buildLegacyMessage } from '../wire/legacy.ts';
import type { Tree } from '../wire/tree.ts';
import { Broken, type Player } from './player.ts';

/** A topic as the client knows it from Metadata. */
export interface Topic {
  readonly name: string;
  readonly topicId: string;
  readonly leaderEpoch: number;
}

/** The last versions of Produce and Fetch, and of OffsetCommit and OffsetFetch, that name a topic. */
const lastByName = { records: 12, offsets: 9 } as const;

export const versionLimit = ({ topicId }: Topic, of: keyof typeof lastByName): number =>
  topicId === zeroTopicId ? lastByName[of] : Number.POSITIVE_INFINITY;

/** The brokers and the controller, and the named topics. */
export async function metadata(player: Player, names: readonly string[]): Promise<Tree> {
  const topics = names.map((name) => ({ name }));
  const response = await player.ask('Metadata', { topics, allowAutoTopicCreation: false });
  if (rowsOf(response.brokers).length === 0) throw new Broken('Metadata lists no broker', 'META-017');
  return response;
}

export async function findTopic(player: Player, name: string): Promise<Topic> {
  return await player.until(async () => {
    const { topics, brokers } = await metadata(player, [name]);
    const topic = rowsOf(topics).find((each) => each.name === name);
    const partition = rowsOf(topic?.partitions).find(({ partitionIndex }) => partitionIndex === 0);
    if (!rowsOf(brokers).some(({ nodeId }) => nodeId === partition?.leaderId))
      return new Broken('Metadata names none of its brokers as the leader of a partition', 'META-017');
    const leaderEpoch = player.facts.sendsLeaderEpoch ? Number(partition!.leaderEpoch ?? -1) : -1;
    return { name, topicId: String(topic!.topicId ?? zeroTopicId), leaderEpoch };
  });
}

export interface Writing {
  readonly producer?: Pick<BatchSpec, 'producerId' | 'producerEpoch' | 'baseSequence'>;
  readonly transactionalId?: string;
  readonly atMost?: number;
}

/** Writes one record, and returns its offset. */
export async function write(player: Player, topic: Topic, value: string, how: Writing): Promise<bigint> {
  const { producer, transactionalId = null, atMost = Number.POSITIVE_INFINITY } = how;
  const timestamp = BigInt((await player.client.now()).wallMs);
  const undetected = player.undetected('format 2');
  const isOld = undetected !== undefined || player.version('Produce')! < 3;
  const hasTime = player.undetected('format 1') === undefined && player.version('Produce')! >= 2;
  const records = isOld
    ? buildLegacyMessage({ magic: hasTime ? 1 : 0, value, timestamp })
    : buildBatch({ records: [{ value, timestamp }], ...producer, transactional: transactionalId !== null });
  const body = {
    transactionalId,
    acks: producer ? -1 : player.facts.acks,
    timeoutMs: 30_000,
    topicData: [{ name: topic.name, topicId: topic.topicId, partitionData: [{ index: 0, records }] }],
  };
  try {
    const limit = Math.min(atMost, versionLimit(topic, 'records'));
    return readProduce(await player.ask('Produce', body, { atMost: limit })).baseOffset;
  } catch (error) {
    if (!undetected || !(error instanceof Broken)) throw error;
    const cause = `${undetected.message}, so the client sends an old record format, which is refused`;
    throw new Broken(cause, undetected.requirement, undetected.facts);
  }
}

/** The offset for the timestamp −2 or −1. */
export async function listOffset(player: Player, topic: Topic, timestamp: bigint): Promise<bigint> {
  const partitions = [{ partitionIndex: 0, currentLeaderEpoch: topic.leaderEpoch, timestamp }];
  const body = { replicaId: -1, topics: [{ name: topic.name, partitions }], timeoutMs: 30_000 };
  return readListOffset(await player.ask('ListOffsets', body), player.version('ListOffsets')!).offset;
}

/** A consumer of one partition. */
export class Reader {
  readonly values: string[] = [];
  position: bigint;
  readonly #player: Player;
  readonly #topic: Topic;
  readonly #readsCommitted: boolean;
  #session: { readonly sessionId: number; readonly sessionEpoch: number };

  constructor(player: Player, topic: Topic, position: bigint, readsCommitted: boolean) {
    this.#player = player;
    this.#topic = topic;
    this.position = position;
    this.#readsCommitted = readsCommitted;
    this.#session = { sessionId: 0, sessionEpoch: player.facts.opensFetchSessions ? 0 : -1 };
  }

  /** Fetches until it has this number of records; `missing` is the reason if they do not come. */
  async read(count: number, missing: Broken): Promise<void> {
    await this.#player.until(async () => {
      await this.fetch();
      return this.values.length >= count || missing;
    });
  }

  async fetch(): Promise<void> {
    const { name, topicId, leaderEpoch } = this.#topic;
    const partition = {
      partition: 0,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: this.position,
      partitionMaxBytes: 1_048_576,
    };
    const body = {
      ...{ maxWaitMs: 100, minBytes: 1, maxBytes: 52_428_800, isolationLevel: this.#readsCommitted ? 1 : 0 },
      ...this.#session,
      topics: [{ topic: name, topicId, partitions: [partition] }],
    };
    const response = await this.#player.ask('Fetch', body, { atMost: versionLimit(this.#topic, 'records') });
    const sessionId = Number(response.sessionId ?? 0);
    if (this.#session.sessionEpoch >= 0)
      this.#session = { sessionId, sessionEpoch: sessionId === 0 ? 0 : this.#session.sessionEpoch + 1 };
    if (rowsOf(rowsOf(response.responses)[0]?.partitions).length === 0) return;
    const { batches, partition: result } = readFetch(response);
    if (result.records === null && this.#player.facts.rejectsNullRecords)
      throw new Broken('Fetch without an error has null records, not empty ones', 'FET-042', {
        field: 'records',
      });
    const isVisible = isCommitted(this.#readsCommitted ? rowsOf(result.abortedTransactions) : []);
    for (const batch of batches) this.#take(batch, isVisible(batch));
  }

  #take(batch: ParsedBatch, isVisible: boolean): void {
    if (batch.error !== undefined)
      throw new Broken(`a fetched batch cannot be read: ${batch.error}`, 'FET-015');
    if (!batch.crcValid && this.#player.facts.checksCrc)
      throw new Broken('a fetched batch has a wrong checksum', 'FET-015');
    for (const { offset, value } of batch.records) {
      if (offset < this.position) continue;
      if (isVisible) this.values.push(new TextDecoder().decode(value ?? undefined));
      this.position = offset + 1n;
    }
  }
}
