/**
 * The rules that the flags of all commands share: their headings in the help, and what a repeated flag means.
 *
 * Shape   a flag whose value is a list adds up. For any other flag the last value counts, with a warning.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, extname } from 'node:path';
import { type Command, Help, type Option } from 'commander';
import { asTyped, commandsAsTyped } from '../conformance/driver/as-typed.ts';

const otherHeading = 'Options:';
const headings: Readonly<Record<string, readonly string[]>> = {
  'Subject:': [
    'subject',
    'adapter',
    'command-config',
    'second-command-config',
    'connect-to',
    'second-connect-to',
    'allow-remote',
    'allow-crash',
    'cluster',
    'topic',
  ],
  'Selection:': [
    'quick',
    'select',
    'skip',
    'req',
    'level',
    'model',
    'profile',
    'release',
    'derived-from',
    'cases',
    'rerun-failed',
    'continue',
  ],
  'Time:': ['budget', 'jobs', 'timeout-scale', 'max-wait', 'fail-fast'],
  'Reports and CI:': [
    'out',
    'report',
    'format',
    'history',
    'baseline',
    'accepted',
    'strict',
    'shard',
    'durations',
    'evidence',
    'verbose',
  ],
  'Debugging:': ['seed', 'keep-data', 'hold'],
};
/** A command with fewer flags than this gets no headings in its help. */
const fewestGrouped = 8;

/** Gives a command what all commands share: readable defaults in the help, repeated flags, and headings. */
export function completeOptions(command: Command): void {
  command.configureHelp({ ...command.configureHelp(), commandUsage, optionDescription });
  for (const option of command.options) if (option.required) handleRepetition(command, option);
  const takesSubject = command.options.some(({ long }) => long === '--allow-remote');
  if (takesSubject && command.options.length >= fewestGrouped) groupOptions(command);
}

/**
 * Describes a flag in the help. It shows the words of a list, where commander would show JSON, and no default
 * for an empty list.
 */
function optionDescription(this: Help, option: Option): string {
  const value: unknown = option.defaultValue;
  const words = typeof value === 'object' && value !== null ? Object.values(value).join(',') : undefined;
  const shown = words === '' ? { defaultValue: undefined } : words && { defaultValueDescription: words };
  return commandsAsTyped(
    Help.prototype.optionDescription.call(this, Object.assign(Object.create(option), shown)),
  );
}

/** Returns the line `Usage` of a command's help, with ktck as it was called. */
export function commandUsage(this: Help, command: Command): string {
  return asTyped(Help.prototype.commandUsage.call(this, command));
}

/** Sorts the flags of a command under the headings of the help. */
function groupOptions(command: Command): void {
  const order = Object.values(headings).flat();
  for (const option of command.options)
    option.helpGroup(
      Object.keys(headings).find((heading) => headings[heading]!.includes(option.name())) ?? otherHeading,
    );
  // Commander shows the headings in the order of their first flags.
  (command.options as Option[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
}

/**
 * Makes a repeated flag add up if it takes a list, and otherwise warn. The parser of a `<list>` gets all
 * values with commas between them. Other parsers of lists add up themselves.
 */
function handleRepetition(command: Command, option: Option): void {
  const parse = option.parseArg ?? ((text: string) => text);
  const given: string[] = [];
  option.argParser((text, previous: unknown) => {
    const earlier = given.at(-1);
    given.push(text);
    if (option.flags.endsWith('<list>')) return parse([...new Set(given)].join(), previous);
    const value: unknown = parse(text, previous);
    if (earlier !== undefined && earlier !== text && !option.description.includes('repeatable'))
      command.configureOutput().writeErr!(
        `Warning: ${option.long} takes one value, so only the last one counts.\n`,
      );
    return value;
  });
}

/** Puts `--cases` before each further file that a shell has made of `--cases scenarios/*.json`. */
export function withCasesFlags(argv: readonly string[]): string[] {
  const words: string[] = [];
  for (const word of argv) {
    if (words.at(-2) === '--cases' && isSiblingFile(word, words.at(-1)!)) words.push('--cases');
    words.push(word);
  }
  return words;
}

/** Whether a word names another file of the same folder and extension. */
const isSiblingFile = (word: string, file: string): boolean =>
  extname(word) !== '' &&
  extname(word) === extname(file) &&
  dirname(word) === dirname(file) &&
  basename(word) !== 'report.json' &&
  existsSync(word);
