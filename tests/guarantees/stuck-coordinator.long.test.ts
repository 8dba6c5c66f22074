/** Tests FAULT-30 of Apache Kafka on simulated brokers that refuse OffsetFetch after a move. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { writeBeside } from '../../conformance/driver/client/stuck-coordinator.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { partitionOfKey } from '../../conformance/testkit/cluster/internal-topics.ts';
import { NOT_COORDINATOR } from '../../spec/protocol/generated/error-codes.ts';
import { allProfiles, lineOf, simRun } from '../support/sim-run.ts';

test('the write goes to the partition of the group', () => {
  for (const number of [1, 2, 3])
    expect(partitionOfKey(writeBeside('orders', number)[2].groupId, 50)).toBe(partitionOfKey('orders', 50));
});

test.each([
  ['groups/idle-after-a-move', '4.3.1', 'JoinGroup', 'FAULT-30'],
  ['groups/idle-after-a-move', '4.3.1', 'nothing', 'fail'],
  ['groups/idle-after-a-move', '3.9.2', 'JoinGroup', 'fail'],
  ['groups/moved-coordinator', '4.3.1', 'JoinGroup', 'pass'],
])('%s on %s, where %s ends the refusals, gives %s', async (id, release, cure, outcome) => {
  let isStuck = false;
  const moving = {
    apis: ['AlterPartitionReassignments'],
    response: (body) => {
      isStuck = true;
      return body;
    },
  };
  const refusing = {
    apis: ['OffsetFetch'],
    answer: () => (isStuck ? { topics: [], errorCode: NOT_COORDINATOR } : undefined),
  };
  const curing = {
    apis: ['JoinGroup'],
    request: (sent) => {
      isStuck &&= cure !== 'JoinGroup';
      return sent;
    },
  };
  const limitations = [moving, curing, refusing];
  const subject = withLimitations(await openSimulated(allProfiles), limitations, 3);

  const {
    results: [result],
  } = await simRun({ ...subject, knownAs: `apache-kafka@${release}` }, await loadCases([id]));
  expect(result.knownFault?.id ?? result.verdict, lineOf(result)).toBe(outcome);
});
