/**
 * Goal    the shell lines of the CI snippets in run-in-ci.md work as they are printed.
 * Method  each snippet is read as YAML, and its lines run in a project. The `ktck` of its archive is this
 *         clone with one case selected.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { toolVersion } from '../../cli/tool.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';

const ktck = join(import.meta.dirname, '../../cli/ktck.ts');
const folder = folderOfFile('ktck-ci-');
const page = readFileSync(join(import.meta.dirname, 'run-in-ci.md'), 'utf8');
const snippets = Object.fromEntries(
  Array.from(page.matchAll(/```yaml\n# (\S+)\n(.*?)```/gs), ([, file, text]) => [file, parse(text)]),
);
const [github, gitlab] = ['.github/workflows/kafka.yml', '.gitlab-ci.yml'];
const linesOf = (name: string): string[] =>
  name === github
    ? snippets[name].jobs.kafka.steps.flatMap(({ run }: { run?: string }) => run ?? [])
    : snippets[name].kafka.script;
const kit = `kafka-tck-${toolVersion()}`;

const put = (name: string, text: string): void => writeFileSync(join(folder, name), text, { mode: 0o755 });
const broker = `exec "${process.execPath}" "${ktck}" reference --port "\${KTCK_LISTEN##*:}" --data "$KTCK_DATA_DIR"`;
/** A `tcp:` address would turn parallel clusters off. */
const addressIn = (report: string): string =>
  JSON.parse(readFileSync(join(folder, report, 'report.json'), 'utf8')).header.subject.address;

beforeAll(() => {
  mkdirSync(join(folder, kit, 'bin'), { recursive: true });
  put(
    `${kit}/bin/ktck`,
    `#!/bin/sh\n[ "$1" = merge ] || set -- "$@" --select produce/invalid-acks\nexec "${process.execPath}" "${ktck}" "$@"\n`,
  );
  const subject = { schemaVersion: 1, name: 'my-broker', version: '1', kind: 'broker' };
  put('ktck.subject.yaml', JSON.stringify({ ...subject, launch: { argv: ['sh', '-c', broker] } }));
  put('my-broker', `#!/bin/sh\n${broker}\n`);
  put('ktck.baseline.yaml', 'schemaVersion: 1\nfailures: []\n');
  expect(spawnSync('tar', ['-czf', 'kit.tar.gz', kit], { cwd: folder }).status).toBe(0);
});

test.each([
  [github, 'summary.md', /^## kafka-tck/],
  [gitlab, 'ktck.xml', /<testsuites .* failures="0"/],
] as const)('%s', { timeout: 180_000 }, (name, file, content) => {
  const env = {
    ...process.env,
    HOME: mkdtempSync(join(folder, 'home-')),
    KTCK_ARCHIVE: `file://${folder}/kit.tar.gz`,
    GITHUB_STEP_SUMMARY: join(folder, 'summary.md'),
    TESTS: '--quick',
  };
  rmSync(join(folder, file), { force: true });
  const script = linesOf(name);
  expect(script).toHaveLength(2);
  for (const line of script) {
    const ran = spawnSync('bash', ['-e', '-c', line], { cwd: folder, encoding: 'utf8', env });
    expect(ran.status, `${line}\n${ran.stderr}`).toBe(0);
  }
  expect(readFileSync(join(folder, file), 'utf8')).toMatch(content);
  expect(addressIn('ktck')).toBe('file:ktck.subject.yaml');
});

test('three shards, and their merge', { timeout: 180_000 }, () => {
  const [, shard, merge] = /^(ktck run .*--shard .*)\n(ktck merge .*)/m.exec(page)!;
  const script = `PATH="$PWD/${kit}/bin:$PATH"\nfor SHARD in 1 2 3; do\n${shard}\ndone\n${merge}`;
  for (const name of ['ktck', 'ktck.xml']) rmSync(join(folder, name), { recursive: true, force: true });
  const ran = spawnSync('bash', ['-e', '-c', script], { cwd: folder, encoding: 'utf8' });
  expect(ran.status, ran.stderr).toBe(0);
  expect(addressIn('ktck')).toBe('file:ktck.subject.yaml');
  expect(readFileSync(join(folder, 'ktck.xml'), 'utf8')).toMatch(/<testsuites .* failures="0"/);
});

test('the workflows have time limits, run the quick tests for each change, and all tests at night', () => {
  const { on, jobs } = snippets[github];
  expect(Object.keys(on)).toEqual(['push', 'pull_request', 'schedule']);
  expect(jobs.kafka.env.TESTS).toContain("!= 'schedule' && '--quick'");
  expect(jobs.kafka).toHaveProperty('timeout-minutes');
  expect(JSON.stringify(jobs)).not.toContain('--budget');
  expect(snippets[gitlab].kafka.rules.at(-1).variables.TESTS).toBe('--quick');
});
