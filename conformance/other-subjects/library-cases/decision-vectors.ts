/**
 * Compares a library's answer with a *vector*: a recorded decision of Apache Kafka, from
 * spec/vectors/decisions.
 *
 * Shape   a vector names the parts of the answer that it is about, as JSON Pointers. The other parts are
 *         compared as `decision-fields.ts` says.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseExpect, Expect } from '../../driver/checks/expect.ts';
import type { DecisionName } from '../../driver/library/decisions.ts';
import { specJson } from '../../wire/fixtures.ts';
import { freeDecisionFields, requirementsOfFields } from './decision-fields.ts';
import { atAllMagnitudes, type Limits } from './magnitudes.ts';

interface Check {
  readonly requirement: RequirementId;
  readonly path: string;
  /** Any larger number is correct. */
  readonly above?: string;
}

export interface DecisionVector {
  readonly title: string;
  readonly operation: DecisionName;
  readonly config: {
    readonly keepsEligibleLeaders?: boolean;
    readonly epochs?: readonly { readonly startOffset: string }[];
  };
  readonly state: object;
  readonly input: { readonly preVote?: boolean };
  readonly expected: object;
  readonly checks: readonly Check[];
}

export const decisionVectors = (file: string): readonly DecisionVector[] =>
  specJson<{ rows: DecisionVector[] }>(`vectors/decisions/${file}.json`).rows;

export const argsOf = ({ config, state, input }: DecisionVector): object => ({ config, state, input });

/** The lists whose order means something. All others are sets. */
const ordered: ReadonlySet<string> = new Set(['replicas', 'response']);

function sortKey(entry: unknown): number {
  const { id, partition } = entry as { id?: number; partition?: number };
  return id ?? partition ?? Number(entry);
}

/** The value with its sets in ascending order, as the vectors have them. */
export function sorted(value: unknown, name = ''): unknown {
  if (Array.isArray(value)) {
    const entries = value.map((entry) => sorted(entry));
    return ordered.has(name) ? entries : entries.sort((a, b) => sortKey(a) - sortKey(b));
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([field, inner]) => [field, sorted(inner, field)]));
}

const partAt = (whole: unknown, pointer: string): unknown =>
  pointer
    .split('/')
    .slice(1)
    .reduce((part, name) => (part as Record<string, unknown> | undefined)?.[name], whole);

/** Whether the vector has a log that begins above offset 0, which not every adapter can build. */
export const hasLaterLogStart = ({ config }: DecisionVector): boolean =>
  (config.epochs?.[0]?.startOffset ?? '0') !== '0';

/** The vector, followed by the same decision with numbers of other magnitudes, as far as the limits allow. */
export function variantsOf(vector: DecisionVector, ofAdapter: Limits): DecisionVector[] {
  if (ofAdapter.offset === 0n && hasLaterLogStart(vector)) return [];
  // A log without epochs begins at offset 0.
  const limits = vector.config.epochs?.length === 0 ? { offset: 0n } : ofAdapter;
  const numberAt = ({ expected }: DecisionVector, path: string): bigint =>
    BigInt(partAt(expected, path) as string | number);
  const [, ...moved] = atAllMagnitudes(vector.operation, vector, { limits });
  const others = moved.map((other) => ({
    ...other,
    title: `${vector.title}, with other numbers`,
    checks: vector.checks.map(({ above, ...check }) =>
      above === undefined
        ? check
        : {
            ...check,
            above: String(BigInt(above) + numberAt(other, check.path) - numberAt(vector, check.path)),
          },
    ),
  }));
  return [vector, ...others];
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** One field of an answer, with the value of the library and that of Apache Kafka. */
interface Field {
  readonly path: string;
  readonly value: unknown;
  readonly wanted: unknown;
}

/**
 * Splits objects, and on request equally long lists of objects, so that a failure names the field that
 * differs.
 */
function fieldsOf(value: unknown, wanted: unknown, path: string, splitsLists = false): Field[] {
  const areLists =
    splitsLists && Array.isArray(value) && Array.isArray(wanted) && value.length === wanted.length;
  const hasParts = areLists ? isObject(wanted[0]) : isObject(value) && isObject(wanted);
  if (!hasParts) return [{ path, value, wanted }];
  return Object.entries(wanted as object).flatMap(([name, inner]) =>
    fieldsOf((value as Record<string, unknown>)[name], inner, `${path}/${name}`, splitsLists),
  );
}

/** Whether a name such as `state.brokers` covers the field with this JSON Pointer. */
const covers = (name: string, path: string): boolean =>
  `${path.replace(/\/\d+/g, '')}/`.startsWith(`/${name.replaceAll('.', '/')}/`);

/** The place of a response in a list of responses. Other fields come after all of them. */
const stepOf = (path: string): number => Number(/^\/response\/(\d+)/.exec(path)?.[1] ?? Number.MAX_VALUE);

/** Whether the library's value of this field is allowed, although it differs from that of Apache Kafka. */
function isFree(vector: DecisionVector, actual: unknown, path: string): boolean {
  const comparison = { ...vector, actual, index: stepOf(path) } as never;
  return freeDecisionFields
    .filter(
      ({ operations, fields }) =>
        operations.includes(vector.operation) && fields.some((name) => covers(name, path)),
    )
    .some(({ allows }) => allows(comparison));
}

/** Finds the first field that differs and is not free. Later ones may only be its consequences. */
function firstWrongField(vector: DecisionVector, actual: unknown): Check | undefined {
  const wrong = fieldsOf(actual, vector.expected, '', true).filter(
    ({ path, value, wanted }) => !isDeepStrictEqual(value, wanted) && !isFree(vector, actual, path),
  );
  return Object.entries(requirementsOfFields[vector.operation])
    .flatMap(([name, requirement]) =>
      wrong.filter(({ path }) => covers(name, path)).map(({ path }) => ({ requirement, path })),
    )
    .sort((a, b) => stepOf(a.path) - stepOf(b.path))[0];
}

/** Makes the checks, and returns whether all have passed. */
function expectParts(
  expect: Expect,
  { title, expected }: DecisionVector,
  actual: unknown,
  checks: readonly Check[],
): boolean {
  const outcomes = checks.flatMap(({ requirement, path: part, above }) =>
    fieldsOf(partAt(actual, part), partAt(expected, part), part).map(({ path, value, wanted }) => {
      const expectation = expect(requirement, value, `field ${path} of "${title}"`, {
        field: path,
        ...(path.endsWith('/errorCode') && { compares: 'error' }),
      });
      if (above === undefined) return expectation.equals(wanted);
      return expectation.holds(
        (number?: string | number) => number !== undefined && BigInt(number) > BigInt(above),
        `a number above ${above}`,
      );
    }),
  );
  return outcomes.every(({ passed }) => passed);
}

/** Compares the parts of an answer that the vector names, and returns whether they are right. */
export const expectNamedParts = (expect: Expect, vector: DecisionVector, answer: object): boolean =>
  expectParts(expect, vector, sorted(answer), vector.checks);

/**
 * Compares a whole answer. A field that the vector does not name can violate a requirement, but meets none.
 */
export function expectDecision(expect: CaseExpect, vector: DecisionVector, answer: object): void {
  if (!expectNamedParts(expect, vector, answer)) return;
  const actual = sorted(answer);
  const wrong = firstWrongField(vector, actual);
  if (wrong) expectParts(expect.undeclared, vector, actual, [wrong]);
}
