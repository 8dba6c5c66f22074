/**
 * All reads of a broker from the remote tier: records for Fetch, lookups by time, and the state that a new
 * follower begins with or that a replica has lost.
 *
 * Shape   an actor. A call returns at once, and its callback comes in a later turn.
 *         `remote.log.reader.threads` tasks run at a time, and `remote.log.reader.max.pending.tasks` reads of
 *         records wait for them.
 * Units   bytes; monotonic milliseconds.
 * Errors  `LogError` values: REPLICA_NOT_AVAILABLE while the metadata is incomplete, REQUEST_TIMED_OUT if the
 *         store does not respond, UNKNOWN_SERVER_ERROR if it fails or an object is missing or damaged. The
 *         last two are also logged as warnings.
 * Source  kafka@3.9:core/src/main/java/kafka/log/remote/RemoteLogManager.java#asyncRead,
 *         RemoteLogReader.java; KIP-956
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { earliest, type MonotonicMs, type Offset } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { ByteQuota } from '../../core/config/byte-quota.ts';
import type { RemoteStore } from '../../core/ports/remote-store.ts';
import type { Int64 } from '../../core/protocol/int64.ts';
import type { LogPorts } from '../../storage/log/load-log.ts';
import { isLogError, type LogError, type TimestampedOffset } from '../../storage/log/log-results.ts';
import { IndexCache } from '../../storage/tiered/index-cache.ts';
import { ReadMemory } from '../../storage/tiered/read-memory.ts';
import { type RemoteQuery, type RemoteRecords, readRemote } from '../../storage/tiered/read-remote.ts';
import type { RemoteSegment } from '../../storage/tiered/remote-segment.ts';
import type { RemoteSegments } from '../../storage/tiered/remote-segments.ts';
import { findRemoteByTimestamp } from '../../storage/tiered/remote-timestamp-lookup.ts';
import { RemoteError, type RemoteWork } from '../../storage/tiered/remote-work.ts';
import { remoteSnapshotAt } from '../../storage/tiered/restore-producers.ts';
import { LARGEST_RANGE_BYTES } from '../../storage/tiered/segment-scan.ts';
import { type StateAfterSegment, stateAfter } from '../../storage/tiered/state-after-segment.ts';
import type { TieredLog } from '../../storage/tiered/tiered-log.ts';
import type { Partition } from '../replication/partition.ts';
import { type RemoteTask, RemoteTasks } from './remote-tasks.ts';
import { type Leave, type ReadListener, SharedReads } from './shared-reads.ts';

export interface RemoteReaderOptions {
  readonly store: RemoteStore;
  /** The remote segments of a partition, or `undefined` until its metadata is read completely. */
  readonly segmentsOf: (partition: Partition) => RemoteSegments | undefined;
  readonly config: () => BrokerConfig;
  readonly ports: Pick<LogPorts, 'disk' | 'digest' | 'compression'>;
  /** `remote-log-index-cache` in the first log directory. */
  readonly cacheDirectory: string;
}

type Done<Result> = (outcome: Result | LogError, now: Now) => void;

/** OURS: Kafka leaves the timeouts of calls to the plug-in. */
const CALL_TIMEOUT_MS = 10_000;
/** Release 3.9 does not have this setting. */
const CACHE_TTL = 'remote.log.index.file.cache.ttl.ms';

export class RemoteReader implements Actor {
  readonly name = 'remote-reader';
  readonly #options: RemoteReaderOptions;
  readonly #tasks: RemoteTasks;
  readonly #reads = new SharedReads();
  readonly #memory = new ReadMemory();
  readonly #cache: IndexCache;
  readonly #quota: ByteQuota;

  constructor(options: RemoteReaderOptions) {
    const { store, config, ports, cacheDirectory } = options;
    this.#options = options;
    this.#quota = new ByteQuota('remote.log.manager.fetch.max.bytes.per.second', config);
    this.#tasks = new RemoteTasks({
      store,
      mostRunning: () => config().number('remote.log.reader.threads'),
      callTimeoutMs: () => Math.max(CALL_TIMEOUT_MS, this.fetchWaitMs),
    });
    this.#cache = new IndexCache({
      disk: ports.disk,
      digest: ports.digest,
      directory: cacheDirectory,
      mostBytes: () => config().number('remote.log.index.file.cache.total.size.bytes'),
      mostIdleMs: () => (config().definition(CACHE_TTL) === undefined ? -1 : config().number(CACHE_TTL)),
    });
  }

  /** How long a Fetch waits for the remote tier. */
  get fetchWaitMs(): number {
    return this.#options.config().number('remote.fetch.max.wait.ms');
  }

  hasMail(): boolean {
    return this.#tasks.hasMail();
  }

  nextDeadline(): MonotonicMs | undefined {
    return earliest(
      this.#tasks.nextDeadline(),
      earliest(this.#reads.nextDeadline(), this.#cache.nextDeadline()),
    );
  }

  turn(now: Now): void {
    this.#cache.tick(now.monotonicMs);
    this.#tasks.turn(now);
    this.#reads.expire(now);
  }

  /** Cancels all reads, without calling their callbacks. */
  close(): void {
    this.#tasks.close();
  }

  /**
   * Begins or joins a remote read for the listener, and returns the function that stops waiting for it.
   * Records that were read for an earlier request are returned at once. Returns `undefined` if no read
   * begins, because of the quota or because too many wait.
   */
  read(
    partition: Partition,
    query: RemoteQuery,
    listener: ReadListener,
    now: Now,
  ): RemoteRecords | Leave | undefined {
    const { topicId, key: name, leaderEpoch } = partition;
    const key = `${topicId} ${name} ${leaderEpoch} ${query.from} ${query.listsAborted}`;
    const kept = this.#reads.take(key);
    if (kept !== undefined) return kept;

    if (!this.#reads.isRunning(key)) {
      if (this.#isFull() || this.#quota.isExceeded(now)) return undefined;
      this.#reads.begin(key, (done) =>
        this.#run(partition, this.#withTieredLog(partition, readRemote, query), (outcome, then) => {
          if (!isLogError(outcome)) this.#quota.record(outcome.batches.length, then);
          done(outcome, then);
        }),
      );
    }
    return this.#reads.join(key, listener);
  }

  /** The most bytes that a read from this offset can return, apart from a larger first batch. */
  mostBytesAt(partition: Partition, from: Offset): number {
    const epoch = partition.log.epochAt(from);
    const segment = epoch === undefined ? undefined : this.#options.segmentsOf(partition)?.find(epoch, from);
    return Math.min(segment?.sizeBytes ?? 0, LARGEST_RANGE_BYTES);
  }

  /** Searches the records below the local start for the first one at or after the timestamp. */
  findByTimestamp(
    partition: Partition,
    target: Int64,
    done: Done<TimestampedOffset | undefined>,
  ): RemoteTask {
    return this.#run(partition, this.#withTieredLog(partition, findRemoteByTimestamp, target), done);
  }

  /** The finished segments with this offset, of any lineage; those that end first come first. */
  segmentsWith(partition: Partition, at: Offset): RemoteSegment[] {
    const found: RemoteSegment[] = [];
    for (const segment of this.#options.segmentsOf(partition)?.finished(at) ?? []) {
      if (segment.startOffset > at) break;
      found.push(segment);
    }
    return found.sort((one, other) => one.endOffset - other.endOffset);
  }

  /** Downloads the leader epochs and the producers at the end of the segment. */
  stateAfter(partition: Partition, segment: RemoteSegment, done: Done<StateAfterSegment>): RemoteTask {
    return this.#run(partition, stateAfter(segment, this.#options.ports.digest), done);
  }

  /** Reads the producers at an offset from the remote tier, as the bytes of a snapshot file. */
  snapshotAt(partition: Partition, at: Offset, done: Done<Uint8Array>): RemoteTask {
    return this.#run(partition, this.#withTieredLog(partition, remoteSnapshotAt, at), done);
  }

  #isFull(): boolean {
    const config = this.#options.config();
    const most =
      config.number('remote.log.reader.threads') + config.number('remote.log.reader.max.pending.tasks');
    return this.#tasks.count >= most;
  }

  /**
   * Runs `work` on the partition's log and remote segments. Throws a `RemoteError` if these are not read yet.
   */
  *#withTieredLog<Query, Result>(
    partition: Partition,
    work: (tiered: TieredLog, query: Query) => RemoteWork<Result>,
    query: Query,
  ): RemoteWork<Result> {
    const { segmentsOf, ports } = this.#options;
    const segments = segmentsOf(partition);
    // TIR-040
    if (segments === undefined)
      throw new RemoteError('the remote metadata has not been read yet', errorCodes.REPLICA_NOT_AVAILABLE);

    const { digest, compression } = ports;
    const tiered = {
      log: partition.log,
      segments,
      cache: this.#cache,
      memory: this.#memory,
      digest,
      compression,
    };
    return yield* work(tiered, query);
  }

  /**
   * Queues the work as a task that ends if the log or the leader epoch changes, and warns if the store fails.
   */
  #run<Result extends object | undefined>(
    partition: Partition,
    work: RemoteWork<Result>,
    done: Done<Result>,
  ): RemoteTask {
    const { log, leaderEpoch } = partition;
    return this.#tasks.run({
      work,
      isCurrent: () => partition.log === log && partition.leaderEpoch === leaderEpoch && log.config.tiered,
      done: (outcome, now) => {
        if (outcome !== undefined && isLogError(outcome)) this.#warnOf(partition, outcome);
        done(outcome, now);
      },
    });
  }

  /** Logs a warning if a read has failed in the store or timed out. */
  #warnOf({ key }: Partition, { error, reason }: LogError): void {
    if (error === errorCodes.UNKNOWN_SERVER_ERROR || error === errorCodes.REQUEST_TIMED_OUT)
      this.#options.config().layers.warn?.(`A remote read of ${key} has failed: ${reason}`);
  }
}
