/**
 * Checksums of the remote objects that have none of their own. A shortened transaction index looks like a
 * valid one, and would let consumers see aborted records.
 *
 * Shape   20 bytes in the custom metadata of a segment: the letters `ktck`, then a CRC-32C for each kind. An
 *         object that does not exist counts as empty.
 * Errors  none: a segment that another broker has copied has no checksums.
 * Source  OURS. KIP-917 leaves the custom metadata to the plug-in that copies the segment.
 */
import type { Digest } from '../../core/ports/codecs.ts';
import { readInt32, writeInt32 } from '../../core/protocol/int64.ts';

const KINDS = ['index', 'timeindex', 'txnindex', 'leader_epoch_checkpoint'] as const;
export type IndexKind = (typeof KINDS)[number];

const MAGIC = 0x6b74636b;
const FIELD_BYTES = 4;
const SIZE_BYTES = FIELD_BYTES * (1 + KINDS.length);
const positionOf = (kind: IndexKind): number => FIELD_BYTES * (1 + KINDS.indexOf(kind));

export function encodeChecksums(
  objects: { readonly [Kind in IndexKind]?: Uint8Array | undefined },
  digest: Digest,
): Uint8Array {
  const bytes = new Uint8Array(SIZE_BYTES);
  writeInt32(bytes, 0, MAGIC);
  for (const kind of KINDS)
    writeInt32(bytes, positionOf(kind), digest.crc32c(objects[kind] ?? new Uint8Array(0)) | 0);
  return bytes;
}

/** The CRC-32C of one object, or `undefined` if the custom metadata has none. */
export function checksumOf(
  customMetadata: Uint8Array | null | undefined,
  kind: IndexKind,
): number | undefined {
  if (customMetadata?.length !== SIZE_BYTES || readInt32(customMetadata, 0) !== MAGIC) return undefined;
  return readInt32(customMetadata, positionOf(kind)) >>> 0;
}
