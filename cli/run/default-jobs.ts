/**
 * Chooses how many tests run at the same time unless `--jobs` says it: as many as the processors and the free
 * memory allow.
 *
 * Units   bytes.
 */
import { availableBytes, usableProcessors } from '../../adapters/common/machine-share.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';

/** Memory of one broker that a case may need for itself. */
const brokerBytes = 512 * 1024 * 1024;
/** Several cases share a core, because they mostly wait: for a timer, a start, or the end of a session. */
const casesPerCore = 4;
/** A broker that serves all cases alone must not be overloaded by them. */
const mostOnOneCluster = 8;

/** Chooses the default of `--jobs` by the processors and the free memory. */
export function defaultJobs(
  { clock, openAnother }: Subject,
  note: (line: string) => void,
  freeBytes = availableBytes(),
): number {
  if (clock === 'virtual') return 1;
  const wanted = Math.min(casesPerCore * usableProcessors(), openAnother ? Infinity : mostOnOneCluster);
  const jobs = Math.max(1, Math.min(wanted, Math.floor(freeBytes / brokerBytes)));
  if (jobs < wanted)
    note(
      `Only ${Math.round(freeBytes / 2 ** 20)} MiB of memory are available, so this run uses --jobs ${jobs}. If the subject needs little memory, pass --jobs ${wanted}.`,
    );
  return jobs;
}
