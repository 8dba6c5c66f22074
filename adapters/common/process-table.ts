/**
 * Lists the processes that ktck may have started, with their CPU time and memory, from /proc on Linux.
 * Starting `ps` for that would take ten times as long, because a fork copies the page tables of the heap.
 *
 * Errors  none: without /proc the list is empty.
 * Source  proc(5): /proc/PID/stat has the state in field 3, the parent in 4, the group in 5, CPU times in
 *         ticks of 10 ms in 14 to 17, the number of threads in 20, the start in 22, and resident pages in 24.
 */
import { readdirSync, readFileSync } from 'node:fs';

const tickMs = 10;
const pageBytes = 4096;

export interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  readonly pgid: number;
  /** As `ps` shows it: a letter such as R, S, T or Z, and `l` if the process has several threads. */
  readonly state: string;
}

export interface MeasuredProcess extends ProcessRow {
  /** Its CPU time, including that of its children that have ended. */
  readonly cpuMs: number;
  readonly bytes: number;
  readonly startTicks: number;
}

/** The processes that began before this one. The runner has started none of them, so it reads each once. */
let older = new Set<string>();

export function processTable(): MeasuredProcess[] {
  const pids = new Set(emptyOnError(() => readdirSync('/proc')).filter((name) => /^\d+$/.test(name)));
  older = older.intersection(pids);
  const rows = [...pids.difference(older)].flatMap((pid) => emptyOnError(() => [processOf(Number(pid))]));

  const ownTicks = rows.find(({ pid }) => pid === process.pid)?.startTicks ?? 0;
  for (const { pid, startTicks } of rows) if (startTicks < ownTicks) older.add(String(pid));
  return rows.filter(({ startTicks }) => startTicks >= ownTicks);
}

function processOf(pid: number): MeasuredProcess {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name in field 2 may have blanks.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  return {
    pid,
    parent: field(4),
    pgid: field(5),
    state: `${fields[0]}${field(20) > 1 ? 'l' : ''}`,
    cpuMs: (field(14) + field(15) + field(16) + field(17)) * tickMs,
    bytes: field(24) * pageBytes,
    startTicks: field(22),
  };
}

/** Returns the result of `read`, or no items if it throws. A process may end while it is read. */
function emptyOnError<Item>(read: () => Item[]): Item[] {
  try {
    return read();
  } catch {
    return [];
  }
}
