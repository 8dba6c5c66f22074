/** Tests that a power loss takes unsynced data of its directory, and nothing else. */
import {
  appendFileSync,
  existsSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import {
  filesIn,
  rangesIn,
  removeRanges,
  syncFiles,
  unsyncedRanges,
  whyNoPowerLoss,
} from './unsynced-data.ts';

const root = folderOfFile('ktck-power-');
const onExt4 = test.skipIf((await whyNoPowerLoss(root)) !== undefined);
const block = Buffer.alloc(65_536, 1);

// The kernel may write the file before its map is read.
onExt4.for([
  ['cut', block],
  ['zeros', Buffer.concat([block, Buffer.alloc(block.length)])],
] as const)('%s keeps what was synced, and takes the rest', { retry: 2 }, async ([how, left]) => {
  const directory = mkdtempSync(join(root, 'node-'));
  const path = '-s is 1 (log';
  appendFileSync(join(directory, path), block);
  await syncFiles(directory);
  appendFileSync(join(directory, path), block);
  const lost = await removeRanges(directory, await unsyncedRanges(directory), how);
  expect(lost).toEqual([{ path, start: block.length, end: 2 * block.length }]);
  expect(readFileSync(join(directory, path)).equals(left)).toBe(true);
});

onExt4('links to files outside the directory are not followed', async () => {
  const [directory, outside] = [mkdtempSync(join(root, 'node-')), mkdtempSync(join(root, 'other-'))];
  for (const name of ['a', 'b']) appendFileSync(join(outside, name), block);
  symlinkSync(outside, join(directory, 'folder'));
  symlinkSync(join(outside, 'a'), join(directory, 'a'));
  linkSync(join(outside, 'b'), join(directory, 'b'));
  expect(await unsyncedRanges(directory)).toEqual([]);
  expect(await unsyncedRanges(join(directory, 'folder'))).toEqual([]);
  expect(await filesIn(directory)).toEqual({ files: [], skipped: ['b'] });
});

test('a read-only file loses its unsynced data, and keeps its mode', async () => {
  const directory = mkdtempSync(join(root, 'node-'));
  appendFileSync(join(directory, 'a'), block, { mode: 0o400 });
  await removeRanges(directory, [{ path: 'a', start: 1, end: block.length, isTail: true }], 'cut');
  expect(statSync(join(directory, 'a'))).toMatchObject({ size: 1, mode: 0o100400 });
});

test('a file with two names in the directory counts once', async () => {
  const directory = mkdtempSync(join(root, 'node-'));
  appendFileSync(join(directory, 'a'), block);
  linkSync(join(directory, 'a'), join(directory, 'b'));
  expect(await filesIn(directory)).toEqual({ files: ['a'], skipped: [] });
});

test.each([
  ['after a hole', '0: 4096.. 8191: 0.. 0: 0: last,delalloc,eof'],
  ['in reserved space', '0: 0.. 4095: 9.. 9: 4096:\n1: 4096.. 8191: 9.. 9: 4096: last,unwritten,eof'],
])('data %s does not change the size of its file', (_where, extents) =>
  expect(rangesIn(`log is 5000 (8192 blocks of 1 bytes)\n${extents}`)).toEqual([
    { path: 'log', start: 4096, end: 5000, isTail: false },
  ]),
);

test.skipIf(!existsSync('/dev/shm'))('another file system is refused with the next step', async () =>
  expect(await whyNoPowerLoss('/dev/shm')).toContain('set TMPDIR'),
);
