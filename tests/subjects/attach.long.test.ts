/**
 * Tests that a run on a running broker leaves its own topics unchanged and deletes those of the run. Metadata
 * is compared before, between and after two runs over TCP.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { endAll, start, startReference } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-attach-');
afterAll(endAll);

/** The names of all topics, sorted, without the internal ones that a broker creates for coordinators. */
async function topicsOf(bootstrap: string): Promise<string[]> {
  const client = await RawClient.connect(bootstrap);
  const { topics } = await client.call('Metadata', 1, { topics: null });
  client.close();
  return (topics as readonly Tree[])
    .map(({ name }) => String(name))
    .filter((name) => !name.startsWith('__'))
    .sort();
}

test('a run on an attached broker leaves no topics or settings', async () => {
  const { port } = await startReference(join(folder, 'data'));
  const bootstrap = `127.0.0.1:${port}`;
  const owner = await RawClient.connect(bootstrap);
  await owner.createTopic('orders');
  owner.close();
  const before = await topicsOf(bootstrap);
  expect(before).toEqual(['orders']);
  const verdicts: unknown[] = [];
  for (const time of ['first', 'second']) {
    const out = join(folder, time);
    const run = start(['run', `tcp:${bootstrap}`, '--select', 'produce/*', '--out', out]);
    const { status, stderr } = await run.ended;
    expect(status, stderr).toBe(0);
    const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as {
      summary: { leftovers: string[]; counts: unknown };
    };
    expect(report.summary.leftovers).toEqual([]);
    verdicts.push(report.summary.counts);
    expect(await topicsOf(bootstrap), `topics after the ${time} run`).toEqual(before);
  }
  expect(verdicts[1]).toEqual(verdicts[0]);
});
