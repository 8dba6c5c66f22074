import { expect, test } from 'vitest';
import { classifyResponse } from './retry-rule.ts';

test.each([
  ['INVALID_REPLICA_ASSIGNMENT', 'NONE', 'error', 'cluster-state'],
  ['NONE', 'INVALID_REPLICA_ASSIGNMENT', 'accepted', 'wrong'],
])('%s in place of %s, with the consequence %s, is %s', (actual, expected, consequence, answer) => {
  const difference = { kind: 'error', actual, expected, errors: [expected] };
  expect(classifyResponse({ diag: 'is-error', difference, consequence })).toBe(answer);
});
