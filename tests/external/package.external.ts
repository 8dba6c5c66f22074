/** Installs the package from a git address, and uses it. `tests/package` does the same with the tarball. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tryPackage } from '../package/installed-package.ts';

const clone = join(import.meta.dirname, '../..');

try {
  const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: clone, encoding: 'utf8' }).trim();
  tryPackage(`git+${pathToFileURL(clone)}#${commit}`);
  process.stderr.write('the package works from a git address\n');
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}
