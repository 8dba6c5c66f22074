/**
 * Checks that the acknowledged sends of one client to one partition are in the log in their order. That order
 * also says where a record must be that was acknowledged without an offset. A send with an unknown result is
 * left out, because it may reach the broker after later ones.
 */
import type { Report } from './anomalies.ts';
import { isDurable, isIdempotent, placeOf, type Send } from './operations.ts';

export interface Acknowledged {
  readonly send: Send;
  readonly line: number;
}

/** What the whole history shows of the partition. */
export interface KnownLog {
  /** The lowest offset at which the value is known to be. */
  offsetOf(value: string): number | undefined;
  /** Whether polls have gone through all of these offsets, and none of them is deleted. */
  wasRead(from: number, to: number): boolean;
  /** The line of the last final poll, or 0 if there is none. */
  readonly finalLine: number;
}

interface Unread extends Acknowledged {
  readonly value: string;
}

/** Reports the sends that are out of order. Returns the records without an offset that are not in the log. */
export function checkSends(sends: readonly Acknowledged[], log: KnownLog, report: Report): Unread[] {
  const missing: Unread[][] = [];
  let unread: Unread[] = [];
  /** The lowest offset that the next record can have. */
  let next = 0;
  let reportedLine = 0;
  for (const { send, line } of sends)
    for (const [at, value] of send.values.entries()) {
      const given = send.offset === undefined ? undefined : send.offset + at;
      const offset = isDurable(send) && given !== undefined ? given : log.offsetOf(value);
      if (offset === undefined) {
        if (isDurable(send)) unread.push({ send, line, value });
      } else if (offset >= next) {
        const isAllRead = log.wasRead(next, offset);
        if (isAllRead && unread.length > 0) missing.push(unread);
        unread = [];
        // Only an offset that is certainly that of this send binds the later ones. Any other may be a late
        // copy from a retry, whose first copy was not read.
        if (offset === given || isIdempotent(send) || (isDurable(send) && isAllRead)) next = offset + 1;
      } else if (line !== reportedLine) {
        reportedLine = line;
        report(
          'send-order',
          line,
          `${send.process} has sent to offset ${offset} of ${placeOf(send)} after ${next - 1}`,
        );
      }
    }
  if (log.wasRead(next, Number.POSITIVE_INFINITY))
    missing.push(unread.filter(({ line }) => line < log.finalLine));
  return missing.flat();
}
