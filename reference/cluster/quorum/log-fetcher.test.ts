/**
 * Goal    a follower takes over the log of its leader, and never gives up what was committed.
 * Method  a real log on a simulated disk; the test answers each Fetch in the place of the leader.
 */
import { beforeEach, expect, test } from 'vitest';
import type { Now } from '../../core/base/actor.ts';
import { monotonicMs, offset, quorumEpoch, wallMs, ZERO_UUID } from '../../core/base/ids.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { buildBatch } from '../../core/records/build-batch.ts';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import type { Channels } from '../../network/channels/channels.ts';
import { Disconnected } from '../../network/channels/disconnected.ts';
import { openMetadataLog } from '../../node/kraft/open-metadata-log.ts';
import { isLogError } from '../../storage/log/log-results.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import { Election } from './election.ts';
import { LogFetcher } from './log-fetcher.ts';
import { MetadataLog } from './metadata-log.ts';
import { VoterSet } from './voter-set.ts';

const LEADER = 2;
const self = { id: 1, directoryId: ZERO_UUID };
const timeouts = { electionMs: 1000, fetchMs: 2000, backoffMs: 1000, requestMs: 2000, retryMs: 20 };
const at = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });

let log: MetadataLog;
let election: Election;
let committed: number;
let fetcher: LogFetcher;
let target: () => unknown;
let asked: { body: unknown; answer: (reply: unknown, now: Now) => void }[];

beforeEach(() => {
  const config = parseBrokerConfig({});
  if (isConfigError(config)) throw new Error(config.message);
  const disk = new SimDisk({ random: seededRandom(1) });
  disk.makeDirectory('data');
  const tools = { compression: nodeCompression(), digest: nodeDigest() };
  const ports = { disk, random: seededRandom(1), network: {} as never, ...tools };
  const opened = openMetadataLog({ ports, config, directory: 'data' }, at(0));
  if (isLogError(opened) || !('logEndOffset' in opened)) throw new Error('the log opens');
  log = new MetadataLog(opened, ports);
  for (const epoch of [1, 1, 2, 2])
    log.append([{ type: 'NoOpRecord', version: 0, value: {} }], quorumEpoch(epoch), at(0));
  committed = 0;
  asked = [];
  const voters = VoterSet.parse('1@a:1,2@b:2,3@c:3') as VoterSet;
  const electionState = { epoch: quorumEpoch(3), leader: { id: LEADER, address: voters.address(LEADER) } };
  election = new Election(
    {
      self,
      voters: () => voters,
      timeouts,
      preVotes: true,
      draw: () => 0,
      persistState: () => {},
      logEnd: () => ({ epoch: 2, endOffset: 4 }),
      entered: (_role, _before, now) => fetcher.restart(now),
    },
    { name: 'Follower', electionState },
  );
  const channels = {
    open: (options: { address: () => unknown }) => {
      target = options.address;
      return {
        close: () => {},
        send: (_name: string, _version: number, body: unknown, answer: never) => asked.push({ body, answer }),
      };
    },
  };
  fetcher = new LogFetcher({
    self,
    clusterId: 'c',
    log,
    election,
    timeouts,
    fetchVersion: 18,
    channels: channels as unknown as Channels,
    draw: () => 1,
    others: () => [voters.address(2)!, voters.address(3)!],
    addressOf: (id) => voters.address(id),
    replicaEpoch: () => -1,
    highWatermark: () => offset(committed),
    changed: () => {},
    copied: (highWatermark) => {
      committed = highWatermark;
    },
    needsSnapshot: () => {},
  });
});

/** The leader's answer to the last Fetch. */
function answer(partition: object, now = at(1)): void {
  const full = {
    errorCode: 0,
    highWatermark: 0,
    currentLeader: { leaderId: LEADER, leaderEpoch: 3 },
    divergingEpoch: { epoch: -1, endOffset: -1 },
    snapshotId: { endOffset: -1, epoch: -1 },
    records: new Uint8Array(0),
    ...partition,
  };
  asked.at(-1)!.answer({ nodeEndpoints: [], responses: [{ partitions: [full] }] }, now);
}

test('removes what the leader does not have', () => {
  fetcher.turn(at(0));
  expect(asked[0]?.body).toMatchObject({
    topics: [{ partitions: [{ fetchOffset: 4, lastFetchedEpoch: 2, currentLeaderEpoch: 3 }] }],
  });
  answer({ divergingEpoch: { epoch: 1, endOffset: 2 } });
  expect([log.logEndOffset, log.lastEpoch]).toEqual([2, 1]);
});

test('stops when the leader lacks records that were committed', () => {
  committed = 3;
  fetcher.turn(at(0));
  expect(() => answer({ divergingEpoch: { epoch: 1, endOffset: 2 } })).toThrow(MetadataError);
  expect(log.logEndOffset).toBe(4);
});

test('ignores the answer of an old leader', () => {
  fetcher.turn(at(0));
  election.learn(quorumEpoch(4), { id: 3, address: { host: 'c', port: 3 } }, at(0));
  answer({ divergingEpoch: { epoch: 1, endOffset: 2 } });
  expect(log.logEndOffset).toBe(4);
});

test('asks another voter when the leader is silent, and then the leader again', () => {
  const targets = [0, 20, 40].map((ms) => {
    fetcher.turn(at(ms));
    asked.at(-1)!.answer(new Disconnected('timeout'), at(ms));
    return target();
  });
  expect(targets).toMatchObject([{ port: 2 }, { port: 3 }, { port: 2 }]);
});

function batchAt(baseOffset: number): Uint8Array {
  const records = [{ timestamp: 0, key: null, value: Uint8Array.of(1) }];
  const ports = { compression: nodeCompression(), digest: nodeDigest() };
  return buildBatch({ records, baseOffset, partitionLeaderEpoch: 3 }, ports);
}

test.each([
  ['damaged', batchAt(5).fill(0xff, -1)],
  ['out of order', batchAt(6)],
  ['cut off', batchAt(5).subarray(0, -1)],
])('flushes a valid batch before it reports it, if the next batch is %s', (_, next) => {
  fetcher.turn(at(0));
  answer({ records: Uint8Array.of(...batchAt(4), ...next) });
  fetcher.turn(at(1 + timeouts.retryMs));

  expect(asked[1]?.body).toMatchObject({ topics: [{ partitions: [{ fetchOffset: 5 }] }] });
  expect(log.log.recoveryPoint).toBe(5);
});
