/**
 * To test a client library in any language, ktck talks to an adapter: a small program that calls that
 * library. These are its operations, each with the JSON Schemas of its arguments and its answer (`ok`). They
 * are exchanged as lines of JSON on standard input and output.
 *
 * Shape   no operation waits for a broker: it starts the work, and `events` returns what has come of it. An
 *         optional argument is sent only to an adapter that has named its feature in `hello`.
 * Units   times are milliseconds; offsets are JSON numbers.
 * Errors  `AdapterError` for a broken adapter. It never counts against the library.
 */
import { libraryProtocol } from '../library/operations.ts';
import {
  anyOf,
  flag,
  list,
  object,
  objectWith,
  oneOf,
  orNull,
  type Shape,
  text,
  type ValueOf,
  whole,
} from '../library/shapes.ts';

const offset = whole(-1, Number.MAX_SAFE_INTEGER);
const nothing = object({});
const common = { bootstrap: text, retryBackoffMs: whole(0), metadataMaxAgeMs: whole(1) };

export const settingValue = anyOf(text, whole(), flag);

/** The settings of a client, by the names that the adapter has chosen. */
export type LibrarySettings = Readonly<Record<string, ValueOf<typeof settingValue>>>;
/** For each setting, the values among which ktck chooses at random. */
export type OfferedSettings = Readonly<Record<string, readonly ValueOf<typeof settingValue>[]>>;

const settings: Shape<LibrarySettings> = {
  schema: { type: 'object', additionalProperties: settingValue.schema },
};
const offered: Shape<OfferedSettings> = {
  schema: { type: 'object', additionalProperties: { ...list(settingValue).schema, minItems: 1 } },
};
const offers = objectWith({}, { consumer: offered, producer: offered });

const timestamp = offset;
const details = {
  key: orNull(text),
  headers: list(object({ key: text, value: orNull(text) })),
  timestamp,
};
const newRecord = objectWith({ value: orNull(text) }, { partition: whole(0), ...details });

export type NewRecord = ValueOf<typeof newRecord>;

/** What an adapter can do beyond the first version of the operations. */
export const clientFeatures = [
  'keys',
  'headers',
  'timestamps',
  'timestamp-types',
  'tombstones',
  'compression',
  'reset-latest',
  'start-latest',
  'consumer-timeouts',
  'partitioner',
] as const;

export type ClientFeature = (typeof clientFeatures)[number];

export const clientHello = objectWith(
  { protocol: oneOf(libraryProtocol), name: text, version: text, operations: list(text) },
  { features: list(text), settings: offers },
);

const clientEvent = anyOf(
  objectWith(
    { event: oneOf('record'), partition: whole(0), offset, value: orNull(text) },
    { ...details, timestampType: oneOf('CreateTime', 'LogAppendTime', 'NoTimestampType') },
  ),
  objectWith({ event: oneOf('sent'), value: orNull(text), offset }, { timestamp }),
  object({ event: oneOf('failed'), value: orNull(text), message: text }),
  object({ event: oneOf('done') }),
  objectWith({ event: oneOf('error', 'ended', 'refused'), message: text }, { dataLoss: flag }),
);

export type ClientEvent = ValueOf<typeof clientEvent>;

export const clientOperations = {
  'consumer.open': {
    args: objectWith(
      {
        ...common,
        topic: text,
        group: text,
        isolation: oneOf('read_committed', 'read_uncommitted'),
        reset: oneOf('earliest', 'latest', 'none'),
      },
      { sessionTimeoutMs: whole(1), requestTimeoutMs: whole(1), settings },
    ),
    ok: nothing,
  },
  'consumer.seek': { args: object({ offsets: list(object({ partition: whole(0), offset })) }), ok: nothing },
  'consumer.pause': { args: nothing, ok: nothing },
  'consumer.resume': { args: nothing, ok: nothing },
  'consumer.commit': { args: nothing, ok: nothing },
  'consumer.subscribe': { args: object({ topics: list(text) }), ok: nothing },
  'producer.open': {
    args: objectWith(
      {
        ...common,
        idempotent: flag,
        transactionalId: orNull(text),
        requestTimeoutMs: whole(1),
        deliveryTimeoutMs: whole(1),
      },
      { compression: oneOf('gzip', 'snappy', 'lz4', 'zstd'), settings },
    ),
    ok: nothing,
  },
  'producer.send': {
    args: object({ topic: text, records: list(newRecord) }),
    ok: nothing,
  },
  'producer.transaction': { args: object({ action: oneOf('begin', 'commit', 'abort') }), ok: nothing },
  events: { args: nothing, ok: object({ events: list(clientEvent) }) },
} as const;

export type ClientOperation = keyof typeof clientOperations;
export type ClientArgs<Name extends ClientOperation> = ValueOf<(typeof clientOperations)[Name]['args']>;

/** One process of the adapter. It has one client, for one case. */
export interface AdapterProcess {
  call(operation: string, args: object): Promise<unknown>;
  /** What it has written to standard error. */
  takeOutput(): string;
  kill(): Promise<void>;
}

/** A client library under test. */
export interface ClientSubject {
  readonly name: string;
  readonly version: string;
  readonly address: string;
  /** What a message about the adapter calls it. */
  readonly source: string;
  readonly operations: ReadonlySet<string>;
  readonly features: ReadonlySet<string>;
  readonly settings: ValueOf<typeof offers>;
  /** A new process, which starts with its first operation. */
  newProcess(): AdapterProcess;
}
