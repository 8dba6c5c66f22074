/** Waits for a condition of a starting cluster. */

import { pollInRealTime } from '../../conformance/driver/real-time-waits.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';

const timeoutMs = 120_000;

/** Asks again until the answer is yes; throws `SubjectUnavailable` after two minutes. */
export async function until(what: string, isSo: () => Promise<boolean>): Promise<void> {
  const { timedOut } = await pollInRealTime(isSo, Boolean, { timeoutMs, intervalMs: 40 });
  if (timedOut)
    throw new SubjectUnavailable(
      `Apache Kafka: timed out after ${timeoutMs / 1000} s waiting until ${what}.`,
    );
}
