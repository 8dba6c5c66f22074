/**
 * Everything a log directory holds, opened.
 *
 * Shape   `loadDirectory` is called once per directory, after the metadata log was replayed.
 * Units   offsets count records.
 * Errors  a directory name that no Kafka gives is a sentence (RCV-008); `DiskFault` takes the directory
 *         offline, through its guard.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/log/LogManager.scala#loadLogs, #loadLog
 */
import type { Now } from '../../core/base/actor.ts';
import { type Offset, offset } from '../../core/base/ids.ts';
import type { LogConfig } from '../../core/config/topic-config.ts';
import type { Disk } from '../../core/ports/disk.ts';
import {
  HIGH_WATERMARKS,
  LOG_STARTS,
  partitionKey,
  RECOVERY_POINTS,
  readOffsets,
} from '../log/checkpoint-file.ts';
import type { LogPorts } from '../log/load-log.ts';
import type { LogDirectory } from '../log/log-directory.ts';
import { isLogError } from '../log/log-results.ts';
import { CLEAN_SHUTDOWN, directoryKind, REMOTE_INDEX_CACHE } from '../log/names.ts';
import { PartitionLog } from '../log/partition-log.ts';
import { readTopicId } from '../log/partition-metadata.ts';
import { futureOf } from './future-name.ts';
import { whyUnreadable } from './unreadable-replica.ts';

export interface DirectoryContents {
  readonly logs: readonly PartitionLog[];
  /** Replicas on their way into this directory. */
  readonly futures: readonly PartitionLog[];
  /** Replicas that were moving here before a crash. Their copies are doubtful, and begin anew. */
  readonly interrupted: readonly Required<Replica>[];
  /** Paths of `…-delete` directories that were left. */
  readonly doomed: readonly string[];
  /** A checkpoint names a partition that is not here any more. */
  readonly staleCheckpoints: boolean;
}

export interface DirectoryOptions {
  readonly ports: LogPorts;
  readonly logDir: LogDirectory;
  readonly configOf: (topic: string) => LogConfig;
  readonly producerIdExpirationMs: number;
  readonly now: Now;
}

/** What the directory says about its logs before any of them is opened. */
interface Beforehand {
  readonly clean: boolean;
  readonly recoveryPoints: ReadonlyMap<string, Offset>;
  readonly logStarts: ReadonlyMap<string, Offset>;
  readonly highWatermarks: ReadonlyMap<string, Offset>;
}

export interface Replica {
  readonly topic: string;
  readonly partition: number;
  readonly directoryName?: string;
}

/** @requirement CKP-005 */
export function loadDirectory(options: DirectoryOptions): DirectoryContents | { readonly refused: string } {
  const { logDir } = options;
  const beforehand = readBeforehand(logDir);
  const logs: PartitionLog[] = [];
  const futures: PartitionLog[] = [];
  const interrupted: Required<Replica>[] = [];
  const doomed: string[] = [];
  for (const { name, directory } of logDir.disk.list(logDir.path)) {
    if (!directory) continue; // RCV-030
    if (name === REMOTE_INDEX_CACHE) continue; // Its files have other names than those of a log.
    const why = whyUnreadable(logDir.disk, logDir.at(name));
    if (why !== undefined) return { refused: why };
    const future = futureOf(name);
    if (future !== undefined) {
      // OURS: Kafka cuts the copy back to where both agree; after a crash we rather copy again.
      if (beforehand.clean)
        futures.push(...openReplica(options, beforehand, { ...future, directoryName: name }));
      else interrupted.push({ ...future, directoryName: name }); // DIR-016
      continue;
    }
    const found = directoryKind(name);
    if (found.kind === 'unknown') {
      // RCV-008
      return { refused: `${logDir.at(name)} is neither a partition nor another Kafka directory` };
    }
    if (found.kind === 'deleted') doomed.push(logDir.at(name));
    if (found.kind === 'partition') logs.push(...openReplica(options, beforehand, found));
  }
  return { logs, futures, interrupted, doomed, staleCheckpoints: isStale(beforehand, logs) };
}

/** Renames a doubtful copy for deletion, and returns its new path. */
export function withdraw(logDir: LogDirectory, name: string): string {
  const path = logDir.at(name.replace(/-future$/, '-delete'));
  logDir.disk.rename(logDir.at(name), path);
  return path;
}

/** No log where the directory failed under it. */
function openReplica(
  { ports, logDir, configOf, producerIdExpirationMs, now }: DirectoryOptions,
  { clean, recoveryPoints, logStarts, highWatermarks }: Beforehand,
  { topic, partition, directoryName }: Replica,
): PartitionLog[] {
  const key = partitionKey(topic, partition);
  const name = directoryName ?? key;
  const topicId = readTopicId(logDir.disk, logDir.at(name));
  const log = PartitionLog.open({
    ports,
    logDir,
    now,
    producerIdExpirationMs,
    topic,
    partition,
    directoryName: name,
    config: configOf(topic),
    topicId,
    metadataWritten: topicId !== undefined,
    clean,
    // A checkpoint speaks of the replica in force, never of a copy that is still growing.
    recoveryPoint: (directoryName === undefined ? recoveryPoints.get(key) : undefined) ?? offset(0),
    logStartOffset: (directoryName === undefined ? logStarts.get(key) : undefined) ?? offset(0),
    // ISR-028
    highWatermark: (directoryName === undefined ? highWatermarks.get(key) : undefined) ?? offset(0),
  });
  return isLogError(log) ? [] : [log];
}

function readBeforehand(logDir: LogDirectory): Beforehand {
  const { disk } = logDir;
  const clean = takeMarker(disk, logDir);
  return {
    clean,
    recoveryPoints: readOffsets(disk, logDir.at(RECOVERY_POINTS)),
    logStarts: readOffsets(disk, logDir.at(LOG_STARTS)),
    highWatermarks: readOffsets(disk, logDir.at(HIGH_WATERMARKS)),
  };
}

/** Believed of a new log by the same name, such a line could cut its records off. */
function isStale(found: Beforehand, logs: readonly PartitionLog[]): boolean {
  const here = new Set(logs.map(({ topic, partition }) => partitionKey(topic, partition)));
  const named = [found.recoveryPoints, found.logStarts, found.highWatermarks].flatMap((rows) => [
    ...rows.keys(),
  ]);
  return named.some((key) => !here.has(key));
}

/**
 * The marker goes before anything is loaded: a crash while loading is no clean stop (KAFKA-10471).
 */
function takeMarker(disk: Disk, logDir: LogDirectory): boolean {
  const path = logDir.at(CLEAN_SHUTDOWN);
  if (!disk.exists(path)) return false;
  disk.remove(path); // RCV-007
  disk.syncDirectory(logDir.path);
  return true;
}
