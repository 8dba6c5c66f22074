/**
 * Removes control characters from text that comes from outside, such as names of topics and hosts, before it
 * reaches a terminal.
 *
 * Shape   pure functions.
 */

/** Characters that end a line, steer a terminal or reverse the direction of writing. */
const controls = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/**
 * The first character of a command for GitHub Actions (`::name::`, `##[name]`), Azure Pipelines or TeamCity,
 * which read them from a log.
 */
const logCommands = /^([^\S\n]*):(?=:[a-z][\w-]*(?: .*)?::)|#(?=#(?:vso|teamcity)?\[)/gim;

/** One line without control characters, which no CI server takes for a command. */
export const harmless = (text: string): string => text.replace(controls, '·').replace(logCommands, '$1·');

const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Shows control characters as escapes such as `\u001b`. Tabs and line feeds stay. */
export const withEscapes = (text: string): string =>
  text.replace(controls, (character) => ('\t\n'.includes(character) ? character : escaped(character)));

/**
 * Also escapes commands for CI servers. The escapes are those of JSON, so a JSON document keeps its value.
 */
export const asText = (text: string): string =>
  withEscapes(text).replace(logCommands, (start) => `${start.slice(0, -1)}${escaped(start.slice(-1))}`);

/** `harmless` for a text that may have several lines. */
export const harmlessLines = (text: string): string => text.split('\n').map(harmless).join('\n');
