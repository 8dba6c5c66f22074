/**
 * Finds the fields in which two subjects have answered the same steps differently, and says how much harm
 * each difference does. This is the core of `ktck compare`. A *description* is a request that reads the state
 * after a step, and an *edge value* is an unusual or invalid value in a request. Names such as `@topic-plain`
 * are those of the generated requests.
 *
 * Once the subjects have different states of a topic, group or transaction, later requests that name it are
 * not compared. A different value that the user has accepted does not count as another state.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { isWrite } from '../../properties/requests/descriptions.ts';
import type { Recorded } from '../../properties/requests/sequence.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { withEpochChanges } from './epochs.ts';
import { type Normal, normalForm, type Struct, textOf } from './normal-form.ts';
import type { Recording } from './recorder.ts';

/** The kinds of harm, the worst first. */
export const harms = {
  ended: 'a broker ends or hangs',
  refusal: 'only one accepts the request',
  state: 'the state differs afterwards',
  value: 'a successful response differs',
  setting: 'only one has the setting',
  error: 'both refuse, in different ways',
} as const;
type Harm = keyof typeof harms;

interface Unequal {
  /** The API with the path of a field, such as `OffsetFetch.topics.partitions.errorCode`. */
  readonly field: string;
  /** The entries that contain the field. */
  readonly entries: readonly string[];
  readonly values: readonly [first: string, second: string];
  readonly harm: Harm;
}

export interface Difference extends Unequal {
  /** Differences with the same cause are shown once: the field, and for an error both values. */
  readonly cause: string;
  /** The error message of each subject that has refused. */
  readonly messages: readonly (string | undefined)[];
  readonly exchange: Recorded;
  /** For a description, the request that it follows. Otherwise the exchange itself. */
  readonly trigger: Recorded;
  /** The edge values of the earlier requests that may have changed what it names or lists. */
  readonly earlierEdges: readonly string[];
}

/** What has become of a request. */
export interface Fate extends Pick<Recorded, 'api' | 'role'> {
  /**
   * `skipped`: the states differed before. `declined`: the account may not send it, or a subject has turned
   * the feature off.
   */
  readonly fate: 'compared' | 'skipped' | 'declined';
  /** The number of its differences that are free choices; see `isFree`. */
  readonly free: number;
}

export interface Compared {
  readonly differences: Difference[];
  /** The causes of the accepted differences, which are not among the others. */
  readonly accepted: string[];
  readonly fates: Fate[];
  /** The indexes of the steps with an accepted difference after which the states differ. */
  readonly divergingSteps: Set<number>;
}

const turnedOff = /SECURITY_DISABLED|DELEGATION_TOKEN_(AUTH_DISABLED|REQUEST_NOT_ALLOWED)|^declined$/;

/** Compares two recordings request by request. */
export function differencesOf(
  first: Recording,
  second: Recording,
  isAccepted: (difference: Difference) => boolean = () => false,
): Compared {
  const exchanges = withEpochChanges(first.exchanges);
  const others = new Map(withEpochChanges(second.exchanges).map((each) => [each.key, each]));
  // The topics, groups and transactions whose states differ between the subjects.
  const diverged = new Set<string>();
  const result: Compared = { differences: [], accepted: [], fates: [], divergingSteps: new Set() };
  let trigger: Recorded;
  for (const [at, exchange] of first.exchanges.entries()) {
    const { api, key, names, role, edges } = exchange;
    const other = others.get(key);
    const changes = isWrite(api) || names.includes('@session');
    const diverge = (): void => changedBy(trigger).forEach((name) => void diverged.add(name));
    if (role !== 'description') trigger = exchange;
    if (!other) continue;
    if (names.some((name) => diverged.has(name))) {
      result.fates.push({ api, role, fate: 'skipped', free: 0 });
      if (changes) diverge();
      continue;
    }
    const outcomes = [exchanges[at]!.outcome, other.outcome] as const;
    const all = [
      ...unequal(normalForm(outcomes[0], api, first), normalForm(outcomes[1], api, second), api, []),
    ].filter((each) => ![...diverged].some((name) => isAbout(each, name)));
    const isDeclined =
      exchange.outcome === 'declined' ||
      all.some(({ values }) => values.some((value) => turnedOff.test(value)));
    const counted = isDeclined ? [] : all.filter((each) => !isFree(each, edges));
    const free = isDeclined ? 0 : all.length - counted.length;
    result.fates.push({ api, role, fate: isDeclined ? 'declined' : 'compared', free });
    for (const each of all) {
      const difference: Difference = {
        ...each,
        harm: harmOf(each, role),
        cause: causeOf(each),
        messages: outcomes.map((outcome, side) => messageIn(outcome, each.values[side]!)),
        exchange,
        trigger: trigger!,
        earlierEdges: edgesBefore(exchange, each, first),
      };
      const accepts = counted.includes(each) && isAccepted(difference);
      if (accepts) result.accepted.push(difference.cause);
      else if (counted.includes(each)) result.differences.push(difference);
      if (isAboutForm(each, edges) || !showsOtherState(each, role === 'description', changes)) continue;
      if (accepts && difference.harm === 'value') continue;
      diverge();
      if (accepts && trigger!.role === 'step') result.divergingSteps.add(trigger!.step);
    }
  }
  return result;
}

const lacksSetting = ({ field, values }: Unequal): boolean =>
  field.endsWith('.configs') && values.includes('absent');

function harmOf(each: Unequal, role: Recorded['role']): Harm {
  if (lacksSetting(each)) return 'setting';
  return role === 'description' && each.harm === 'value' ? 'state' : each.harm;
}

function messageIn(value: Value, error: string): string | undefined {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined;
  const { errorCode, errorMessage } = value as Tree;
  if (errorMessage && errorName(Number(errorCode)) === error) return String(errorMessage);
  return Object.values(value)
    .map((inner) => messageIn(inner, error))
    .find(Boolean);
}

const isAbout = ({ entries }: Unequal, name: string): boolean =>
  entries.some((entry) => entry.includes(name.slice(1)));

/** The edge values of the earlier requests that may have changed what this difference is about. */
const edgesBefore = (exchange: Recorded, unequal: Unequal, { exchanges }: Recording): string[] =>
  exchanges
    .slice(0, exchanges.indexOf(exchange))
    .filter((earlier) =>
      changedBy(earlier).some((name) => exchange.names.includes(name) || isAbout(unequal, name)),
    )
    .flatMap(({ edges }) => edges);

/**
 * Whether a difference is only one of form. A response need not repeat what the request has twice, nor name a
 * topic that the request has without partitions.
 */
function isAboutForm({ entries, values }: Unequal, edges: readonly string[]): boolean {
  if (!values.includes('absent')) return false;
  if (entries.at(-1)?.endsWith(' again')) return edges.some((edge) => edge.endsWith('=twice'));
  return (
    values.some((value) => value.endsWith(': []}')) && edges.some((edge) => /^partition\w+=0$/.test(edge))
  );
}

/**
 * Whether both responses are equally right. If both subjects refuse a request with an edge value, either
 * error may apply.
 */
const isFree = (unequal: Unequal, edges: readonly string[]): boolean =>
  (unequal.harm === 'error' && edges.length > 0) || isAboutForm(unequal, edges);

/**
 * The names whose state a request may change. Fetch and requests to a coordinator name topics without
 * changing them.
 */
const changedBy = ({ api, names }: Recorded): readonly string[] =>
  /Offset(Commit|Delete)|Group|ToTxn|^Fetch/.test(api)
    ? names.filter((name) => !name.startsWith('@topic'))
    : names;

/** Later responses depend on these fields. Others may differ in every response without hiding anything. */
const ofState =
  /\.(baseOffset|lowWatermark|highWatermark|lastStableOffset|offset|committedOffset|generationId|memberEpoch|producerEpoch|sessionId|groupState|transactionState)$|^Describe.*\.value$/;

/** Whether a difference means that the subjects have different states from now on. */
function showsOtherState(
  { field, harm, values }: Unequal,
  isDescription: boolean,
  changes: boolean,
): boolean {
  // An error in place of no offsets is no other state.
  if (!(isDescription || changes) || /^OffsetFetch.*errorCode$/.test(field)) return false;
  const lacksEntry = values.includes('absent') && !/\.(configs|synonyms|abortedTransactions)$/.test(field);
  return harm === 'refusal' || values.includes('a closed connection') || lacksEntry || ofState.test(field);
}

function causeOf(each: Unequal): string {
  const { field, values, entries } = each;
  if (lacksSetting(each)) return 'settings that only one subject has';
  // A different default must not hide the wrong value of another setting.
  if (field === 'DescribeConfigs.results.configs.value') return `${field}: ${entries.at(-1)}`;
  return /[eE]rrorCode$|^\w+$/.test(field) ? `${field}: ${values.join(' / ')}` : field;
}

/** The error of an entry, or the first one in it if nothing in it has succeeded. */
function errorOf(form: Normal): string {
  const errors = [...textOf(form).matchAll(/(?:\berror|partitionError)Code: (\w+)/g)].map(
    ([, name]) => name!,
  );
  const { errorCode = 'NONE' } = form as Struct;
  if (errorCode !== 'NONE') return String(errorCode);
  const inner = errors.toSpliced(errors.indexOf('NONE'), Object.hasOwn(form as Struct, 'errorCode') ? 1 : 0);
  return inner.includes('NONE') ? 'NONE' : (inner[0] ?? 'NONE');
}

/** Walks two responses in their normal form, and yields each field that differs. */
function* unequal(
  a: Normal,
  b: Normal,
  field: string,
  entries: readonly string[],
  harm: Harm = 'value',
): Generator<Unequal> {
  if (typeof a === 'string' || typeof b === 'string') {
    if (a !== b)
      yield field.includes('.')
        ? unequalValues(a, b, { field, entries, harm })
        : unequalOutcomes(a, b, field);
    return;
  }
  const [ofA, ofB] = [a, b].map(
    (form): ReadonlyMap<string, Normal> => (form instanceof Map ? form : new Map(Object.entries(form))),
  );
  const code = ofA!.has('errorCode') ? 'errorCode' : 'partitionErrorCode';
  const values = [String(ofA!.get(code) ?? 'NONE'), String(ofB!.get(code) ?? 'NONE')] as const;
  if (values[0] !== values[1]) {
    // The fields beside different errors say nothing more.
    yield {
      field: `${field}.${code}`,
      entries,
      values,
      harm: [a, b].map(errorOf).includes('NONE') ? 'refusal' : 'error',
    };
    return;
  }
  for (const key of new Set([...ofA!.keys(), ...ofB!.keys()])) {
    const inner = [ofA!.get(key) ?? 'absent', ofB!.get(key) ?? 'absent'] as const;
    yield* a instanceof Map
      ? unequal(...inner, field, [...entries, key], harm)
      : unequal(...inner, `${field}.${key}`, entries, values[0] === 'NONE' ? harm : 'error');
  }
}

const unequalValues = (a: Normal, b: Normal, place: Omit<Unequal, 'values'>): Unequal => ({
  ...place,
  values: [textOf(a), textOf(b)],
});

/** Describes the difference if at least one subject has sent no response. */
function unequalOutcomes(a: Normal, b: Normal, api: string): Unequal {
  const values = [a, b].map((form) => (typeof form === 'string' ? form : errorOf(form))) as [string, string];
  const isRefusal = values.includes('NONE') || values.includes('an unreadable response');
  return {
    field: api,
    entries: [],
    values,
    harm: values.includes('no response') ? 'ended' : isRefusal ? 'refusal' : 'error',
  };
}
