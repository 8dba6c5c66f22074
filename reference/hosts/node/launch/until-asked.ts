/**
 * The life of a process that serves: it starts, and stops on SIGTERM, on SIGINT or at the end of its input,
 * also while it starts.
 *
 * Shape   `untilAsked` resolves with the reason of the end; the command turns it into an exit code.
 * Errors  those of the start; a later failure is the value `{ failed }`.
 */
import fs from 'node:fs';

import type { StartedNode } from './started-cluster.ts';

/** What the process prints when it is ready. */
export interface Ready {
  readonly bootstrap: readonly string[];
  readonly nodes: readonly StartedNode[];
  readonly controller?: StartedNode | undefined;
  readonly controllers?: readonly StartedNode[] | undefined;
  readonly zookeeper?: string | undefined;
}

export const readyLine = (ready: Ready): string => `${JSON.stringify({ ready: true, ...ready })}\n`;

/** A broker in ZooKeeper mode says so on standard error while it serves and knows no controller. */
export const NO_CONTROLLER_YET =
  'Note: the broker is listening, and will be ready once a controller has sent it the metadata.';

type Asked = { readonly stopped: 'signal' | 'standard input' };

/** How the process ended. */
export type End = Asked | { readonly failed: Error };

export interface Running {
  readonly failed?: Promise<Error>;
  stop(): Promise<void>;
}

/** When the signal is aborted, `start` stops what it has started and rejects. */
export async function untilAsked(start: (signal: AbortSignal) => Promise<Running>): Promise<End> {
  const abort = new AbortController();
  const asked = endAsked();
  void asked.then(() => abort.abort());
  try {
    const running = await start(abort.signal).catch((error: unknown) => {
      if (!abort.signal.aborted) throw error;
    });
    if (running === undefined) return await asked;
    const failed = running.failed?.then((error): End => ({ failed: error }));
    const end = await Promise.race(failed === undefined ? [asked] : [asked, failed]);
    if ('stopped' in end) await running.stop();
    return end;
  } finally {
    // A pipe that stays open would keep the process alive, also after a start that was refused.
    process.stdin.destroy();
  }
}

function endAsked(): Promise<Asked> {
  return new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT'] as const) {
      process.once(signal, () => resolve({ stopped: 'signal' }));
    }
    if (!standardInputIsPipe()) return;
    const closed = (): void => resolve({ stopped: 'standard input' });
    process.stdin.once('end', closed).once('close', closed).once('error', closed).resume();
  });
}

/** Only the end of a pipe means "stop", not that of /dev/null, a terminal or a file. */
function standardInputIsPipe(): boolean {
  try {
    const input = fs.fstatSync(0);
    return input.isFIFO() || input.isSocket();
  } catch {
    return false; // It was closed before we began.
  }
}
