import { expect, test } from 'vitest';
import { loadCases } from '../../conformance/runner/suite.ts';
import { untestableLines } from '../../conformance/runner/untestable-requirements.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';

const suite = await loadCases([
  'reassignment/add-and-remove',
  'transactions/unreplicated-marker',
  'isr/last-replica',
]);
const missingApi = ({ apis = {} }) => Object.keys(apis).find((api) => api === 'AlterPartitionReassignments');

test('names the requirements that a missing API and a missing controller cost', async () => {
  const subject = await openEqualNodes(1);
  expect(untestableLines(suite, subject, isrClaims, missingApi).slice(1)).toEqual([
    expect.stringMatching(/^At least 2 of the \d+ requirements of the profile isr/),
    '  RAS-002: the broker does not serve AlterPartitionReassignments',
    expect.stringContaining('TXN-033: the case needs a node that is only a controller'),
  ]);
  expect(untestableLines(suite, subject, { ...isrClaims, profiles: ['protocol'] }, missingApi)).toEqual([]);
  await subject.stop();
});
