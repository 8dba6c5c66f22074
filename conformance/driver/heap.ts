/**
 * Measures the memory that Node.js allows this process, so that a check of very large data can stop with a
 * message before V8 ends the process.
 *
 * Units   bytes.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** V8 counts this part in its heap limit, but it takes only new objects. Small machines have less. */
const youngGenerationBytes = 96 * 2 ** 20;

/** The room for objects that stay, which `--max-old-space-size` sets. */
export const heapBytes: number = getHeapStatistics().heap_size_limit - youngGenerationBytes;

/** The part of the heap that a check may fill. The rest is for the result and its report. */
export const usableHeapBytes: number = heapBytes * 0.75;

/**
 * Whether the objects and buffers of this process, and that many further bytes, fit into the usable heap. It
 * collects the garbage before it says no.
 */
export function hasMemoryFor(sizeBytes: number): boolean {
  const fits = (): boolean => {
    const { used_heap_size, external_memory } = getHeapStatistics();
    return used_heap_size + external_memory + sizeBytes <= usableHeapBytes;
  };
  if (fits()) return true;

  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return fits();
}
