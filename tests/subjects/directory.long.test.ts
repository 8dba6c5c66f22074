/** Tests `dir:PATH`: verdicts by requirement on directories that Apache Kafka wrote, and on a damaged one. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { imageFiles, imageReleases, images } from '../../conformance/inspect/archive.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-directory-');

function unpacked(name: string): string {
  const path = join(folder, name);
  for (const [file, bytes] of imageFiles(name)) {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), bytes);
  }
  return path;
}

const run = async (path: string, out = join(folder, 'report')): ReturnType<typeof runSubject> =>
  await runSubject({
    address: `dir:${path}`,
    selection: { select: [], skip: [], reqs: [], levels: [] },
    out,
    progress: new Progress({ ...standardScreen(), write: () => undefined }),
    argv: [],
  });

test.each(imageReleases.flatMap((release) => images.map((image) => `${release}-${image}`)))(
  'the directory %s violates no requirement',
  async (name) => {
    const { summary } = await run(unpacked(name));
    expect(summary.counts).toMatchObject({ fail: 0, warn: 0 });
    expect(summary.counts.pass).toBeGreaterThan(2);
    expect(summary.exitCode).toBe(0);
  },
);

test('a flipped bit violates the requirement of its file', async () => {
  const path = unpacked('4.3.1-clean');
  const file = join(path, 'compact-0/00000000000000000000.log');
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.with(60, bytes[60]! ^ 1));
  const { report, exitCode } = await run(path);
  expect(exitCode).toBe(1);
  const failed = report!.cases.filter(({ verdict }) => verdict === 'fail');
  expect(failed).toMatchObject([{ reqs: ['LOG-002'], surface: 'disk', evidence: [{ kind: 'dir' }] }]);
  expect(failed[0]!.checks[0]!.message).toContain('compact-0/00000000000000000000.log (bytes 0 to');
});

test('refuses what is no data directory, and to write into one', async () => {
  const empty = join(folder, 'empty');
  mkdirSync(empty);
  await expect(run(empty)).rejects.toThrow('It has no Kafka files');
  await expect(run(join(folder, 'missing'))).rejects.toThrow('no such file or directory');
  const path = unpacked('3.9.2-clean');
  await expect(run(path, join(path, 'report'))).rejects.toThrow('is in the checked directory');
});
