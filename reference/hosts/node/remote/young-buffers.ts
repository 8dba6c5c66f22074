/**
 * Frees the buffers of remote reads while that is cheap.
 *
 * A read makes a large buffer and hardly any object, so V8 sees no reason to collect its young generation.
 * Instead it collects the whole heap every 10 to 50 MB, which took more than half of the CPU time of remote
 * reads in `npm run bench -- tiered`.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

type Collect = (options: { readonly type: 'minor' }) => void;

const COLLECT_AFTER_BYTES = 4 * 1024 * 1024;
let collect: Collect | undefined;
let uncollectedBytes = 0;

/** Called for each buffer that a read has made. */
export function noteBuffer(sizeBytes: number): void {
  uncollectedBytes += sizeBytes;
  if (uncollectedBytes < COLLECT_AFTER_BYTES) return;
  uncollectedBytes = 0;
  collect ??= collector();
  collect({ type: 'minor' });
}

/** V8 offers the function only to contexts that are made while its flag is set. */
function collector(): Collect {
  if (globalThis.gc !== undefined) return globalThis.gc;
  setFlagsFromString('--expose-gc');
  const found = runInNewContext('globalThis.gc') as Collect | undefined;
  setFlagsFromString('--no-expose-gc');
  return found ?? (() => undefined);
}
