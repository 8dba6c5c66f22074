/**
 * How many cases run at the same time unless `--jobs` says it: as many as the processors and the free memory allow, fewer on a busy machine.
 * And whether the machine has room for more during the run.
 *
 * Units   bytes; shares are between 0 and 1.
 */
import { availableParallelism, cpus, freemem } from 'node:os';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Subject } from '../../conformance/driver/operations.ts';

/** Memory of one broker that a case may need for itself. */
const brokerBytes = 512 * 1024 * 1024;
/** Most cases wait most of the time: for a timer, for a start, for the end of a session. */
const casesPerCore = 4;
/** A broker that serves all cases alone must not be overloaded by them. */
const mostOnOneCluster = 8;
const sampleMs = 300;
const roomSampleMs = 700;
/** The rest is for the moments in which several cases stop waiting. */
const mostBusyShare = 0.85;

/** What a machine has to offer. */
export interface Machine {
  readonly cores: number;
  /** The share of processor time that nobody uses. */
  readonly idleShare: number;
  readonly freeBytes: number;
}

/** At least one case, and one for each processor where the memory is there. */
export function jobsFor({ cores, idleShare, freeBytes }: Machine): number {
  const byProcessor = Math.round(cores * (1 + (casesPerCore - 1) * idleShare));
  return Math.max(1, Math.min(byProcessor, Math.floor(freeBytes / brokerBytes)));
}

/** `freemem()` ignores the limit of a container. Node.js has `availableMemory()` since 20.13. */
const availableBytes = (): number => process.availableMemory?.() ?? freemem();

export const idleJobs = (): number =>
  jobsFor({ cores: availableParallelism(), idleShare: 1, freeBytes: availableBytes() });

/** The number for this machine, as it is now, and for this subject. */
export async function defaultJobs(
  { clock, openAnother }: Subject,
  note: (line: string) => void,
): Promise<number> {
  if (clock === 'virtual') return 1;
  const before = processorTimes();
  await sleep(sampleMs);
  const after = processorTimes();
  const all = after.all - before.all;
  const idleShare = all > 0 ? (after.idle - before.idle) / all : 1;
  const jobsWith = (freeBytes: number): number => {
    const jobs = jobsFor({ cores: availableParallelism(), idleShare, freeBytes });
    return openAnother ? jobs : Math.min(jobs, mostOnOneCluster);
  };
  const freeBytes = availableBytes();
  const [jobs, wanted] = [jobsWith(freeBytes), jobsWith(Number.POSITIVE_INFINITY)];
  if (jobs < wanted)
    note(
      `Only ${Math.round(freeBytes / 2 ** 20)} MiB of memory are available, so this run uses --jobs ${jobs}. If the subject needs little memory, pass --jobs ${wanted}.`,
    );
  return jobs;
}

/** Returns a function that says whether processors, memory and this process could do more, by the time since it last measured. */
export function watchRoom(): () => boolean {
  const sample = () => ({
    ...processorTimes(),
    loop: performance.eventLoopUtilization(),
    atMs: performance.now(),
  });
  let last = sample();
  let hasRoom = false;
  return () => {
    if (performance.now() - last.atMs < roomSampleMs) return hasRoom;
    const now = sample();
    // In a container the processors of the whole machine are measured, of which only some are available.
    const busyCores = cpus().length * (1 - (now.idle - last.idle) / (now.all - last.all));
    const loopShare = performance.eventLoopUtilization(now.loop, last.loop).utilization;
    hasRoom =
      Math.max(busyCores / availableParallelism(), loopShare) < mostBusyShare &&
      availableBytes() > 4 * brokerBytes;
    last = now;
    return hasRoom;
  };
}

function processorTimes(): { idle: number; all: number } {
  const times = cpus().map((cpu) => cpu.times);
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((each) => Object.values(each))) };
}
