/**
 * The topics in which coordinators keep their state.
 *
 * Shape   `listedPartitions` is empty if the subject has no such topic.
 */

import type { Client } from '../../driver/client/client.ts';
import type { MetadataPartition } from './metadata.ts';

/** Returns the partition of a group or transactional id, which follows from Java's `String.hashCode`. */
export function partitionOfKey(key: string, partitions: number): number {
  let hash = 0n;
  for (const character of key) hash = BigInt.asIntN(32, hash * 31n + BigInt(character.codePointAt(0)!));
  return hash === -(2n ** 31n) ? 0 : Number((hash < 0n ? -hash : hash) % BigInt(partitions));
}

/** Returns the partitions of a topic from Metadata. */
export async function listedPartitions(client: Client, topic: string): Promise<readonly MetadataPartition[]> {
  const metadata = await client.call('Metadata', client.version('Metadata', 8), {
    topics: [{ name: topic }],
  });
  const [described] = metadata.topics;
  return described?.partitions ?? [];
}

/** The version with which a key or value of these topics begins. */
export const schemaVersionOf = (bytes: Uint8Array): number => (bytes[0]! << 8) | bytes[1]!;
