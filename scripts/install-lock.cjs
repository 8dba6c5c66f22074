/*
 * Lets one process at a time install the dependencies.
 *
 * Shape   a process creates a file with its identity, and has the lock if it then finds no file of another
 *         running process. The file of a killed process counts for nothing, so no lock is ever taken over.
 * Source  proc(5): /proc/PID/stat has the state in field 3, and the start time in field 22.
 */
const { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');

const folder = join(__dirname, '../node_modules/.installers');

/**
 * Identifies a process, or returns `undefined` if it has ended. On Linux the identity includes the start
 * time, because a restarted container gives out the same process ids again.
 */
function identityOf(pid) {
  try {
    if (process.platform !== 'linux') return process.kill(pid, 0) && String(pid);

    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const isZombie = fields[0] === 'Z';
    return isZombie ? undefined : `${pid}-${fields[22 - 3]}`;
  } catch {
    return undefined;
  }
}

/** Keeps other processes from the lock until this one ends, or until the returned function is called. */
function holdFor(pid) {
  const file = join(folder, identityOf(pid) ?? String(pid));
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, '');
  return () => rmSync(file, { force: true });
}

/** Returns `release` if this process has got the lock, and otherwise the process id of a `holder`. */
function tryLock() {
  const release = holdFor(process.pid);
  const pidOf = (identity) => Number.parseInt(identity, 10);
  const running = readdirSync(folder).filter((identity) => identityOf(pidOf(identity)) === identity);
  const holder = running.map(pidOf).find((pid) => pid !== process.pid);
  if (holder === undefined) return { release };

  release();
  return { holder };
}

module.exports = { holdFor, tryLock };
