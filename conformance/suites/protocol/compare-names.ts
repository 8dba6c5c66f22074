/**
 * Stores a value under one name, and looks for it under names that a database or a file system takes as
 * equal.
 */
import type { CaseContext } from '../../case.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { requireApis } from '../../testkit/cluster/versions.ts';

/** The ends of names: the original one, and the similar ones by the way in which they differ. */
interface Spellings {
  readonly original: string;
  readonly similar: Readonly<Record<string, string>>;
}

/** Valid in topic names. None differs from another only in `.` and `_`, which collide (TOP-014). */
export const asciiSpellings: Spellings = {
  original: 'Orders-10',
  similar: {
    'lower case': 'orders-10',
    'a trailing dot': 'Orders-10.',
    'an underscore in place of a character': 'Orders_10',
    'no punctuation': 'Orders10',
    'a leading zero': 'Orders-010',
    'only its first part': 'Orders',
  },
};

export const textSpellings: Spellings = {
  original: 'Caf\u00e9/10',
  similar: {
    'lower case': 'caf\u00e9/10',
    'no accent': 'Cafe/10',
    'another accent': 'Caf\u00e8/10',
    'a combining accent': 'Cafe\u0301/10',
    'a trailing space': 'Caf\u00e9/10 ',
    'a trailing dot': 'Caf\u00e9/10.',
    'a double slash': 'Caf\u00e9//10',
    'an escaped slash': 'Caf\u00e9%2F10',
    'an underscore in place of a character': 'Caf\u00e9_10',
    'a percent sign in place of its end': 'Caf\u00e9%',
    'only its first part': 'Caf\u00e9',
  },
};

/**
 * Uses something that the broker keeps by name as a store of numbers, such as the committed offset of a
 * group.
 */
export interface NamedValues {
  /** Stores a small positive number. Returns `false` if the broker refuses the name. */
  write(name: string, value: number): Promise<boolean>;
  /** 0 if the name is unknown. */
  read(name: string): Promise<number>;
  readonly remove?: ((name: string) => Promise<unknown>) | undefined;
}

/** One kind of name, such as group ids: the spellings to try, and how to store a value under it. */
export interface KindOfName {
  readonly spellings: Spellings;
  readonly apis: Readonly<Record<string, number>>;
  /** Only the original name is written, and the others are looked up. */
  readonly isOnlyLookedUp?: boolean;
  open(context: CaseContext): Promise<NamedValues>;
}

const [unknown, originalValue, otherValue] = [0, 1, 2];

/** Returns the form in which the default volume of macOS compares a name. */
const asFileName = (name: string): string => name.normalize().toLowerCase();

/** Uses `other` beside the original name. Returns the first sign that they are one name, if there is one. */
async function confusionOf(
  { client }: CaseContext,
  { isOnlyLookedUp }: KindOfName,
  { write, read, remove }: NamedValues,
  [original, other]: readonly [string, string],
): Promise<string | undefined> {
  const until = async (value: number): Promise<number> =>
    await client.within(
      thresholds.metadataMs,
      async () => await read(other),
      (found) => found === value,
    );

  if ((await read(other)) !== unknown) return 'the unused name finds the data of another one';
  if (isOnlyLookedUp || !(await write(other, otherValue))) return undefined;

  await until(otherValue);
  if ((await read(original)) !== originalValue) return 'a write under one name changes the other';
  if (!remove) return undefined;

  await remove(other);
  await until(unknown);
  return (await read(original)) === originalValue ? undefined : 'the deletion of one name deletes the other';
}

/**
 * Stores a value under the original name, and expects that no similar spelling reads, changes or deletes it.
 */
export async function compareNames(context: CaseContext, noun: string, kind: KindOfName): Promise<void> {
  const { client, cluster, expect, noteGap, topicName, untestable } = context;
  const { spellings } = kind;
  requireApis(client, kind.apis);
  const values = await kind.open(context);

  // A confusion or an unfinished comparison may change or delete the original name, so the next spelling
  // gets a new one.
  let stem = '';
  // `topicName` notes its names for deletion, so it gets only those that are valid for topics.
  const named = (end: string): string =>
    spellings === asciiSpellings ? topicName(`${stem}${end}`) : `${topicName()}-${stem}${end}`;
  const compareWith = async (end: string): Promise<string | undefined> =>
    await confusionOf(context, kind, values, [named(spellings.original), named(end)]);
  const storesOriginal = async (): Promise<boolean> => {
    const original = named(spellings.original);
    if (!(await values.write(original, originalValue)))
      untestable(`the subject refuses the ${noun} ${original}`);
    const read = async (): Promise<number> => await values.read(original);
    return (await client.within(thresholds.metadataMs, read, Boolean)) === originalValue;
  };

  // A broker that stores nothing, or ignores this name altogether, has another bug than a loose comparison.
  if (!(await storesOriginal()) || (await compareWith('unrelated'))) {
    noteGap('undecided', `why the subject does not keep even unrelated ${noun}s apart`, ['WIRE-024']);
    untestable(`the subject does not keep even unrelated ${noun}s apart`);
  }

  let isIntact = true;
  let lacksOriginal = false;
  await context.eachExample(Object.entries(spellings.similar), async ([difference, end]) => {
    const spelling = `the ${noun} with ${difference}`;
    if (cluster.design.hasCaseInsensitiveFiles && asFileName(end) === asFileName(spellings.original))
      return noteGap(
        'not-offered',
        `${spelling}, because TMPDIR is on a file system that ignores letter case`,
        [],
      );
    if (!isIntact && !lacksOriginal) {
      stem += 'x';
      lacksOriginal = !(await storesOriginal());
    }
    if (lacksOriginal) return noteGap('not-occurred', `${spelling}, for lack of a new ${noun}`, []);

    isIntact = false;
    const confusion = await compareWith(end);
    isIntact = confusion === undefined;
    const what = `the ${noun}s "…${spellings.original}" and "…${end}", with ${difference}`;
    expect('WIRE-024', confusion, `confusion of ${what}`, { message: `${what}: ${confusion}` }).isAbsent();
  });
}
