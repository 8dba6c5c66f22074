/** Formats the sections and paragraphs that `ktck explain` prints. */

/** Formats a title with its indented lines; nothing if there are none. */
export const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`${title}:`, ...lines.map((line) => `  ${line}`), ''];

/**
 * Wraps a text at this number of columns. wrap-ansi would add packages for colours and wide characters,
 * which these texts do not have.
 */
export function wrap(text: string, columns = 100): string {
  const lines: string[] = [''];
  for (const word of text.split(/\s+/)) {
    if (lines.at(-1) !== '' && lines.at(-1)!.length + word.length > columns) lines.push('');
    lines[lines.length - 1] += `${lines.at(-1) === '' ? '' : ' '}${word}`;
  }
  return lines.join('\n');
}
