/**
 * The `.properties` form of Java.
 *
 * Shape   `parseProperties` gives every property; of two with one key the last.
 * Errors  none. Java refuses only what `hasMalformedEscape` finds.
 * Source  java.util.Properties#load
 */

/**
 * Blanks around a key and before a value are passed over; a blank behind a value belongs to it.
 */
export function parseProperties(text: string): ReadonlyMap<string, string> {
  const properties = new Map<string, string>();
  for (const line of logicalLines(text)) {
    const match = /^((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?[ \t\f]*(.*)$/s.exec(line);
    if (match !== null) properties.set(unescaped(match[1]!), unescaped(match[2]!)); // RCV-026
  }
  return properties;
}

/** `\u` without four hexadecimal digits, as in `C:\users`. */
export const hasMalformedEscape = (text: string): boolean =>
  logicalLines(text).some((line) => /\\u(?![0-9a-fA-F]{4})/.test(line.replaceAll('\\\\', ' ')));

/** Lines without comments and empty ones; a backslash at the end of a line joins it with the next. */
function logicalLines(text: string): string[] {
  const lines: string[] = [];
  let open = '';
  for (const raw of text.split(/\r\n|\r|\n/)) {
    const line = raw.replace(/^[ \t\f]+/, '');
    if (open === '' && (line === '' || line.startsWith('#') || line.startsWith('!'))) continue;
    const isContinued = /(?:^|[^\\])(?:\\\\)*\\$/.test(line);
    open += isContinued ? line.slice(0, -1) : line;
    if (isContinued) continue;
    lines.push(open);
    open = '';
  }
  return open === '' ? lines : [...lines, open];
}

const CONTROL_SIGNS: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

const unescaped = (text: string): string =>
  text.replace(/\\(?:u([0-9a-fA-F]{4})|(.))/gs, (_, hex: string | undefined, sign: string) =>
    hex === undefined ? (CONTROL_SIGNS[sign] ?? sign) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
