/**
 * A thread that ends its process when one operation takes too long.
 *
 * Shape   `workerData` holds the number of operations so far, and the limit; 0 is no limit.
 * Units   milliseconds of processor time, so that a busy machine gives the same result.
 */
import { workerData } from 'node:worker_threads';

const lookEveryMs = 250;
const watched = workerData as Int32Array;
let last = { operations: -1, usage: process.cpuUsage() };

setInterval(() => {
  const [operations, limitMs] = [Atomics.load(watched, 0), Atomics.load(watched, 1)];
  if (operations !== last.operations) last = { operations, usage: process.cpuUsage() };
  const { user, system } = process.cpuUsage(last.usage);
  if (limitMs > 0 && (user + system) / 1_000 > limitMs) process.kill(process.pid, 'SIGKILL');
}, lookEveryMs);
