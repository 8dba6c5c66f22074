/**
 * Tunes V8 for a short process. Most commands end before the optimized code of a function has saved the time
 * that its compilation took.
 */
import v8 from 'node:v8';

/**
 * After a change of its flags V8 rejects the bytecode of the built-in modules, so these are loaded before.
 */
const commonModules = ['child_process', 'crypto', 'fs/promises', 'net', 'perf_hooks', 'timers/promises'];

/** The number of calls after which each compiler optimizes a function. It is ten times the default. */
const leastCalls = { maglev: 4_000, 'maglev-osr': 1_000, turbofan: 30_000, osr: 5_000 };

/** Lets V8 optimize only the functions that are called very often. */
export function optimizeLater(): void {
  for (const name of commonModules) process.getBuiltinModule(name);
  void [process.stdout, process.stderr];
  for (const [tier, calls] of Object.entries(leastCalls))
    v8.setFlagsFromString(`--invocation-count-for-${tier}=${calls}`);
}
