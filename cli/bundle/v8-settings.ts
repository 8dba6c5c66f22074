/** The settings of V8 for a process that ends before most of its optimized code would have paid off. */
import v8 from 'node:v8';

/**
 * After a change of its flags V8 rejects the bytecode of the built-in modules, so these are loaded before.
 */
const commonModules = ['child_process', 'crypto', 'fs/promises', 'net', 'perf_hooks', 'timers/promises'];

/** The calls after which each compiler takes a function: ten times as many as by default. */
const leastCalls = { maglev: 4_000, 'maglev-osr': 1_000, turbofan: 30_000, osr: 5_000 };

/** Lets V8 optimize only the functions that are called very often. */
export function optimizeLater(): void {
  for (const name of commonModules) process.getBuiltinModule(name);
  void [process.stdout, process.stderr];
  for (const [tier, calls] of Object.entries(leastCalls))
    v8.setFlagsFromString(`--invocation-count-for-${tier}=${calls}`);
}
