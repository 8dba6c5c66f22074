/** Times on the command line, such as `60s`, `10m` or `1h`. */
import { InvalidArgumentError } from 'commander';

const unitsMs: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };

/** Converts a time such as `90s`, `10m` or `1h` into milliseconds. Any other text gives `undefined`. */
export function durationMs(text: string): number | undefined {
  const [, count, unit = ''] = /^([1-9]\d{0,5})([smh])$/.exec(text) ?? [];
  return count === undefined ? undefined : Number(count) * unitsMs[unit]!;
}

/** Parses the value of a flag that takes a time. */
export function duration(text: string): number {
  const ms = durationMs(text);
  if (ms === undefined) throw new InvalidArgumentError('Write a number and s, m or h, for example 10m.');
  return ms;
}
