/**
 * Reads the vectors of spec/vectors/decisions, and compares an answer with one.
 *
 * Shape   a vector names the parts of the answer that its requirements determine, as JSON Pointers. All other
 *         parts are free.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Expect } from '../driver/checks/expect.ts';
import type { DecisionName } from '../driver/library/decisions.ts';
import { specJson } from '../wire/fixtures.ts';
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
  readonly config: { readonly keepsEligibleLeaders?: boolean };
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

/** The vector, followed by the same decision with numbers of other magnitudes. */
export function variantsOf(vector: DecisionVector, limits: Limits): DecisionVector[] {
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

/** Compares objects field by field, so that a failure names the field that differs. */
function compareFields(
  actual: unknown,
  expected: unknown,
  path: string,
  compare: (actual: unknown, expected: unknown, path: string) => void,
): void {
  if (!isObject(actual) || !isObject(expected)) compare(actual, expected, path);
  else
    for (const [field, inner] of Object.entries(expected))
      compareFields(actual[field], inner, `${path}/${field}`, compare);
}

export function expectDecision(
  expect: Expect,
  { title, expected, checks }: DecisionVector,
  answer: object,
): void {
  const actual = sorted(answer);
  for (const { requirement, path, above } of checks) {
    compareFields(partAt(actual, path), partAt(expected, path), path, (value, wanted, at) => {
      const expectation = expect(requirement, value, `field ${at} of "${title}"`, { field: at });
      if (above === undefined) expectation.equals(wanted);
      else
        expectation.holds(
          (number?: string | number) => number !== undefined && BigInt(number) > BigInt(above),
          `a number above ${above}`,
        );
    });
  }
}
