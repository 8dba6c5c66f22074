/** Parses times on the command line, such as `60s`, `10m` or `1h`. */
import { InvalidArgumentError } from 'commander';
import ms, { type StringValue } from 'ms';

/** Converts a time such as `90s`, `10m` or `1.5h` into milliseconds. Any other text gives `undefined`. */
export function durationMs(text: string): number | undefined {
  // The library takes a number without a unit as milliseconds, which is seldom meant.
  const value = /[a-z]$/i.test(text) ? Math.round(ms(text as StringValue)) : Number.NaN;
  return value > 0 ? value : undefined;
}

/** Parses the value of a flag that takes a time. */
export function duration(text: string): number {
  const value = durationMs(text);
  if (value === undefined) throw new InvalidArgumentError('Write a number and s, m or h, for example 10m.');
  return value;
}
