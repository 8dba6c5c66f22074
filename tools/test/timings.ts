/**
 * How long each test file takes. The committed timings decide the order of the files and their shards. Each
 * run writes its own timings to a second file, which can be copied over the first.
 *
 * Units   seconds of real time, beside other tests.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The seconds of each file, by its path in the clone. */
export type Timings = Readonly<Record<string, number>>;

export const committedTimings = 'tests/timings.json';
export const measuredTimings = '.ktck/test-timings.json';

export const readTimings = (path: string): Timings =>
  existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};

/** Adds the timings to those that this clone has measured. Deleted files lose their entries. */
export function keepTimings(root: string, timings: Timings): void {
  const path = join(root, measuredTimings);
  const all = { ...readTimings(join(root, committedTimings)), ...readTimings(path), ...timings };
  const rows = Object.entries(all).filter(([file]) => existsSync(join(root, file)));

  // Another run may be reading the file.
  const draft = `${path}.${process.pid}`;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(draft, `${JSON.stringify(Object.fromEntries(rows.sort()), null, 2)}\n`);
  renameSync(draft, path);
}

/** A file that was never measured counts as a typical one. */
const secondsOf = (path: string, timings: Timings): number =>
  timings[path] ?? (path.endsWith('.long.test.ts') ? 5 : 0.2);

/** Sorts the paths by their timings, and equal ones by name. */
export const slowestFirst = (paths: readonly string[], timings: Timings): string[] =>
  paths.toSorted().sort((a, b) => secondsOf(b, timings) - secondsOf(a, timings));

/** Divides the paths into shards that take about the same time. */
export function shardsOf(paths: readonly string[], timings: Timings, count: number): string[][] {
  const shards = Array.from({ length: count }, () => ({ seconds: 0, paths: [] as string[] }));
  for (const path of slowestFirst(paths, timings)) {
    const shortest = shards.reduce((best, each) => (each.seconds < best.seconds ? each : best));
    shortest.paths.push(path);
    shortest.seconds += secondsOf(path, timings);
  }
  return shards.map((shard) => shard.paths);
}
