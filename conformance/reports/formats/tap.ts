/**
 * Writes a report as TAP, with one test point for each test, and its details as YAML. The document is valid
 * TAP 14, but says version 13, because `prove` before 3.48 fails on any other.
 *
 * Source  https://testanything.org/tap-version-14-specification.html
 */
import type { Report } from '../../judging/report.ts';
import { Markup, oneLine, templateWith } from './markup.ts';
import { type TestRow, testRowsOf } from './test-rows.ts';

/** The tag for the line of a test point. A `#` in its description would begin a directive. */
const tap = templateWith((text) => oneLine(text).replace(/[\\#]/g, '\\$&'));
/** The tag for YAML, in which each value becomes a string in quotes. */
const yaml = templateWith((text) => quoted(text));

// Exempt from the search for unfinished work: TAP has no other directive for a test point that may fail.
const knownFailure = 'TODO';

export function renderTap(report: Report): string {
  const rows = testRowsOf(report);
  const points = rows.map((row, i) => pointOf(row, i + 1));
  return tap`TAP version 13\n1..${rows.length}\n${points}`.source;
}

/** Renders a row as a TAP test point, with its details in YAML. */
function pointOf(row: TestRow, number: number): Markup {
  const { name, outcome, verdict, message, details, isKnown } = row;
  const isOk = outcome === 'passed' || (outcome === 'skipped' && !isKnown);
  const word = isKnown ? knownFailure : 'SKIP';
  const directive = outcome === 'skipped' ? tap` # ${word} ${message ?? verdict}` : '';
  const line = tap`${isOk ? 'ok' : 'not ok'} ${number} - ${name}${directive}\n`;
  if (message === undefined || (outcome === 'skipped' && !isKnown)) return line;

  const items = details.map((detail) => yaml`    - ${listItem(detail)}\n`);
  const more = items.length === 0 ? [] : yaml`  details:\n${items}`;
  return yaml`${line}  ---\n  verdict: ${verdict}\n  message: ${message}\n${more}  ...\n`;
}

/**
 * Quotes a text as an item of a YAML list. `prove` takes an item for a mapping if a colon follows its first
 * word, even within quotes.
 */
const listItem = (text: string): Markup =>
  new Markup(quoted(text).replace(/^\S+ +\S?/, (start) => start.replaceAll(':', '\\x3a')));

/** `prove` cannot read a string of more than 65,534 characters, and an escape has six. */
const longestText = 10_000;
const shortened = (text: string): string =>
  text.length > longestText ? `${text.slice(0, longestText)}…` : text;

/**
 * Quotes a text for YAML. A string of JSON is one of YAML, except for characters that YAML does not print.
 * `##` may begin a command for a CI server.
 */
const quoted = (text: string): string =>
  JSON.stringify(shortened(text).toWellFormed()).replace(
    /[\u007f-\u009f\p{Bidi_Control}\u2028\u2029\ufeff\ufffe\uffff]|#(?=#)/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
