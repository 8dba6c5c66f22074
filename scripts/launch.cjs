/*
 * `node scripts/launch.cjs PROGRAM ARGUMENT…` starts every npm script of a clone. It installs the locked
 * dependencies of the program unless they are complete, and runs the program in the pinned Node.js.
 * The scripts in this folder are CommonJS, so that any Node.js can run them.
 */
const { spawn, spawnSync } = require('node:child_process');
const { existsSync, realpathSync, rmSync } = require('node:fs');
const { constants } = require('node:os');
const { install } = require('./install.cjs');
const { hasOwnNode, pinnedNode } = require('./packages.cjs');

/** These programs import no development package. */
const userPrograms = ['tools/start.ts', 'cli/ktck.ts'];

/** Removes the pinned Node.js if it cannot start. npm installs it on any Linux, also with musl. */
function removeUnusableNode() {
  if (!existsSync(pinnedNode) || realpathSync(pinnedNode) === process.execPath) return;
  if (spawnSync(pinnedNode, ['--version']).status !== 0) rmSync(pinnedNode, { force: true });
}

/** Installs what is missing, and returns the Node.js for the program. */
async function prepare(withDevelopment) {
  await install(withDevelopment).finally(removeUnusableNode);
  if (existsSync(pinnedNode)) return pinnedNode;
  if (hasOwnNode) return process.execPath;
  throw new Error(
    `A clone needs Node.js 24; this is ${process.versions.node} on ${process.platform}-${process.arch}. It brings its own only for Linux with glibc on x64 and arm64, not for musl as in Alpine. Install Node.js 24, or use the package, which runs on Node.js 20.`,
  );
}

/**
 * Where this process cannot be replaced: on Windows, and in the first command of a clone on an older Node.js.
 */
function runAsChild(node, args) {
  const child = spawn(node, args, { stdio: 'inherit' });
  // The terminal sends Ctrl-C to the child as well.
  process.on('SIGINT', () => undefined);
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  child.on('exit', (exitCode, signal) => process.exit(exitCode ?? 128 + constants.signals[signal]));
}

async function launch(args) {
  // The development packages are a second step, so that `npm start` never waits for them.
  let node = await prepare(false);
  if (!userPrograms.includes(args[0])) node = await prepare(true);

  if (process.execve && process.platform !== 'win32') process.execve(node, [node, ...args], process.env);
  else runAsChild(node, args);
}

launch(process.argv.slice(2)).catch((error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 69;
});
