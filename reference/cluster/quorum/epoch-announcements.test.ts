/**
 * Goal: a leader tells silent voters that it leads, and wants no turn because of a voter that was removed.
 */
import { expect, test } from 'vitest';
import type { Now } from '../../core/base/actor.ts';
import { monotonicMs, quorumEpoch, wallMs, ZERO_UUID } from '../../core/base/ids.ts';
import { EpochAnnouncements } from './epoch-announcements.ts';
import type { RoleRequestParts } from './role-requests.ts';

const SILENCE_MS = 1_000;
const at = (ms: number): Now => ({ monotonicMs: monotonicMs(ms), wallMs: wallMs(ms) });
const voter = (id: number) => ({ id, directoryId: ZERO_UUID, endpoints: [] });

test('announces the epoch to silent voters only', () => {
  const told: number[] = [];
  const answers: (() => void)[] = [];
  const peers = {
    ask: (id: number, { answered }: { answered: (reply: unknown, now: Now) => void }) => {
      told.push(id);
      answers.push(() => answered({ topics: [], nodeEndpoints: [] }, at(10)));
    },
  };
  const role = {
    name: 'Leader',
    electionState: { epoch: quorumEpoch(1) },
    deadline: undefined,
    hearsLeader: false,
  } as const;
  const parts = { self: voter(1), clusterId: 'c', endpoints: [], peers, election: () => ({ role }) };
  const announcements = new EpochAnnouncements(parts as unknown as RoleRequestParts, role, SILENCE_MS, at(0));
  expect(announcements.nextDeadline()).toBe(0);
  announcements.turn([voter(2), voter(3)], [], at(0));
  expect(told).toEqual([2, 3]);
  for (const answer of answers) answer();
  expect(announcements.nextDeadline()).toBe(10 + SILENCE_MS);
  const fetched = { key: voter(2), fetchedAt: monotonicMs(900) } as never;
  announcements.turn([voter(2), voter(3)], [fetched], at(10 + SILENCE_MS));
  expect(told).toEqual([2, 3, 3]);
  announcements.turn([voter(3)], [], at(11 + SILENCE_MS));
  expect(announcements.nextDeadline()).toBeUndefined();
});
