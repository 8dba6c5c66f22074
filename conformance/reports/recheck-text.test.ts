import { expect, test } from 'vitest';
import { recheckText } from './recheck-text.ts';

test.each([
  ['fail', 'the case now sends something else', true],
  ['untestable', 'they did not run', false],
])(
  'a test with the verdict %s is not re-evaluated because %s: a new run is advised: %s',
  (verdictBefore, reason, isAdvised) => {
    const result = { caseId: 'produce/acks', axes: {}, verdict: 'untestable', verdictBefore };
    const text = recheckText([result], new Map([['produce/acks', reason]]));
    expect(text).toContain(`${reason}: produce/acks`);
    expect(text.includes('test the subject again with')).toBe(isAdvised);
  },
);
