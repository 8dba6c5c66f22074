/** Emulates a volume that keeps the letter case of names and ignores it in look-ups, as on macOS. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join } from 'node:path';

const { existsSync, readdirSync } = fs;
const calls = [
  'exists',
  'lstat',
  'mkdir',
  'open',
  'readdir',
  'rename',
  'rm',
  'stat',
  'unlink',
  'utimes',
] as const;

/**
 * Makes the synchronous calls of node:fs ignore letter case below `root`. The returned function ends that.
 */
export function ignoreLetterCaseBelow(root: string): () => void {
  const stored = (path: string): string => {
    if (!path.startsWith(`${root}/`) || existsSync(path)) return path;
    const parent = stored(dirname(path));
    const names = existsSync(`${parent}/.`) ? readdirSync(parent) : [];
    const name = basename(path);
    return join(parent, names.find((each) => each.toLowerCase() === name.toLowerCase()) ?? name);
  };

  const originals = calls.map((call) => [`${call}Sync`, fs[`${call}Sync`]] as const);
  for (const [name, original] of originals)
    Reflect.set(fs, name, (...args: unknown[]) =>
      Reflect.apply(
        original,
        fs,
        args.map((each) => (typeof each === 'string' ? stored(each) : each)),
      ),
    );
  syncBuiltinESMExports();

  return () => {
    Object.assign(fs, Object.fromEntries(originals));
    syncBuiltinESMExports();
  };
}
