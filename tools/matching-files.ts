/** Finds the files that a step of `npm run check` reads. */
import { existsSync, globSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';

interface Patterns {
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

/** Returns the existing files that match: those among `candidates`, or without them all below `root`. */
export function matchingFiles(
  root: string,
  { include, exclude }: Patterns,
  candidates?: readonly string[],
): string[] {
  if (candidates === undefined) return globSync(include, { cwd: root, exclude });
  const matches = (path: string, patterns: readonly string[]): boolean =>
    patterns.some((each) => matchesGlob(path, each));
  return candidates.filter(
    (path) => matches(path, include) && !matches(path, exclude) && existsSync(join(root, path)),
  );
}
