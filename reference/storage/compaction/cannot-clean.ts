/**
 * Ends a cleaning that has found corrupt or oversized data. It is thrown from deep inside a batch and caught
 * only by the log cleaner, which marks the log as uncleanable.
 */
export class CannotClean extends Error {
  override readonly name = 'CannotClean';
}
