/** The flags that select cases: `--select`, `--skip`, `--req` and `--level`. */
import { type Command, InvalidArgumentError } from 'commander';
import type { Selection } from '../../conformance/runner/selection.ts';
import type { Level } from '../../spec/requirements/define.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readPatterns } from '../io/text-input.ts';
import { requirementsNamed } from './named-requirements.ts';

export interface SelectionFlags {
  select: string[];
  skip: string[];
  req: string[];
  level?: Level[];
}

export function addSelection(command: Command): Command {
  return command
    .option(
      '--select <pattern>',
      'only the cases of this feature, or those that match (repeatable; @FILE reads patterns)',
      patterns,
      [],
    )
    .option('--skip <pattern>', 'skip cases that match (repeatable; @FILE reads patterns)', patterns, [])
    .option(
      '--req <id>',
      'only cases that check this requirement, or those of this API (repeatable)',
      requirementList,
      [],
    )
    .option('--level <list>', 'only cases of these levels: must, should, may', levels)
    .hook('preAction', refuseEmptySelect);
}

/**
 * Refuses a `--select` whose files have no pattern, which would otherwise select every case. An empty file
 * for `--skip` skips nothing, as it should.
 */
function refuseEmptySelect(command: Command): void {
  if (command.getOptionValueSource('select') === 'cli' && command.opts<SelectionFlags>().select.length === 0)
    throw new CommandError(
      exitCodes.usage,
      'The file of --select has no pattern, so it selects no case. Add a pattern, or leave out --select for all cases.',
    );
}

export const selectionOf = (flags: SelectionFlags): Selection => ({
  select: flags.select,
  skip: flags.skip,
  reqs: flags.req,
  levels: flags.level ?? [],
});

/**
 * Adds the requirements that a word names to the earlier ones. An unknown word stays, because a file of
 * `--cases` may define it.
 */
function requirementList(value: string, previous: string[]): string[] {
  const named = requirementsNamed(value);
  return [...previous, ...(named.length > 0 ? named : [value])];
}

/** Adds a pattern, or with `@FILE` those of a file, to the earlier ones. */
export const patterns = (value: string, previous: string[]): string[] => [
  ...previous,
  ...(value.startsWith('@') ? readPatterns(value.slice(1), 'The pattern file') : [value]),
];

/** Returns a parser of a list with commas, each of whose items must be one of these words. */
export function oneOf<Word extends string>(
  words: readonly Word[],
  fold: (text: string) => string,
): (value: string) => Word[] {
  return (value) =>
    value.split(',').map((part) => {
      const word = fold(part.trim()) as Word;
      if (!words.includes(word))
        throw new InvalidArgumentError(`Allowed: ${words.join(', ').toLowerCase()}.`);
      return word;
    });
}

const levels = oneOf<Level>(['MUST', 'SHOULD', 'MAY'], (text) => text.toUpperCase());
