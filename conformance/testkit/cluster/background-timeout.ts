/** How long a case waits for retention or compaction, in milliseconds of the subject's clock. */

/** The wait if the subject states no interval. Broker settings have then made the work frequent. */
const unstatedMs = 60_000;
/** A busy machine adds to the time that the subject states. */
const marginMs = 10_000;

/**
 * Returns how long to wait for background work with this stated interval. The work may have passed the log
 * just before the case wrote to it, so twice the stated time counts.
 */
export const backgroundTimeoutMs = (statedMs: number | undefined): number =>
  statedMs === undefined ? unstatedMs : 2 * statedMs + marginMs;
