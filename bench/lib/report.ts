/**
 * Formats the output of a benchmark: the machine, a table, and the same data as JSON.
 *
 * Shape   `machine()`, `table(head, rows)`, `speedTable(title, unit, speeds)`.
 * Units   rates per second, in thousands (k), millions (M) and thousands of millions (G).
 */

import { arch, availableParallelism, cpus, platform, release, totalmem } from 'node:os';
import { markdownTable } from 'markdown-table';
import type { Speed } from './measure.ts';

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGiB: number;
  readonly system: string;
  readonly node: string;
}

/** The hardware, the operating system and the version of Node. */
export const machine = (): Machine => ({
  cpu: cpus()[0]?.model.trim() ?? 'unknown',
  cores: availableParallelism(),
  memoryGiB: Math.round(totalmem() / 2 ** 30),
  system: `${platform()} ${release()} ${arch()}`,
  node: process.version,
});

/** The machine as one line of text. */
export function machineLine(): string {
  const { cpu, cores, memoryGiB, system, node } = machine();
  return `${cpu}, ${cores} cores, ${memoryGiB} GiB, ${system}, Node ${node}`;
}

/** `12.3 M`, `980 k`, `42`. */
export function rate(value: number): string {
  for (const [size, letter] of [
    [1e9, 'G'],
    [1e6, 'M'],
    [1e3, 'k'],
  ] as const) {
    if (value >= size) return `${(value / size).toPrecision(3)} ${letter}`;
  }
  return value.toPrecision(3);
}

/** A Markdown table with aligned columns. */
export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  markdownTable([head, ...rows]);

/** A table of contestants with their ratios to the first one. */
export function speedTable(title: string, unit: string, speeds: readonly Speed[]): string {
  const first = speeds[0]!.operationsPerSecond;
  const rows = speeds.map(({ name, operationsPerSecond, bytesPerSecond }) => [
    name,
    rate(operationsPerSecond),
    `${rate(bytesPerSecond)}B`,
    `${(operationsPerSecond / first).toPrecision(2)} ×`,
  ]);
  return table([title, `${unit}/s`, 'bytes/s', 'to the first'], rows);
}

/** Prints a line of progress. Standard output is for the results. */
export const say = (line: string): void => void process.stderr.write(`${line}\n`);
