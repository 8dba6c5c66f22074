/**
 * Tests that a cluster of the reference keeps every acknowledged record and topic when a leader and the
 * active controller are killed.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { soak, soakCluster } from '../../conformance/soak/soak.ts';
import { startForSoak } from '../../conformance/soak/start-cluster.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { isThorough } from '../../tests/support/sim-run.ts';
import { referenceProcessAdapter } from './reference-process-adapter.ts';

const release = newestRelease;
/** Kills a leader that has unreplicated records, and then the active controller. */
const seed = 22;
const address = 'reference-process?controllers=3';

test('nothing that was acknowledged is lost when a leader and the active controller are killed', {
  timeout: 480_000,
}, async () => {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-soak-'));
  const progress = (): void => undefined;
  const options = { seed, release, allowRemote: [], workDirectory, progress };
  const subject = await referenceProcessAdapter.open(address, options);
  try {
    const result = await soak(subject, { brokers: 3, kills: 2, records: 3_000, seed, release, progress });
    const command = `npm run ktck -- soak '${address}' --kills 2 --records 3000 --seed ${seed}`;
    expect(result.problems, command).toEqual([]);
    expect(result.undecided, command).toBeUndefined();
    expect(result.counts).toMatchObject({ kills: 2, killedControllers: 1 });
    expect(Math.min(result.commits, result.transactions)).toBeGreaterThan(0);
    expect(result.createdTopics).toBeGreaterThan(0);
    expect(result.beforeLastFault).toBeGreaterThanOrEqual(3_000);
    expect(result.audits).toBeGreaterThanOrEqual(2);
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
});

// A second cluster under load takes most of a minute, so this runs only with KTCK_ALL_CASES=1.
test.runIf(isThorough)(
  'a cluster without InitProducerId gets plain producers',
  { timeout: 480_000 },
  async () => {
    const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-soak-'));
    const progress = (): void => undefined;
    const options = { seed, release, allowRemote: [], workDirectory, progress };
    const subject = await referenceProcessAdapter.open('reference-process', options);
    try {
      const session = await startForSoak(subject, { brokers: 3, release, progress });
      const common = (api) => (api === 'InitProducerId' ? undefined : session.common(api));
      const result = await soakCluster({ ...session, common }, { kills: 1, records: 500, seed, progress });
      expect(result).toMatchObject({ problems: [], isIdempotent: false, transactions: 0 });
      expect(result.undecided).toBeUndefined();
      expect(result.beforeLastFault).toBeGreaterThanOrEqual(500);
      expect(result.audits).toBeGreaterThan(0);
    } finally {
      await subject.stop();
      rmSync(workDirectory, { recursive: true, force: true });
    }
  },
);
