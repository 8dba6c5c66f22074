/**
 * The part of a crash test that one worker does: every n-th history.
 *
 * Shape   `runShare` counts points by step. As a thread it gets its share as `workerData` and posts the
 *         counts.
 * Errors  the first lost or wrong record, with the command that repeats it.
 */
import { isMainThread, parentPort, workerData } from 'node:worker_threads';
import {
  exhaustive,
  type Fault,
  longStory,
  type Points,
  type Story,
  tryFault,
  tryHistory,
} from './campaign.ts';

export interface Share {
  /** The length up to which all histories are run. */
  readonly length: number;
  /** The length up to which disk faults are tested at every call. */
  readonly faultLength: number;
  /** The number of long random histories. */
  readonly histories: number;
  readonly seed: number;
  /** The index of this worker, and the number of workers. */
  readonly worker: number;
  readonly workers: number;
}

export interface Counts {
  readonly short: Points;
  readonly long: Points;
  /** Counts by error code. */
  readonly faults: Map<string, number>;
}

const CODES = ['EIO', 'ENOSPC', 'EMFILE'] as const;
/** More calls than any step makes. */
const MOST_CALLS = 5_000;

/** Runs the share. */
export function runShare(share: Share, tell: (histories: number) => void = () => undefined): Counts {
  const counts: Counts = { short: new Map(), long: new Map(), faults: new Map() };
  let lived = 0;
  const mine = (number: number): boolean => number % share.workers === share.worker;
  const live = (story: Story, points: Points): void => {
    tryHistory(story, points);
    lived++;
    if (lived % 100 === 0) tell(lived);
  };
  let number = 0;
  for (let length = 1; length <= share.length; length++) {
    for (const story of exhaustive(length, share.seed)) {
      if (!mine(number++)) continue;
      live(story, counts.short);
      if (length <= share.faultLength) faultsOf(story, counts.faults);
    }
  }
  for (let story = 0; story < share.histories; story++)
    if (mine(story)) live(longStory(share.seed + story), counts.long);
  return counts;
}

/** Tests each fault at each call of the last step. */
function faultsOf(story: Story, faults: Map<string, number>): void {
  for (const code of CODES) {
    for (const once of [true, false]) {
      for (let after = 0; after < MOST_CALLS; after++) {
        const fault: Fault = { code, after, once };
        if (!tryFault(story, fault)) break;
        faults.set(code, (faults.get(code) ?? 0) + 1);
      }
    }
  }
}

if (!isMainThread && parentPort !== null) {
  const port = parentPort;
  const counts = runShare(workerData as Share, (histories) => port.postMessage({ histories }));
  port.postMessage({ counts });
}
