/**
 * Turns the npm package into an archive that needs neither Node.js nor npm.
 *
 * Shape   the archive has one folder, `kafka-tck-VERSION`, with the files of the package, and beside them
 *         `node_modules`, `runtime/node`, `runtime/LICENSE` and `bin/ktck`. Nothing is downloaded.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { packageFolder, toolVersion } from '../../cli/tool.ts';
import type { Runtime } from './runtime.ts';

/** Writes the archive for this platform and its `.sha256` into `out`, and returns the path of the archive. */
export function writeArchive(tarball: string, runtime: Runtime, out: string): string {
  using stage = mkdtempDisposableSync(join(tmpdir(), 'ktck-archive-'));
  const name = `kafka-tck-${toolVersion()}`;
  const kit = join(stage.path, name);
  mkdirSync(kit);
  execFileSync('tar', ['-xzf', tarball, '-C', kit, '--strip-components=1']);

  for (const path of dependencies()) cpSync(join(packageFolder, path), join(kit, path), { recursive: true });
  cpSync(runtime.executable, join(kit, 'runtime/node'));
  cpSync(runtime.license, join(kit, 'runtime/LICENSE'), { dereference: true });
  cpSync(join(import.meta.dirname, 'ktck'), join(kit, 'bin/ktck'));
  // One user may unpack the archive for all, whatever the umask of its builder was.
  execFileSync('chmod', ['-R', 'u+w,a+rX,go-w', kit]);

  mkdirSync(out, { recursive: true });
  const archive = resolve(out, `${name}-${process.platform}-${process.arch}.tar.gz`);
  execFileSync('tar', ['-czf', archive, '--owner=0', '--group=0', '--numeric-owner', '-C', stage.path, name]);
  writeFileSync(`${archive}.sha256`, `${hash('sha256', readFileSync(archive))}  ${basename(archive)}\n`);
  return archive;
}

/**
 * The folders of the locked dependencies, without the native code of other platforms. Each has its licence.
 */
function dependencies(): string[] {
  const { packages } = JSON.parse(readFileSync(join(packageFolder, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dev?: boolean; optional?: boolean }>;
  };
  return Object.entries(packages)
    .filter(([path, { dev }]) => path.startsWith('node_modules/') && !dev)
    .filter(([path, { optional }]) => !optional || existsSync(join(packageFolder, path)))
    .map(([path]) => path);
}
