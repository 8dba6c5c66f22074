/**
 * Tests that the package of the specification contains what its page promises, and nothing that only a clone
 * can use.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const versionOf = (path: string): string => JSON.parse(readFileSync(join(root, path), 'utf8')).version;

test('has requirements, schemas, fixtures and vectors', { timeout: 120_000 }, () => {
  const packed = spawnSync('npm', ['pack', '--dry-run', '--json', './spec'], { cwd: root, encoding: 'utf8' });
  const [{ files }] = JSON.parse(packed.stdout.slice(packed.stdout.indexOf('['))) as [
    { files: { path: string }[] },
  ];
  const paths = files.map(({ path }) => path);
  for (const path of [
    'LICENSE',
    'requirements.json',
    'features.json',
    'text/01-protocol.md',
    'schemas/library-line.schema.json',
    'fixtures/wire/requests-4.3.1.ndjson.gz',
    'vectors/library.ndjson',
    'protocol/messages/FetchRequest.json',
    'runner-checks/reject/other-id.json',
  ])
    expect(paths).toContain(path);
  expect(paths.filter((path) => path.endsWith('.ts') || path.includes('generator'))).toEqual([]);
  expect(versionOf('spec/package.json')).toBe(versionOf('package.json'));
});
