/**
 * Goal    `ktck shell` as a command: what it prints, and one sentence for everything that it cannot read.
 * Method  real processes over unpacked directories of Apache Kafka.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { imageFiles } from '../conformance/inspect/archive.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const folder = folderOfFile('ktck-shell-');
const SNAPSHOT = '__cluster_metadata-0/00000000000000000258-0000000003.checkpoint';
const FIRST_SEGMENT = '__cluster_metadata-0/00000000000000000000.log';

function unpacked(image: string, name = image, without: (path: string) => boolean = () => false): string {
  const root = join(folder, name);
  for (const [path, bytes] of imageFiles(image)) {
    if (without(path)) continue;
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), bytes);
  }
  return root;
}

const nothing = join(folder, 'nothing');
mkdirSync(nothing);
/** Its name is also that of a partition. */
const whole = unpacked('4.3.1-compacted', 'node-2');

function shell(...args: string[]): { status: number | null; stdout: string; stderr: string } {
  const run = [join(import.meta.dirname, 'ktck.ts'), 'shell', ...args];
  return spawnSync(process.execPath, run, { encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } });
}

test('shows everything as a tree, or as one object', () => {
  const { stdout } = shell(whole);
  expect(stdout).toContain('features:\n  eligible.leader.replicas.version: 1\n');
  expect(stdout).toContain('  plain:\n    0: replicas [1], leader -1');
  const { features, provenance } = JSON.parse(shell(whole, '--json').stdout);
  expect([features['metadata.version'], provenance.offset]).toEqual([30, '286']);
});

test('lists, prints and finds parts', () => {
  expect(shell(whole, 'ls', '/topics/plain').stdout).toBe('0\nid\n');
  expect(shell(whole, 'cat', '/features/metadata.version').stdout).toBe('30\n');
  expect(shell(whole, 'find', '/image/topics/byName/t*').stdout).toBe(
    [
      '/topics/trimmed',
      '/topics/trimmed/0',
      '/topics/trimmed/id',
      '/topics/txn',
      '/topics/txn/0',
      '/topics/txn/id',
    ]
      .map((path) => `${path}\n`)
      .join(''),
  );
});

test('reads one snapshot, and a directory that has no log yet', () => {
  expect(shell(join(whole, SNAPSHOT), 'cat', '/provenance/offset').stdout).toBe('257\n');
  const formatted = unpacked('4.3.1-format');
  expect(shell(join(formatted, 'standalone/a'), 'ls', '/quorum/voters').stdout).toBe('1\n');
});

test.each<[string, () => string[], number, string]>([
  ['a path that is not there', () => [join(folder, 'none')], 65, 'does not exist.'],
  ['a directory without metadata', () => [nothing], 65, 'Name a directory of metadata.log.dir'],
  ['another partition', () => [join(whole, 'plain-0')], 65, '__cluster_metadata-0 has the metadata'],
  ['an unknown entry', () => [whole, 'cat', '/topics/none'], 65, 'There is no /topics/none in the metadata'],
  ['the value of a directory', () => [whole, 'cat', '/topics'], 65, '/topics is a directory'],
  ['an unknown command', () => [whole, 'show'], 64, 'choose tree, ls, cat or find'],
  [
    'a log without its snapshot',
    () => {
      const root = unpacked('4.3.1-compacted', 'headless', (path) => path.endsWith('.checkpoint'));
      const later = join(root, FIRST_SEGMENT.replace('0.log', '9.log'));
      writeFileSync(later, readFileSync(join(root, FIRST_SEGMENT)));
      rmSync(join(root, FIRST_SEGMENT));
      return [root];
    },
    65,
    'begins at offset 9, and no snapshot covers the earlier records',
  ],
  [
    'a damaged snapshot',
    () => {
      const root = unpacked('4.3.1-compacted', 'damaged');
      const bytes = readFileSync(join(root, SNAPSHOT));
      writeFileSync(join(root, SNAPSHOT), bytes.subarray(0, bytes.length - 75));
      return [root];
    },
    65,
    `The snapshot ${SNAPSHOT} is incomplete`,
  ],
])('says what is wrong with %s', (_, args, status, words) => {
  const { stderr, ...ended } = shell(...args());
  expect([ended.status, ended.stdout]).toEqual([status, '']);
  expect(stderr).toContain(words);
  expect(stderr.trimEnd().split('\n')).toHaveLength(1);
});
