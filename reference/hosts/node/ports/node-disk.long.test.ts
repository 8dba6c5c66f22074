/**
 * Goal    what is no file under the name of a file is a fault of the disk and never a wait without end;
 *         links are followed.
 * Method  pipes, directories, links and a file of holes in a directory of the real file system.
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { folderOfTest } from '../../../../tests/support/temporary-folder.ts';
import { readWholeFile } from '../../../core/ports/whole-file.ts';
import { codeOf } from '../../../testing/fault-code.ts';
import { nodeDisk } from './node-disk.ts';

let root: string;
beforeEach(() => {
  root = folderOfTest('ktck-node-disk-');
});

test.each(['read', 'write', 'create'] as const)('does not open a pipe to %s', (mode) => {
  execFileSync('mkfifo', [join(root, 'pipe')]);
  expect(codeOf(() => nodeDisk(root).open('pipe', mode))).toBe('EINVAL');
});

test('rejects a directory, a device and a link to a pipe as files', () => {
  fs.mkdirSync(join(root, 'directory'));
  fs.symlinkSync('/dev/zero', join(root, 'device'));
  execFileSync('mkfifo', [join(root, 'pipe')]);
  fs.symlinkSync('pipe', join(root, 'link'));
  const codes = ['directory', 'device', 'link'].map((name) =>
    codeOf(() => nodeDisk(root).open(name, 'read')),
  );
  expect(codes).toEqual(['EINVAL', 'EINVAL', 'EINVAL']);
});

test('reports a lock file that is a pipe or a directory, and keeps it', () => {
  execFileSync('mkfifo', [join(root, 'pipe')]);
  fs.mkdirSync(join(root, 'directory'));
  for (const name of ['pipe', 'directory']) expect(codeOf(() => nodeDisk(root).lock(name))).toBe('EIO');
  expect(fs.readdirSync(root)).toEqual(['directory', 'pipe']);
});

test('follows links to directories, and ignores broken and circular ones', () => {
  fs.mkdirSync(join(root, 'real'));
  for (const [name, target] of [
    ['link', 'real'],
    ['lost', 'nowhere'],
    ['round', 'round'],
  ])
    fs.symlinkSync(target!, join(root, name!));
  const directories = nodeDisk(root)
    .list('')
    .filter(({ directory }) => directory);
  expect(directories.map(({ name }) => name)).toEqual(['link', 'real']);
});

test('rejects a file that is too large before allocating memory', () => {
  fs.writeFileSync(join(root, 'huge'), '');
  fs.truncateSync(join(root, 'huge'), 2 ** 40);
  expect(codeOf(() => readWholeFile(nodeDisk(root), 'huge'))).toBe('EFBIG');
});
