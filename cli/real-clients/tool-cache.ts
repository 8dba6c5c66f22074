/**
 * Programs of other projects, installed or compiled once into `$XDG_CACHE_HOME/kafka-tck/clients`.
 *
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { SubjectUnavailable } from '../../conformance/driver/subject/operations.ts';

const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kafka-tck', 'clients');

/** Runs an installer or a compiler; its last words are the error. */
export function runTool(
  tool: string,
  args: readonly string[],
  cwd: string,
  env: Readonly<Record<string, string>> = {},
): void {
  const ran = spawnSync(tool, args, { cwd, encoding: 'utf8', env: { ...process.env, ...env } });
  if (ran.error) throw new SubjectUnavailable(`There is no ${tool}.`);
  if (ran.status !== 0)
    throw new Error(`${tool} ${args.join(' ')}: ${`${ran.stdout}${ran.stderr}`.slice(-1_000)}`);
}

/** A folder whose content depends on these files alone; `fill` writes it once. */
export function cached(name: string, files: readonly string[], fill: (folder: string) => void): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  const folder = join(cache, `${name}-${hash.digest('hex').slice(0, 12)}`);
  if (existsSync(join(folder, 'complete'))) return folder;
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  fill(folder);
  writeFileSync(join(folder, 'complete'), '');
  return folder;
}
