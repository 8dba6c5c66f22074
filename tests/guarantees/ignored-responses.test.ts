/**
 * A case that ignores a failed JoinGroup, SyncGroup or LeaveGroup blames the broker for the state that it has
 * not prepared.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const cwd = join(import.meta.dirname, '../../conformance/suites');
const ignored = /(^ *|\) )await [\w!.]+\.(join|sync|leave)\(.*\);$/gm;

test('a case of groups uses mustJoin, mustSync or mustLeave, or says in a comment why it does not', () => {
  const files = globSync('{groups,consumer-groups,committed-offsets}/*.ts', { cwd });
  const found = files.flatMap((file) =>
    [...readFileSync(join(cwd, file), 'utf8').matchAll(ignored)].map(([line]) => `${file}: ${line.trim()}`),
  );
  expect(files.length).toBeGreaterThan(50);
  expect(found).toEqual([]);
});
