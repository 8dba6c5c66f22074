/** Tests the table of epochs in requests at its edges. */
import { expect, test } from 'vitest';
import { checkEpoch, type EpochField } from './epoch-rules.ts';

test.each([
  [-1, 7, 'NONE'],
  [7, 7, 'NONE'],
  [0, 0, 'NONE'],
  [6, 7, 'FENCED_LEADER_EPOCH'],
  [-2, 0, 'FENCED_LEADER_EPOCH'],
  [-2_147_483_648, 7, 'FENCED_LEADER_EPOCH'],
  [0, 1, 'FENCED_LEADER_EPOCH'],
  [8, 7, 'UNKNOWN_LEADER_EPOCH'],
  [2_147_483_647, 0, 'UNKNOWN_LEADER_EPOCH'],
])('a request of epoch %i at a leader of epoch %i: %s', (requested, current, answer) => {
  expect(checkEpoch('currentLeaderEpoch', requested, current)).toBe(answer);
});

test.each<[EpochField, string, string, string]>([
  ['Fetch.replicaEpoch', 'NOT_LEADER_OR_FOLLOWER', 'NONE', 'NONE'],
  ['brokerEpoch', 'STALE_BROKER_EPOCH', 'STALE_BROKER_EPOCH', 'STALE_BROKER_EPOCH'],
  ['AlterPartition.leaderEpoch', 'FENCED_LEADER_EPOCH', 'NOT_CONTROLLER', 'FENCED_LEADER_EPOCH'],
  ['AlterPartition.partitionEpoch', 'INVALID_UPDATE_VERSION', 'NOT_CONTROLLER', 'INVALID_UPDATE_VERSION'],
  ['control.brokerEpoch', 'STALE_BROKER_EPOCH', 'NONE', 'NONE'],
  ['control.controllerEpoch', 'STALE_CONTROLLER_EPOCH', 'NONE', 'STALE_CONTROLLER_EPOCH'],
  ['StopReplica.leaderEpoch', 'FENCED_LEADER_EPOCH', 'NONE', 'NONE'],
  ['AlterPartition.isr.brokerEpoch', 'INELIGIBLE_REPLICA', 'INELIGIBLE_REPLICA', 'NONE'],
])('%s: lower %s, higher %s, −1 %s', (field, lower, higher, absent) => {
  expect(checkEpoch(field, 5, 5)).toBe('NONE');
  expect([checkEpoch(field, 4, 5), checkEpoch(field, 6, 5), checkEpoch(field, -1, 5)]).toEqual([
    lower,
    higher,
    absent,
  ]);
});
