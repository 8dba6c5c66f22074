/**
 * Measures the processors and the memory that this process may use, also in a container, so that a run starts
 * no more clusters than fit.
 *
 * Shape   the figures of Node.js do not suffice: release 20 ignores a CPU quota, and `availableMemory()`
 *         counts the file cache of a container as used.
 * Source  cgroups(7), versions 1 and 2. The limits of all groups above a process apply to it too.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, freemem } from 'node:os';

/** The figures that the operating system reports. Tests replace them. */
export interface Machine {
  /** Returns the text of a file, or an empty one if it cannot be read. */
  read(path: string): string;
  processors(): number;
  /** For each processor of the host, how long it has worked. */
  busyMs(): readonly number[];
  /** The memory of the host that is free or can be reclaimed. */
  freeBytes(): number;
}

const thisMachine: Machine = {
  read(path) {
    try {
      return readFileSync(path, 'utf8');
    } catch {
      return '';
    }
  },
  processors: availableParallelism,
  busyMs: () => cpus().map(({ times }) => times.user + times.nice + times.sys + times.irq),
  freeBytes() {
    if (process.platform !== 'darwin') return freemem();
    return freeBytesOnMac(spawnSync('vm_stat', { encoding: 'utf8' }).stdout ?? '') || freemem();
  },
};

/** Adds the free and the reclaimable pages in the output of `vm_stat`. `freemem()` may lack the latter. */
export function freeBytesOnMac(text: string): number {
  const pages = ['free', 'inactive', 'speculative'].map((kind) => numberAfter(`Pages ${kind}:`, text));
  return sumOf(pages) * numberAfter('page size of', text);
}

export interface CpuShare {
  /** The number of processors, which is a fraction under some quotas. */
  readonly cores: number;
  /** The CPU time of all processes that compete for these cores. */
  readonly busyMs: number;
}

/**
 * Returns the strictest CPU quota with the usage of its group, or else the processors on which this process
 * may run.
 */
export function cpuShare(machine: Machine = thisMachine): CpuShare {
  const allowed = busyMsOfAllowed(machine);
  const [quota] = quotasOf(machine)
    .filter(({ cores }) => cores > 0 && cores < Math.max(allowed.length, machine.processors()))
    .sort((a, b) => a.cores - b.cores);
  return quota ?? { cores: machine.processors(), busyMs: sumOf(allowed) };
}

/** The number of processors that this process can keep busy. */
export const usableProcessors = (machine: Machine = thisMachine): number =>
  Math.max(1, Math.round(cpuShare(machine).cores));

/** The memory that can still be used without exceeding a limit. The file cache counts as free. */
export function availableBytes(machine: Machine = thisMachine): number {
  const roomIn = (folder: string, limit: string, usage: string, prefix: string): number => {
    const read = (name: string): string => machine.read(`${folder}/memory.${name}`);
    const limitBytes = Number.parseInt(read(limit), 10);
    if (Number.isNaN(limitBytes)) return Infinity;

    // The figures `file` and `cache` include shared memory, which cannot be reclaimed.
    const stat = read('stat');
    const cache = ['active_file', 'inactive_file'].map((name) => numberAfter(prefix + name, stat));
    return Math.max(0, limitBytes - Number(read(usage)) + sumOf(cache));
  };

  return Math.min(
    machine.freeBytes(),
    ...groupsOf(machine, '').map((group) => roomIn(mount + group, 'max', 'current', '')),
    ...groupsOf(machine, 'memory').map((group) =>
      roomIn(`${mount}/memory${group}`, 'limit_in_bytes', 'usage_in_bytes', 'total_'),
    ),
  );
}

const mount = '/sys/fs/cgroup';

/**
 * The paths of the group of this process and of all groups above it. In version 2 the controller has no name.
 * A container may see its own group as the root, and then the other paths do not exist.
 */
function groupsOf({ read }: Machine, controller: string): string[] {
  const lines = [...read('/proc/self/cgroup').matchAll(/^\d+:([^:]*):(.*?)\/?$/gm)];
  const names = lines
    .find(([, controllers]) => controllers!.split(',').includes(controller))?.[2]
    ?.split('/');
  return names?.map((_, at) => names.slice(0, at + 1).join('/')) ?? [];
}

/** Reads the CPU quota of each group. Without a quota, `cores` is not a positive number. */
function quotasOf(machine: Machine): CpuShare[] {
  const read = (path: string): string => machine.read(mount + path);
  const ofVersion2 = groupsOf(machine, '').map((group) => {
    const [quota, period] = read(`${group}/cpu.max`).split(' ');
    const busyMs = numberAfter('usage_usec', read(`${group}/cpu.stat`)) / 1e3;
    return { cores: Number(quota) / Number(period), busyMs };
  });
  const ofVersion1 = groupsOf(machine, 'cpu').map((group) => ({
    cores: Number(read(`/cpu${group}/cpu.cfs_quota_us`)) / Number(read(`/cpu${group}/cpu.cfs_period_us`)),
    busyMs: Number(read(`/cpuacct${group}/cpuacct.usage`)) / 1e6,
  }));
  return [...ofVersion2, ...ofVersion1];
}

/**
 * Returns the busy time of each processor, except those that a cpuset or `taskset` withholds from this
 * process.
 */
function busyMsOfAllowed({ read, busyMs }: Machine): readonly number[] {
  const mask = /^Cpus_allowed:\s+([\da-f,]+)/m.exec(read('/proc/self/status'))?.[1];
  if (mask === undefined) return busyMs();

  const bits = BigInt(`0x${mask.replaceAll(',', '')}`);
  return busyMs().filter((_, at) => (bits >> BigInt(at)) & 1n);
}

/** Returns the number after a name in a text, or 0 if the text lacks the name. */
const numberAfter = (name: string, text: string): number =>
  Number(new RegExp(`\\b${name} +(\\d+)`).exec(text)?.[1] ?? 0);

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);
