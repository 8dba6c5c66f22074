/**
 * A user's project with the examples of a guide: each block of code whose first line is a comment with the
 * name of its file.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

export const clone = join(import.meta.dirname, '../..');

/**
 * The new folder. `kafka-tck` is the sources of the clone, and `packages` are links to those of the clone.
 */
export function exampleProject(guide: string, packages: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-examples-'));
  for (const name of packages) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(clone, 'node_modules', name), link);
  }
  // As a link, vitest would take it for a part of the project and transform all sources.
  const source = join(folder, 'node_modules/kafka-tck');
  mkdirSync(source, { recursive: true });
  writeFileSync(join(source, 'package.json'), '{"name":"kafka-tck","type":"module","exports":"./index.js"}');
  writeFileSync(join(source, 'index.js'), `export * from ${JSON.stringify(join(clone, 'index.ts'))};`);
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}');
  for (const [, name, code] of readFileSync(guide, 'utf8').matchAll(/```[jt]s\n\/\/ (\S+)\n(.*?)```/gs))
    writeFileSync(join(folder, name!), code!);
  return folder;
}

/** Runs Node.js there, as if no test runner had started it. */
export function runInProject(
  folder: string,
  args: readonly string[],
): { status: number | null; output: string } {
  const env = {
    ...process.env,
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    VITEST: undefined,
    NODE_TEST_CONTEXT: undefined,
  };
  const ran = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8', timeout: 110_000, env });
  return { status: ran.status, output: `${ran.stdout}${ran.stderr}` };
}
