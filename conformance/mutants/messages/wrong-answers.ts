/**
 * Wraps a correct broker so that its responses get missing, repeated and wrong entries. They can always be
 * decoded.
 *
 *     const broker = new WrongAnswers(subject);
 *     broker.begin('7 groups/heartbeats');      // before each case; the text decides what goes wrong
 *
 * Shape   one response of the case is changed in one place; in half of the cases all later responses of its
 *         API are changed there too.
 * Errors  after `mostOperations` in one case every operation fails and `isEndless` is true: the case has a
 *         loop without a bound.
 */

import { chanceOf } from '../../driver/chance.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { withChangedMessages } from './changed-messages.ts';
import { withBody } from './limitation.ts';

type Random = (bound: number) => number;
type Path = readonly (string | number)[];

interface Damage {
  readonly api: string;
  readonly path: Path;
  readonly change: (value: Value) => Value;
  readonly isLasting: boolean;
}

const mostOperations = 100_000;
const numbers = [-1, 0, 1, 3, 6, 16, 25, 27, 127, 32_767, 2_147_483_647];
const bigints = [-1n, 0n, 1n, 2n ** 31n, 2n ** 62n];

export class WrongAnswers {
  readonly subject: Subject;
  /** What was changed in the present case, for messages. */
  changed = 'nothing';
  #random: Random = () => 0;
  #responsesToSpare = Number.POSITIVE_INFINITY;
  #damage: Damage | undefined;
  #operations = 0;

  constructor(inner: Subject) {
    const spoiled = withChangedMessages(inner, [{ frame: (payload, sent) => this.#spoiled(payload, sent) }]);
    const call: Subject['call'] = async (operation, args) => {
      if (operation === 'cluster.start') this.end();
      if (++this.#operations > mostOperations)
        return { error: { code: 'ENDLESS', message: 'too many operations', definite: true } };
      return await spoiled.call(operation, args);
    };
    this.subject = { ...inner, call };
  }

  get isEndless(): boolean {
    return this.#operations > mostOperations;
  }

  begin(name: string): void {
    this.end();
    this.#random = chanceOf(0, name);
    // Most cases are short, and some have hundreds of responses.
    this.#responsesToSpare = this.#random(2 ** (2 + this.#random(5)));
  }

  /** Responses are right again. */
  end(): void {
    this.changed = 'nothing';
    this.#damage = undefined;
    this.#responsesToSpare = Number.POSITIVE_INFINITY;
    this.#operations = 0;
  }

  #spoiled(frame: Uint8Array, sent: Sent): Uint8Array {
    const { api } = sent;
    const isFirst = this.#responsesToSpare-- === 0;
    if (!isFirst && !(this.#damage?.isLasting && this.#damage.api === api)) return frame;
    const spoiled = withBody(frame, sent, (body) => {
      const { path, change } = isFirst ? this.#choose(api, body) : this.#damage!;
      return changedAt(body, path, change) as Tree;
    });
    // The field cannot hold that value, so the next response is changed.
    if (isFirst && !spoiled) this.#responsesToSpare = 0;
    return spoiled ?? frame;
  }

  #choose(api: string, body: Tree): Damage {
    const places = placesIn(body, []);
    const lists = places.filter(({ value }) => Array.isArray(value));
    const among = lists.length > 0 && this.#random(2) === 0 ? lists : places;
    const { path, value } = among[this.#random(among.length)] ?? { path: [], value: body };
    const changes = Object.entries(changesOf(value, this.#random));
    const [how, change] = changes[this.#random(changes.length)]!;
    const isLasting = this.#random(2) === 0;
    this.changed = `${api} ${path.join('.')}: ${how}${isLasting ? ', from then on' : ''}`;
    this.#damage = { api, path, change, isLasting };
    return this.#damage;
  }
}

const isNested = (value: Value): value is Tree | readonly Value[] =>
  typeof value === 'object' && value !== null && !(value instanceof Uint8Array);

/** All lists and single values of a response, with the first three entries of each list. */
function placesIn(value: Value, path: Path): { readonly path: Path; readonly value: Value }[] {
  if (!isNested(value)) return [{ path, value }];
  if (!Array.isArray(value))
    return Object.entries(value).flatMap(([field, inner]) => placesIn(inner, [...path, field]));
  return [{ path, value }, ...value.slice(0, 3).flatMap((inner, at) => placesIn(inner, [...path, at]))];
}

function changedAt(value: Value, [step, ...rest]: Path, change: Damage['change']): Value {
  if (step === undefined) return change(value);
  if (!isNested(value) || !(step in value)) return value;
  const inner = changedAt((value as Tree)[step]!, rest, change);
  return Array.isArray(value) ? value.with(step as number, inner) : { ...value, [step]: inner };
}

/** The ways in which a value of this type can be wrong, by name. */
function changesOf(sample: Value, random: Random): Record<string, Damage['change']> {
  const list = (value: Value): readonly Value[] => (Array.isArray(value) ? value : []);
  if (Array.isArray(sample)) {
    return {
      empty: () => [],
      null: () => null,
      'without the first entry': (value) => list(value).slice(1),
      'without the last entry': (value) => list(value).slice(0, -1),
      'each entry twice': (value) => [...list(value), ...list(value)],
      reversed: (value) => list(value).toReversed(),
    };
  }
  if (sample instanceof Uint8Array) {
    const bytes = (value: Value): Uint8Array => (value instanceof Uint8Array ? value : sample);
    return {
      empty: () => new Uint8Array(0),
      null: () => null,
      halved: (value) => bytes(value).subarray(0, bytes(value).length >> 1),
      twice: (value) => Buffer.concat([bytes(value), bytes(value)]),
      'always the same': () => sample,
    };
  }
  if (typeof sample === 'string') return { empty: () => '', null: () => null, 'another text': () => 'other' };
  if (typeof sample === 'boolean') return { inverted: (value) => !value };
  const wrong = typeof sample === 'bigint' ? bigints : numbers;
  const value =
    typeof sample === 'bigint' || typeof sample === 'number' ? wrong[random(wrong.length)]! : 'other';
  return { [String(value)]: () => value };
}
