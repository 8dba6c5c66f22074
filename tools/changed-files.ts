/** Asks git what the working tree has changed since it left the branch `main`, for the flag `--changed`. */
import { spawnSync } from 'node:child_process';

export interface Changes {
  /** The edited, new and deleted files, whether they are committed or not. */
  readonly paths: ReadonlySet<string>;
  /** Returns the earlier text of a file, or `undefined` if the file is new. */
  textBefore(path: string): string | undefined;
}

export const changedNeedsGit =
  '--changed needs a git clone with the branch main: fetch it, or leave out the flag.';

/** Returns the changes of the clone at `root`, or `undefined` if there is no `main` to compare with. */
export function changesIn(root: string): Changes | undefined {
  const git = (...args: string[]): string | undefined => {
    const { status, stdout } = spawnSync('git', args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 });
    return status === 0 ? stdout : undefined;
  };
  const base = (git('merge-base', 'HEAD', 'main') ?? git('merge-base', 'HEAD', 'origin/main'))?.trim();
  if (base === undefined) return undefined;

  const tracked = git('diff', '--name-only', '--no-renames', '-z', base);
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z');
  if (tracked === undefined || untracked === undefined) return undefined;
  return {
    paths: new Set(`${tracked}${untracked}`.split('\0').filter(Boolean)),
    textBefore: (path) => git('show', `${base}:${path}`),
  };
}
