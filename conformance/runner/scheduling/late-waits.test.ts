import { expect, test } from 'vitest';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { RunRecord } from './run-record.ts';

test('a wait that becomes late after the end of the run is not reported', () => {
  const reported = [];
  const record = new RunRecord({
    cases: [],
    subject: {},
    timeoutScale: 1,
    claims: { profiles: ['protocol'], release: newestRelease },
    listener: { late: ({ text }) => reported.push(text) },
  });
  const { noteLate } = record.lateWaits.watcherFor({ id: 'a/b', checks: ['ACK-002'] }, 'a/b');

  noteLate({ text: 'before' });
  record.close();
  noteLate({ text: 'after' });
  expect(reported).toEqual(['before']);
});
