/**
 * A batch and its position in a segment.
 *
 * Shape   a view of bytes, and where in them the batch begins; it is valid until the next read into the same
 *         buffer.
 * Units   bytes.
 */

/** A view of one batch in a buffer. */
export interface BatchAt {
  readonly bytes: Uint8Array;
  readonly at: number;
  readonly sizeBytes: number;
}
