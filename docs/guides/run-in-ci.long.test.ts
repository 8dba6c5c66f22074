/**
 * Goal    the shell lines of the CI snippets in the tutorial and in run-in-ci.md work as they are printed.
 * Method  each snippet is read as YAML, and its lines run in a project whose `ktck` is this clone with one
 *         case selected.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';

const ktck = join(import.meta.dirname, '../../cli/ktck.ts');
const folder = mkdtempSync(join(tmpdir(), 'ktck-ci-'));
const snippet = (page: string, name: string) => {
  const printed = readFileSync(join(import.meta.dirname, page), 'utf8');
  const snippets = Array.from(printed.matchAll(/```yaml\n# (\S+)\n(.*?)```/gs), ([, file, text]) => [
    file!,
    parse(text!),
  ]);
  return Object.fromEntries(snippets)[name];
};
const [github, gitlab] = ['.github/workflows/kafka.yml', '.gitlab-ci.yml'];
const linesOf = (page: string, name: string): string[] =>
  name === github
    ? snippet(page, name).jobs.kafka.steps.flatMap(({ run }: { run?: string }) => run ?? [])
    : snippet(page, name).kafka.script;

const put = (name: string, text: string): void => writeFileSync(join(folder, name), text, { mode: 0o755 });
const broker = `exec "${process.execPath}" "${ktck}" reference --port "\${KTCK_LISTEN##*:}" --data "$KTCK_DATA_DIR"`;
/** A `tcp:` address would turn parallel clusters off. */
const addressIn = (report: string): string =>
  JSON.parse(readFileSync(join(folder, report, 'report.json'), 'utf8')).header.subject.address;

beforeAll(() => {
  mkdirSync(join(folder, 'tool'));
  put('tool/package.json', '{"name":"kafka-tck","version":"1.0.0","bin":{"ktck":"ktck.sh"}}');
  put(
    'tool/ktck.sh',
    `#!/bin/sh\n[ "$1" = merge ] || set -- "$@" --select produce/invalid-acks\nexec "${process.execPath}" "${ktck}" "$@"\n`,
  );
  put('package.json', '{"name":"my-broker","version":"1.0.0","devDependencies":{"kafka-tck":"file:tool"}}');
  const subject = { schemaVersion: 1, name: 'my-broker', version: '1', kind: 'broker' };
  put('ktck.subject.yaml', JSON.stringify({ ...subject, launch: { argv: ['sh', '-c', broker] } }));
  put('my-broker', `#!/bin/sh\n${broker}\n`);
  put('ktck.baseline.yaml', 'schemaVersion: 1\nfailures: []\n');
  const locked = spawnSync('npm', ['install', '--package-lock-only', '--offline'], { cwd: folder });
  expect(locked.status).toBe(0);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['../tutorial.md', github, 'summary.md', /^## kafka-tck/],
  ['run-in-ci.md', gitlab, 'ktck.xml', /<testsuites .* failures="0"/],
] as const)('%s: %s', { timeout: 180_000 }, (page, name, file, content) => {
  const env = { ...process.env, GITHUB_STEP_SUMMARY: join(folder, 'summary.md'), TESTS: '--quick' };
  rmSync(join(folder, file), { force: true });
  const script = linesOf(page, name);
  expect(script).toHaveLength(2);
  for (const line of script) {
    const ran = spawnSync('bash', ['-e', '-c', line], { cwd: folder, encoding: 'utf8', env });
    expect(ran.status, `${line}\n${ran.stderr}`).toBe(0);
  }
  expect(readFileSync(join(folder, file), 'utf8')).toMatch(content);
  expect(addressIn('ktck')).toBe('file:ktck.subject.yaml');
});

test('run-in-ci.md: three shards, and their merge', { timeout: 180_000 }, () => {
  const page = readFileSync(join(import.meta.dirname, 'run-in-ci.md'), 'utf8');
  const [, shard, merge] = /^(npx ktck run .*--shard .*)\n(npx ktck merge .*)/m.exec(page)!;
  const script = `npm ci\nfor SHARD in 1 2 3; do\n${shard}\ndone\n${merge}`;
  for (const name of ['ktck', 'ktck.xml']) rmSync(join(folder, name), { recursive: true, force: true });
  const ran = spawnSync('bash', ['-e', '-c', script], { cwd: folder, encoding: 'utf8' });
  expect(ran.status, ran.stderr).toBe(0);
  expect(addressIn('ktck')).toBe('file:ktck.subject.yaml');
  expect(readFileSync(join(folder, 'ktck.xml'), 'utf8')).toMatch(/<testsuites .* failures="0"/);
});

test('the workflows have time limits, run the quick tests for each change, and all tests at night', () => {
  const { on, jobs } = snippet('../tutorial.md', github);
  expect(Object.keys(on)).toEqual(['push', 'pull_request', 'schedule']);
  expect(jobs.kafka.env.TESTS).toContain("!= 'schedule' && '--quick'");
  expect(jobs.kafka).toHaveProperty('timeout-minutes');
  expect(JSON.stringify(jobs)).not.toContain('--budget');
  expect(snippet('run-in-ci.md', gitlab).kafka.rules.at(-1).variables.TESTS).toBe('--quick');
});
