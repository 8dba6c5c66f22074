/**
 * Decides whether another test may start. Too many clusters at once would slow each other down until their
 * timeouts expire, so this file measures the CPU time and the memory of the run's own processes.
 *
 * Shape   the own processes are this one and its descendants. Nodes in containers are not among them, so
 *         whatever load the machine has gained since the start also counts as the run's. Under a CPU quota,
 *         only the load within that quota counts.
 * Units   loads are numbers of busy processors; times are real milliseconds.
 */
import { cpus, loadavg } from 'node:os';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { availableBytes, type CpuShare, cpuShare } from '../../adapters/common/machine-share.ts';
import { processTable } from '../../adapters/common/process-table.ts';

const sampleMs = 300;
/** A load counts for about this long, because a cluster is idle while it waits for a failover. */
const fadingMs = 2_000;
/**
 * The share of the processors above which no test starts. The rest is for the moments in which several tests
 * stop waiting.
 */
const mostBusyShare = 0.85;

export interface Load {
  readonly cores: number;
  readonly own: number;
  readonly others: number;
  /** The share of the time in which the runner's thread works, or waits for a processor. */
  readonly thread: number;
  /** The threads of the machine that run or wait to run, for each processor. */
  readonly runnable: number;
}

/**
 * Returns how much of its allowance of processors the run uses. The allowance is the processors that other
 * processes leave idle, but at least half of all. On an overloaded machine nodes get little CPU time however
 * much they need, so there that minimum shrinks to the share of one thread on each processor.
 */
export const busyShareOf = ({ cores, own, others, thread, runnable }: Load): number =>
  Math.max(thread, own / Math.max(cores / Math.max(2, runnable), cores - others));

/**
 * Measures the machine's load at the start, and returns the functions that say whether CPU and memory, or
 * memory alone, leave room for more work.
 */
export async function watchRoom(): Promise<Record<'hasRoom' | 'hasMemory', () => boolean>> {
  const first = sample();
  await sleep(sampleMs);
  let last = sample();
  const { others: othersAtStart } = loadBetween(first, last, Infinity);

  let share = 0;
  let average = 0;
  const hasMemory = (): boolean => {
    if (performance.now() - last.atMs >= sampleMs) {
      const now = sample();
      share = busyShareOf(loadBetween(last, now, othersAtStart));
      average = share + (average - share) * Math.exp((last.atMs - now.atMs) / fadingMs);
      last = now;
    }
    return last.bytes < last.freeBytes;
  };
  return { hasMemory, hasRoom: () => hasMemory() && Math.max(share, average) < mostBusyShare };
}

interface Usage {
  readonly cpuMs: number;
  readonly bytes: number;
}

interface Sample extends Usage, CpuShare {
  readonly atMs: number;
  readonly threadMs: number;
  readonly freeBytes: number;
}

/** Reads the current CPU times and memory of the run and of the machine. */
const sample = (): Sample => ({
  ...ownUsage(),
  ...cpuShare(),
  atMs: performance.now(),
  threadMs: performance.eventLoopUtilization().active,
  freeBytes: availableBytes(),
});

/**
 * Computes the load between two samples. Load of other processes above `mostOthers` counts as the run's own.
 */
function loadBetween(from: Sample, to: Sample, mostOthers: number): Load {
  const rateOf = (time: keyof Sample): number => Math.max(0, to[time] - from[time]) / (to.atMs - from.atMs);
  const all = Math.max(rateOf('busyMs'), rateOf('cpuMs'));
  const others = Math.min(mostOthers, all - rateOf('cpuMs'));
  const { cores } = to;
  // The load average is that of the host, also in a container: a quota does not protect from an overload.
  const runnable = loadavg()[0]! / Math.max(cores, cpus().length);
  return { cores, own: all - others, others, thread: rateOf('threadMs'), runnable };
}

/**
 * Sums the CPU time and resident memory of this process and its descendants, with the CPU time of those that
 * have ended. Without /proc only this process is known.
 */
export function ownUsage(): Usage {
  const all = processTable();
  const children = Map.groupBy(all, ({ parent }) => String(parent));
  const own = all.filter(({ pid }) => pid === process.pid);
  for (const { pid } of own) own.push(...(children.get(String(pid)) ?? []));

  const total = (part: keyof Usage): number => own.reduce((sum, each) => sum + each[part], 0);
  if (own.length > 0) return { cpuMs: total('cpuMs'), bytes: total('bytes') };
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1000, bytes: process.memoryUsage.rss() };
}
