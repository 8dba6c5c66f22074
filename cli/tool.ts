/** The version of ktck, its commit in a clone, and where its guides are. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { ToolFacts } from '../conformance/runner/execution/header.ts';

const root = new URL('..', import.meta.url);

/** The root of the clone, or of the installed package. */
export const packageFolder: string = fileURLToPath(root);

/** A clone runs the sources, the package a bundle. */
export const isClone: boolean = import.meta.url.endsWith('.ts');

/** The folder of the guides, in a clone and in the installed package. */
export const guidesFolder = (): string => fileURLToPath(new URL('docs/guides', root));

/** The path of the tutorial, in a clone and in the installed package. */
export const tutorialFile = (): string => fileURLToPath(new URL('docs/tutorial.md', root));

/** Reads package.json beside the sources or the bundle. */
export function toolVersion(): string {
  return (JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as { version: string }).version;
}

/**
 * Returns the version and the commit of ktck. An installed package has no commit, because git would name that
 * of the project around it.
 */
export function toolFacts(): ToolFacts {
  const version = toolVersion();
  if (!isClone) return { version, commit: 'released' };
  const asked = spawnSync('git', ['rev-parse', '--short=12', 'HEAD'], {
    cwd: packageFolder,
    encoding: 'utf8',
  });
  return { version, commit: asked.status === 0 ? asked.stdout.trim() : 'released' };
}
