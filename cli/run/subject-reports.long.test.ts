/** Tests which reports belong to a subject, and which of their failures `ktck verify` is offered. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { storedResult } from '../../conformance/reports/result-fields.ts';
import { headerOf } from '../../conformance/runner/execution/header.ts';
import { checked } from '../../conformance/runner/testing/made-results.ts';
import { isSameSubject, noteReportFolder } from './subject-reports.ts';
import { entriesNamed, sourcesOf } from './verified-entries.ts';

const file = { path: './a.yaml' };

test.each([
  ['file:a.yaml', { address: 'file:./a.yaml' }, true],
  ['file:a.yaml', { address: `file:${process.cwd()}/a.yaml` }, true],
  ['file:a.yaml', { address: 'tcp:127.0.0.1:9092', file }, true],
  ['file:a.yaml', { address: 'file:b/a.yaml' }, false],
  ['tcp:localhost:1,localhost:2', { address: 'tcp:127.0.0.1:2,127.0.0.1:1' }, true],
  ['tcp:localhost:1', { address: 'tcp:localhost:2' }, false],
  ['stdio:python3  ./a.py', { address: 'stdio:python3 a.py' }, true],
  ['exec:./a', { address: 'exec:./b', file }, false],
])('%s and %j are the same subject: %s', (address, other, isSame) =>
  expect([isSameSubject({ address }, other), isSameSubject(other, { address })]).toEqual([isSame, isSame]),
);

/** The folder of a run that has written these results. */
function write(folder, second, command, address, holds) {
  const subject = { name: 'a', version: '1', address, kind: 'started', capabilities: [] };
  const invocation = { argv: [command], seed: 1, jobs: 1, select: ['a/*'], skip: [], timeoutScale: 1 };
  const claims = { profiles: ['protocol'], release: '4.3.1' };
  const header = headerOf(subject, [], claims, invocation, { version: '1', commit: 'unknown' });
  const cases = Object.entries(holds).map(([id, held]) => ({
    case: storedResult(checked((check) => check(id, held).equals(true), { id: `a/${id.toLowerCase()}` })),
  }));
  const events = join(folder, 'events.ndjson');
  mkdirSync(folder, { recursive: true });
  writeFileSync(events, [{ header }, ...cases].map((each) => `${JSON.stringify(each)}\n`).join(''));
  utimesSync(events, second, second);
  noteReportFolder(folder);
}

test('the open failures of all reports of the subject are offered, the newest first', () => {
  const [former, root] = [process.cwd(), realpathSync(mkdtempSync(join(tmpdir(), 'ktck-reports-')))];
  mkdirSync(join(root, 'project'));
  process.chdir(join(root, 'project'));
  onTestFinished(() => {
    process.chdir(former);
    rmSync(root, { recursive: true });
  });
  write('.ktck/file-a.yaml', 1, 'run', 'file:a.yaml', { 'FET-004': false, 'FET-005': false });
  write('own', 2, 'run', 'file:./a.yaml', { 'FET-004': true, 'PRD-009': false });
  write('.ktck/fuzz', 3, 'fuzz', 'file:a.yaml', { 'GRP-007': false });
  write(join(root, 'elsewhere'), 4, 'run', 'file:a.yaml', { 'PRD-002': false });
  write('other', 5, 'run', 'file:b.yaml', { 'FET-001': false });
  write('.ktck/verify', 6, 'verify', 'file:a.yaml', { 'PRD-002': true });
  const sources = sourcesOf({ address: 'file:a.yaml' });
  const named = (...names) => entriesNamed(names, sources).map(({ name }) => name);
  expect(named()).toEqual(['PRD-002', 'GRP-007', 'PRD-009', 'FET-005']);
  expect(named('1')).toEqual(['PRD-002']);
  expect(() => sourcesOf({ address: 'file:c.yaml' })).toThrow('No report of file:c.yaml');
});
