/** A run that has ended starts no cluster for cases that were still running. */
import { expect, test } from 'vitest';
import { crashingSubject } from '../testing/crashing.ts';
import { ClusterHost } from './cluster-host.ts';

test.each([true, false])('a closed host gives no new cluster (canRestart: %s)', async (canRestart) => {
  const subject = crashingSubject({ canRestart });
  const operations: string[] = [];
  const watched: typeof subject = {
    ...subject,
    call: async (operation, args) => {
      operations.push(operation);
      return await subject.call(operation, args);
    },
  };
  const host = new ClusterHost(watched, {
    timeoutScale: 1,
    claims: { profiles: ['protocol'], release: '4.3.1' },
  });
  await host.start({});
  host.close();
  operations.length = 0;
  expect(await host.replace()).toBe('The run has ended.');
  expect(operations).toEqual([]);
});
