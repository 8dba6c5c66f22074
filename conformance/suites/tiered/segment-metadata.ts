/**
 * Reads what `__remote_log_metadata` says about the remote segments of a partition.
 *
 * Source  spec/text/45-tiered.md (TIR-048); MurmurHash2 by Austin Appleby, with Kafka's seed.
 */
import type { Client } from '../../driver/client/client.ts';
import { listedPartitions } from '../../testkit/cluster/internal-topics.ts';
import { decodeMessage } from '../../wire/codec.ts';
import type { Tree } from '../../wire/tree.ts';

export const metadataTopic = '__remote_log_metadata';

/**
 * The types of records by the second byte of their value. The first is the frame version, the third the
 * version of the record.
 */
const recordNames = ['RemoteLogSegmentMetadataRecord', 'RemoteLogSegmentMetadataUpdateRecord'];
const described = [
  'startOffset',
  'endOffset',
  'brokerId',
  'maxTimestampMs',
  'segmentSizeInBytes',
  'segmentLeaderEpochs',
];

/**
 * A remote segment: the `described` fields of its first metadata record, and the states of all its records.
 * State 1 means that the copy has finished.
 */
type Segment = Readonly<Record<string, unknown>> & { readonly states: unknown[] };

/** MurmurHash2 of the four big-endian bytes of a number. */
function murmur2(value: number): number {
  const factor = 0x5bd1e995;
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  let word = Math.imul(bytes.readInt32LE(), factor);
  word = Math.imul(word ^ (word >>> 24), factor);
  let hash = Math.imul(0x9747b28c ^ bytes.length, factor) ^ word;
  hash = Math.imul(hash ^ (hash >>> 13), factor);
  return hash ^ (hash >>> 15);
}

/**
 * Returns the partition of the metadata topic for a data partition: the murmur2 hash of the Java hash code of
 * its topic id and number.
 */
function metadataPartitionOf(topicId: string, partition: number, partitions: number): number {
  const id = Buffer.from(topicId.padEnd(22, 'A'), 'base64url');
  const folded = (at: number): number => id.readInt32BE(at) ^ id.readInt32BE(at + 4);
  const hash = [folded(8), folded(0), partition].reduce((sum, part) => (Math.imul(sum, 31) + part) | 0, 1);
  return (murmur2(hash) & 0x7fffffff) % partitions;
}

function decoded(value: Uint8Array | null): Tree[] {
  const name = value?.[0] === 1 && value[2] === 0 ? recordNames[value[1]!] : undefined;
  return name === undefined ? [] : [decodeMessage(name, 0, value!, { start: 3 }).value];
}

/** The segments whose copy was finished, in the order of their first records. */
export async function segmentsInMetadata(
  client: Client,
  topic: string,
  partition: number,
): Promise<Segment[]> {
  const { length } = await listedPartitions(client, metadataTopic);
  if (length === 0) return [];
  const topicId = await client.topicId(topic);
  const batches = await client.fetchAll(metadataTopic, metadataPartitionOf(topicId, partition, length));
  const segments = new Map<unknown, Segment>();
  for (const record of batches.flatMap(({ records }) => records.flatMap(({ value }) => decoded(value)))) {
    const { id, topicIdPartition } = record.remoteLogSegmentId as Tree;
    const owner = topicIdPartition as Tree;
    if (owner.name !== topic || owner.id !== topicId || owner.partition !== partition) continue;
    const segment = segments.get(id) ?? {
      ...Object.fromEntries(described.map((key) => [key, record[key]])),
      states: [],
    };
    segment.states.push(record.remoteLogSegmentState);
    segments.set(id, segment);
  }
  return [...segments.values()].filter(({ states }) => states.includes(1));
}
