/**
 * The client that reads acknowledged data back, and writes the *controls*: new records whose arrival shows
 * that older ones are not just late. Its requests go through the journal of the test, which compares each
 * response with the earlier acknowledgements.
 *
 * Errors  whatever keeps a request from a usable response gives `undefined`.
 */

import {
  INVALID_REPLICATION_FACTOR,
  NONE,
  OFFSET_OUT_OF_RANGE,
} from '../../../spec/protocol/generated/error-codes.ts';
import { fetchBody, listOffsetsBody, produceBody } from '../../driver/client/data-requests.ts';
import { FailoverClient } from '../../driver/client/failover-client.ts';
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import { CaseEnded, OperationFailed } from '../../driver/endings.ts';
import { AdapterError } from '../../driver/library/subject.ts';
import { runningNodes, type Session } from '../../driver/subject/session.ts';
import { SubjectUnavailable } from '../../driver/subject/subject.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { metadataWithoutCreation } from '../../testkit/cluster/metadata.ts';
import { requireStableIn, topicsToCommit } from '../../testkit/groups/commits.ts';
import { batch } from '../../testkit/records/batches.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { CommittedOffset } from './state/committed-offset.ts';
import type { CoordinatedScope } from './state/coordinated-scope.ts';
import type { PartitionScope } from './state/partition-scope.ts';
import { batchesOf } from './state/records.ts';
import type { FailedFetch } from './unreadable.ts';

/** The `timeout_ms` of its requests. */
const timeoutMs = thresholds.probeMs / 2;

/**
 * For `catch`: turns a failure of the subject or its adapter into `undefined`, and rethrows a bug of the
 * runner.
 */
export function withoutResult(error: unknown): undefined {
  if ([CaseEnded, OperationFailed, AdapterError, SubjectUnavailable].some((kind) => error instanceof kind))
    return undefined;
  throw error;
}

export class Reader extends FailoverClient {
  declare readonly client: KafkaClient;
  readonly session: Session;
  /** The leader of each partition that Metadata has named last, by topic and index. */
  readonly leaders = new Map<string, number>();
  /** The Fetch at which the last scan has ended, if that has failed. */
  failedFetch: FailedFetch | undefined;
  /** Why the response of each node to its last request was not read, if it was beyond a limit. */
  readonly #whyNotRead = new Map<number, string>();
  readonly #transcript: Transcript;
  readonly #topicIds = new Map<string | null, string>();

  constructor(session: Session) {
    const transcript = new Transcript();
    super(new KafkaClient(session, transcript), {
      responseTimeoutMs: thresholds.probeMs,
      recoveryTimeoutMs: 0,
      intervalMs: 0,
    });
    this.session = session;
    this.#transcript = transcript;
  }

  /** The ids of the brokers that are running. */
  get running(): number[] {
    return runningNodes(this.session).map(({ id }) => id);
  }

  /** Asks a node for the metadata of these topics, and remembers their ids. */
  async describe(node: number, topics: readonly string[]): Promise<ResponseOf<'Metadata'> | undefined> {
    const needsIds = ['Produce', 'Fetch'].some((api) => this.#lowestVersion(api) >= 13);
    const response = await this.#send(node, 'Metadata', needsIds ? 12 : 9, (version) =>
      metadataWithoutCreation(this.client, version, topics),
    );
    for (const { name, topicId, errorCode } of response?.topics ?? [])
      if (topicId && errorCode === NONE) this.#topicIds.set(name, topicId);
    return response;
  }

  /**
   * Creates a topic of one partition, with the subject's replication factor (by default 1) or, where that is
   * refused, with a replica on each node. Without CreateTopics it asks for the topic by name.
   */
  async createTopic(node: number, name: string): Promise<void> {
    const { limits, nodes } = this.session;
    if (!this.client.versions('CreateTopics'))
      return void (await this.#send(node, 'Metadata', 9, () => ({ topics: [{ name }] })));
    for (const replicationFactor of [limits?.replicationFactor ?? 1, nodes.length]) {
      const topics = [{ name, numPartitions: 1, replicationFactor }];
      const response = await this.#send(node, 'CreateTopics', 7, () => ({ topics, timeoutMs }));
      if (response?.topics[0]?.errorCode !== INVALID_REPLICATION_FACTOR) return;
    }
  }

  /**
   * Sends FindCoordinator for the group or transactional id to a node. Only the journal uses the response.
   */
  async locate(node: number, { keyType, id: key }: CoordinatedScope): Promise<void> {
    await this.#send(node, 'FindCoordinator', 3, (version) => ({
      key,
      ...(version >= 1 && { keyType: keyType === 'group' ? 0 : 1 }),
    }));
  }

  /**
   * Fetches from this offset to the end. Returns whether the node has answered as the leader, and otherwise
   * sets `failedFetch`. Only the journal gets the records.
   */
  async scan(node: number, scope: PartitionScope, from: number, isolationLevel = 0): Promise<boolean> {
    this.failedFetch = undefined;
    for (let offset = from; ;) {
      const asked = {
        ...this.#partitionFieldsOf(scope),
        offset: BigInt(offset),
        isolationLevel,
        maxWaitMs: 100,
      };
      const response = await this.#send(
        node,
        'Fetch',
        Math.max(11, this.#lowestVersion('Fetch')),
        (version) => fetchBody(version, asked),
      );
      const row = response?.responses[0]?.partitions[0];
      if (row?.errorCode !== NONE && row?.errorCode !== OFFSET_OUT_OF_RANGE) {
        const errorCode = response?.errorCode || row?.errorCode;
        const after = this.#transcript.recent().slice(0, 1);
        this.failedFetch = { scope, node, offset, errorCode, whyNotRead: this.#whyNotRead.get(node), after };
        return false;
      }

      const end = Number(isolationLevel === 1 ? row.lastStableOffset : row.highWatermark);
      const served = row.errorCode === NONE ? offsetAfterLastBatch(row.records) : -1;
      // A broker that returns no error below its log start offset has not lost the later records.
      const isBelowStart = row.errorCode !== NONE || (served <= offset && offset === from && offset !== end);
      const next = isBelowStart ? await this.#startAbove(node, scope, offset) : served;
      if (next <= offset || (served === end && !isBelowStart)) return true;
      offset = next;
    }
  }

  /** Produces one record with `value` as its key and value, and returns its offset if it is acknowledged. */
  async write(node: number, scope: PartitionScope, value: string): Promise<number | undefined> {
    const records = batch([
      { key: value, value, timestamp: BigInt(Math.floor((await this.client.now()).wallMs)) },
    ]);
    const response = await this.#send(
      node,
      'Produce',
      Math.max(9, this.#lowestVersion('Produce')),
      (version) => produceBody(version, { ...this.#partitionFieldsOf(scope), records, timeoutMs }),
    );
    const row = response?.responses[0]?.partitionResponses[0];
    return row?.errorCode === NONE ? Number(row.baseOffset) : undefined;
  }

  /**
   * Sends OffsetFetch for these partitions to the coordinator. Returns whether the request had RequireStable.
   */
  async fetchOffsets(groupId: string, offsets: readonly CommittedOffset[]): Promise<boolean> {
    const topics = [...new Set(offsets.map(({ topic }) => topic))].map((name) => ({
      name,
      partitionIndexes: offsets.filter(({ topic }) => topic === name).map(({ partition }) => partition),
    }));
    const stable = offsets.some(({ mayBePending }) => mayBePending)
      ? {}
      : requireStableIn(this.client.versions('OffsetFetch')?.max ?? 0);
    await this.#send(await this.#coordinatorOf(groupId), 'OffsetFetch', 7, () => ({
      groupId,
      topics,
      ...stable,
    }));
    return stable.requireStable === true;
  }

  /**
   * Commits an offset without being a member, and returns whether it is acknowledged. A group with members
   * refuses it.
   */
  async commit(groupId: string, { topic, partition }: CommittedOffset, offset: number): Promise<boolean> {
    const body = {
      groupId,
      memberId: '',
      generationIdOrMemberEpoch: -1,
      topics: topicsToCommit(topic, partition, BigInt(offset)),
    };
    const response = await this.#send(await this.#coordinatorOf(groupId), 'OffsetCommit', 8, () => body);
    return response?.topics[0]?.partitions[0]?.errorCode === NONE;
  }

  #lowestVersion(api: string): number {
    return this.client.versions(api)?.min ?? 0;
  }

  #partitionFieldsOf({ topic: { name }, index }: PartitionScope): {
    topic: string;
    id: string;
    partition: number;
  } {
    return { topic: name, id: this.#topicIds.get(name) ?? zeroTopicId, partition: index };
  }

  /** Asks the next broker for the coordinator of a group. Returns `undefined` if that fails. */
  async #coordinatorOf(groupId: string): Promise<number | undefined> {
    this.nextBroker();
    return await this.findCoordinator('group', groupId).catch(withoutResult);
  }

  /**
   * Returns the lowest offset above `offset` at which the log may begin, by ListOffsets or DeleteRecords, or
   * -1. The broker may report another one than it serves, as Apache Kafka does in TIR-059.
   */
  async #startAbove(node: number, scope: PartitionScope, offset: number): Promise<number> {
    const response = await this.#send(node, 'ListOffsets', 7, (version) =>
      listOffsetsBody(version, { ...this.#partitionFieldsOf(scope), timestamp: -2n }),
    );
    const reported = Number(response?.topics[0]?.partitions[0]?.offset ?? -1);
    const next = Math.min(...[reported, scope.log.deletedBelow].filter((each) => each > offset));
    return Number.isSafeInteger(next) ? next : -1;
  }

  /**
   * Sends a request in the newest offered version up to `highest`. If that fails, it closes the connection
   * and returns `undefined`.
   */
  async #send<Name extends Api>(
    node: number | undefined,
    api: Name,
    highest: number,
    bodyOf: (version: number) => RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    if (node === undefined) return undefined;
    this.#whyNotRead.delete(node);
    try {
      const version = this.client.version(api, highest);
      return await this.ask(node, api, version, bodyOf(version));
    } catch (error) {
      const ending = error instanceof CaseEnded ? error.ending : undefined;
      if (ending?.kind === 'inconclusive' && ending.cause === 'unusable-answers')
        this.#whyNotRead.set(node, ending.reason);
      await this.disconnect([node]).catch(withoutResult);
      return withoutResult(error);
    }
  }
}

function offsetAfterLastBatch(records: Uint8Array | null | undefined): number {
  const last = batchesOf(records).at(-1);
  return last ? Number(last.baseOffset) + last.lastOffsetDelta + 1 : -1;
}
