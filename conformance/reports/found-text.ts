/** Says in one line what a failed check has found. It names a field, and never a position in a tuple. */

import type { Difference, RecordCounts } from '../driver/checks/difference.ts';
import { statementOfQuestion } from '../judging/diagnosis/check-names.ts';
import type { CheckResult } from '../judging/result.ts';
import { isOfChecker } from '../judging/verdict/data-checks.ts';
import { bugOfTheClient } from '../other-subjects/client-cases/expect-none.ts';
import { theApplication } from '../testkit/emulated-clients/client-features.ts';

const shortValues = 60;
/** A longer label, such as one with the steps of a scenario, would push the values out of sight. */
const shortLabel = 100;

const replies: Readonly<Record<string, string>> = {
  answer: 'a response',
  closed: 'a closed connection',
  timeout: 'no response in time',
};

/**
 * Describes the actual and the expected value of a check with its label. The label that a case gives a check
 * may be a plural or a whole phrase, so no verb follows it.
 */
export function foundIn(check: CheckResult): string {
  const { message, difference } = check;
  const label = (check.call?.about ?? check.path)?.replace(/,$/, '') ?? 'the value';
  if (difference === undefined || label === bugOfTheClient || label === theApplication) return message;
  if (isOfChecker(check)) return `${label} is ${check.actual}`;
  const statement = statementOfQuestion(label, check.actual);
  if (statement !== undefined) return statement;
  const { path, records } = difference;
  const values = plainValues(valuesText(check, difference));
  const found = records && path !== undefined ? `${countsText(records)}; ${values}` : values;
  return label.length <= shortLabel ? `${label}: ${found}` : `${found}, in ${label}`;
}

/** Describes how the values differ, such as `got 3, expected 5`. */
function valuesText(check: CheckResult, difference: Difference): string {
  const { actual: whole = '', expected: wanted = '' } = check;
  const { kind, actual, expected } = difference;
  if (kind === 'error' && actual === 'NONE' && check.diag === 'not-equals')
    return 'got success, expected an error';
  if (kind === 'reply') return `got ${replies[actual] ?? whole}, expected ${replies[expected] ?? wanted}`;
  const name = nameOfPart(check, difference);
  const isShort = kind !== 'error' && whole.length + wanted.length <= shortValues;
  if (isShort) return `got ${whole}, expected ${wanted}`;
  return `${name ? `${name} is` : 'got'} ${actual}, expected ${expected}`;
}

/** Names the field or record in which two values differ. */
function nameOfPart({ exchange }: CheckResult, { path, records }: Difference): string | undefined {
  if (path === undefined) return undefined;
  if (path.endsWith(']')) return /^[^:]*?(\w+):/.exec(exchange?.field ?? '')?.[1];
  const position = records && /^\[(\d+)\]\.\w+$/.exec(path)?.[1];
  const name = path.replace(/\[\d+\]/g, '').replace(/^\./, '');
  return position ? `${name} of record ${position}` : name;
}

/** Rewrites `undefined` as `none`, and drops the fractions of measured times. Quoted text stays as it is. */
const plainValues = (text: string): string =>
  text.replace(/"(?:[^"\\]|\\.)*"|\bundefined\b|(?<=\d{3})\.\d{4,}/g, (word) =>
    word.startsWith('"') ? word : word === 'undefined' ? 'none' : '',
  );

/** Says how many records are missing, unexpected and changed. */
function countsText({ missing, extra, changed }: RecordCounts): string {
  const counts = Object.entries({ missing, unexpected: extra, changed }).filter(([, count]) => count > 0);
  return counts.map(([word, count]) => `${count} ${word}`).join(', ') || 'at other offsets';
}
