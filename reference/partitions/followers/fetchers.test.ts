/**
 * Tests what a follower asks its leader and does with the answers, with a fake leader.
 */
import { beforeEach, expect, test, vi } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import { codec } from '../../core/protocol/codec.ts';
import {
  batchesFrom,
  batchOf,
  newDisk,
  openLog,
  put,
  record,
  startManager,
  valuesOf,
} from '../../testing/disk-log.ts';
import { ReplicaRig } from '../../testing/replica-rig.ts';
import { Fetchers } from './fetchers.ts';

const TOPIC = '0000000000000000000000000000000a';
const shape = { replicas: [1, 2], leader: 2 };

interface Question {
  readonly to: number;
  readonly api: string;
  readonly version: number;
  readonly request: never;
  readonly answered: (answer: unknown, now: unknown) => void;
}

let rig: ReplicaRig;
let fetchers: Fetchers;
let asked: Question[];
beforeEach(() => {
  rig = new ReplicaRig();
  asked = [];
  fetchers = new Fetchers({
    nodeId: 1,
    replicas: rig.replicas,
    config: () => rig.config,
    brokerEpoch: () => 10,
    channelTo: (to) => ({
      ask: (api, version, request, answered) =>
        void asked.push({ to, api, version, request: request as never, answered: answered as never }),
      close: () => undefined,
    }),
  });
});

/** The metadata change, and the fetchers hear of it. */
function metadata(change: Partial<typeof shape> & { leaderEpoch?: number; partitions?: number } = {}) {
  rig.topic('orders', TOPIC, { ...shape, ...change });
  const delta = new MetadataDelta();
  for (let partition = 0; partition < (change.partitions ?? 1); partition++)
    delta.partitionChanged(TOPIC, partition);
  fetchers.publish(delta, rig.image, rig.now);
  fetchers.turn(rig.now);
}

/** The one request that is open, as it would arrive. */
function question() {
  const { api, version, request, to } = asked.at(-1)!;
  const layout = codec(`${api}Request` as 'FetchRequest', version);
  const { topics, sessionId, sessionEpoch, forgottenTopicsData } = layout.decode(
    layout.encode(request),
  ).value;
  const forgotten = forgottenTopicsData?.flatMap(({ partitions }) => partitions);
  const session = [sessionId, sessionEpoch];
  return { to, api, session, forgotten, partitions: topics.flatMap(({ partitions }) => partitions) };
}

const nothing = {
  partitionIndex: 0,
  errorCode: 0,
  highWatermark: 0,
  logStartOffset: 0,
  records: null,
  divergingEpoch: { epoch: -1, endOffset: -1 },
};
const responses = (...partitions: object[]) => [
  { topicId: TOPIC, partitions: partitions.map((one) => ({ ...nothing, ...one })) },
];
function answer(...partitions: object[]) {
  answerIn(0, ...partitions);
}
/** An answer in a fetch session; 0 is none. */
function answerIn(sessionId: number, ...partitions: object[]) {
  asked.at(-1)!.answered({ errorCode: 0, sessionId, responses: responses(...partitions) }, rig.now);
  fetchers.turn(rig.now);
}

const log = () => rig.logs.get('orders', 0)!;

/** Records as the leader sends them, from an offset on. */
function sent(values: readonly string[], epoch = 0, from = 0): Uint8Array {
  const leader = openLog(startManager(newDisk()));
  leader.restartAt(from as never, rig.now);
  for (const value of values) put(leader, batchOf([record(value)]), epoch);
  return Uint8Array.from(batchesFrom(leader).flatMap((one) => [...one]));
}

test('a follower asks from its log end with its last epoch, and follows high watermark and log start', () => {
  metadata();
  expect(question()).toMatchObject({ to: 2, api: 'Fetch' });
  expect(question().partitions).toMatchObject([
    { fetchOffset: 0, currentLeaderEpoch: 0, lastFetchedEpoch: -1 },
  ]);
  answer({ records: sent(['a', 'b', 'c']), highWatermark: 2, logStartOffset: 1 });
  expect(question().partitions).toMatchObject([{ fetchOffset: 3, lastFetchedEpoch: 0, logStartOffset: 1 }]);
  expect([log().highWatermark, log().logStartOffset, log().logEndOffset]).toEqual([2, 1, 3]);
  answer({ highWatermark: 9 });
  expect(log().highWatermark).toBe(3);
});

test('diverging records go; where the leader has an epoch that is missing here, the epoch before decides', () => {
  metadata();
  answer({ records: sent(['a', 'b']), highWatermark: 1 });
  answer({ records: sent(['c', 'd'], 0, 2) });
  metadata({ leaderEpoch: 3 });
  answer({ records: sent(['e'], 3, 4) });
  metadata({ leaderEpoch: 5 });
  answer({ divergingEpoch: { epoch: 2, endOffset: 5 } });
  expect(valuesOf(log())).toEqual(['0:a', '1:b', '2:c', '3:d']);
  expect(question().partitions).toMatchObject([{ fetchOffset: 4, lastFetchedEpoch: 0 }]);
  answer({ divergingEpoch: { epoch: 0, endOffset: 3 } });
  expect(valuesOf(log())).toEqual(['0:a', '1:b', '2:c']);
});

test('REP-003: the checkpoints learn that a log without epochs was cut to its high watermark', () => {
  metadata();
  const log = rig.replicas.logs.get('orders', 0);
  put(log, batchOf([record('uncommitted')]), -1);
  const truncated = vi.spyOn(rig.replicas.logs, 'truncated');
  metadata({ leaderEpoch: 1 });
  expect([log.logEndOffset, truncated.mock.calls.length]).toEqual([0, 1]);
});

test('a follower that the leader cannot serve looks for the ends of its log', () => {
  metadata();
  answer({ records: sent(['a', 'b']), highWatermark: 2 });
  answer({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE });
  const ends: number[] = [];
  const found = (offset: number) => {
    ends.push(Number((question().partitions[0] as never as { timestamp: number }).timestamp));
    asked
      .at(-1)!
      .answered(
        { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }] },
        rig.now,
      );
    fetchers.turn(rig.now);
  };
  found(90);
  found(50);
  expect(ends).toEqual([-1, -2]);
  expect([log().logStartOffset, log().logEndOffset]).toEqual([50, 50]);
  expect(question().partitions).toMatchObject([{ fetchOffset: 50 }]);
  answer({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE });
  found(20);
  expect([log().logStartOffset, log().logEndOffset]).toEqual([20, 20]);
});

test('damaged, missing and late answers are asked for again after a pause; other partitions go on', () => {
  metadata({ partitions: 3 });
  const damaged = sent(['a']);
  damaged[damaged.length - 1]! ^= 1;
  answer({ records: damaged }, { partitionIndex: 1, records: sent(['b']) });
  expect(question().partitions).toMatchObject([{ partition: 1, fetchOffset: 1 }]);
  rig.advance(1000);
  answer({ partitionIndex: 1 });
  expect(
    question()
      .partitions.map(({ partition }) => partition)
      .sort(),
  ).toEqual([0, 1, 2]);
  asked.at(-1)!.answered(undefined, rig.now); // The connection was lost.
  fetchers.turn(rig.now);
  expect(asked).toHaveLength(3);
  rig.advance(1000);
  fetchers.turn(rig.now);
  expect(asked).toHaveLength(4);
});

test('an answer from before a change of the leader is not used', () => {
  metadata();
  const { answered } = asked.at(-1)!;
  metadata({ leaderEpoch: 1 });
  answered({ errorCode: 0, sessionId: 0, responses: responses({ records: sent(['old']) }) }, rig.now);
  expect(log().logEndOffset).toBe(0);
  fetchers.turn(rig.now);
  answer({ errorCode: errorCodes.FENCED_LEADER_EPOCH });
  rig.advance(5000);
  fetchers.turn(rig.now);
  expect(asked).toHaveLength(2); // It waits for a new epoch.
  metadata({ leader: 1, leaderEpoch: 2 });
  expect(asked).toHaveLength(2);
});

test('REP-016: in a session only changed partitions are listed, and those that have to wait are forgotten', () => {
  metadata({ partitions: 3 });
  answerIn(7, { records: sent(['a']) }, { partitionIndex: 1 }, { partitionIndex: 2 });
  expect(question()).toMatchObject({ session: [7, 1], forgotten: [], partitions: [{ partition: 0 }] });
  answerIn(7);
  expect(question()).toMatchObject({ session: [7, 2], forgotten: [], partitions: [] });
  answerIn(7, { partitionIndex: 1, errorCode: errorCodes.UNKNOWN_LEADER_EPOCH });
  expect(question()).toMatchObject({ session: [7, 3], forgotten: [1], partitions: [] });
  rig.advance(1000);
  answerIn(7);
  expect(question()).toMatchObject({ session: [7, 4], forgotten: [], partitions: [{ partition: 1 }] });
});

test('what a follower has not taken over is asked for in a new session, because the leader would not repeat it', () => {
  metadata();
  answerIn(7, { records: sent(['a', 'b', 'c']), highWatermark: 1 });
  answerIn(7, { divergingEpoch: { epoch: 0, endOffset: 2 }, highWatermark: 2 });
  expect(question()).toMatchObject({ session: [7, 0], partitions: [{ fetchOffset: 2 }] });
  answerIn(8, { highWatermark: 2 });
  expect(log().highWatermark).toBe(2);
  asked.at(-1)!.answered(undefined, rig.now);
  rig.advance(1000);
  fetchers.turn(rig.now);
  expect(question()).toMatchObject({ session: [8, 0], partitions: [{ fetchOffset: 2 }] });
});
