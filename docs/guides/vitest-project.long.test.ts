/** The guides quote `examples/vitest-project`, which tests/package runs with the packed package. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8');

test.each(['write-an-adapter.md', 'use-the-fixtures.md'])(
  '%s shows whole files of the example project',
  (guide) => {
    const files = [...read(guide).matchAll(/```ts\n\/\/ (\S+)\n(.*?)```/gs)];
    expect(files).not.toEqual([]);
    for (const [, name, code] of files) expect(code).toBe(read(`../../examples/vitest-project/${name}`));
  },
);
