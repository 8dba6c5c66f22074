/**
 * A broker must not be blamed for a problem of the machine. This file notices when the temporary directory,
 * where started nodes keep their data, becomes full, and when ktck itself is blocked, as after Ctrl-Z or on
 * an overloaded machine.
 *
 * Units   times are those of `performance.now()`.
 * Errors  `CommandError` 64 if the directory is full from the start.
 */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { explains, type Trouble } from '../../conformance/judging/verdict/machine-trouble.ts';
import { CommandError, exitCodes } from '../exit.ts';

const sampleMs = 100;

/** Why a run was stopped. */
export const diskIsFull = 'a full temporary directory (TMPDIR)';

/** Says that the temporary directory is full, if it is. */
function whyFull(): string | undefined {
  let space: fs.StatsFs;
  try {
    space = fs.statfsSync(tmpdir());
  } catch {
    return undefined; // Not every file system tells.
  }
  const freeBytes = space.bavail * space.bsize;
  // A file system without a limit reports a total of 0.
  const lacksBytes = space.blocks > 0 && freeBytes < thresholds.freeBytes;
  const lacksFiles = space.files > 0 && space.ffree < thresholds.freeFiles;
  if (!lacksBytes && !lacksFiles) return undefined;
  const left = lacksBytes ? `${Math.round(freeBytes / 1024)} KiB` : `${space.ffree} inodes`;
  return `the temporary directory ${tmpdir()} is full (${left} left): free up space, or set TMPDIR to another disk`;
}

/** Refuses to begin if the temporary directory is full. */
export function requireTemporarySpace(): void {
  const why = whyFull();
  if (why !== undefined) throw new CommandError(exitCodes.usage, `Nothing was tested, because ${why}.`);
}

/**
 * Watches the machine during the work. A subject on a virtual clock is not watched, because the machine
 * cannot affect it.
 */
export async function watchingMachine<Result>(
  { clock, capabilities }: Pick<Subject, 'clock' | 'capabilities'>,
  note: (line: string) => void,
  work: (machine: MachineWatch) => Promise<Result>,
): Promise<Result> {
  const time = clock === 'real';
  const disk = time && capabilities.has('restart');
  if (disk) requireTemporarySpace();
  const machine = new MachineWatch({ time, disk }, note);
  const timer = setInterval(() => machine.sample(), sampleMs).unref();
  try {
    return await work(machine);
  } finally {
    clearInterval(timer);
  }
}

type Watched = Readonly<Record<'time' | 'disk', boolean>>;

export class MachineWatch {
  readonly #watched: Watched;
  readonly #note: (line: string) => void;
  readonly #blocks: { readonly fromMs: number; readonly toMs: number }[] = [];
  #full: { readonly fromMs: number; readonly cause: string } | undefined;
  #sampledMs = performance.now();

  constructor(watched: Watched, note: (line: string) => void) {
    this.#watched = watched;
    this.#note = note;
  }

  /**
   * Whether the disk has been full. It stays true when space is freed, because a broker may have taken its
   * log directory offline.
   */
  get wasFull(): boolean {
    return this.#full !== undefined;
  }

  /** Notes whether the runner was blocked since the last call, and whether the disk is full. */
  sample(): void {
    const [fromMs, toMs] = [this.#sampledMs, performance.now()];
    this.#sampledMs = toMs;
    if (this.#watched.time && toMs - fromMs >= thresholds.blockedMs) this.#blocks.push({ fromMs, toMs });
    const cause = this.#watched.disk && !this.#full ? whyFull() : undefined;
    if (cause === undefined) return;
    this.#full = { fromMs, cause };
    this.#note(`Warning: ${cause}.`);
  }

  /** Returns a problem of the machine, since the start of the process, that explains this symptom. */
  readonly excuseFor = (symptom: string): string | undefined => {
    const trouble = this.troubleBetween(0, performance.now());
    return trouble && explains(trouble, symptom) ? trouble.cause : undefined;
  };

  /** Returns the trouble of the machine in this period: a full disk or a blocked runner. */
  troubleBetween(fromMs: number, toMs: number): Trouble | undefined {
    this.sample();
    if (this.#full && this.#full.fromMs <= toMs) return { kind: 'disk', cause: this.#full.cause };
    const blockedMs = this.#blocks
      .map((block) => Math.min(block.toMs, toMs) - Math.max(block.fromMs, fromMs))
      .reduce((sum, overlapMs) => sum + Math.max(0, overlapMs), 0);
    if (blockedMs < Math.max(thresholds.blockedMs, (toMs - fromMs) * thresholds.blockedShareOfCase))
      return undefined;
    const cause = `the runner itself was blocked for ${Math.round(blockedMs / 1000)} s: use a quieter machine, fewer --jobs or a higher --timeout-scale`;
    return { kind: 'blocked', cause };
  }
}
