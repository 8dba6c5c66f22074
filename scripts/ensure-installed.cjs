/* Installs the locked dependencies when they are absent or older than the lock, and checks that some Node.js runs the sources. CommonJS, so that any Node can run it. */
const { execFileSync, spawnSync } = require('node:child_process');
const { existsSync, readFileSync, unlinkSync } = require('node:fs');
const { join } = require('node:path');

const root = join(__dirname, '..');
const lock = (path) => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : undefined);
const wanted = lock(join(root, 'package-lock.json')) ?? {};
const installed = lock(join(root, 'node_modules', '.package-lock.json'));
const stale = (name) =>
  name !== '' && !wanted[name].optional && installed?.[name]?.version !== wanted[name].version;
if (!installed || Object.keys(wanted).some(stale)) {
  process.stderr.write('Installing the locked dependencies (npm ci) …\n');
  const npm = process.env.npm_execpath;
  const [command, args] = npm ? [process.execPath, [npm]] : ['npm', []];
  execFileSync(command, [...args, 'ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: root,
    stdio: 'inherit',
  });
}

// The pinned Node.js exists only for Linux, and npm installs it also where it cannot start, as with musl.
// Without its link the sources run in this Node.js.
const pinned = join(root, 'node_modules', '.bin', 'node');
if (existsSync(pinned) && spawnSync(pinned, ['--version']).status !== 0) unlinkSync(pinned);
if (!existsSync(pinned) && Number.parseInt(process.versions.node, 10) < 24) {
  process.stderr.write(
    `A clone needs Node.js 24; this is ${process.versions.node} on ${process.platform}-${process.arch}. It brings its own only for Linux with glibc on x64 and arm64, not for musl as in Alpine. Install Node.js 24, or use the package, which runs on Node.js 20.\n`,
  );
  process.exit(69);
}
