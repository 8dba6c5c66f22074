/**
 * The `Digest` port: JavaScript where calling a library costs more than the sum itself, and the library's
 * native code for the rest, where it could be installed. Both give the same number; a test holds them to it.
 *
 * Shape   `nodeDigest()`; the native part is an optional dependency, looked for once, on first use.
 * Units   bytes.
 * Errors  none: a library that does not load is not missed.
 */
import type { Digest } from '../../../core/ports/codecs.ts';
import { crc32c } from './digest-crc32c.ts';
import { requireDirectly } from './require-directly.ts';

/** Measured break-even between a native call and our tables: 300 to 350 bytes. */
const SMALLEST_NATIVE_BYTES = 350;

type NativeCrc = (bytes: Uint8Array) => number;
let native: NativeCrc | null | undefined;

/** The native checksum, or null where it cannot be had. */
export function nativeCrc32c(): NativeCrc | null {
  if (native === undefined) native = load();
  return native;
}

function load(): NativeCrc | null {
  try {
    return requireDirectly<{ crc32c: NativeCrc }>('@node-rs/crc32').crc32c;
  } catch {
    return null; // Not installed, or not for this machine.
  }
}

/** The digest of a node of this machine; `native: false` keeps to JavaScript. */
export function nodeDigest(options: { readonly native?: boolean } = {}): Digest {
  if (options.native === false) return { crc32c };
  // Loading the library takes longer than a new broker needs for all its checksums.
  return {
    crc32c: (bytes) =>
      bytes.length > SMALLEST_NATIVE_BYTES ? (nativeCrc32c() ?? crc32c)(bytes) : crc32c(bytes),
  };
}
