/** Tests which responses to a Vote count. The test acts as the other voter and the election. */
import { expect, test } from 'vitest';
import { askForVote } from './role-requests.ts';

test.each([
  ['the role that asked', 'Prospective', [2]],
  ['a later role', 'Candidate', []],
])('QUO-072: a granted pre-vote that reaches %s', (_, roleAtResponse, expected) => {
  const roles = {
    Prospective: { name: 'Prospective', electionState: { epoch: 1 } },
    Candidate: { name: 'Candidate', electionState: { epoch: 2 } },
  };
  const counted = [];
  const election = {
    role: roles[roleAtResponse],
    learn: () => undefined,
    recordVote: (id) => counted.push(id),
  };
  const granted = { errorCode: 0, voteGranted: true, leaderId: -1, leaderEpoch: 1 };
  const peers = {
    ask: (_id, { answered }) => answered({ topics: [{ partitions: [granted] }], nodeEndpoints: [] }),
  };
  const parts = {
    self: { id: 1 },
    peers,
    preVotes: true,
    election: () => election,
    addressOf: () => undefined,
  };

  askForVote(parts, { id: 2 }, roles.Prospective, { epoch: 1, endOffset: 5 });
  expect(counted).toEqual(expected);
});
