/**
 * Implements the `expect` of cases (expect.ts). Unlike that of a unit test it does not throw, because one
 * case checks several requirements and each needs its own verdict. It records every comparison as an
 * `Observation`.
 */
import { errorName, isErrorName } from '../../../spec/protocol/errors.ts';
import { splitClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { RecentExchanges } from '../client/transcript.ts';
import { CaseEnded } from '../endings.ts';
import { type Difference, differenceOf, replyOf } from './difference.ts';
import type { CaseExpect, Expect, Expectation, Log, Outcome, StoredRecord } from './expect.ts';
import { type Excuse, type Meaning, meaningOf, type Quantity } from './meaning.ts';
import { isObject, same, show } from './values.ts';

/** The result of one comparison. */
export interface Observation extends Omit<Meaning, 'compares'> {
  readonly requirement: RequirementId;
  readonly clause?: number | undefined;
  readonly passed: boolean;
  /** The kind of comparison; a stable code. */
  readonly diagnosis: string;
  /** The expected value as text. */
  readonly expected: string;
  readonly actual: string;
  readonly at?: string;
  readonly ambiguity?: string;
  /** How the values differ, if the comparison has failed. */
  readonly difference?: Difference;
  /** The actual value is only a placeholder, such as −1 or null, as a response has beside an error code. */
  readonly isEmpty?: boolean;
  /** The case had stopped, paused or cut off a node. */
  readonly isAfterFault?: boolean;
  /** The kind of the last such fault. */
  readonly lastFault?: string | undefined;
  /** The retriable error of an earlier request, whose result the case lacks. */
  readonly unsettledError?: string | undefined;
  /** The check has failed after a wait that has ended in a stall; see ../stall-rule.ts. */
  readonly isStall?: true;
  /** Something else may have caused the outcome, so it is shown but does not count. */
  readonly excusedBy?: Excuse;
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

interface ExpectOptions {
  /** Users' own cases may state an absence with `equals(undefined)`. */
  readonly mayEqualUndefined?: boolean;
  /**
   * Returns the latest requests and responses. It is called when `expect` gets the actual value, because
   * computing the expected value may send further requests.
   */
  readonly recentExchanges?: () => RecentExchanges;
}

/** Creates the `expect` of one run of a case. It throws for a requirement that the case does not declare. */
export function makeExpect(
  declared: readonly RequirementId[],
  record: (observation: Observation) => void,
  options: ExpectOptions = {},
): CaseExpect {
  const undeclared = expectAny(record, options);
  const expect: Expect = (named, ...rest) => {
    const { requirement } = splitClause<RequirementId>(named);
    if (declared.includes(requirement)) return undeclared(named, ...rest);
    throw new Error(`the case asserts ${requirement} but does not declare it`);
  };
  return Object.assign(expect, { undeclared });
}

/**
 * Creates an `expect` that takes any requirement, and passes each comparison to `record`. Only a failed
 * comparison gets the clause, the meaning and the difference.
 */
function expectAny(
  record: (observation: Observation) => void,
  { mayEqualUndefined = false, recentExchanges }: ExpectOptions,
): Expect {
  return (named, actual, at, stated) => {
    const { requirement, clause } = splitClause<RequirementId>(named);
    const { compares, after = recentExchanges?.(), ...meaning } = meaningOf(stated);

    const compare: Compare = (passed, diagnosis, expected, more = {}) => {
      const { values = [], excluded, part = actual, shown = show(part), ambiguity, quantity } = more;
      const difference =
        !passed && differenceOf(part, { values, excluded, text: expected }, compares ?? quantity);
      record({
        requirement,
        passed,
        diagnosis,
        expected,
        actual: shown,
        ...(at === undefined ? {} : { at }),
        ...(ambiguity === undefined ? {} : { ambiguity }),
        ...((meaning.isVacuous || more.isVacuous) && { isVacuous: true }),
        ...(difference && { ...meaning, ...(after && { after }), clause, difference }),
        ...(difference &&
          (isEmpty(actual) || (actual === 0 && after?.[0]?.[0]?.api === 'Fetch')) && { isEmpty: true }),
      });

      return {
        passed,
        orStop: () => {
          if (!passed) throw new CaseEnded({ kind: 'stopped', requirement });
        },
      };
    };

    return matchersFor(actual, compare, mayEqualUndefined);
  };
}

/** What a matcher knows besides the text of the expected value. */
interface Comparison {
  /** The values that would be right, or the bound. */
  readonly values?: readonly unknown[];
  readonly excluded?: unknown;
  readonly quantity?: Quantity;
  /** The part of the actual value that was compared. */
  readonly part?: unknown;
  readonly shown?: string;
  readonly isVacuous?: boolean;
  readonly ambiguity?: string | undefined;
}

/** Records one comparison. */
type Compare = (passed: boolean, diagnosis: string, expected: string, more?: Comparison) => Outcome;

/**
 * Creates the matchers, such as `equals`, for one actual value. Each reports its result through `compare`.
 */
function matchersFor(actual: unknown, compare: Compare, mayEqualUndefined: boolean): Expectation {
  const comparable = (a: unknown, b: unknown): boolean =>
    (typeof a === 'number' || typeof a === 'bigint') && typeof a === typeof b;
  const among = (values: readonly unknown[]): boolean =>
    (mayEqualUndefined || !isMissing(actual)) && values.some((value) => same(actual, value));
  const differs = (other: unknown): boolean =>
    !lacksValue(actual) &&
    (other === null || (other === undefined ? mayEqualUndefined : typeof actual === typeof other)) &&
    !same(actual, other);
  const ofErrors = (values: readonly string[]): Comparison => ({
    values,
    quantity: 'error',
    shown: showCode(actual),
  });

  const isReply = (kind: string, text: string): Outcome =>
    compare(typeof actual === 'object' && replyOf(actual) === kind, `is-${kind}`, text, {
      values: [kind],
      shown: showReply(actual),
    });
  const isWithin = (bound: number | bigint, side: 'least' | 'most'): Outcome => {
    const holds =
      comparable(actual, bound) &&
      (side === 'least' ? (actual as number) >= bound : (actual as number) <= bound);
    return compare(holds, `at-${side}`, `at ${side} ${show(bound)}`, { values: [bound] });
  };

  return {
    equals: (expected) =>
      compare(among([expected]), 'equals', showBeside(actual, expected), { values: [expected] }),
    notEquals: (other) =>
      compare(differs(other), 'not-equals', `anything but ${show(other)}`, { excluded: other }),
    isPresent: () => compare(!lacksValue(actual), 'not-equals', 'a value'),
    isAbsent: () => compare(actual === undefined, 'equals', 'none'),
    containsRecords: (records) => {
      const { lacking, moved } = notAtTheirOffsets(actual as Log, records);
      return compare(lacking.length === 0, 'equals', show(lacking), {
        values: [lacking],
        part: moved,
        quantity: 'log',
        isVacuous: records.length === 0,
      });
    },
    oneOf: (values, ambiguity) =>
      compare(among(values), 'one-of', values.length === 1 ? show(values[0]) : `one of ${show(values)}`, {
        values,
        ambiguity,
      }),
    isError: (name) => compare(isErrorAmong(actual, [name]), 'is-error', name, ofErrors([name])),
    isOneOfErrors: (names, ambiguity) =>
      compare(isErrorAmong(actual, names), 'is-one-of-errors', names.join(' or '), {
        ...ofErrors(names),
        ambiguity,
      }),
    atLeast: (bound) => isWithin(bound, 'least'),
    atMost: (bound) => isWithin(bound, 'most'),
    holds: (predicate, because) =>
      compare((mayEqualUndefined || !isMissing(actual)) && predicate(actual as never), 'holds', because),
    isClosed: () => isReply('closed', 'a closed connection'),
    isAnswer: () => isReply('answer', 'a response'),
  };
}

/** The records that the log does not have at their offsets, and those of them that it has at others. */
function notAtTheirOffsets(
  log: Log,
  records: readonly StoredRecord[],
): Record<'lacking' | 'moved', StoredRecord[]> {
  const lacking = records
    .filter(({ offset, value }) => log.get(offset) !== value)
    .map(({ offset, value }) => ({ offset, value }));
  const byValue = new Map([...log].map(([offset, value]) => [value, { offset, value }]));
  return { lacking, moved: lacking.flatMap(({ value }) => byValue.get(value) ?? []) };
}

const isMissing = (value: unknown): boolean => value === undefined || Number.isNaN(value);

/** Whether the value holds nothing but `undefined`, null, empty strings and −1, at any depth. */
const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value instanceof Map || value instanceof Set ? [...value] : value).every(isEmpty)
    : [undefined, null, '', -1, -1n].includes(value as never);

/** Whether the value, or any part of it, is `undefined` or NaN. */
function lacksValue(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return isMissing(value);
  return (value instanceof Map || value instanceof Set ? [...value] : Object.values(value)).some(lacksValue);
}

/** Whether the error code has one of these names. Throws for a name that no error has. */
function isErrorAmong(code: unknown, names: readonly string[]): boolean {
  for (const name of names)
    if (!isErrorName(name)) throw new Error(`${name} is not the name of an error code`);
  const found = typeof code === 'number' ? errorName(code) : undefined;
  return found !== undefined && names.includes(found);
}

function showReply(value: unknown): string {
  const kind = isObject(value) ? value.kind : undefined;
  if (kind === 'closed') return 'a closed connection';
  if (kind === 'timeout') return 'silence until the deadline';
  if (kind === 'answer') return `an answer: ${show((value as { body: unknown }).body)}`;
  return show(value);
}
