/**
 * Installs the package with npm into a folder outside the clone, and uses it there.
 *
 * Shape   `packClone` builds the tarball. `tryPackage` installs it, or another npm source, with one Node version, and runs a cluster, the
 *         command, an adapter and the type checker. Both remove their files.
 * Errors  a failed step throws with the end of its output.
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';

const clone = join(import.meta.dirname, '../..');
const typeScript = join(clone, 'node_modules/typescript/bin/tsc');
const maxInstalledBytes = 30_000_000;

const program = `import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { once } from 'node:events';
import { type StartedCluster, startCluster } from 'kafka-tck';

const cluster: StartedCluster = await startCluster();
const { port, dataDir } = cluster.nodes[0]!;
await once(connect(port, '127.0.0.1').end(), 'connect');
const wasThere = existsSync(dataDir);
await cluster.stop();
if (!wasThere || existsSync(dataDir)) throw new Error('the temporary directory was not made, or not removed');
`;

/** The `require` of Jest loads only CommonJS, while that of Node.js would also take an ES module. */
const programOfJest = `if (!require.resolve('kafka-tck').endsWith('.cjs')) throw new Error('require gets no CommonJS');
require('kafka-tck').startCluster({ brokers: 2 }).then((cluster) => cluster.stop());
`;

/** The environment of a user's shell: this Node comes first in PATH, and npm's own variables are removed. */
function environment(node: string): NodeJS.ProcessEnv {
  const ofNpm = /^(npm_|INIT_CWD$|NODE_OPTIONS$|VITEST)/i;
  const kept = Object.entries(process.env).filter(([name]) => !ofNpm.test(name));
  return { ...Object.fromEntries(kept), PATH: `${dirname(node)}${delimiter}${process.env.PATH}` };
}

function run(cwd: string, node: string, command: string, args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    env: environment(node),
    encoding: 'utf8',
  });
  if (status === 0) return stdout;
  const output = `${stdout}${stderr}`.slice(-4_000);
  throw new Error(`${command} ${args.join(' ')} failed: ${error?.message ?? output}`);
}

/** Packs the clone into `folder` and returns the path of the tarball. */
export function packClone(folder: string): string {
  run(clone, process.execPath, 'npm', ['pack', '--silent', '--pack-destination', folder]);
  return join(folder, readdirSync(folder).find((name) => name.endsWith('.tgz'))!);
}

/** Installs `spec` with this Node, uses it, and returns its size on disk. */
export function tryPackage(spec: string, node: string, flags: readonly string[] = []): number {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-package-'));
  try {
    writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }');
    run(folder, node, 'npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', ...flags, spec]);
    writeFileSync(join(folder, 'use.ts'), program);
    const types = join(clone, 'node_modules/@types');
    const options = ['--strict', '--target', 'es2022', '--module', 'nodenext', '--typeRoots', types];
    copyFileSync(join(clone, 'examples/typescript/library-adapter.ts'), join(folder, 'adapter.ts'));
    const sources = ['use.ts', 'adapter.ts'];
    run(folder, process.execPath, process.execPath, [typeScript, ...options, '--types', 'node', ...sources]);
    run(folder, node, node, ['use.js']);
    run(folder, node, node, ['-e', programOfJest]);
    run(folder, node, node, ['-e', "require('kafka-tck/schemas/message-value.schema.json')"]);

    run(folder, node, 'npx', ['ktck', 'run', '--adapter', './adapter.js']);
    copyFileSync(join(import.meta.dirname, 'every-command.mjs'), join(folder, 'every-command.mjs'));
    run(folder, node, node, ['every-command.mjs']);
    const installedBytes = sizeOf(join(folder, 'node_modules'));
    if (installedBytes > maxInstalledBytes) throw new Error(`the package takes ${installedBytes} bytes`);
    return installedBytes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const sizeOf = (folder: string): number =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
