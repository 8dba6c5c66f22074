/**
 * The fields in which two subjects answered the same requests differently.
 *
 * Shape   a cause is an API with the path of a field, such as `OffsetFetch.topics.partitions.errorCode`. Every field is compared, so that
 *         one difference does not hide another.
 */
import type { Answers } from './answers.ts';
import { type Normal, textOf } from './normal-form.ts';

export interface Difference {
  readonly cause: string;
  /** The index of the step. */
  readonly step: number;
  /** The version of the API, and the entries that contain the field. */
  readonly place: string;
  readonly values: readonly [first: string, second: string];
}

/** The first difference of each cause. Requests that only one subject got, while it was waited for, do not count. */
export function differencesOf(first: Answers, second: Answers): Map<string, Difference> {
  const found = new Map<string, Difference>();
  for (const [request, { api, version, step, answer }] of first) {
    const other = second.get(request);
    if (other === undefined) continue;
    for (const { path, entries, values } of unequal(answer, other.answer, [api], [`v${version}`])) {
      const cause = path.join('.');
      if (!found.has(cause)) found.set(cause, { cause, step, place: entries.join(', '), values });
    }
  }
  return found;
}

interface Unequal extends Pick<Difference, 'values'> {
  readonly path: readonly string[];
  readonly entries: readonly string[];
}

const isNested = (form: Normal | undefined): form is Exclude<Normal, string | number | boolean | null> =>
  typeof form === 'object' && form !== null;

const shown = (form: Normal | undefined): string => (form === undefined ? 'absent' : textOf(form));

function* unequal(
  a: Normal | undefined,
  b: Normal | undefined,
  path: readonly string[],
  entries: readonly string[],
): Generator<Unequal> {
  if (!isNested(a) || !isNested(b)) {
    if (a !== b) yield { path, entries, values: [shown(a), shown(b)] };
    return;
  }
  const [ofA, ofB] = [a, b].map((form) => (form instanceof Map ? form : new Map(Object.entries(form))));
  for (const key of new Set([...ofA!.keys(), ...ofB!.keys()]))
    yield* a instanceof Map
      ? unequal(ofA!.get(key), ofB!.get(key), path, [...entries, key])
      : unequal(ofA!.get(key), ofB!.get(key), [...path, key], entries);
}
