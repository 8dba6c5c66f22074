/**
 * Implements `expect` for cases. Every comparison is recorded under its requirement, passed or failed.
 *
 * Shape   `makeExpect(declared, record)` returns the `expect` of one case run; `record` is called once for each comparison.
 * Errors  a requirement that the case does not declare throws an error.
 */
import { isDeepStrictEqual } from 'node:util';
import { errorName, isErrorName } from '../../spec/protocol/errors.ts';
import type { RequirementId } from '../../spec/requirements/index.ts';
import { CaseEnded } from './endings.ts';
import type { Expect, Expectation, Outcome } from './expect.ts';
import type { Reply } from './replies.ts';

/** The result of one comparison. */
export interface Observation {
  readonly requirement: RequirementId;
  readonly passed: boolean;
  /** The kind of comparison; a stable code. */
  readonly diagnosis: string;
  /** The expected value as text. */
  readonly expected: string;
  readonly actual: string;
  readonly at?: string;
  readonly ambiguity?: string;
}

const shownLength = 400;

/** A value as text for reports: numbers and bigints as digits, bytes as `hex(…)`, at most 400 characters. */
export function show(value: unknown): string {
  const text = showWhole(value);
  return text.length > shownLength ? `${text.slice(0, shownLength)}… (${text.length} characters)` : text;
}

function showWhole(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array)
    return `hex(${Buffer.from(value.subarray(0, 128)).toString('hex')}${value.byteLength > 128 ? '…' : ''})`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (Array.isArray(value))
    return `[${value.slice(0, 50).map(showWhole).join(', ')}${value.length > 50 ? ', …' : ''}]`;
  if (value instanceof Map || value instanceof Set) return `{${[...value].map(showWhole).join(', ')}}`;
  if (typeof value === 'object' && value !== null) {
    return `{${Object.entries(value)
      .map(([key, inner]) => `${key}: ${showWhole(inner)}`)
      .join(', ')}}`;
  }
  return String(value);
}

/** The expected value as text, with its type if a number and a bigint would otherwise look the same. */
function showBeside(actual: unknown, expected: unknown): string {
  const text = show(expected);
  return typeof actual !== typeof expected && text === show(actual) ? `${text} as ${typeof expected}` : text;
}

/** An error code with its name: `21 INVALID_REQUIRED_ACKS`. */
function showCode(code: unknown): string {
  return typeof code === 'number' ? `${code} ${errorName(code) ?? '(unknown code)'}` : show(code);
}

/** The kind of a reply, or `undefined` if the value is not a reply. */
function replyKind(value: unknown): Reply['kind'] | 'frame' | undefined {
  return typeof value === 'object' && value !== null && 'kind' in value
    ? (value.kind as Reply['kind'])
    : undefined;
}

/** Makes the `expect` of one case run. Users' own cases may state an absence with `equals(undefined)`. */
export function makeExpect(
  declared: readonly RequirementId[],
  record: (observation: Observation) => void,
  { mayEqualUndefined = false } = {},
): Expect {
  return (requirement, actual, at) => {
    if (!declared.includes(requirement))
      throw new Error(`the case asserts ${requirement} but does not declare it`);
    const compare = (
      passed: boolean,
      diagnosis: string,
      expected: string,
      shown = show(actual),
      ambiguity?: string,
    ): Outcome => {
      record({
        requirement,
        passed,
        diagnosis,
        expected,
        actual: shown,
        ...(at === undefined ? {} : { at }),
        ...(ambiguity === undefined ? {} : { ambiguity }),
      });
      return {
        passed,
        orStop: () => {
          if (!passed) throw new CaseEnded({ kind: 'stopped' });
        },
      };
    };
    return expectation(actual, compare, mayEqualUndefined);
  };
}

/** Records one comparison. */
type Compare = (
  passed: boolean,
  diagnosis: string,
  expected: string,
  shown?: string,
  ambiguity?: string,
) => Outcome;

function expectation(actual: unknown, compare: Compare, mayEqualUndefined: boolean): Expectation {
  const comparable = (a: unknown, b: unknown): boolean =>
    (typeof a === 'number' || typeof a === 'bigint') && typeof a === typeof b;
  const among = (values: readonly unknown[]): boolean =>
    (mayEqualUndefined || !isMissing(actual)) && values.some((value) => same(actual, value));
  const differs = (other: unknown): boolean =>
    !lacksValue(actual) &&
    (other === null || (other === undefined ? mayEqualUndefined : typeof actual === typeof other)) &&
    !same(actual, other);
  return {
    equals: (expected) => compare(among([expected]), 'equals', showBeside(actual, expected)),
    notEquals: (other) => compare(differs(other), 'not-equals', `anything but ${show(other)}`),
    // Baselines store the diagnosis, so these two keep the ones of the comparisons with `undefined`.
    isPresent: () => compare(!lacksValue(actual), 'not-equals', 'a value'),
    isAbsent: () => compare(actual === undefined, 'equals', 'none'),
    oneOf: (values, ambiguity) =>
      compare(among(values), 'one-of', `one of ${show(values)}`, show(actual), ambiguity),
    isError: (name) => compare(isNamed(actual, [name]), 'is-error', name, showCode(actual)),
    isOneOfErrors: (names, ambiguity) =>
      compare(
        isNamed(actual, names),
        'is-one-of-errors',
        `one of ${names.join(', ')}`,
        showCode(actual),
        ambiguity,
      ),
    atLeast: (bound) =>
      compare(
        comparable(actual, bound) && (actual as number) >= (bound as number),
        'at-least',
        `at least ${show(bound)}`,
      ),
    atMost: (bound) =>
      compare(
        comparable(actual, bound) && (actual as number) <= (bound as number),
        'at-most',
        `at most ${show(bound)}`,
      ),
    holds: (predicate, because) =>
      compare((mayEqualUndefined || !isMissing(actual)) && predicate(actual as never), 'holds', because),
    isClosed: () =>
      compare(replyKind(actual) === 'closed', 'is-closed', 'a closed connection', showReply(actual)),
    isAnswer: () =>
      compare(
        replyKind(actual) === 'answer' || replyKind(actual) === 'frame',
        'is-answer',
        'an answer',
        showReply(actual),
      ),
  };
}

const isMissing = (value: unknown): boolean => value === undefined || Number.isNaN(value);

function lacksValue(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return isMissing(value);
  return (value instanceof Map || value instanceof Set ? [...value] : Object.values(value)).some(lacksValue);
}

function isNamed(code: unknown, names: readonly string[]): boolean {
  for (const name of names)
    if (!isErrorName(name)) throw new Error(`${name} is not the name of an error code`);
  const found = typeof code === 'number' ? errorName(code) : undefined;
  return found !== undefined && names.includes(found);
}

function showReply(value: unknown): string {
  const kind = replyKind(value);
  if (kind === 'closed') return 'a closed connection';
  if (kind === 'timeout') return 'silence until the deadline';
  if (kind === 'answer') return `an answer: ${show((value as { body: unknown }).body)}`;
  return show(value);
}

/** Deep equality. A number never equals a bigint; byte arrays compare by content, whatever their class. */
function same(a: unknown, b: unknown): boolean {
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  return isDeepStrictEqual(plain(a), plain(b));
}

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('latin1');
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype) {
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, plain(inner)]));
  }
  return value;
}
