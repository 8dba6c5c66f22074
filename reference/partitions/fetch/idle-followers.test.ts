/**
 * Tests that the fetches of an idle follower read no partition, and that every change still reaches the
 * follower.
 */
import { beforeEach, expect, test, vi } from 'vitest';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { offset } from '../../core/base/ids.ts';
import { DiskFault } from '../../core/ports/disk.ts';
import { batchOf, ReplicaRig } from '../../testing/replica-rig.ts';

const TOPIC = '0000000000000000000000000000000a';
const WAIT_MS = 500;
const shape = { replicas: [1, 2], partitions: 2 };

let rig: ReplicaRig;
let session: { sessionId: number; sessionEpoch: number };

function produce(index: number): void {
  const topicData = [{ name: 'orders', partitionData: [{ index, records: batchOf(['a']) }] }];
  rig.ask('Produce', 9, { acks: 1, timeoutMs: 0, topicData });
}

function send(partitions: readonly object[] = []) {
  const topics = partitions.length === 0 ? [] : [{ topicId: TOPIC, partitions }];
  const replicaState = { replicaId: 2, replicaEpoch: 20 };
  const limits = { maxWaitMs: WAIT_MS, minBytes: 1, maxBytes: 1_000 };
  const asked = rig.ask('Fetch', 17, { replicaState, ...limits, ...session, topics });
  session.sessionEpoch += 1;
  return asked;
}

/** The partitions in the response to the next Fetch. */
function fetch(partitions: readonly object[] = []) {
  const asked = send(partitions);
  rig.advance(WAIT_MS);
  session.sessionId = asked.answer.sessionId;
  return asked.answer.responses.flatMap((topic) => topic.partitions);
}

beforeEach(() => {
  rig = new ReplicaRig({ 'replica.lag.time.max.ms': '10000' });
  for (const id of [1, 2]) rig.broker(id);
  rig.topic('orders', TOPIC, shape);
  produce(0);
  produce(1);
  session = { sessionId: 0, sessionEpoch: 0 };
  fetch(
    [0, 1].map((partition) => ({
      partition,
      currentLeaderEpoch: 0,
      fetchOffset: 1,
      partitionMaxBytes: 1_000,
    })),
  );
  for (let count = 0; count < 3; count++) fetch();
});

test('the Fetch of an idle follower looks up no partition', () => {
  const find = vi.spyOn(rig.replicas, 'find');
  expect(fetch()).toEqual([]);
  expect(find).not.toHaveBeenCalled();
});

test('an append completes the waiting Fetch of an idle follower', () => {
  const asked = send();
  expect(asked.done).toBeUndefined();
  produce(1);
  expect(asked.answer.responses[0]?.partitions).toMatchObject([{ partitionIndex: 1 }]);
});

test('an idle follower leaves the ISR only when replica.lag.time.max.ms has passed since its last Fetch', () => {
  for (let count = 0; count < 60; count++) fetch();
  produce(0);
  rig.advance(9_000);
  expect(rig.proposals).toEqual([]);
  rig.advance(6_000);
  expect(rig.proposals).toMatchObject([{ partition: 0, isr: [{ brokerId: 1 }] }]);
});

const log = () => rig.logs.get('orders', 0)!;
const failDisk = () =>
  log().logDir.guard(() => {
    throw new DiskFault('EIO', 'data', 'the test fails the disk');
  });

test.each([
  ['a new log start offset', () => log().raiseLogStartOffset(offset(1)), { logStartOffset: 1 }],
  ['a failed disk', failDisk, { errorCode: errorCodes.KAFKA_STORAGE_ERROR }],
  [
    'a new leader epoch',
    () => rig.topic('orders', TOPIC, { ...shape, leaderEpoch: 1 }),
    { errorCode: errorCodes.FENCED_LEADER_EPOCH },
  ],
  [
    'a new broker epoch',
    () => rig.broker(2, { epoch: 21 }),
    { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER },
  ],
])('the next Fetch of an idle follower reports %s', (_, change, expected) => {
  change();
  expect(fetch()[0]).toMatchObject(expected);
});
