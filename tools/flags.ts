/**
 * Reads the flags of the project's own commands (`npm run … -- --flag`).
 *
 * Shape   `flagsOf(help, config)` is `parseArgs` of node:util; `--help` is always known. `wholeNumber` reads
 *         the value of a flag.
 * Errors  an unknown flag, or a missing or invalid value, prints a message with the help and ends the process
 *         with 64.
 */

import { type ParseArgsConfig, parseArgs } from 'node:util';
import { exitCodes } from '../cli/exit.ts';
import { didYouMean } from '../spec/protocol/similar-name.ts';

/** A flag without a value, such as `--write`. */
export const toggle = { type: 'boolean', default: false } as const;

/** The values of the flags, and the positional arguments. */
export function flagsOf<const Config extends ParseArgsConfig>(
  help: string,
  config: Config,
): ReturnType<typeof parseArgs<Config>> {
  const args = config.args ?? process.argv.slice(2);
  if (args.includes('--help')) {
    process.stdout.write(`${help.trimEnd()}\n`);
    process.exit(0);
  }
  try {
    return parseArgs(config);
  } catch (error) {
    const { message } = error as Error;
    const known = Object.keys(config.options ?? {}).map((name) => `--${name}`);
    return refuse(
      help,
      message.replace(/^Unknown option '([^']+)'/, (said, flag) => said + didYouMean(flag, known)),
    );
  }
}

/** Ends the process with a message and the help. */
export function refuse(help: string, sentence: string): never {
  process.stderr.write(`${sentence}\n\n${help.trimEnd()}\n`);
  process.exit(exitCodes.usage);
}

/** The value of `--flag`, a whole number of at least `least`. */
export function wholeNumber(help: string, flag: string, text: string, least = 1): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) < least)
    return refuse(help, `--${flag} takes a whole number of at least ${least}, not '${text}'.`);
  return Number(text);
}
