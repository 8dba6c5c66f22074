/**
 * A step of the build of the package: it writes the command, as `ktck.js` and the two scripts that this runs.
 *
 * Why     Node.js takes longer to load hundreds of modules and to compile their functions than a short
 *         command takes for its work. One script can be loaded with its bytecode (cli/bundle/code-cache.ts).
 *         The code of a module in it still runs only when the module is imported.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Ajv2020 } from 'ajv/dist/2020.js';
import standalone from 'ajv/dist/standalone/index.js';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { schemaOptions } from '../cli/io/schema-check.ts';
import baselineSchema from '../spec/schemas/baseline.schema.json' with { type: 'json' };
import challengeSchema from '../spec/schemas/challenge.schema.json' with { type: 'json' };
import resultSchema from '../spec/schemas/result.schema.json' with { type: 'json' };
import subjectSchema from '../spec/schemas/subject.schema.json' with { type: 'json' };
import { bundleCases } from './bundle-cases.ts';

const shared: BuildOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  packages: 'external',
  minifyWhitespace: true,
  lineLimit: 200,
};

/**
 * Writes the command into `folder`, which already has the ES modules of the `entries` of the library. Paths
 * are relative to the working directory, which is the clone.
 */
export async function bundleCommand(entries: readonly string[], folder: string): Promise<void> {
  const launcher = { entryPoints: ['cli/bundle/launcher.ts'], outfile: join(folder, 'ktck.js') };
  await Promise.all([
    build({ ...shared, ...launcher, format: 'esm' }),
    writeScript(join(folder, 'reference.bundle.js'), [onlyReference]),
    writeScript(join(folder, 'commands.bundle.js'), [
      bundleCases,
      lazyPackages,
      compiledSchemas,
      ownEntries(entries),
    ]),
    ...entries.map((entry) => writeOwnEntry(entry, folder)),
  ]);
}

/** Writes cli/ktck.ts as a script in the form that cli/bundle/launcher.ts runs. */
async function writeScript(path: string, plugins: Plugin[]): Promise<void> {
  const contents = `export { start } from './cli/ktck.ts';
    export { withDefaultGrowth } from './reference/hosts/node/launch/small-young-generation.ts';`;
  const { outputFiles } = await build({
    ...shared,
    stdin: { contents, resolveDir: '.' },
    format: 'iife',
    globalName: 'bundle',
    plugins,
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'importMetaUrl', 'import.meta.main': 'false' },
    logOverride: { 'empty-import-meta': 'error' },
    write: false,
  });
  const code = `(function (require, importUrl, importMetaUrl) { 'use strict';\n${asAscii(outputFiles[0]!.text)}return bundle; })\n`;
  writeFileSync(path, `// ${createHash('sha256').update(code).digest('hex').slice(0, 32)}\n${code}`);
}

/** Escapes the characters that esbuild leaves as they are in regular expressions and tagged templates. */
const asAscii = (code: string): string =>
  code.replaceAll(/[\u0080-\uffff]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Returns a plug-in that gives other contents to the source files that match `filter`. */
const replacing = (name: string, filter: RegExp, contents: () => string): Plugin => ({
  name,
  setup: (build) => build.onLoad({ filter }, () => ({ contents: contents() })),
});

/** Leaves out the other commands. */
const onlyReference: Plugin = {
  name: 'only-reference',
  setup: (build) =>
    build.onResolve({ filter: /^\.\/commands\// }, ({ path }) =>
      path === './commands/reference.ts' ? undefined : { external: true },
    ),
};

/** Loads two large packages at their first use, because most commands import them and do not call them. */
const lazyPackages: Plugin = {
  name: 'lazy-packages',
  setup(build) {
    build.onResolve({ filter: /^(yaml|ajv\/dist\/2020\.js)$/ }, ({ path, namespace }) =>
      namespace === 'lazy' ? { path, external: true } : { path, namespace: 'lazy' },
    );
    build.onLoad({ filter: /./, namespace: 'lazy' }, async ({ path }) => {
      const names = Object.keys(await import(path)).filter((name) => /^(?!default$)[a-z]\w*$/i.test(name));
      const getters = names.map(
        (name) => `get ${name}() { return (loaded ??= require('${path}')).${name}; }`,
      );
      return { contents: `let loaded; module.exports = { ${getters.join(', ')} };` };
    });
  },
};

/** Compiles the schemas of the files that most commands read: reports, subject files and baselines. */
const compiledSchemas = replacing('compiled-schemas', /io[\\/]compiled-schemas\.ts$/, () => {
  const schemas = [resultSchema, subjectSchema, baselineSchema];
  const ajv = new Ajv2020({ ...schemaOptions, code: { source: true } }).addSchema([
    challengeSchema,
    ...schemas,
  ]);
  const rows = schemas.map(({ $id }) => {
    const code = standalone
      .default(ajv, { validate: $id })
      .replaceAll(/(?<=ajv\/dist\/runtime\/\w+)"/g, '.js"');
    return `['${$id}', (exports = {}) => { ${code.replace('"use strict";', '')}; return exports.validate; }]`;
  });
  return `export const compiledSchemas = new Map([${rows.join(', ')}]);`;
});

/** The code with which a module outside the script reaches an entry of the library inside it. */
const ownEntry = (entry: string): string => `globalThis[Symbol.for('kafka-tck/${entry}')]`;

/** Lets a user's file import the library of the script, whose classes the runner recognizes. */
const ownEntries = (entries: readonly string[]): Plugin =>
  replacing('own-entries', /plug-in[\\/]package-entries\.ts$/, () =>
    [
      ...entries.map((entry) => `${ownEntry(entry)} = () => require('../../${entry}.ts');`),
      "export const urlOfEntry = (file) => new URL('command/' + file + '.js', import.meta.url).href;",
      'const ofLauncher = importUrl; export { ofLauncher as importUrl };',
    ].join('\n'),
  );

/** Writes the module that a user's file gets for an entry of the library while the command runs. */
async function writeOwnEntry(entry: string, folder: string): Promise<void> {
  const names = Object.keys(await import(pathToFileURL(resolve(folder, `${entry}.js`)).href));
  mkdirSync(join(folder, 'command'), { recursive: true });
  writeFileSync(
    join(folder, `command/${entry}.js`),
    `export const { ${names.join(', ')} } = ${ownEntry(entry)}();\n`,
  );
}
