#!/usr/bin/env node
/**
 * The command `ktck` of the package, `dist/ktck.js`. It runs one of the two scripts that
 * tools/bundle-command.ts makes of cli/ktck.ts: a small one for `ktck reference`, which a run starts hundreds
 * of times, or one with all commands.
 *
 * Shape   a script is ASCII, begins with a comment that has its digest, and evaluates to a `Bundle`.
 */
import { readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import { exitAfterUncaught, requireSupportedNode } from '../exit.ts';
import { cacheFolder, cacheModulesIn } from './cache-folder.ts';
import { cachedScript } from './code-cache.ts';
import { optimizeLater } from './v8-settings.ts';

type Bundle = (
  require: (name: string) => unknown,
  importUrl: (url: string) => Promise<unknown>,
  importMetaUrl: string,
) => {
  start(): Promise<void>;
  /** Calls `action` while V8 has the flags with which the process has started. */
  withDefaultGrowth(action: () => void): void;
};

/**
 * When the bytecode is saved. By then a reference broker has served requests, and V8 has not yet discarded
 * the bytecode of its start.
 */
const saveAfterMs = 5_000;

try {
  requireSupportedNode(process.versions.node);
} catch (error) {
  exitAfterUncaught(error);
}

const name = process.argv[2] === 'reference' ? 'reference' : 'commands';
// A reference broker that no run has started may serve for long, and should soon reach its full speed.
if (name === 'commands' || process.env.KTCK_NODE_ID !== undefined) optimizeLater();

const path = fileURLToPath(new URL(`${name}.bundle.js`, import.meta.url));
// Node.js keeps a long Latin-1 text outside the heap, and need not decode it.
const text = readFileSync(path, 'latin1');
const digest = /^\/\/ (\w+)/.exec(text)![1]!;
const folder = cacheFolder();
const { script, save } = cachedScript({ path, text, digest }, folder);
cacheModulesIn(folder);

const require = createRequire(import.meta.url);
const { start, withDefaultGrowth } = (script.runInThisContext() as Bundle)(
  // A user's cases import fast-check, and must get the same copy.
  (id) => require(isBuiltin(id) ? id : fileURLToPath(import.meta.resolve(id))),
  (url) => import(url),
  import.meta.url,
);

/** Saves the bytecode once: when the process has worked for a while, or when it ends before that. */
function saveOnce(): void {
  clearTimeout(timer);
  process.off('exit', saveOnce);
  // A mutant (the reference with a deliberate bug) runs its own copy of the broker's code, so its bytecode
  // would not help the next process.
  if (!process.argv.includes('--mutant')) withDefaultGrowth(save);
}
process.on('exit', saveOnce);
const timer = setTimeout(saveOnce, saveAfterMs).unref();

await start();
