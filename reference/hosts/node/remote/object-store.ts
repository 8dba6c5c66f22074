/**
 * What a directory, S3 and HDFS have in common. `HostedRemoteStore` makes the port of the core from it.
 *
 * Errors  a call rejects with an error whose message has no secret. An aborted signal ends it as soon as
 *         possible.
 */
import type { ByteRange } from '../../../core/ports/remote-store.ts';
import type { Content } from './content.ts';

export interface ObjectStore {
  put(key: string, content: Content, signal: AbortSignal): Promise<void>;
  /** `undefined` if the object is missing. */
  get(key: string, range: ByteRange | undefined, signal: AbortSignal): Promise<Uint8Array | undefined>;
  remove(key: string, signal: AbortSignal): Promise<void>;
  /** Closes idle connections. */
  close?(): void;
}

/** The server works and refuses the call: the settings are wrong, and trying again does not help. */
export class StoreRefusal extends Error {
  override readonly name = 'StoreRefusal';
}

/** Kafka counts the bytes of segments and indexes in 32 bits. */
export const LARGEST_READ_BYTES = 2 ** 31 - 1;
