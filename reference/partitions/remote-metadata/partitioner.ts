/**
 * Which partition of `__remote_log_metadata` has the records about a partition.
 *
 * Shape   pure functions on 32-bit numbers, which wrap as in Java.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/RemoteLogMetadataTopicPartitioner.java
 */
import { readInt32 } from '../../core/protocol/int64.ts';
import { uuidBytes } from '../../core/protocol/uuid.ts';
import type { RemotePartition } from '../../storage/tiered/remote-segment.ts';

/**
 * Hashes a topic id and partition to a partition of the metadata topic, as Apache Kafka does.
 * @requirement TIR-048
 */
export function metadataPartitionOf({ topicId, partition }: RemotePartition, partitions: number): number {
  const id = uuidBytes(topicId);
  const halves = [8, 0].map((at) => readInt32(id, at) ^ readInt32(id, at + 4));
  const hashCode = [...halves, partition].reduce((hash, part) => (Math.imul(hash, 31) + part) | 0, 1);
  return (murmur2(hashCode) & 0x7fff_ffff) % partitions;
}

const SEED = 0x9747_b28c;
const MULTIPLIER = 0x5bd1_e995;

/** MurmurHash2 of the four bytes of a big-endian number. The hash reads them as little-endian. */
function murmur2(value: number): number {
  const swapped = (value << 24) | ((value & 0xff00) << 8) | ((value >>> 8) & 0xff00) | (value >>> 24);
  let word = Math.imul(swapped, MULTIPLIER);
  word = Math.imul(word ^ (word >>> 24), MULTIPLIER);
  let hash = Math.imul(SEED ^ 4, MULTIPLIER) ^ word;
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER);
  return hash ^ (hash >>> 15);
}
