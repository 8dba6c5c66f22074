/**
 * A broker with a remote tier whose two directories can be taken out and replaced, and what clients see of
 * its partitions.
 *
 * Shape   the files are those of spec/fixtures/data-dirs/4.3.1-tiered.tar.gz: below `data/` and `remote/`. A
 *         view is JSON, with int64 as text.
 */
import { Partner, type PartnerOptions } from '../../cli/exchange/partner.ts';
import type { Client } from '../../conformance/driver/client/client.ts';
import { remoteRoot } from '../../conformance/inspect/names.ts';
import { MemoryDisk } from '../../conformance/testkit/corruption/memory-disk.ts';
import { endOfEpoch, offsetSpec, untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { committedIn } from '../../conformance/testkit/records/read-committed.ts';

export type Files = ReadonlyMap<string, Uint8Array>;

const [data, remote] = ['data/', `remote/${remoteRoot}/`];

const config = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
  'log.initial.task.delay.ms': '0',
  'log.segment.delete.delay.ms': '0',
};

export const openTiered = async (address: string, options: PartnerOptions): Promise<Partner> =>
  await Partner.open(address, { ...options, config });

/** The files of a broker that is down. */
export async function filesOf(broker: Partner): Promise<Files> {
  const local = await MemoryDisk.of(broker.disk);
  const files = new Map([...local.entries()].map(([path, bytes]) => [`${data}${path}`, bytes]));
  for (const { key } of await broker.remote.list())
    files.set(`${remote}${key}`, await broker.remote.read(key));
  return files;
}

/** Starts the broker on these files in place of its own. */
export async function startOn(broker: Partner, files: Files): Promise<void> {
  await broker.down('kill');
  for (const { name } of await broker.disk.list('.')) if (name !== '.lock') await broker.disk.remove(name);
  for (const { key } of await broker.remote.list()) await broker.remote.remove(key);
  for (const [path, bytes] of files) {
    if (path.startsWith(data)) await broker.disk.write(path.slice(data.length), bytes);
    else await broker.remote.write(path.slice(remote.length), bytes);
  }
  await broker.up();
}

/** The partitions of the fixture and of `tiered-workload.ts`. */
export const tieredPartitions = [
  ['plain', 0],
  ['plain', 1],
  ['txn', 0],
  ['both', 0],
  ['trimmed', 0],
  ['all-remote', 0],
] as const;

/** By `topic-partition`. */
export async function viewsOf(client: Client): Promise<Record<string, object>> {
  const views: Record<string, object> = {};
  for (const [topic, partition] of tieredPartitions)
    views[`${topic}-${partition}`] = await viewOf(client, topic, partition);
  return views;
}

async function viewOf(client: Client, topic: string, partition: number): Promise<object> {
  const offsetAt = async (time: bigint, isolationLevel = 0): Promise<bigint> =>
    (await client.listOffset(topic, partition, time, { isolationLevel })).offset;
  await untilServed(client, topic, partition);
  // After a start the broker does not know its remote segments at once (TIR-040).
  const lastTiered = await client.eventually(
    async () => await offsetAt(offsetSpec.latestTiered),
    (offset) => offset >= 0n,
  );
  const from = await offsetAt(offsetSpec.earliest);
  await client.eventually(
    async () => await client.fetch(topic, partition, from),
    ({ batches }) => batches.length > 0,
  );
  const batches = (await client.fetchAll(topic, partition, from)).filter(({ control }) => !control);
  const records = batches.flatMap(({ records: all, partitionLeaderEpoch }) =>
    all.filter(({ offset }) => offset >= from).map((record) => ({ ...record, partitionLeaderEpoch })),
  );
  const offsetsForTimes = [];
  for (const { timestamp } of records.filter((_, at) => at % 4 === 0))
    offsetsForTimes.push({
      timestamp: String(timestamp + 1n),
      offset: String(await offsetAt(timestamp + 1n)),
    });
  const epochEnds = [];
  for (const leaderEpoch of new Set(records.map((record) => record.partitionLeaderEpoch))) {
    const { endOffset } = await endOfEpoch(client, 4, { topic, partition, leaderEpoch });
    epochEnds.push([leaderEpoch, String(endOffset)]);
  }
  return {
    logStartOffset: String(from),
    localLogStartOffset: String(await offsetAt(offsetSpec.earliestLocal)),
    lastTieredOffset: String(lastTiered),
    highWatermark: String(await offsetAt(offsetSpec.latest)),
    lastStableOffset: String(await offsetAt(offsetSpec.latest, 1)),
    readUncommitted: records.map(({ offset, timestamp, key, value, partitionLeaderEpoch }) => [
      String(offset),
      String(timestamp),
      key?.toHex() ?? null,
      value?.toHex() ?? null,
      partitionLeaderEpoch,
    ]),
    readCommittedOffsets: (await committedIn(client, topic, partition, { from })).map(({ offset }) =>
      String(offset),
    ),
    offsetsForTimes,
    epochEnds,
  };
}
