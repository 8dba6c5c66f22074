/**
 * Removes control characters from text that comes from outside, such as names of topics and hosts, before it reaches a terminal.
 *
 * Shape   pure functions.
 */

/** Characters that end a line, steer a terminal or reverse the direction of writing. */
const controls = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;

/** The first character of a command for GitHub Actions (`::name::`, `##[name]`), Azure Pipelines or TeamCity, which read them from a log. */
const logCommands = /^(\s*):(?=:[a-z][\w-]*(?: .*)?::)|#(?=#(?:vso|teamcity)?\[)/gi;

/** One line without control characters, which no CI server takes for a command. */
export const harmless = (text: string): string => text.replace(controls, '·').replace(logCommands, '$1·');

/** Shows control characters as escapes such as `\u001b`. Tabs and line feeds stay. */
export const withEscapes = (text: string): string =>
  text.replace(controls, (character) =>
    '\t\n'.includes(character) ? character : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

/** The same for a text that may have several lines. */
export const harmlessLines = (text: string): string => text.split('\n').map(harmless).join('\n');
