/**
 * Work that reads from the remote tier in several steps, written as one function.
 *
 *     const index = yield* getObject(segment, 'index');
 *
 * Shape   a generator yields each read that it needs, and continues in a later turn with the result. The log
 *         can change at every `yield`.
 * Errors  `RemoteError`, which `partitions/tiered/remote-tasks.ts` turns into an error of the partition.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ByteRange } from '../../core/ports/remote-store.ts';
import { type ObjectKind, objectKey, type RemoteSegment } from './remote-segment.ts';

export interface RemoteGet {
  readonly key: string;
  readonly range: ByteRange | undefined;
}

/** A read gives `undefined` for a missing object. If the store fails, the work does not continue. */
export type RemoteWork<Result> = Generator<RemoteGet, Result, Uint8Array | undefined>;

/**
 * The remote tier does not have what its metadata promises. Like `DiskFault` it is thrown, and not returned.
 */
export class RemoteError extends Error {
  override readonly name = 'RemoteError';
  readonly errorCode: number;

  constructor(message: string, errorCode: number = errorCodes.UNKNOWN_SERVER_ERROR) {
    super(message);
    this.errorCode = errorCode;
  }
}

export const objectError = (segment: RemoteSegment, kind: ObjectKind, problem: string): RemoteError =>
  new RemoteError(`the remote object ${objectKey(segment, kind)} ${problem}`);

/** An object that may be missing. */
export function* findObject(
  segment: RemoteSegment,
  kind: ObjectKind,
  range?: ByteRange,
): RemoteWork<Uint8Array | undefined> {
  return yield { key: objectKey(segment, kind), range };
}

/** An object that every segment has. */
export function* getObject(
  segment: RemoteSegment,
  kind: ObjectKind,
  range?: ByteRange,
): RemoteWork<Uint8Array> {
  const bytes = yield* findObject(segment, kind, range);
  if (bytes === undefined) throw objectError(segment, kind, 'is missing'); // TIR-034
  return bytes;
}
