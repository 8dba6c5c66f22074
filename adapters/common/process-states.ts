/**
 * A signal takes effect some time after it was sent. This file finds out whether processes have really
 * stopped or ended, from /proc on Linux, and from `ps` on macOS and the BSDs.
 *
 * Errors  none: where `ps` is missing or fails, the states are unknown.
 */

import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type ProcessRow, processTable } from './process-table.ts';

const run = promisify(execFile);
/** Without `ps`, the time in which a signal takes effect. */
const signalMs = 50;
/** A process that waits for its disk stops only afterwards, but does nothing else before. */
const longestStopMs = 2_000;

async function listProcesses(): Promise<ProcessRow[]> {
  const rows = processTable();
  if (rows.length > 0) return rows;

  const columns = ['pid=', 'ppid=', 'pgid=', 'stat='].flatMap((column) => ['-o', column]);
  const listed = await run('ps', ['-A', ...columns]).catch(() => undefined);
  return (listed?.stdout.match(/\S.*/g) ?? []).map((line) => {
    const [pid, parent, pgid, state = ''] = line.split(/\s+/);
    return { pid: Number(pid), parent: Number(parent), pgid: Number(pgid), state };
  });
}

/**
 * Returns the states of the living processes with this process id or group id, or `undefined` if they are
 * unknown.
 */
export async function livingStates(field: 'pid' | 'pgid', id: number): Promise<string[] | undefined> {
  const rows = await listProcesses();
  if (rows.length === 0) return undefined;
  const states = rows.filter((row) => row[field] === id).map(({ state }) => state);
  // One that has ended stays listed with Z until its parent collects it. With l, other threads of it still
  // run.
  return states.filter((state) => !/^[ZX][^l]*$/.test(state));
}

/** Waits until processes that got SIGSTOP stand still. */
export async function untilStopped(field: 'pid' | 'pgid', id: number): Promise<void> {
  const deadline = performance.now() + longestStopMs;
  while (performance.now() < deadline) {
    const states = await livingStates(field, id);
    if (states === undefined) return await sleep(signalMs);
    if (states.every((state) => /^[Tt]/.test(state))) return;
    await sleep(1);
  }
}

/**
 * Lists the other process groups to which descendants of this group's members belong, as after `setsid`. The
 * libraries for trees of processes know no groups.
 */
export async function descendantGroups(group: number): Promise<number[]> {
  const rows = await listProcesses();
  const family = new Set(rows.filter(({ pgid }) => pgid === group));
  // The loop also visits the rows that it adds.
  for (const { pid } of family) for (const row of rows) if (row.parent === pid) family.add(row);
  return [...new Set([...family].map(({ pgid }) => pgid))].filter((pgid) => pgid !== group);
}
