/**
 * Loads a module that a user names: an adapter, or a file of cases.
 *
 * Shape   Node.js loads the file if it can. Otherwise jiti compiles it: enums, imports without an extension,
 *         the `paths` of a tsconfig, and `import` in a CommonJS project.
 * Errors  the caller's function `refuse` builds the error from the reason why the module does not load.
 */
import { registerHooks } from 'node:module';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { importUrl, urlOfEntry } from './package-entries.ts';

/** The URLs of the entry points of the package, by their names. */
const entryPoints: ReadonlyMap<string, string> = new Map([
  ['kafka-tck', urlOfEntry('index')],
  ['kafka-tck/fixtures', urlOfEntry('fixtures')],
  ['kafka-tck/properties', urlOfEntry('properties')],
]);

/**
 * The errors after which jiti tries the module. For a static import, Node.js reports them before it runs any
 * code. If a top-level `await import()` fails with one, the code before it runs a second time under jiti,
 * which may be able to load that import.
 */
const codesForCompiler: readonly unknown[] = [
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX',
  'ERR_UNSUPPORTED_NODE_MODULES_TYPE_STRIPPING',
  'ERR_UNSUPPORTED_DIR_IMPORT',
  'ERR_MODULE_NOT_FOUND',
  'ERR_INVALID_MODULE_SPECIFIER',
  'ERR_PACKAGE_IMPORT_NOT_DEFINED',
];

/** Running code throws such errors too, as `JSON.parse` does. Their stack does not begin in the loader. */
const isSyntaxOfModule = (error: unknown): boolean =>
  error instanceof SyntaxError && (/^ +at .*/m.exec(error.stack ?? '')?.[0].includes('node:') ?? true);

export async function defaultExportOf(file: string, refuse: (sentence: string) => Error): Promise<unknown> {
  try {
    sharePackage();
    return await load(resolve(file));
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/\s*\n\s*/g, ' ').trim() : String(error);
    throw refuse(`${file} does not load: ${reason}.`);
  }
}

/** Lets the file use `kafka-tck` with the classes of this process, which the runner recognizes. */
function sharePackage(): void {
  registerHooks({
    resolve: (specifier, context, next) => {
      const url = entryPoints.get(specifier);
      return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
    },
  });
}

async function load(path: string): Promise<unknown> {
  try {
    return ((await importUrl(pathToFileURL(path).href)) as { default?: unknown }).default;
  } catch (error) {
    const isTypeScriptSyntax = isSyntaxOfModule(error) && /\.[cm]?ts$/.test(path);
    if (!isTypeScriptSyntax && !codesForCompiler.includes((error as NodeJS.ErrnoException)?.code))
      throw error;
    return await compileAndLoad(path);
  }
}

async function compileAndLoad(path: string): Promise<unknown> {
  const { createJiti } = await import('jiti');
  const virtualModules = Object.fromEntries(
    await Promise.all([...entryPoints].map(async ([name, url]) => [name, await importUrl(url)])),
  );
  const jiti = createJiti(path, { virtualModules, fsCache: false, tsconfigPaths: true });
  return await jiti.import(path, { default: true });
}
