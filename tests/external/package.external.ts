/**
 * The package on every supported release of Node: from the tarball, and from a git address.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the result. Exit 0 all work, 1
 *         one does not, 69 npm has no Node for this machine.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exitCodes } from '../../cli/exit.ts';
import { packClone, tryPackage } from '../package/installed-package.ts';
import { nodeOf, oldestNode } from '../package/node-releases.ts';

/** 22.14 is the last without zstd. */
const releases = [oldestNode, '22.14.0', '22.24.0', '24.21.0'];
const clone = join(import.meta.dirname, '../..');

function session(folder: string): number {
  const nodes = releases.map(nodeOf);
  if (nodes.includes(undefined)) {
    process.stderr.write(`npm has no Node ${releases.join(', ')} for ${process.platform}-${process.arch}.\n`);
    return exitCodes.unavailable;
  }
  const tarball = packClone(folder);
  for (const node of nodes) tryPackage(tarball, node!, ['--engine-strict']);
  const commit = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: clone, encoding: 'utf8' }).stdout.trim();
  tryPackage(`git+${pathToFileURL(clone)}#${commit}`, nodes[0]!);
  process.stderr.write(`the tarball works on Node ${releases.join(', ')}, a git address on ${releases[0]}\n`);
  return 0;
}

const folder = mkdtempSync(join(tmpdir(), 'ktck-tarball-'));
try {
  process.exitCode = session(folder);
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
