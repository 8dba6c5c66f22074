/** Releases of Node.js for tests. They come from npm, once, into `$XDG_CACHE_HOME/kafka-tck/node`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** The oldest that the package supports. */
export const oldestNode = '20.20.2';

const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'kafka-tck', 'node');

/** The path of that Node, or undefined where npm has none for this machine. */
export function nodeOf(release: string): string | undefined {
  const name = `node-${process.platform}-${process.arch}`;
  const folder = join(cache, release);
  const node = join(folder, 'node_modules', name, 'bin/node');
  if (existsSync(node)) return node;
  mkdirSync(folder, { recursive: true });
  const args = ['install', '--prefix', folder, '--no-audit', '--no-fund', '--no-save', `${name}@${release}`];
  spawnSync('npm', args, { cwd: folder, stdio: 'ignore' });
  return existsSync(node) ? node : undefined;
}
