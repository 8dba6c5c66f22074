/**
 * Installs or compiles client libraries only once, into `$XDG_CACHE_HOME/kafka-tck/clients`.
 *
 * Shape   each installation fills a folder of its own, and then points a link to it. So two of them can run
 *         at once, and a Python environment, which cannot be renamed, stays where it was made.
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';

const cacheFolder = (): string =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kafka-tck', 'clients');

/** Runs an installer or a compiler. If that fails, it throws an error with the end of its output. */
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

type Step = (folder: string) => void;

/** Returns the folder behind a link if its installation is complete. */
const completeAt = (link: string): string | undefined =>
  existsSync(join(link, 'complete')) ? realpathSync(link) : undefined;

/** Removes the folder if the step throws. */
function orRemove(folder: string, step: Step): void {
  try {
    step(folder);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

/** Fills and verifies a new folder, and points the link to it, unless another process has finished first. */
function install(link: string, fill: Step, verify: Step): string {
  const folder = realpathSync(mkdtempSync(`${link}-`));
  orRemove(folder, fill);
  orRemove(folder, verify);
  writeFileSync(join(folder, 'complete'), '');
  const ofOther = completeAt(link);
  if (ofOther !== undefined) {
    rmSync(folder, { recursive: true });
    return ofOther;
  }
  symlinkSync(basename(folder), `${folder}.link`);
  renameSync(`${folder}.link`, link);
  return folder;
}

/**
 * Returns a cached folder whose content depends on these files alone. `fill` writes it once, and again if
 * `verify` throws for the cached one.
 */
export function cached(
  name: string,
  files: readonly string[],
  fill: Step,
  verify: Step = () => undefined,
): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(file));
  mkdirSync(cacheFolder(), { recursive: true });
  const link = join(cacheFolder(), `${name}-${hash.digest('hex').slice(0, 12)}`);
  const folder = completeAt(link);
  if (folder === undefined) return install(link, fill, verify);
  try {
    orRemove(folder, verify);
    return folder;
  } catch {
    return install(link, fill, verify);
  }
}
