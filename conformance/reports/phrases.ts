/** Counts and lists as parts of a sentence. */

/** Formats a count with its noun, such as `1 test` or `1,200 tests`. */
export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;

/** Joins words as `a, b and c`. */
export const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;

/** Lists the first names and counts the others, such as `a, b, c and 4 more`. */
export const someOf = (names: readonly string[], shown = 3): string =>
  names.length > shown + 1
    ? `${names.slice(0, shown).join(', ')} and ${names.length - shown} more`
    : names.join(', ');
