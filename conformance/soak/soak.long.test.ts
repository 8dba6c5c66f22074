/** Tests that the checks of a soak find planted anomalies, and that its seed chooses the faults. */
import { describe, expect, test } from 'vitest';
import { chanceOf } from '../driver/chance.ts';
import { MemoryDisk } from '../testkit/corruption/memory-disk.ts';
import { buildBatch, parseBatches } from '../wire/batch.ts';
import { LeaderEpochs } from './enduring-client.ts';
import { countFaults, planFaults } from './fault-plan.ts';
import { loseUnflushed } from './log-files.ts';
import { logProblems, type ReplicaLog, sharedDifferences } from './replica-logs.ts';

const batch = (baseOffset: number, values: readonly number[], partitionLeaderEpoch = 0): Uint8Array =>
  buildBatch({
    baseOffset: BigInt(baseOffset),
    partitionLeaderEpoch,
    records: values.map((value) => ({ value: String(value), timestamp: 1n })),
  });
const replica = (node: number, ...batches: readonly Uint8Array[]): ReplicaLog => ({
  node,
  batches: batches.flatMap((bytes) => parseBatches(bytes)),
});

describe('the logs of all replicas', () => {
  const good = [batch(0, [0, 1]), batch(2, [2])];
  test('are sound if each acknowledged record is there once, in order', () =>
    expect(logProblems(3, [replica(1, ...good), replica(2, ...good)])).toEqual([]));
  test.each([
    ['a lost record', [batch(0, [0, 1])], /^node 1 lost 1 acknowledged records: 2$/],
    [
      'a lost record with another in its place',
      [batch(0, [0, 2])],
      /^node 1 lost 1 acknowledged records: 1$/,
    ],
    ['a repeated record', [...good, batch(3, [2])], /^node 1 has 1 records twice: 2$/],
    [
      'records in the wrong order',
      [batch(0, [1, 0]), batch(2, [2])],
      /^node 1 has record 1 instead of record 0$/,
    ],
    ['a gap', [batch(0, [0, 1]), batch(3, [2])], /^node 1 has record 2 instead of record 2$/],
  ])('%s is a problem', (_, batches, problem) => {
    const [first] = logProblems(3, [replica(1, ...batches)]);
    expect(first).toMatch(problem);
  });
  test('the same records of another leader epoch are a difference', () => {
    const other = replica(2, good[0]!, batch(2, [2], 1));
    expect(logProblems(3, [replica(1, ...good), other])).toEqual([
      'nodes 1 and 2 differ: a batch at offset 2 of leader epoch 0 and a batch at offset 2 of leader epoch 1',
    ]);
  });
});

describe('metadata logs', () => {
  const [first, second, third] = [batch(0, [0, 1]), batch(2, [2]), batch(3, [3])];
  test('may begin and end at different offsets', () =>
    expect(
      sharedDifferences([replica(1, first, second), replica(2, second, third), replica(3, third)]),
    ).toEqual([]));
  test('must have the same batch at the same offset', () =>
    expect(sharedDifferences([replica(1, first, batch(2, [2], 1)), replica(2, second, third)])).toEqual([
      'nodes 2 and 1 differ: a batch at offset 2 of leader epoch 0 and a batch at offset 2 of leader epoch 1',
    ]));
  test('must not be empty', () =>
    expect(sharedDifferences([replica(1), replica(2, first)])).toEqual(['node 1 has no batches']));
});

test('a power failure takes only what was not flushed', async () => {
  const [flushed, unflushed] = [batch(0, [0, 1]), batch(2, [2, 3])];
  const disk = new MemoryDisk(new Map([['t-0/0.log', Buffer.concat([flushed, unflushed])]]));
  await disk.write('recovery-point-offset-checkpoint', Buffer.from('0\n1\nt 0 2\n'));
  expect(await loseUnflushed(disk, 't', 0, () => 5)).toBe(unflushed.byteLength - 5);
  expect(await disk.read('t-0/0.log')).toHaveLength(flushed.byteLength + 5);
});

const planOn = (capabilities, size, seed = 1, more = {}) =>
  planFaults(
    size,
    { capabilities: new Set(capabilities), canFailOver: true, ...more },
    chanceOf(seed, 'faults'),
  );

test('the seed chooses the faults, and at least every second kill hits a leader', () => {
  const plan = (seed) => planOn(['crash', 'pause', 'wipe', 'links'], { kills: 20 }, seed);
  expect(plan(1)).toEqual(plan(1));
  expect(plan(1)).not.toEqual(plan(2));
  expect(countFaults(plan(1), 0).kills).toBe(20);
  expect(countFaults(plan(1), 0).killedLeaders).toBeGreaterThanOrEqual(10);
});

test.each([
  [[], {}, ['rest']],
  [['lifecycle'], {}, ['rest']],
  [['lifecycle'], { canRestart: true }, ['restarted-cleanly']],
  [['crash', 'pause', 'wipe', 'links'], { canFailOver: false }, ['restarted']],
  [['crash'], {}, ['killed', 'killed-with-controller', 'restarted']],
  [['crash', 'wipe'], { hasStandbyControllers: true }, ['killed', 'new-controller', 'wiped']],
  [
    ['crash', 'wipe'],
    { hasStandbyControllers: true, hasKafkaFiles: true },
    ['killed', 'lost-tail', 'new-controller'],
  ],
])('a subject with %j and %j gets only faults that it offers', (capabilities, more, faults) =>
  expect([...new Set(planOn(capabilities, { kills: 60 }, 1, more))].sort()).toEqual(faults),
);

test.each([
  [0, 2],
  [3, 5],
  [4, 2],
])('a plan with %i kills has as many leader moves as asked', (kills, moves) =>
  expect(countFaults(planOn(['crash'], { kills, moves }), 0)).toMatchObject({ kills, moves }),
);

test('a client does not go back to the leader of an earlier epoch', () => {
  const epochs = new LeaderEpochs();
  const row = (partitionIndex: number, leaderId: number, leaderEpoch: number) => ({
    partitionIndex,
    leaderId,
    leaderEpoch,
  });
  const current = [row(0, 1, 5), row(1, 2, 3)];
  expect(epochs.withoutOlder('t', current)).toEqual(current);
  // A broker that was paused still regards itself as the leader of partition 0.
  expect(epochs.withoutOlder('t', [row(0, 3, 4), row(1, 2, 3)])).toEqual([row(1, 2, 3)]);
  expect(epochs.withoutOlder('other', [row(0, 3, 4)])).toEqual([row(0, 3, 4)]);
});
