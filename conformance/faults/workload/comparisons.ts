/**
 * Builds checks such as `atLeast` and `oneOf` from a check for equality, which is all that the models and the
 * clients of fault tests get. A failure shows the nearest allowed value as the expected one.
 */
import type { Quantity } from '../../driver/checks/meaning.ts';
import type { Check, Checks } from './context.ts';

type Named = Parameters<Check>[0];
type Stated = Parameters<Check>[4];

/** Extends a check for equality with `atLeast`, `atMost`, `oneOf`, `none`, `errorCode` and `success`. */
export const withComparisons = (check: Check) =>
  Object.assign((...args: Parameters<Check>) => check(...args), {
    atLeast: <Value>(id: Named, what: string, actual: Value, least: Value, meaning?: Stated): void =>
      check(id, what, actual, actual < least ? least : actual, meaning),
    atMost: <Value>(id: Named, what: string, actual: Value, most: Value, meaning?: Stated): void =>
      check(id, what, actual, actual > most ? most : actual, meaning),
    oneOf: <Value>(id: Named, what: string, actual: Value, allowed: Value[], meaning?: Stated): void =>
      check(id, what, actual, allowed.includes(actual) ? actual : allowed[0], meaning),
    none: <Item>(id: Named, what: string, items: readonly Item[], isWrong: (item: Item) => boolean): void =>
      check(id, what, items.filter(isWrong), []),
    errorCode: (id: Named, request: string, actual: unknown, expected = 0): void =>
      check(id, `the error code of ${request}`, actual, expected, 'error'),
    /** `actual` is the error code of a response, which must be NONE, and one of its fields. */
    success: (id: Named, field: string, actual: unknown, expected: unknown, ...compares: Quantity[]): void =>
      check(id, `error code and ${field}`, actual, [0, expected], ['error', ...compares]),
  });

export type Comparisons = Readonly<Record<keyof Checks, ReturnType<typeof withComparisons>>>;

export const comparisonsOf = ({ check, advise }: Checks): Comparisons => ({
  check: withComparisons(check),
  advise: withComparisons(advise),
});
