/**
 * Goal    a voter never votes twice in an epoch, and never goes back to an earlier one, wherever the power
 *         fails.
 * Method  at every change of the simulated disk several outcomes of a power failure are kept. A new process
 *         starts on each, and must stand by every answer that was given before.
 */
import { expect, test } from 'vitest';
import { monotonicMs, quorumEpoch, wallMs } from '../../core/base/ids.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { Election } from './election.ts';
import { initialRole } from './initial-role.ts';
import { LAST_EPOCH, readQuorumState, writeQuorumState } from './quorum-state.ts';
import { VoterSet } from './voter-set.ts';

const now = { monotonicMs: monotonicMs(1), wallMs: wallMs(1) };
const DIRECTORY = 'log';
const voters = VoterSet.parse('1@a:1,2@b:2,3@c:3') as VoterSet;
const key = (id: number) => ({ id, directoryId: `${id}`.repeat(32) });
const timeouts = { electionMs: 1000, fetchMs: 2000, backoffMs: 1000, requestMs: 2000, retryMs: 20 };
const OUTCOMES = 4;

/** A process of voter 1 on the disk. */
function start(disk: SimDisk): Election {
  const state = readQuorumState(disk, DIRECTORY);
  if (state !== undefined && 'refused' in state) throw new Error(state.refused);
  const parts = {
    self: key(1),
    voters: () => voters,
    timeouts,
    preVotes: true,
    draw: () => 0,
    persistState: ({ epoch, leader, voted }) =>
      writeQuorumState(disk, DIRECTORY, {
        leaderId: leader?.id ?? -1,
        leaderEpoch: epoch,
        votedId: voted?.id ?? -1,
        voters: voters.ids,
      }),
    logEnd: () => ({ epoch: 0, endOffset: 0 }),
    entered: () => {},
    leadership: { announce: () => {}, trackFetches: () => {}, appendLeaderChange: () => {} },
  } satisfies ConstructorParameters<typeof Election>[0];
  return new Election(parts, initialRole(state, { self: key(1), voters, lastEpoch: 0 }));
}

const ask = (election: Election, epoch: number, candidate: number, isPreVote = false): boolean =>
  election.vote(
    { epoch: quorumEpoch(epoch), candidate: key(candidate), isPreVote, lastEpoch: 0, endOffset: 0 },
    now,
  );

test('QUO-051, QUO-055: no power failure makes a voter forget an epoch or a vote', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  disk.syncDirectory('.');
  const votes = new Map<number, number>();
  const failures: { readonly image: SimDisk; readonly promised: ReadonlyMap<number, number> }[] = [];
  disk.onChange = () => {
    for (let outcome = 0; outcome < OUTCOMES; outcome++)
      failures.push({
        image: disk.image(seededRandom(failures.length)),
        promised: new Map(votes),
      });
  };
  const election = start(disk);
  for (const [epoch, candidate] of [
    [1, 2],
    [1, 3],
    [2, 3],
    [4, 2],
    [5, 3],
  ] as const) {
    if (ask(election, epoch, candidate)) votes.set(epoch, candidate);
  }
  expect([...votes]).toEqual([
    [1, 2],
    [2, 3],
    [4, 2],
    [5, 3],
  ]);
  expect(failures.length).toBeGreaterThan(100);
  for (const { image, promised } of failures) {
    for (const [epoch, candidate] of promised) {
      const other = candidate === 2 ? 3 : 2;
      const again = start(image);
      expect(again.epoch).toBeGreaterThanOrEqual(epoch);
      expect(ask(again, epoch, other), `a second vote in epoch ${epoch}`).toBe(false);
    }
  }
});

test('QUO-001: an epoch without a leader or a vote is stored too', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  start(disk).learn(quorumEpoch(5), undefined, now);
  expect(start(disk).epoch).toBe(5);
});

test('QUO-093: a follower that has not heard its leader grants a pre-vote, but no vote', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  const election = start(disk);
  election.learn(quorumEpoch(5), { id: 2, address: { host: 'b', port: 2 } }, now);
  expect([ask(election, 5, 3, true), ask(election, 5, 3)]).toEqual([true, false]);
});

test('a pre-vote leaves epoch, vote and file as they are', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  const election = start(disk);
  ask(election, 3, 2);
  const before = readQuorumState(disk, DIRECTORY);
  expect(ask(election, 3, 3, true)).toBe(true);
  election.expireTimeout(now);
  expect(election.role).toMatchObject({ name: 'Prospective', electionState: { epoch: 3, voted: { id: 2 } } });
  expect(readQuorumState(disk, DIRECTORY)).toEqual(before);
});

test('QUO-003: a leader that starts again neither votes nor leads in its old epoch', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  const election = start(disk);
  election.expireTimeout(now);
  for (const _ of ['pre-vote', 'vote']) election.recordVote(2, true, now);
  expect(election.role).toMatchObject({ name: 'Leader', electionState: { epoch: 1 } });
  const again = start(disk);
  expect(again.role.name).toBe('Resigned');
  expect(ask(again, 1, 2)).toBe(false);
  again.expireTimeout(now);
  expect(again.role).toMatchObject({ name: 'Unattached', electionState: { epoch: 2 } });
});

test.each([
  ['1@a:1,1@b:2', 'names node 1 twice'],
  ['1@a', 'each voter as <id>@<host>:<port>'],
  ['1@a:70000', 'each voter as <id>@<host>:<port>'],
])('QUO-004: controller.quorum.voters=%s is refused', (text, why) => {
  expect(VoterSet.parse(text)).toMatchObject({ refused: expect.stringContaining(why) });
});

test('an epoch that no other could follow changes nothing', () => {
  const disk = new SimDisk({ random: seededRandom(3) });
  disk.makeDirectory(DIRECTORY);
  const election = start(disk);
  expect(ask(election, LAST_EPOCH, 2)).toBe(false);
  election.learn(quorumEpoch(LAST_EPOCH), { id: 2, address: { host: 'b', port: 2 } }, now);
  expect(election.epoch).toBe(0);
  writeQuorumState(disk, DIRECTORY, { leaderId: 1, leaderEpoch: LAST_EPOCH, votedId: -1, voters: [1, 2, 3] });
  expect(readQuorumState(disk, DIRECTORY)).toMatchObject({
    refused: expect.stringContaining('largest possible epoch'),
  });
});
