/**
 * Tests that `ktck run --subject` starts the broker of the file, runs cases that kill and restart it, and
 * leaves no process behind.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { freePorts } from '../../adapters/common/processes.ts';
import { connected } from '../../adapters/common/sockets.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { endAll, start } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-launched-');
afterAll(endAll);

const command = join(import.meta.dirname, '../../cli/ktck.ts');
const script = `"${process.execPath}" "${command}" reference --port "\${KTCK_LISTEN##*:}" --data "$KTCK_DATA_DIR"; exit $?`;

test('a run kills and restarts the broker that the subject file starts', async () => {
  const file = join(folder, 'ktck.subject.yaml');
  const subject = {
    schemaVersion: 1,
    name: 'my-broker',
    version: '0.3.0',
    kind: 'broker',
    launch: { argv: ['sh', '-c', script], readyTimeoutMs: 60_000 },
  };
  writeFileSync(file, JSON.stringify(subject)); // JSON is YAML.
  const [port] = await freePorts(1);
  const cases = ['--select', 'produce/invalid-acks[version=9]', '--select', 'idempotence/restart[how=kill]'];
  const out = join(folder, 'report');
  const run = start(['run', `tcp:127.0.0.1:${port}`, '--subject', file, ...cases, '--out', out]);
  const { status, stderr } = await run.ended;
  expect(status, stderr).toBe(0);
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  expect(report.cases.map(({ caseId, verdict }) => `${caseId} ${verdict}`).sort()).toEqual([
    'idempotence/restart pass',
    'produce/invalid-acks pass',
    'restart/after-tests pass',
  ]);
  expect(report.header.subject).toMatchObject({ name: 'my-broker', version: '0.3.0', kind: 'started' });
  await expect(connected('127.0.0.1', port!)).rejects.toThrow('ECONNREFUSED');
}, 180_000);

test('a subject file with ZooKeeper is tested by the requirements of that mode, without naming a release', async () => {
  const file = join(folder, 'zookeeper.subject.yaml');
  const inZkMode = script.replace(';', ' --mode zk --zookeeper "$KTCK_ZOOKEEPER";');
  const subject = {
    schemaVersion: 1,
    name: 'my-broker',
    version: '0.3.0',
    kind: 'broker',
    zookeeper: 'builtin',
    launch: { argv: ['sh', '-c', inZkMode], readyTimeoutMs: 60_000 },
    claims: { profiles: ['protocol', 'apache'] },
  };
  writeFileSync(file, JSON.stringify(subject));
  // The case also checks TOP-035, which holds only in KRaft mode.
  const cases = ['--select', 'controller/partitions-rehearsed[version=3]'];
  const out = join(folder, 'zookeeper-report');
  const { status, stderr } = await start(['run', '--subject', file, ...cases, '--out', out]).ended;
  expect(status, stderr).toBe(0);
  const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  expect(report.cases.map(({ verdict }) => verdict)).toEqual(['pass', 'pass']);
  expect(report.header.subject.claims).toMatchObject({ mode: 'zk', release: '3.9.2' });
}, 180_000);
