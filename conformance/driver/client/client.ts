/**
 * The interface of the Kafka client that a test case uses. It sends raw frames, or requests that ktck's own
 * codec has encoded, to the subject: the broker or cluster under test.
 *
 * Shape   `call` has typed messages; `request` has untyped trees, for invalid ones. Field names are
 *         camelCase, int64 is a bigint, bytes are Uint8Array, and absent tagged fields take defaults.
 * Units   timeouts are milliseconds of the subject's clock, before `--timeout-scale` applies.
 * Errors  `try…` and `receive…` return a closed connection or a timeout as a value. Other methods end the
 *         case with the ending `unexpected`.
 */

import type { ParsedBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Waiter } from '../waits.ts';
import type { Reply, RequestOptions } from './replies.ts';
import type { Call } from './typed-calls.ts';

export type { Answered, Reply, RequestOptions } from './replies.ts';

import type { Preconditions } from '../topics/preconditions.ts';

/** One connection of a case to a broker, on which it sends requests or raw bytes. */
export interface Connection {
  /** Sends one request and returns its response; a closed connection or a timeout ends the case. */
  readonly call: Call;
  /** Like `call`, without types. */
  request(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Tree>;
  /** Sends one request and returns its response, the closed connection or the timeout. */
  tryRequest(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Reply>;
  /** Sends without waiting; returns the correlation id. */
  send(api: string, version: number, body: Tree, options?: RequestOptions): Promise<number>;
  /** Waits for the response to the oldest unanswered request. */
  receive(timeoutMs?: number): Promise<Reply>;
  /** Sends bytes without the length prefix of a frame. */
  sendBytes(bytes: Uint8Array): Promise<void>;
  /** Sends a frame: the length prefix and the payload. */
  sendFrame(payload: Uint8Array): Promise<void>;
  /** Returns the next frame without decoding it or checking its correlation id. */
  receiveFrame(
    timeoutMs?: number,
  ): Promise<{ kind: 'frame'; frame: Uint8Array } | { kind: 'closed' } | { kind: 'timeout' }>;
  close(): Promise<void>;
}

/** A connection, or a client that chooses one for each request. */
export type Requester = Pick<Connection, 'call' | 'request'>;

/** A request that a node has sent to the case. */
export interface NodeRequest {
  readonly connection: number;
  readonly api: string;
  readonly version: number;
  readonly correlationId: number;
  readonly clientId: string;
  readonly body: Tree;
}

/** A port of the case, to which nodes of the cluster can connect. */
export interface Listener {
  readonly host: string;
  readonly port: number;
  /** The requests that have arrived since the last call. Waits for a moment if there are none. */
  take(): Promise<NodeRequest[]>;
  /** Sends the response to a request that `take` has returned. */
  answer(request: NodeRequest, body: Tree): Promise<void>;
  /** Closes the connection on which the request came. */
  hangUp(request: NodeRequest): Promise<void>;
  close(): Promise<void>;
}

export interface TopicOptions {
  readonly partitions?: number;
  /**
   * The brokers that hold each partition; the first is the preferred leader. By default the first broker of
   * the cluster alone. If the subject places the first topic of a case itself, the case starts again with
   * `cluster.nodes` in the order that fits.
   */
  readonly replicas?: readonly number[];
  /** The case also holds if the subject chooses other `replicas`. */
  readonly mayBeElsewhere?: boolean;
  readonly configs?: Readonly<Record<string, string>>;
  /** Settings that the case can do without. They are left out if the broker refuses them. */
  readonly optionalConfigs?: Readonly<Record<string, string>>;
  /**
   * The case also holds with more than `partitions`, so a broker without CreateTopics can create the topic
   * automatically.
   */
  readonly mayHaveMore?: boolean;
  /**
   * Keeps the broker's own defaults for configurations that `configs` does not set. Otherwise Kafka's
   * defaults are set.
   */
  readonly subjectDefaults?: boolean;
}

export interface CreatedTopic {
  readonly topicId: string;
  /** The names of those of `configs` and `optionalConfigs` that are in effect. */
  readonly settings: readonly string[];
}

export interface ProduceOptions {
  readonly acks?: number;
  readonly timeoutMs?: number;
  readonly version?: number;
  readonly transactionalId?: string | null;
  readonly connection?: Connection;
}

export interface ProduceResult {
  readonly errorCode: number;
  readonly baseOffset: bigint;
  readonly logAppendTimeMs: bigint;
  readonly logStartOffset: bigint;
  readonly partition: Tree;
}

export interface FetchResult {
  readonly errorCode: number;
  readonly highWatermark: bigint;
  readonly lastStableOffset: bigint;
  readonly logStartOffset: bigint;
  readonly records: Uint8Array;
  readonly batches: readonly ParsedBatch[];
  readonly partition: Tree;
  readonly response: Tree;
}

/**
 * Shared connections with helpers for common requests. Helpers use the highest common version unless the case
 * sets one.
 *
 * Each request goes to the broker that serves it: the leader of its partitions, the coordinator of its group
 * or transactional id, or the controller. It is repeated while a coordinator is loading or has moved.
 * ListGroups and ListTransactions return the rows of all running brokers. A `Connection` stays with its
 * broker and repeats nothing.
 */
export interface Client extends Waiter {
  /**
   * A new connection. By default it goes to the broker that serves the first topic that the case has created
   * without `replicas`, and otherwise to the first broker that the runner has not stopped.
   */
  connect(node?: number): Promise<Connection>;
  /** The running broker that leads the partition; waits for one. */
  leaderOf(topic: string, partition?: number): Promise<number>;
  /** The running broker that coordinates the group or transactional id; waits for one. */
  coordinatorOf(keyType: 'group' | 'transaction', id: string): Promise<number>;
  /** Opens a port to which the nodes can connect, so that the case can act as a fake node. */
  listen(): Promise<Listener>;
  /** The versions that the subject advertises and the specification defines, or `undefined`. */
  versions(api: string): { readonly min: number; readonly max: number } | undefined;
  /**
   * @internal The range in ApiVersions, also where the specification has no such versions or the subject does
   * not serve them.
   */
  advertised(api: string): { readonly min: number; readonly max: number } | undefined;
  /** The highest common version, at most `atMost`; ends the case as inapplicable when there is none. */
  version(api: string, atMost?: number): number;
  /**
   * Sends a typed request to the broker that serves it, and returns the response. A closed connection or a
   * timeout ends the case.
   */
  readonly call: Call;
  /** Like `call`, without types. */
  request(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Tree>;
  /** Like `request`, but returns a closed connection or a timeout as a value. */
  tryRequest(api: string, version: number, body: Tree, options?: RequestOptions): Promise<Reply>;
  /**
   * Creates the topic (CreateTopics, else auto-creation) and waits until every partition answers ListOffsets
   * and every running broker knows it.
   */
  createTopic(name: string, options?: TopicOptions): Promise<CreatedTopic>;
  /** @internal */
  readonly preconditions: Preconditions;
  /** @internal See `Session.writesText`. */
  readonly writesText: boolean;
  /** 1, or the only one that the subject allows. A CreateTopics that asks for 1 is sent with this one. */
  readonly replicationFactor: number;
  /**
   * Deletes the topic. The case ends as `unexpected` if the subject does not confirm that, and as
   * inapplicable without DeleteTopics.
   */
  deleteTopic(name: string): Promise<void>;
  /** Returns the topic's id, or the zero id if the subject has no topic ids. */
  topicId(name: string): Promise<string>;
  /**
   * Produces record batches to one partition, and returns its result, which may be an error. `version`
   * defaults to the highest common one up to 12, the last that names topics.
   */
  produce(
    topic: string,
    partition: number,
    records: Uint8Array | null,
    options?: ProduceOptions,
  ): Promise<ProduceResult>;
  /**
   * Produces records that the case needs, again while the partition has no leader that serves it. The case is
   * inconclusive if they are not stored.
   */
  store(
    topic: string,
    partition: number,
    records: Uint8Array,
    options?: ProduceOptions,
  ): Promise<ProduceResult>;
  /** Fetches from one partition, and returns its result with the parsed batches, or with its error. */
  fetch(
    topic: string,
    partition: number,
    offset: bigint,
    options?: {
      maxWaitMs?: number;
      /**
       * Otherwise a Fetch with `maxWaitMs: 0` is repeated with a short wait if the response lacks the
       * partition.
       */
      isOnce?: boolean;
      minBytes?: number;
      maxBytes?: number;
      partitionMaxBytes?: number;
      isolationLevel?: number;
      currentLeaderEpoch?: number;
      /** `client.rack`, from version 11 on. */
      rackId?: string;
      version?: number;
      connection?: Connection;
    },
  ): Promise<FetchResult>;
  /** Fetches from `offset` until the high watermark; returns whole batches. */
  fetchAll(topic: string, partition: number, offset?: bigint): Promise<ParsedBatch[]>;
  /**
   * The end of the log for consumers. It asks ListOffsets and Fetch, and where they differ, the records
   * decide. So one wrong field fails only the cases that are about it.
   */
  endOffset(topic: string, partition: number): Promise<bigint>;
  /**
   * Asks ListOffsets for the offset at a timestamp. The timestamp −1 means the latest, and −2 the earliest.
   */
  listOffset(
    topic: string,
    partition: number,
    timestamp: bigint,
    options?: { isolationLevel?: number; version?: number; currentLeaderEpoch?: number },
  ): Promise<{ errorCode: number; offset: bigint; timestamp: bigint; leaderEpoch: number; partition: Tree }>;
  /** Gets an id for an idempotent producer. The case is inconclusive if the broker refuses. */
  initProducerId(): Promise<{ producerId: bigint; producerEpoch: number }>;
  /**
   * Checks that every broker answers ApiVersions, and one Metadata, on new connections; otherwise the case
   * ends as `crash` or `timeout`.
   */
  expectAlive(): Promise<void>;
  /** A `virtual` clock is simulated: waiting takes no real time. */
  readonly clock: 'virtual' | 'real';
  /** Lets time pass on the subject's clock. */
  sleep(ms: number): Promise<void>;
  /** Reads the subject's clock. */
  now(): Promise<{ monotonicMs: number; wallMs: number }>;
}
