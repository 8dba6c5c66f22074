/**
 * Snapshots of metadata for the benchmark: writes one with many partitions, and loads it as the reference
 * does at a start.
 *
 *     node bench/metadata/snapshot-files.ts load DIRECTORY LOADS      prints one JSON object
 *
 * Units   seconds of one load, from the file to the image: the median of the second half of the loads.
 */
import { mkdirSync } from 'node:fs';
import { MetadataLoader } from '../../reference/cluster/metadata/loader.ts';
import type { MetadataRecord } from '../../reference/cluster/metadata/records.ts';
import type { SnapshotId } from '../../reference/cluster/metadata/snapshot.ts';
import { Snapshots } from '../../reference/cluster/quorum/snapshots.ts';
import type { SnapshotPlace } from '../../reference/cluster/quorum/write-snapshot.ts';
import { monotonicMs, offset, wallMs } from '../../reference/core/base/ids.ts';
import { nodeCompression } from '../../reference/hosts/node/ports/compression.ts';
import { nodeDigest } from '../../reference/hosts/node/ports/digest.ts';
import { nodeDisk } from '../../reference/hosts/node/ports/node-disk.ts';
import { median } from '../lib/measure.ts';

export const partitionsOfTopic = 10;
const recordsOfBatch = 2_000;
const brokers = [1, 2, 3];
const now = { monotonicMs: monotonicMs(0), wallMs: wallMs(1_700_000_000_000) };
const uuid = (number: number): string => `4${number.toString(16).padStart(31, '0')}`;

function openIn(directory: string): Snapshots {
  const ports = { digest: nodeDigest(), compression: nodeCompression() };
  const place: SnapshotPlace = { disk: nodeDisk(directory), directory: '.', ports };
  const snapshots = Snapshots.open(place, 0);
  if ('refused' in snapshots) throw new Error(snapshots.refused);
  return snapshots;
}

function* recordsOf(partitions: number): Generator<MetadataRecord> {
  yield { type: 'FeatureLevelRecord', version: 0, value: { name: 'metadata.version', featureLevel: 30 } };
  for (let number = 0; number < partitions; number += 1) {
    const topicId = uuid(1_000 + Math.floor(number / partitionsOfTopic));
    const partitionId = number % partitionsOfTopic;
    if (partitionId === 0)
      yield {
        type: 'TopicRecord',
        version: 0,
        value: { name: `topic-${number / partitionsOfTopic}`, topicId },
      };
    const value = {
      partitionId,
      topicId,
      replicas: brokers,
      isr: brokers,
      removingReplicas: [],
      addingReplicas: [],
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 5,
      partitionEpoch: 9,
      directories: brokers.map((id) => uuid(500 + id)),
    };
    yield { type: 'PartitionRecord', version: 2, value };
  }
}

/** Writes a snapshot into a new directory, and returns how many records it has. */
export function writeSnapshot(directory: string, id: SnapshotId, partitions: number): number {
  mkdirSync(directory, { recursive: true });
  const snapshots = openIn(directory);
  const file = snapshots.write(id);
  if (file === undefined) throw new Error(`${directory} has a snapshot already`);
  file.header(now.wallMs, [], now);
  let count = 0;
  let batch: MetadataRecord[] = [];
  for (const record of recordsOf(partitions)) {
    count += 1;
    batch.push(record);
    if (batch.length < recordsOfBatch) continue;
    file.append(batch, now);
    batch = [];
  }
  file.append(batch, now);
  file.complete(now);
  return count;
}

function load(directory: string, loads: number): void {
  const seconds: number[] = [];
  let topics = 0;
  for (let count = 0; count < loads; count += 1) {
    globalThis.gc?.();
    const began = performance.now();
    const loader = new MetadataLoader();
    loader.load(openIn(directory).load()!);
    topics = loader.image.topics.size;
    seconds.push((performance.now() - began) / 1_000);
  }
  const warm = seconds.slice(Math.floor(loads / 2));
  process.stdout.write(`${JSON.stringify({ seconds: median(warm), topics })}\n`);
}

export const snapshotId = { endOffset: offset(1_000_000), epoch: 7 };

if (process.argv[2] === 'load') load(process.argv[3]!, Number(process.argv[4]));
