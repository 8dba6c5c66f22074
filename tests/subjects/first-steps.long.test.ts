/** Tests `ktck init`, `doctor` and `smoke` in the order in which a new user needs them. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-first-steps-');
const command = join(import.meta.dirname, '../../cli/ktck.ts');
const limits = { timeout: 120_000 };

function ktck(...words: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [command, ...words], { cwd: folder, encoding: 'utf8' });
}

test('a new adapter works at once, and its mistakes are explained', limits, () => {
  const written = ktck('init', '--lang', 'typescript');
  expect(written).toMatchObject({ status: 0, stderr: '' });
  expect(written.stdout).toContain('doctor --adapter ./adapter.ts');
  expect(ktck('init', '--lang', 'typescript')).toMatchObject({
    status: 64,
    stderr: 'adapter.ts exists already.\n',
  });

  const sound = ktck('doctor', '--adapter', './adapter.ts');
  expect(sound).toMatchObject({ status: 0, stderr: '' });
  expect(sound.stdout).toContain('offers      Record codec: checksum.crc32c, varint.decode\n');
  expect(sound.stdout).toMatch(/Next: {2}.* run --adapter \.\/adapter\.ts\n$/);

  const smoke = ktck('smoke', '--adapter', './adapter.ts');
  expect(smoke).toMatchObject({ status: 0, stderr: '' });
  expect(smoke.stdout.match(/^passed /gm)).toHaveLength(2);

  const file = join(folder, 'adapter.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('({ checksum: crc32c(', '({ crc: crc32c('));
  const wrong = ktck('doctor', '--adapter', './adapter.ts');
  expect(wrong.status).toBe(2);
  expect(wrong.stdout).toContain('wrong       ./adapter.ts answered checksum.crc32c with {"ok":{"crc":');
});

test('the quick cases of a broker are five', limits, () => {
  const { status, stdout } = ktck('smoke', 'builtin:reference');
  expect(status).toBe(0);
  expect(stdout.match(/^passed /gm)).toHaveLength(5);
  expect(stdout).toMatch(/^What works for which client\n.*\nJava \S+( +works){8}\n/);
  expect(stdout).not.toContain('breaks');
  expect(ktck('doctor', 'builtin:reference').stdout).toMatch(/cases {7}\d+ of \d+ can run/);
});

test('says what is missing on the command line', limits, () => {
  expect(ktck('smoke').stderr).toBe(
    'The subject is missing: name an address, a subject file with --subject, or an adapter with --adapter.\n',
  );
  expect(ktck('doctor', 'dir:.').status).toBe(64);
  expect(ktck('init', '--lang', 'cobol').stderr).toContain('Allowed choices are python, go, java, rust');
  expect(existsSync(join(folder, 'adapter.go'))).toBe(false);
});

test('doctor says which addition to the subject file gives how many more verdicts', limits, () => {
  const broker = join(import.meta.dirname, '../support/exec-broker.ts');
  const { status, stdout } = ktck('doctor', `exec:${process.execPath} ${broker}`);
  expect(status).toBe(0);
  expect(stdout).toMatch(/\+[1-9]\d* {2}topology: /);
  expect(stdout).toMatch(
    /lost records.*topology: (?=.*\[wipe\].*cheapest).*isr\].*cheapest first.*\+[1-9]\d* {2}waits: .*\+[1-9]\d* {2}control: \[config\]/s,
  );
});

test('doctor and run name the first stage for a broker that answers only ApiVersions', limits, () => {
  const source = `
    const [host, port] = process.env.KTCK_LISTEN.split(':');
    const onlyApiVersions = Buffer.from('0000' + '00000001' + '001200000000', 'hex');
    const answer = (request) => Buffer.concat([Buffer.of(0, 0, 0, 16), request.subarray(8, 12), onlyApiVersions]);
    require('node:net')
      .createServer((socket) => socket.on('error', () => {}).on('data', (bytes) => socket.write(answer(bytes))))
      .listen(port, host);`;
  writeFileSync(join(folder, 'only-versions.cjs'), source);
  for (const name of ['doctor', 'run']) {
    const { status, stderr } = ktck(name, `exec:${process.execPath} only-versions.cjs`);
    expect([status, stderr]).toEqual([
      69,
      expect.stringMatching(/not offer Metadata.*implement Metadata v4/s),
    ]);
  }
});

test('doctor and the report name the same next stage', limits, () => {
  const words = (text: string): string => text.replace(/\s+/g, ' ');
  const stage =
    'is 2, "Write and read records": implement Produce v7, Fetch v10, CreateTopics v2, ListOffsets v1.';
  expect(words(ktck('doctor', 'builtin:limited/stage:1').stdout)).toContain(stage);
  const flags = ['--select', 'protocol/correlation-ids', '--format', 'markdown=stage.md'];
  ktck('run', 'builtin:limited/stage:1', ...flags);
  expect(readFileSync(join(folder, 'stage.md'), 'utf8')).toContain(stage);
});
