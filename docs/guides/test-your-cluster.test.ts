/** Tests that test-your-cluster.md shows the files of examples/cluster, that a run kills a node of it, and that the Compose form is read. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseSubjectFile } from '../../cli/subjects/subject-file.ts';
import { launchOf } from '../../cli/subjects/subject-settings.ts';
import type { Report } from '../../conformance/runner/result.ts';
import { endAll, start } from '../../tests/support/children.ts';

const page = readFileSync(join(import.meta.dirname, 'test-your-cluster.md'), 'utf8');
const example = join(import.meta.dirname, '../../examples/cluster');
const out = mkdtempSync(join(tmpdir(), 'ktck-guide-'));
afterAll(async () => {
  await endAll();
  rmSync(out, { recursive: true, force: true });
});

test.each(['ktck.subject.yaml', 'start-node'])('the page shows %s as it is', (name) =>
  expect(page).toContain(readFileSync(join(example, name), 'utf8')),
);

test('the form for Compose offers every fault of its commands', () => {
  const [, text] = /```yaml\n(# ktck.subject.yaml, beside.*?)```/s.exec(page)!;
  const options = launchOf('/srv/ktck.subject.yaml', parseSubjectFile('f', text!));
  expect(options).toMatchObject({ sizes: [3], control: ['kill', 'restart', 'pause', 'wipe'] });
});

test('a run starts the three nodes of the example and kills one', async () => {
  const subject = join(example, 'ktck.subject.yaml');
  const run = start([
    'run',
    '--subject',
    subject,
    '--select',
    'committed-offsets/after-a-kill',
    '--out',
    out,
  ]);
  const { status, stdout, stderr } = await run.ended;
  expect(status, stdout + stderr).toBe(0);
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  expect(report.cases.map(({ verdict }) => verdict)).toEqual(['pass']);
}, 180_000);
