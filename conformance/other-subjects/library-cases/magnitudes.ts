/**
 * Repeats an example with larger numbers. With small ones a library passes even if it uses too narrow a type,
 * or compares numbers as text. A *boundary* is a number at which such a bug shows, such as 2³¹. For example,
 * the offsets 3 and 5 become 2³¹ − 2 and 2³¹.
 *
 * Shape   all numbers of one kind, in the request and in the expected answer, move by the same amount, which
 *         changes no decision. The amount puts a boundary between two neighbouring numbers of the example.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import {
  batchFields,
  type LibraryArgs,
  type LibraryOk,
  type LibraryOperationName,
} from '../../driver/library/operations.ts';
import { magnitudes } from '../../properties/library/library-model.ts';
import { type Kind, typesOfKinds, withNumbers } from './example-numbers.ts';
import type { LibraryContext } from './library-case.ts';

const boundaries = [magnitudes['10^13'], magnitudes['2^31'], magnitudes['2^32']];
const largest = magnitudes['2^62'];
const maxima = { int64: 2n ** 63n - 1n, int32: 2n ** 31n - 1n, int16: 2n ** 15n - 1n };

type Boundary = (typeof boundaries)[number];
/** By kind of number, such as offset or epoch: what is added to all numbers of that kind. */
export type Amounts = ReadonlyMap<Kind, bigint>;

/** The numbers of one kind in an example: the distinct ones in order, and those of each field. */
interface Numbers {
  readonly kind: Kind;
  readonly ascending: readonly bigint[];
  readonly byPath: ReadonlyMap<string, readonly bigint[]>;
}

export function numbersIn(operation: LibraryOperationName, example: object): Numbers[] {
  const found = new Map<Kind, Map<string, bigint[]>>();
  withNumbers(operation, example, (number, kind, path) => {
    const byPath = found.get(kind) ?? new Map<string, bigint[]>();
    if (!byPath.has(path)) found.set(kind, byPath.set(path, []));
    byPath.get(path)!.push(number);
    return number;
  });
  return [...found].map(([kind, byPath]) => ({
    kind,
    byPath,
    ascending: [...new Set([...byPath.values()].flat())].sort((a, b) => Number(a - b)),
  }));
}

/**
 * Computes the amount for each kind. It is 0 if a number would become negative, or too large for its type.
 */
const amountsOf = (all: readonly Numbers[], amountOf: (numbers: Numbers) => bigint): Amounts =>
  new Map(
    all.map((numbers) => {
      const { kind, ascending } = numbers;
      const amount = amountOf(numbers);
      const fits = ascending[0]! + amount >= 0n && ascending.at(-1)! + amount <= maxima[typesOfKinds[kind]];
      return [kind, fits ? amount : 0n];
    }),
  );

/** The amounts that put the boundary into each gap between the numbers. */
function placesOf(all: readonly Numbers[], boundary: Boundary): Amounts[] {
  const places = Math.max(1, ...all.map(({ ascending }) => ascending.length - 1));
  return Array.from({ length: places }, (_, place) =>
    amountsOf(all, ({ kind, ascending }) => {
      const above = ascending[Math.ceil(((ascending.length - 1) * (place + 0.5)) / places)]!;
      return boundary[typesOfKinds[kind]] - above;
    }),
  );
}

/** The pairs of fields that the amounts put on different sides of the boundary. */
const pairsAcross = (all: readonly Numbers[], boundary: Boundary, amounts: Amounts): string[] =>
  all.flatMap(({ kind, byPath }) => {
    const limit = boundary[typesOfKinds[kind]] - amounts.get(kind)!;
    const below = [...byPath].filter(([, numbers]) => numbers.some((each) => each < limit));
    const above = [...byPath].filter(([, numbers]) => numbers.some((each) => each >= limit));
    return below.flatMap(([low]) => above.map(([high]) => `${low} ${boundary.int64} ${high}`));
  });

/** The largest amount by which the numbers of a kind may move. */
export type Limits = Partial<Record<Kind, bigint>>;

/** The amounts that are not 0, and that the limits allow. */
export const within = (limits: Limits, amounts: Amounts): Amounts =>
  new Map(
    [...amounts].filter(([kind, amount]) => {
      const limit = limits[kind] ?? maxima.int64;
      return amount !== 0n && -limit <= amount && amount <= limit;
    }),
  );

export const movedBy = <Example>(
  operation: LibraryOperationName,
  example: Example,
  amounts: Amounts,
): Example => withNumbers(operation, example, (number, kind) => number + (amounts.get(kind) ?? 0n));

/** Where the numbers of a kind may begin, if they may be lower than those of the examples. */
function lowestOf(operation: LibraryOperationName, kind: Kind): bigint | undefined {
  const isCodec = /^(batch|oldMessages)\./.test(operation);
  // The records in a segment may be older than their batch headers show.
  if (kind === 'time') return batchFields[operation] && !isCodec ? 99_999n : 9n;
  // A quorum has no leader in epoch 0.
  if (kind === 'epoch' && operation.startsWith('quorum.')) return undefined;
  return kind === 'brokerEpoch' || (kind === 'offset' && !isCodec) ? undefined : 0n;
}

interface Choice {
  readonly limits?: Limits;
  /**
   * The pairs of fields that earlier examples have put on different sides of a boundary. With it, only the
   * middle gap and the gaps that separate a new pair are used.
   */
  readonly separated?: Set<string>;
}

/**
 * The example itself, and then with each boundary in each gap, with the lowest and with the largest numbers.
 */
export function* atAllMagnitudes<Example extends object>(
  operation: LibraryOperationName,
  example: Example,
  { limits = {}, separated }: Choice,
): Generator<Example> {
  yield example;
  const all = numbersIn(operation, example).filter(({ kind }) => limits[kind] !== 0n);
  const around = boundaries.flatMap((boundary) =>
    placesOf(all, boundary).filter((amounts, place, { length }) => {
      if (separated === undefined) return true;
      const before = separated.size;
      for (const pair of pairsAcross(all, boundary, amounts)) separated.add(pair);
      return separated.size > before || place === Math.floor((length - 1) / 2);
    }),
  );
  const lowest = amountsOf(
    all,
    ({ kind, ascending: [first] }) => (lowestOf(operation, kind) ?? first!) - first!,
  );
  const aboveLargest = amountsOf(all, ({ kind }) => largest[typesOfKinds[kind]] + 1n);
  for (const amounts of [...around, lowest, aboveLargest].map((each) => within(limits, each)))
    if (amounts.size > 0) yield movedBy(operation, example, amounts);
}

/** At most this many examples are repeated. They are spaced evenly over a longer list. */
const mostRepeated = 90;

/**
 * Runs each example at all magnitudes until one fails. `suffix` ends the title of an example with other
 * numbers.
 */
export async function forAllMagnitudes<Example extends object>(
  operation: LibraryOperationName,
  examples: readonly Example[],
  passes: (example: Example, suffix: string) => Promise<boolean>,
): Promise<void> {
  const separated = new Set<string>();
  const spacing = Math.ceil(examples.length / mostRepeated);
  for (const [at, example] of examples.entries())
    for (const variant of at % spacing === 0 ? atAllMagnitudes(operation, example, { separated }) : [example])
      if (!(await passes(variant, variant === example ? '' : ', with other numbers'))) break;
}

export interface Answered<Name extends LibraryOperationName> {
  readonly requirement: RequirementId;
  readonly args: LibraryArgs<Name>;
  readonly ok: LibraryOk<Name>;
}

/** Runs examples that have one correct answer, each at all magnitudes. */
export async function answersAtAllMagnitudes<Name extends LibraryOperationName, Row>(
  { answers }: LibraryContext,
  operation: Name,
  rows: readonly Row[],
  exampleOf: (row: Row) => Answered<Name>,
): Promise<void> {
  await forAllMagnitudes(operation, rows.map(exampleOf), ({ requirement, args, ok }) =>
    answers(requirement, operation, args, ok),
  );
}
