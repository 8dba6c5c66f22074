/**
 * Ends a round of cleaning that has found corrupt or oversized data. It is thrown from deep inside a batch and caught only by the
 * round, which marks the log as uncleanable.
 */
export class CannotClean extends Error {
  override readonly name = 'CannotClean';
}
