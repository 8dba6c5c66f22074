/**
 * Loads a module that a user names: an adapter, or a file of cases.
 *
 * Errors  what `refuse` makes of the reason why the module does not load.
 */
import * as modules from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The package, from its sources or as a bundle. */
const packageUrl = new URL(import.meta.url.endsWith('.ts') ? '../../index.ts' : 'index.js', import.meta.url)
  .href;

/** Lets the file import `kafka-tck` wherever it is, and with the classes that this process uses. Node.js 20 has no such hooks. */
function resolvePackage(): void {
  modules.registerHooks?.({
    resolve: (specifier, context, next) =>
      specifier === 'kafka-tck' ? { url: packageUrl, shortCircuit: true } : next(specifier, context),
  });
}

export async function defaultExportOf(file: string, refuse: (sentence: string) => Error): Promise<unknown> {
  resolvePackage();
  try {
    return ((await import(pathToFileURL(resolve(file)).href)) as { default?: unknown }).default;
  } catch (error) {
    throw refuse(`${file} does not load: ${reasonOf(error)}.`);
  }
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code } = error as NodeJS.ErrnoException;
  if (code !== 'ERR_UNKNOWN_FILE_EXTENSION') return error.message.split('\n')[0]!;
  return `Node.js ${process.versions.node} cannot run TypeScript. Compile it, or use Node.js 24`;
}
