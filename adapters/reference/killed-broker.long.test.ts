/**
 * Tests that a broker of ZooKeeper mode that was killed can be started again at once, though its old session
 * still holds its id.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { perform } from '../../conformance/driver/subject/perform.ts';
import { referenceProcessAdapter } from './reference-process-adapter.ts';

test('a killed broker starts again when its old session has ended', { timeout: 120_000 }, async () => {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-killed-'));
  const options = { seed: 1, release: '3.9.2', allowRemote: [], workDirectory };
  const subject = await referenceProcessAdapter.open('reference-process?mode=zk', options);
  try {
    const { nodes } = await perform(subject, 'cluster.start', { config: {}, nodes: 1 });
    const node = nodes[0]!.id;
    await perform(subject, 'node.stop', { node, how: 'kill' });
    await perform(subject, 'node.start', { node });
    expect(await perform(subject, 'node.alive', { node })).toMatchObject({ alive: true });
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
});
