/**
 * Makes valid requests from the schema of any message: most values name something that exists, the others are
 * extreme.
 *
 * Shape   `learn` takes ids and epochs out of responses, so that later requests get past the first checks of
 *         their handlers.
 */
import { int64 } from '../../reference/core/protocol/int64.ts';
import type { FieldPlan, Scalar, StructPlan, TypePlan } from '../../reference/core/protocol/schema.ts';
import type { Struct } from '../../reference/core/protocol/tags.ts';
import type { Setting } from './boundary-values.ts';
import { ExtremeBytes } from './extreme-bytes.ts';

/** Fields of different messages that mean the same. The first pattern that fits decides. */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [/^(name|topic|topics|topicName|topicNames|subscribedTopicNames|resourceName)$/, 'topic'],
  [/^(groupId|groups|groupIds|groupsNames|key|coordinatorKeys)$/, 'group'],
  [/[tT]ransactionalIds?$/, 'transactionalId'],
  [/[pP]roducerId$/, 'producerId'],
  [/[pP]roducerEpoch$/, 'producerEpoch'],
  [/^(generationId|memberEpoch|generationIdOrMemberEpoch)$/, 'generation'],
  [/^(partition|partitions|index|partitionId|partitionIndex|partitionIndexes)$/, 'partition'],
  [/^(nodeId|brokerIds?|replicas|replicaId|voterId|leader|leaderId|controllerId|isr|newIsr|id)$/, 'node'],
  [/[lL]eaderEpoch$|^(replicaEpoch|lastFetchedEpoch)$/, 'leaderEpoch'],
  [/^(path|logDir)$/, 'logDir'],
  [/[tT]imeoutMs$/, 'timeoutMs'],
  [/[mM]axBytes$/, 'maxBytes'],
];

const meaningOf = (field: string): string => MEANINGS.find(([names]) => names.test(field))?.[1] ?? field;

const LONGEST_TEXT = 32_767;
const TEXTS = ['', ' ', '.', '..', '/', '\0', 'a\nb', '__proto__', '名🙂', '(.*a){1000}', '-1', '01'];
/**
 * `invalidated` sends these as bytes that are no UTF-8. Each is read as three, so the first text still fits a
 * string and the second does not.
 */
const INVALID_TEXTS = ['~'.repeat(10_922), '~'.repeat(10_923)];
const LONG_TEXTS = [
  ...INVALID_TEXTS,
  'x'.repeat(249),
  'x'.repeat(250),
  'x'.repeat(LONGEST_TEXT),
  '名'.repeat(LONGEST_TEXT / 3),
];
const UUIDS = ['0'.repeat(32), '1'.padStart(32, '0'), 'f'.repeat(32), '12'.repeat(16)];
const BITS = { int8: 8n, int16: 16n, int32: 32n, int64: 64n } as const;
const REMEMBERED = 4;
/** The sizes of arrays, and how many elements all arrays of a request have at most. */
const LENGTHS = [0, 1, 1, 1, 1, 1, 1, 2, 2, 3];
const LONG_LENGTHS = [16, 17, 60];
const MOST_ELEMENTS = 400;

export function invalidated(frame: Uint8Array): Uint8Array {
  const bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
  for (let at = bytes.indexOf(INVALID_TEXTS[0]!); at >= 0; at = bytes.indexOf(INVALID_TEXTS[0]!, at))
    while (bytes[at] === 0x7e) bytes[at++] = 0xff;
  return frame;
}

export interface Vocabulary {
  /** Values that make sense, by the meaning of the field. */
  readonly usual: Readonly<Record<string, readonly unknown[]>>;
  readonly settings: readonly Setting[];
  /** Fields whose values make sense only together. */
  readonly samples: readonly Readonly<Record<string, unknown>>[];
}

export class ExtremeValues {
  readonly #draw: (bound: number) => number;
  readonly #vocabulary: Vocabulary;
  readonly #bytes: ExtremeBytes;
  readonly #learned = new Map<string, unknown[]>();
  /** In the present request one value in so many is extreme. */
  #extremeOneIn = 1;
  #elementsLeft = 0;
  /** The HMAC of the latest delegation token. */
  #hmac: Uint8Array | undefined;

  constructor(draw: (bound: number) => number, vocabulary: Vocabulary) {
    this.#draw = draw;
    this.#vocabulary = vocabulary;
    this.#bytes = new ExtremeBytes(draw, (plan) => this.#struct(plan));
  }

  message(plan: StructPlan): Struct {
    this.#extremeOneIn = this.#oneOf([3, 8, 8, 20]);
    this.#elementsLeft = MOST_ELEMENTS;
    return this.#struct(plan);
  }

  /** Remembers the latest ids and epochs in a response. */
  learn(value: unknown, field = ''): void {
    if (Array.isArray(value)) for (const element of value.slice(0, REMEMBERED)) this.learn(element, field);
    else if (field === 'hmac' && value instanceof Uint8Array && value.length > 0) this.#hmac = value.slice();
    else if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array))
      for (const [name, inner] of Object.entries(value)) this.learn(inner, name);
    else if (/(Id|Epoch|logDir)$/.test(field) && ![null, '', -1, UUIDS[0]].includes(value as never)) {
      const key = `${meaningOf(field)} ${typeof value}`;
      const others = (this.#learned.get(key) ?? []).filter((known) => known !== value);
      this.#learned.set(key, [value, ...others].slice(0, REMEMBERED));
    }
  }

  #oneOf<Value>(values: readonly Value[]): Value {
    return values[this.#draw(values.length)]!;
  }

  #isExtreme(): boolean {
    return this.#draw(this.#extremeOneIn) === 0;
  }

  #struct(plan: StructPlan): Struct {
    const present = plan.fields.filter(({ place }) => place !== 'absent');
    const struct: Struct = Object.fromEntries(present.map((field) => [field.name, this.#field(field)]));
    this.#applySample(struct);
    const isSetting = 'name' in struct && 'value' in struct;
    return isSetting && !this.#isExtreme()
      ? { ...struct, ...this.#oneOf(this.#vocabulary.settings) }
      : struct;
  }

  /** The sample with the most fields that the struct has; each of its values may stay a drawn one. */
  #applySample(struct: Struct): void {
    const fitting = this.#vocabulary.samples.filter((sample) =>
      Object.entries(sample).every(
        ([name, value]) =>
          name in struct && (value === null || struct[name] === null || typeof value === typeof struct[name]),
      ),
    );
    const most = Math.max(0, ...fitting.map((sample) => Object.keys(sample).length));
    if (most === 0) return;
    const sample = this.#oneOf(fitting.filter((each) => Object.keys(each).length === most));
    for (const [name, value] of Object.entries(sample)) if (!this.#isExtreme()) struct[name] = value;
  }

  #field({ name, type, nullable, place, fallback }: FieldPlan): unknown {
    if (nullable && this.#draw(name === 'records' ? 20 : 3) === 0) return null;
    if (place === 'tagged' && this.#draw(2) === 0) return fallback;
    return this.#value(name, type);
  }

  #value(name: string, type: TypePlan): unknown {
    if (type.kind === 'struct') return this.#struct(type.struct);
    if (type.kind === 'array') return this.#array(name, type.element);
    if (type.scalar === 'bool') return this.#draw(2) === 0;
    if (type.scalar === 'records') return this.#bytes.records();
    if (name === 'hmac' && this.#hmac !== undefined && !this.#isExtreme()) return this.#hmac;
    if (type.scalar === 'bytes') return this.#bytes.opaque(name);
    return this.#isExtreme() ? this.#extreme(type.scalar) : this.#usual(name, type.scalar);
  }

  /** A long array repeats one element, or has different ones. */
  #array(name: string, element: TypePlan): unknown[] {
    const isLong = this.#isExtreme() && this.#draw(3) === 0;
    const length = Math.min(this.#oneOf(isLong ? LONG_LENGTHS : LENGTHS), Math.max(1, this.#elementsLeft));
    this.#elementsLeft -= length;
    if (isLong && this.#draw(2) === 0) {
      this.#elementsLeft = 0;
      return new Array(length).fill(this.#value(name, element));
    }
    return Array.from({ length }, () => this.#value(name, element));
  }

  #usual(name: string, scalar: Scalar): unknown {
    const meaning = meaningOf(name);
    const kind = scalar === 'string' || scalar === 'uuid' ? 'string' : 'number';
    const known = [
      ...(this.#vocabulary.usual[meaning] ?? []),
      ...(this.#learned.get(`${meaning} ${kind}`) ?? []),
    ];
    const fitting = known.filter((value) => fits(value, scalar));
    if (fitting.length > 0) return this.#oneOf(fitting);
    if (scalar === 'string') return this.#oneOf(['', 'a', 'b']);
    if (scalar === 'uuid') return this.#oneOf(UUIDS);
    return this.#oneOf(scalar in BITS ? [-1, 0, 0, 1, 1, 2, 3] : [0, 1]);
  }

  #extreme(scalar: Scalar): unknown {
    if (scalar === 'string') return this.#oneOf(this.#draw(3) === 0 ? LONG_TEXTS : TEXTS);
    if (scalar === 'uuid') return this.#oneOf(UUIDS);
    if (scalar === 'float64')
      return this.#oneOf([Number.NaN, Number.POSITIVE_INFINITY, -1, Number.MAX_VALUE]);
    if (scalar === 'uint16' || scalar === 'uint32') return this.#oneOf([0, 65_535]);
    const limit = 1n << (BITS[scalar as keyof typeof BITS] - 1n);
    const edges = [
      limit - 1n,
      limit - 1n,
      limit - 2n,
      -limit,
      -2n,
      -1n,
      0n,
      2n ** 15n,
      2n ** 31n,
      2n ** 53n - 1n,
      2n ** 53n,
    ];
    return int64(this.#oneOf(edges.filter((edge) => edge < limit)));
  }
}

function fits(value: unknown, scalar: Scalar): boolean {
  if (typeof value === 'string')
    return scalar === 'string' || (scalar === 'uuid' && /^[0-9a-f]{32}$/.test(value));
  if (typeof value !== 'number' || !(scalar in BITS)) return false;
  return BigInt.asIntN(Number(BITS[scalar as keyof typeof BITS]), BigInt(value)) === BigInt(value);
}
