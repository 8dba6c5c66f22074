/**
 * Goal    a node gets the snapshot of its leader in pieces, and each wrong question its documented error.
 * Method  the fetcher's requests go through their codecs to the handler of the leader; both disks are
 *         simulated.
 */
import { expect, test } from 'vitest';
import { offset } from '../../core/base/ids.ts';
import { codec, type Draft, type Messages } from '../../core/protocol/codec.ts';
import { readParts } from '../../hosts/sim/read-parts.ts';
import type { SimDisk } from '../../hosts/sim/sim-disk.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { Disconnected } from '../../network/channels/disconnected.ts';
import { at, CLUSTER_ID, compression, digest, mustBe, newDisk } from '../../testing/disk-log.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { StoredSnapshot } from './read-snapshot.ts';
import { SnapshotFetcher } from './snapshot-fetcher.ts';
import { fetchSnapshotHandler } from './snapshot-requests.ts';
import { Snapshots } from './snapshots.ts';

const ID = { endOffset: offset(7), epoch: 3 };
const LEADER = { host: 'leader', port: 1 };
const DIRECTORY_ID = 'd'.repeat(32);
const feature: MetadataRecord = {
  type: 'FeatureLevelRecord',
  version: 0,
  value: { name: 'metadata.version', featureLevel: 30 },
};

function snapshotsOn(disk: SimDisk): Snapshots {
  disk.makeDirectory('log');
  return mustBe(Snapshots.open({ disk, directory: 'log', ports: { compression, digest } }, 0));
}

/** A leader in epoch 3 with one snapshot. */
function leader() {
  const snapshots = snapshotsOn(newDisk());
  const file = snapshots.write(ID)!;
  file.header(5, [], at());
  file.append([feature], at());
  file.complete(at());
  snapshots.written(ID);
  const quorum = { epoch: 3, leader: { id: 1, address: LEADER }, isLeader: true };
  const alive: number[] = [];
  const handler = fetchSnapshotHandler({
    clusterId: CLUSTER_ID,
    snapshots,
    quorum: () => quorum,
    alive: ({ id }) => alive.push(id),
  });
  /** The response to a request, both as their bytes say. */
  const ask = (request: Draft<Messages['FetchSnapshotRequest']>): Messages['FetchSnapshotResponse'] => {
    const { value: body } = codec('FetchSnapshotRequest', 1).decode(
      codec('FetchSnapshotRequest', 1).encode(request),
    );
    let answered: Messages['FetchSnapshotResponse'] | undefined;
    const answer = (response: Draft<Messages['FetchSnapshotResponse']>): void => {
      const bytes = readParts(codec('FetchSnapshotResponse', 1).encodeParts(response));
      answered = codec('FetchSnapshotResponse', 1).decode(bytes).value;
    };
    handler({ body, apiVersion: 1 } as never, { answer } as never, at());
    if (answered === undefined) throw new Error('there is no response');
    return answered;
  };
  return { snapshots, quorum, alive, ask };
}

function fetcherOf(ask: ReturnType<typeof leader>['ask'], isLost = (): boolean => false) {
  const snapshots = snapshotsOn(newDisk());
  const results: (StoredSnapshot | undefined)[] = [];
  const pieces: number[] = [];
  const channel = {
    close: () => undefined,
    send: (_: string, __: number, body: never, replied: (reply: unknown, now: unknown) => void) => {
      const reply = isLost() ? new Disconnected('closed') : ask(body);
      if ('topics' in reply) pieces.push(reply.topics[0]?.partitions[0]?.unalignedRecords?.length ?? 0);
      replied(reply, at());
    },
  };
  const fetcher = new SnapshotFetcher({
    self: { id: 2, directoryId: DIRECTORY_ID },
    clusterId: CLUSTER_ID,
    channels: { open: () => channel } as unknown as Channels,
    snapshots,
    requestTimeoutMs: 1_000,
    maxBytes: 100,
    leaderEpoch: () => 3,
    onFetchResponse: () => undefined,
    done: (snapshot) => results.push(snapshot),
  });
  return { fetcher, snapshots, results, pieces };
}

test('SNP-009: loads a snapshot in pieces', () => {
  const { ask, alive } = leader();
  const { fetcher, snapshots, results, pieces } = fetcherOf(ask);
  fetcher.begin(ID, LEADER);
  expect(pieces).toEqual([100, 100, 49]);
  expect(alive).toEqual([2, 2, 2]);
  expect(snapshots.latest).toEqual(ID);
  const records: MetadataRecord[] = [];
  results[0]?.replay((batch) => records.push(...batch.records));
  expect([results[0]?.lastTimestampMs, records]).toEqual([5, [feature]]);
});

test('SNP-009: an attempt ends when the snapshot or the connection is gone', () => {
  const { ask } = leader();
  const unknown = fetcherOf(ask);
  unknown.fetcher.begin({ endOffset: offset(8), epoch: 3 }, LEADER);
  let asked = 0;
  const cut = fetcherOf(ask, () => ++asked > 1);
  cut.fetcher.begin(ID, LEADER);
  for (const { fetcher, snapshots, results } of [unknown, cut])
    expect([fetcher.isLoading, snapshots.latest, results]).toEqual([false, undefined, [undefined]]);
});

const request = (change: object = {}, whole: object = {}): Draft<Messages['FetchSnapshotRequest']> => {
  const partition = { partition: 0, currentLeaderEpoch: 3, snapshotId: ID, position: 0, ...change };
  return { topics: [{ name: '__cluster_metadata', partitions: [partition] }], ...whole };
};

test.each([
  ['an older epoch', request({ currentLeaderEpoch: 2 }), 74],
  ['a newer epoch', request({ currentLeaderEpoch: 4 }), 75],
  ['another offset', request({ snapshotId: { endOffset: 6, epoch: 3 } }), 98],
  ['another epoch', request({ snapshotId: { endOffset: 7, epoch: 2 } }), 98],
  ['a position before the file', request({ position: -1 }), 99],
  ['a position at the end of the file', request({ position: 249 }), 99],
  ['another partition', request({ partition: 1 }), 3],
])('%s gets its error', (_, asked, errorCode) => {
  const { topics, nodeEndpoints } = leader().ask(asked);
  expect(topics[0]?.partitions[0]).toMatchObject({
    errorCode,
    currentLeader: { leaderId: 1, leaderEpoch: 3 },
  });
  expect(nodeEndpoints).toMatchObject([{ nodeId: 1, ...LEADER }]);
});

test('refuses another cluster, and everything when it does not lead', () => {
  const { ask, quorum } = leader();
  expect(ask(request({}, { clusterId: 'other' })).errorCode).toBe(104);
  quorum.isLeader = false;
  expect(ask(request()).topics[0]?.partitions[0]?.errorCode).toBe(6);
});
