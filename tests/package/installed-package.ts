/**
 * Installs the package with npm into a folder outside the clone, and uses it there.
 *
 * Shape   `packClone` builds the tarball. `tryPackage` installs it, or another npm source, and runs a
 *         cluster, the command, an adapter, the type checker, three test runners and the example project.
 *         Both remove their files.
 * Errors  a failed step throws with the end of its output.
 */
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, relative } from 'node:path';
import { runVitestProject } from './vitest-project.ts';

export const clone = join(import.meta.dirname, '../..');
const typeScript = join(clone, 'node_modules/typescript/bin/tsc');
const vitest = join(clone, 'node_modules/vitest/vitest.mjs');
const install = ['install', '--no-audit', '--no-fund', '--prefer-offline'];
/**
 * The size limits for `dist` with the dependencies, and for the documentation with the sources that it links
 * to.
 */
const maxCodeBytes = 42_000_000;
const maxDocumentationBytes = 12_000_000;

const program = `import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { once } from 'node:events';
import { type StartedCluster, startCluster } from 'kafka-tck';

async function use(): Promise<string> {
  await using cluster: StartedCluster = await startCluster({ topics: ['orders'] });
  const brokers: string[] = cluster.bootstrap;
  await once(connect(Number(brokers[0]!.split(':')[1]), '127.0.0.1').end(), 'connect');
  if (!existsSync(cluster.nodes[0]!.dataDir)) throw new Error('the temporary directory was not made');
  return cluster.nodes[0]!.dataDir;
}
use().then((dataDir) => {
  if (existsSync(dataDir)) throw new Error('the temporary directory was not removed');
});
`;

/** The compiler's options and files for each way to resolve modules. The first writes the programs. */
const moduleModes = [
  '--module node16 use.ts use.cts adapter.ts',
  '--module commonjs --moduleResolution node10 --ignoreDeprecations 6.0 --noEmit --skipLibCheck use.ts',
  '--module esnext --moduleResolution bundler --noEmit --skipLibCheck use.ts',
];

/** The environment of a user's shell: this Node comes first in PATH, and npm's own variables are removed. */
function environment(): NodeJS.ProcessEnv {
  const ofNpm = /^(npm_|INIT_CWD$|NODE_OPTIONS$|VITEST)/i;
  const kept = Object.entries(process.env).filter(([name]) => !ofNpm.test(name));
  return { ...Object.fromEntries(kept), PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}` };
}

export function run(cwd: string, command: string, args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    env: environment(),
    encoding: 'utf8',
  });
  if (status === 0) return stdout;
  const output = `${stdout}${stderr}`.slice(-4_000);
  throw new Error(`${command} ${args.join(' ')} failed: ${error?.message ?? output}`);
}

/** Packs the clone into `folder` and returns the path of the tarball. */
export function packClone(folder: string): string {
  run(clone, 'npm', ['pack', '--silent', '--pack-destination', folder]);
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.tgz'))!);
}

/** Makes the folder a project that has `spec` installed. */
export function installInto(folder: string, spec: string, flags: readonly string[] = []): void {
  writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }');
  run(folder, 'npm', [...install, ...flags, spec]);
}

/** Installs `spec`, uses it, and returns its size on disk. */
export function tryPackage(spec: string, flags: readonly string[] = []): number {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-package-'));
  try {
    installInto(folder, spec, flags);
    const installedBytes = checkedSize(join(folder, 'node_modules'));
    checkGuides(folder);
    compileAndRun(folder);
    run(folder, process.execPath, ['-e', "require('kafka-tck/schemas/message-value.schema.json')"]);

    run(folder, 'npx', ['ktck', 'run', '--adapter', './adapter.js']);
    copyFileSync(join(import.meta.dirname, 'every-command.mjs'), join(folder, 'every-command.mjs'));
    run(folder, process.execPath, ['every-command.mjs']);
    runClusterExample(folder);
    runTestRunners(folder);
    checkFixturesAlone(join(folder, 'node_modules/kafka-tck/dist'));
    const project = join(folder, 'vitest-project');
    cpSync(join(folder, 'node_modules/kafka-tck/examples/vitest-project'), project, { recursive: true });
    run(project, 'npm', [...install, ...flags, '--save-dev', spec]);
    runVitestProject(project, (command, ...args) => run(project, command, args));
    return installedBytes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** `--help` names their folder, and no page links to a file that `files` in package.json leaves out. */
function checkGuides(folder: string): void {
  const installed = join(folder, 'node_modules/kafka-tck');
  const help = run(folder, process.execPath, [join(installed, 'dist/ktck.js'), '--help']);
  if (!existsSync(join(/The guides are in (.*)/.exec(help)?.[1] ?? '', 'embed-the-broker.md')))
    throw new Error('--help does not say where the guides are');
  const broken = globSync(['*.md', '{docs,spec}/**/*.md'], { cwd: installed }).flatMap((page) => {
    const text = readFileSync(join(installed, page), 'utf8');
    const data = (text.match(/(?<=`)dist\/spec[\w/]*(?=`)/g) ?? []).map((path) =>
      relative(dirname(page), path),
    );
    const links = text.match(/(?<=\]\()[^)#:\s]+(?=[)#])/g) ?? [];
    return [...links, ...data]
      .filter((link) => !existsSync(join(installed, dirname(page), link)))
      .map((link) => `${page}: ${link}`);
  });
  if (broken.length > 0) throw new Error(`add these to "files" in package.json:\n${broken.join('\n')}`);
}

/**
 * The fixtures and all that they import, in both formats, have nothing of the reference broker. `index` shows
 * that its code would be noticed.
 */
function checkFixturesAlone(dist: string): void {
  const hasBroker = (file: string): boolean => {
    const code = readFileSync(join(dist, file), 'utf8').replaceAll('\\\n', '');
    const imports = code.match(/(?<=["']\.\/)[\w-]+\.c?js(?=["'])/g) ?? [];
    return /InvariantBroken|openBroker/.test(code) || imports.some(hasBroker);
  };
  for (const format of ['js', 'cjs'])
    if (hasBroker(`fixtures.${format}`) || !hasBroker(`index.${format}`))
      throw new Error(`only index.${format} may load the reference broker, not fixtures.${format}`);
}

/** Runs the commands of the guide, with the npm package in the place of the archive. */
function runClusterExample(folder: string): void {
  const guide = readFileSync(join(clone, 'docs/guides/cluster-setups.md'), 'utf8');
  const commands = /^cp -R ~[^`]*/m.exec(guide)![0].replace(/~\/[^/]+/, 'node_modules/kafka-tck');
  run(folder, 'sh', ['-ec', commands.replace(/^ktck /m, 'npx ktck ')]);
}

/** Runs the TypeScript compiler in strict mode, with these further options and files. */
export function typeCheck(folder: string, words: string): void {
  const types = ['--typeRoots', join(clone, 'node_modules/@types'), '--types', 'node'];
  run(folder, process.execPath, [
    typeScript,
    '--strict',
    '--target',
    'es2022',
    ...types,
    ...words.split(' '),
  ]);
}

function compileAndRun(folder: string): void {
  for (const name of ['use.ts', 'use.cts']) writeFileSync(join(folder, name), program);
  copyFileSync(join(clone, 'examples/typescript/library-adapter.ts'), join(folder, 'adapter.ts'));
  for (const mode of moduleModes) typeCheck(folder, `--lib es2022 ${mode}`);
  for (const name of ['use.js', 'use.cjs']) run(folder, process.execPath, [name]);
}

/** Each runs the tests of every-option.cjs. Jest loads the CommonJS build, the others the ES module. */
const testFiles = {
  'jest.test.cjs': "require('./every-option.cjs')(test, require('kafka-tck'));",
  'vitest.test.mjs': `import * as kit from 'kafka-tck';
import addTests from './every-option.cjs';
addTests(test, kit);`,
  'node.test.mjs': `import { test } from 'node:test';
import * as kit from 'kafka-tck';
import addTests from './every-option.cjs';
addTests(test, kit);`,
};

function runTestRunners(folder: string): void {
  run(folder, 'npm', [...install, 'jest@30.5.2', 'kafkajs@2.2.4']);
  copyFileSync(join(import.meta.dirname, 'every-option.cjs'), join(folder, 'every-option.cjs'));
  for (const [name, text] of Object.entries(testFiles)) writeFileSync(join(folder, name), text);
  const timeout = '--testTimeout=60000';
  run(folder, process.execPath, [vitest, 'run', '--globals', timeout, 'vitest.test']);
  run(folder, process.execPath, ['--test', '--test-timeout=120000', 'node.test.mjs']);
  const jest = [
    'node_modules/jest/bin/jest.js',
    '--testRegex=jest.test',
    timeout,
    '--detectOpenHandles',
    '--json',
  ];
  const { openHandles } = JSON.parse(run(folder, process.execPath, jest)) as { openHandles: unknown[] };
  if (openHandles.length > 0) throw new Error(`Jest reports open handles: ${JSON.stringify(openHandles)}`);
}

function checkedSize(modules: string): number {
  const documentation = sizeOf(join(modules, 'kafka-tck')) - sizeOf(join(modules, 'kafka-tck/dist'));
  const code = sizeOf(modules) - documentation;
  if (code > maxCodeBytes || documentation > maxDocumentationBytes)
    throw new Error(`the package takes ${code} bytes of code and ${documentation} of documentation`);
  return code + documentation;
}

const sizeOf = (folder: string): number =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
