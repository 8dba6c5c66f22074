/** Tests that the subject files of cluster-setups.md are read or run. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { zookeeperStarter } from '../../cli/init/starter.ts';
import { parseSubjectFile } from '../../cli/subjects/subject-file.ts';
import { launchOf } from '../../cli/subjects/subject-settings.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { endAll, start } from '../../tests/support/children.ts';
import { fileInGuide } from '../../tests/support/cluster-guide.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';

const out = folderOfFile('ktck-guide-');
afterAll(endAll);

const formOf = (title: string): string => fileInGuide(`ktck.subject.yaml, ${title}`);

async function verdictsOn(subject: string, ...cases: string[]): Promise<string[]> {
  const run = start(['run', '--subject', subject, ...cases.flatMap((id) => ['--select', id]), '--out', out]);
  const { status, stdout, stderr } = await run.ended;
  expect(status, stdout + stderr).toBe(0);
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  return report.cases.filter(({ caseId }) => cases.includes(caseId)).map(({ verdict }) => verdict);
}

test('the form with services names a program and a pair of commands', () =>
  expect(launchOf('/srv/ktck.subject.yaml', parseSubjectFile('f', formOf('with services')))).toMatchObject({
    services: { etcd: { launch: { cwd: '/srv' } }, bucket: { commands: { cwd: '/srv' } } },
  }));

test('the starter with ZooKeeper passes a case that acts as the controller', async () => {
  const { subjectFile, scriptName, script } = zookeeperStarter;
  const subject = join(out, 'ktck.subject.yaml');
  writeFileSync(subject, subjectFile);
  writeFileSync(join(out, scriptName), script, { mode: 0o755 });
  expect(await verdictsOn(subject, 'leader-and-isr/stale-epochs')).toEqual(['pass', 'pass', 'pass']);
}, 180_000);
