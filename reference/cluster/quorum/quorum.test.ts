/**
 * Goal    the metadata log of one voter is Kafka's: epochs never come twice, what was committed is there
 *         after a crash, what was not may go.
 * Method  the real log room on a simulated disk that loses what was not synced; bytes compared with those of
 *         a real release.
 */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, test } from 'vitest';
import { monotonicMs, offset, wallMs } from '../../core/base/ids.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { Channels } from '../../network/channels/channels.ts';
import { joinQuorum, type OpenRaft } from '../../node/kraft/open-raft.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { untar } from '../../testing/disk-untar.ts';
import type { MetadataBatch } from '../metadata/loader.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { LoggedBatch } from './metadata-log.ts';
import { formatQuorumState, parseQuorumState, readQuorumState, writeQuorumState } from './quorum-state.ts';

const now = { monotonicMs: monotonicMs(1), wallMs: wallMs(1_700_000_000_000) };
const HOME = 'data';
const LOG = `${HOME}/__cluster_metadata-0/00000000000000000000.log`;
let disk: SimDisk;

beforeEach(() => {
  disk = new SimDisk({ random: seededRandom(7) });
  disk.makeDirectory(HOME);
  disk.syncDirectory('.');
});

/** Unpacks what `kafka-storage format` has written; returns the directory with the metadata log. */
function formatted(release: string, how: string): string {
  const archive = new URL(`../../../spec/fixtures/data-dirs/${release}-format.tar.gz`, import.meta.url);
  untar(readFileSync(archive), disk);
  return `data/${how}/a`;
}

function opened(nodeId = 1, directory = HOME): OpenRaft | { readonly refused: string } {
  const config = parseBrokerConfig({});
  if (isConfigError(config)) throw new Error(config.message);
  const ports = {
    disk,
    random: seededRandom(1),
    compression: nodeCompression(),
    digest: nodeDigest(),
    network: {} as never,
  };
  const options = { ports, config, nodeId, listeners: [{ host: '127.0.0.1', port: 9092 }] };
  return joinQuorum(options, { directory, clusterId: 'c', channels: new Channels(ports.network) }, now);
}

function open(directory = HOME): OpenRaft {
  const quorum = opened(1, directory);
  if ('refused' in quorum) throw new Error(quorum.refused);
  return quorum;
}

/** Starts the node, and returns what it has committed. */
function lead({ node }: OpenRaft): LoggedBatch[] {
  const seen: LoggedBatch[] = [];
  const none = () => undefined;
  node.start({ committed: (batch) => seen.push(batch), elected: none, resigned: none, loaded: none }, now);
  return seen;
}

function batches(quorum: OpenRaft): MetadataBatch[] {
  const seen: MetadataBatch[] = [];
  quorum.node.log.replay((batch) => seen.push(batch));
  return seen;
}

const topic = (name: string): MetadataRecord => ({
  type: 'TopicRecord',
  version: 0,
  value: { name, topicId: 'ab'.repeat(16) },
});
const namesIn = (quorum: OpenRaft): unknown[] =>
  batches(quorum).flatMap(({ records }) => records.map(({ value }) => (value as { name: string }).name));

test('every start begins a new leader epoch with a LeaderChange record', () => {
  for (const epoch of [1, 2, 3]) {
    const quorum = open();
    const seen = lead(quorum);
    expect(quorum.node.epoch).toBe(epoch);
    expect(seen.map(({ baseOffset }) => baseOffset)).toEqual([0, 1, 2].slice(0, epoch));
    expect(seen.at(-1)).toMatchObject({ nextOffset: epoch, epoch, records: [] });
    quorum.close();
  }
  expect(readQuorumState(disk, `${HOME}/__cluster_metadata-0`)).toMatchObject({
    leaderId: 1,
    leaderEpoch: 3,
    votedId: -1,
    voters: [1],
  });
});

test('GUA-086: a record whose flush has failed is not committed', () => {
  const quorum = open();
  const committed = lead(quorum);
  quorum.node.append([topic('lost')], now);
  disk.inject({ code: 'EIO', call: 'sync' });
  expect(() => quorum.node.flush(now)).toThrow('EIO');
  expect(committed.flatMap(({ records }) => records)).toEqual([]);
});

test('committed records survive a power failure', () => {
  const quorum = open();
  lead(quorum);
  quorum.node.append([topic('kept'), topic('kept too')], now);
  quorum.node.flush(now);
  quorum.node.append([topic('lost')], now);
  disk.crash();
  const again = open();
  expect(namesIn(again).slice(0, 2)).toEqual(['kept', 'kept too']);
  lead(again);
  expect(again.node.epoch).toBe(2);
  expect(again.node.log.logEndOffset).toBe(batches(again).at(-1)?.nextOffset);
});

test('never uses an epoch of the log again, whatever quorum-state contains', () => {
  const quorum = open();
  lead(quorum);
  quorum.close();
  disk.remove(`${HOME}/__cluster_metadata-0/quorum-state`);
  const again = open();
  lead(again);
  expect(again.node.epoch).toBe(2);
});

test('the first batch of a leader equals that of Apache Kafka 4.3.1, except for time and checksum', () => {
  lead(open());
  const file = disk.open(LOG, 'read');
  const bytes = new Uint8Array(file.size());
  file.read(0, bytes);
  const hex = Buffer.from(bytes).toString('hex');
  expect(bytes.length).toBe(91); // So says its DumpLogSegments of its own.
  expect(hex.slice(0, 34)).toBe(`${'0'.repeat(16)}0000004f0000000102`);
  // Control batch; key version 0, type 2; message version 0, leader 1, one voter, the same who granted it.
  expect(hex.slice(2 * 21, 2 * 23)).toBe('0020');
  expect(hex.slice(2 * 61)).toContain(
    `0800000002${'26'}0000${'00000001'}02${'00000001'}0002${'00000001'}0000`,
  );
});

test('refuses a metadata log with an unknown record', () => {
  const quorum = open();
  lead(quorum);
  quorum.close();
  const records = [{ timestamp: 0, key: null, value: Uint8Array.of(1, 99, 0) }];
  const unknown = buildBatch(
    { records, baseOffset: 1, partitionLeaderEpoch: 1 },
    { digest: nodeDigest(), compression: nodeCompression() },
  );
  const file = disk.open(LOG, 'write');
  file.write(file.size(), [unknown]);
  expect(() => batches(open())).toThrow(MetadataError);
});

test('refuses several voters, and voters that are nowhere, with a message', () => {
  const directory = `${HOME}/__cluster_metadata-0`;
  open().close();
  writeQuorumState(disk, directory, { leaderId: 2, leaderEpoch: 4, votedId: -1, voters: [1, 2, 3] });
  expect(opened()).toMatchObject({ refused: expect.stringContaining('a quorum of the voters 1, 2, 3') });
  writeQuorumState(disk, directory, { leaderId: 1, leaderEpoch: 4, votedId: -1 });
  expect(opened()).toMatchObject({ refused: expect.stringContaining('this log does not list them') });
  expect(parseQuorumState('{')).toBe('is not JSON');
  expect(parseQuorumState('{"data_version":0}')).toBe('lacks a field');
});

test.each(['3.9.2', '4.3.1'])(
  'leads on a directory that Apache Kafka %s has formatted for it alone',
  (release) => {
    const home = formatted(release, 'standalone');
    const state = { leaderId: 1, votedId: -1 };
    for (const leaderEpoch of [1, 2]) {
      const quorum = open(home);
      const first = lead(quorum).at(-1);
      const voters = leaderEpoch === 1 ? ['KRAFT_VERSION', 'KRAFT_VOTERS'] : []; // They are in the log now.
      expect(first?.control.map(({ type }) => type)).toEqual(['LEADER_CHANGE', ...voters]);
      quorum.close();
      const stored = readQuorumState(disk, `${home}/__cluster_metadata-0`);
      expect(stored).toEqual({ ...state, leaderEpoch, votedDirectoryId: '0'.repeat(32) });
    }
  },
);

test('refuses a directory that was formatted for three controllers', () => {
  const home = formatted('4.3.1', 'initial-controllers');
  expect(opened(1, home)).toMatchObject({ refused: expect.stringContaining('the voters 1, 2, 3') });
});

test("quorum-state has the same fields as Kafka's", () => {
  const text =
    '{"clusterId":"","leaderId":1,"leaderEpoch":1,"votedId":-1,"appliedOffset":0,"currentVoters":[{"voterId":1}],"data_version":0}';
  const state = parseQuorumState(text);
  expect(state).toEqual({ leaderId: 1, leaderEpoch: 1, votedId: -1, voters: [1] });
  if (typeof state !== 'string') expect(formatQuorumState(state)).toBe(text);
});

test('quorum-state of a quorum that keeps its voters in the log is read and written', () => {
  const text =
    '{"leaderId":-1,"leaderEpoch":7,"votedId":2,"votedDirectoryId":"3d3d3d3d3d3d3d3d3d3d3Q","data_version":1}';
  const state = parseQuorumState(text);
  expect(state).toMatchObject({ leaderId: -1, leaderEpoch: 7, votedId: 2 });
  if (typeof state !== 'string') expect(formatQuorumState(state)).toBe(text);
});

test('an empty metadata log begins at offset 0', () => {
  expect(open().node.log.logEndOffset).toBe(offset(0));
});
