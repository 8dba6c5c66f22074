/** Tests that the cases of the guarantees assume no replication between brokers. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { simRun } from '../../adapters/reference/sim-run.ts';
import { cases } from '../../conformance/suites/index.ts';
import { onSharedStorage } from './shared-storage.ts';

test('a correct cluster on shared storage violates no MUST of the guarantees', {
  timeout: 300_000,
}, async () => {
  const subject = onSharedStorage(await openSimulated({ release: '4.3.1' }));
  const guarantees = cases.filter(({ id }) => id.startsWith('guarantees/'));
  const results = await simRun(subject, guarantees, {
    seed: 1,
    claims: { profiles: ['protocol'], release: '4.3.1' },
  });
  const others = results
    .filter(({ verdict }) => verdict !== 'pass')
    .map(({ caseId, verdict, reason, checks }) => [
      caseId,
      verdict,
      reason ?? checks.find((check) => check.verdict !== 'pass')?.req,
    ]);
  expect(others).toEqual([
    // Each broker shows all partitions on itself.
    ['guarantees/placement', 'warn', 'GUA-006'],
    [
      'guarantees/leader-epochs',
      'untestable',
      'every broker serves the partition, and the leader epoch stays the same',
    ],
    ['guarantees/leader-hints', 'untestable', 'a broker that does not lead the partition gives no hint'],
  ]);
});
