/**
 * Limits V8's young generation to a few megabytes, for the whole process.
 *
 * By default it grows to three times 16 MB, which costs a broker with 5,000 partitions 35 MB more and makes
 * no workload faster. But it must grow again after V8 has shrunk it in an idle process: with 1 MB, about one
 * small request in a hundred waits for a collection.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** A semi-space below this size may double, which ends at 4 MB. */
const SMALL_BYTES = 3 * 1024 * 1024;

let mayGrow = true;

const setGrowth = (isOn: boolean): void => setFlagsFromString(`--semi-space-growth-factor=${isOn ? 2 : 1}`);

/** Calls `action` while V8 has its default flag, with which alone it writes bytecode for new processes. */
export function withDefaultGrowth(action: () => void): void {
  if (!mayGrow) setGrowth(true);
  action();
  if (!mayGrow) setGrowth(false);
}

/** V8 reads its size limits only at the start of the process, so this switches growth on and off instead. */
export function keepYoungGenerationSmall(): void {
  mayGrow = false;
  setGrowth(mayGrow);
  // Few objects survive a request: waking helper threads takes longer than the collection.
  setFlagsFromString('--no-parallel-scavenge');
  new PerformanceObserver(() => {
    const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
    const isSmall = young !== undefined && young.space_used_size + young.space_available_size < SMALL_BYTES;
    if (isSmall === mayGrow) return;
    mayGrow = isSmall;
    setGrowth(mayGrow);
  }).observe({ entryTypes: ['gc'] });
}
