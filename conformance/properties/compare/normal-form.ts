/**
 * Removes from a message what two correct brokers choose freely: ids, addresses, times, messages and the
 * order of lists.
 *
 * A list of entries becomes a map, by the fields that name an entry. Keep each rule narrow, because it can
 * hide a bug.
 */
import { whyFree } from '../../../spec/free-fields.ts';
import { errorName } from '../../../spec/protocol/errors.ts';
import { digest } from '../../driver/chance.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { recordAgeMs } from '../../properties/requests/sender.ts';
import { controlTypeOf, type ParsedBatch, type ParsedRecord, parseBatches } from '../../wire/batch.ts';
import { defaultOf, type Field, messageOf } from '../../wire/schema.ts';
import { sameValue, type Tree, type Value } from '../../wire/tree.ts';

export type Normal = string | Entries | Struct;
type Entries = ReadonlyMap<string, Normal>;
export interface Struct {
  readonly [field: string]: Normal;
}

/**
 * What is particular to one subject in one sequence of requests: the prefix of names, its broker ids, a label
 * for each id that it has chosen, its addresses, and the time from which record timestamps count.
 */
export interface Naming {
  readonly prefix: string;
  readonly brokers: readonly number[];
  readonly labels: ReadonlyMap<unknown, string>;
  readonly addresses: ReadonlySet<unknown>;
  readonly baseTimeMs: number;
}

type Rule = (value: Value, naming: Naming) => string;

const whetherSet: Rule = (value) =>
  value === '' || Number(value) < 0 ? JSON.stringify(String(value)) : 'set';
const labelled: Rule = (value, naming) =>
  naming.labels.get(value) ?? (value === zeroTopicId ? 'the zero id' : plain(value, naming));

/**
 * Shows a record's timestamp as its distance from the base time, and a time of the broker's clock in whole
 * hours from now.
 */
const time: Rule = (value, { baseTimeMs }) => {
  const afterMs = Number(value) - baseTimeMs;
  if (Number(value) <= 0) return String(value);
  if (Math.abs(afterMs) < 1_000) return `T+${afterMs}`;
  const hours = Math.round((afterMs - recordAgeMs) / 3_600_000);
  return hours === 0 ? 'now' : `${hours} h from now`;
};

const resourceTypes: Readonly<Record<number, string>> = { 2: 'topic', 4: 'broker', 32: 'group' };

/**
 * The rule for each field, by its path. The first row that fits counts; without a rule the field is left out.
 */
const rules: readonly (readonly [path: RegExp, rule?: Rule])[] = [
  // What a subject offers, and how it is deployed.
  [/^ApiVersions\.(apiKeys|supportedFeatures|finalizedFeatures)$|\.observers$/],
  [/^DescribeQuorum.*\.(replicaDirectoryId|lastFetchTimestamp|lastCaughtUpTimestamp)$/],
  [/^DescribeQuorum.*\.(leaderId|leaderEpoch|highWatermark|replicaId|logEndOffset|nodeId)$/, whetherSet],
  [/listeners\.(host|port)$|\.(logDir|coordinatorEpoch|documentation)$/, whetherSet],
  [
    /(Coordinator|coordinators|brokers|nodeEndpoints)\.(host|port|rack)$|\.clusterId$/,
    (value, naming) => (naming.addresses.has(value) ? 'as in Metadata' : plain(value, naming)),
  ],
  [/\.hmac$/, (value) => `${(value as Uint8Array).length} bytes`],
  [
    /\.(sessionId|partitionSize)$/,
    (value, naming) => (Number(value) === 0 ? '0' : whetherSet(value, naming)),
  ],
  [
    /\.(nodeId|brokerIds?|leaderId|controllerId|replicaNodes|isrNodes|replicas)$/,
    (value, { brokers }) => (brokers.includes(Number(value)) ? 'a broker' : String(value)),
  ],
  [/Configs\.\w+\.resourceType$/, (value) => resourceTypes[Number(value)] ?? String(value)],
  [
    /\.resourceName$/,
    (value, naming) =>
      naming.brokers.map(String).includes(String(value)) ? 'a broker' : plain(value, naming),
  ],
  [/(\.topicId|[pP]roducerId(Filters)?|\.memberId|\.leader|\.path|\.tokenId|[pP]rincipalName)$/, labelled],
  [/([tT]imestamp(Ms)?|logAppendTimeMs|StartTimeMs)$/, time],
  [/[eE]rrorCode$/, (value) => errorName(Number(value)) ?? String(value)],
];

function plain(value: Value, { prefix }: Naming): string {
  const isBytes = value instanceof Uint8Array;
  const text = (isBytes ? Buffer.from(value).toString('latin1') : String(value)).replaceAll(prefix, '');
  return /^[ -~]{0,60}$/.test(text) ? text || '""' : `${text.length} bytes #${digest(text).slice(0, 6)}`;
}

const ruleByPath = new Map<string, Rule | undefined>();

function ruleAt(path: string): Rule | undefined {
  if (!ruleByPath.has(path)) {
    const [, rule] = rules.find(([pattern]) => pattern.test(path)) ?? [path, plain];
    ruleByPath.set(path, whyFree(path) ? undefined : rule);
  }
  return ruleByPath.get(path);
}

/** Converts a part of a message into its normal form. The path of a whole message is its API. */
export function normalForm(value: Value, path: string, naming: Naming): Normal {
  if (value === null && !path.endsWith('.rack')) return 'null';
  if (value instanceof Uint8Array && path.endsWith('.records')) return recordsIn(value, naming);
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array)
    return ruleAt(path)!(value, naming);
  if (Array.isArray(value)) {
    if (value.every((item) => typeof item === 'object')) return entriesOf(value, path, naming);
    return `[${value
      .map((item) => normalForm(item, path, naming))
      .sort()
      .join(', ')}]`;
  }
  // The partition of a group depends on the number of partitions.
  const struct = (value as Tree).topic === '__consumer_offsets' ? { topic: '__consumer_offsets' } : value;
  const fields = Object.entries(struct).filter(([name]) => ruleAt(`${path}.${name}`));
  return Object.fromEntries(
    fields.map(([name, inner]) => [name, normalForm(inner, `${path}.${name}`, naming)]),
  );
}

/**
 * The fields that identify an entry of a list. The first row of which the entry has a field is used. Other
 * entries are told apart by their order.
 */
const namingFields: readonly (readonly string[])[] = [
  ['resourceType', 'resourceName', 'patternType', 'principal', 'operation', 'permissionType'],
  ['entityType'],
  ['name', 'topic', 'topicName', 'groupId', 'transactionalId', 'user', 'key', 'feature', 'entity', 'source'],
  ['topicId', 'memberId', 'producerId', 'firstOffset', 'mechanism', 'batchIndex', 'tokenId'],
  ['partitionIndex', 'partition', 'partitionId', 'index', 'principalName'],
];

function keyOf(entry: Struct): string {
  const has = (field: string): boolean => (entry[field] ?? 'null') !== 'null';
  const fields = namingFields.find((row) => row.some(has)) ?? [];
  return [...fields, ...(has('principal') ? ['host'] : [])]
    .filter(has)
    .map((field) => textOf(entry[field]!))
    .join(' ');
}

/** These lists may have entries of other applications and sequences. */
const listings =
  /^(Metadata\.topics|List(Groups|Transactions|ConfigResources|PartitionReassignments)\.\w+|DescribeLogDirs\.results\.topics|Describe(ClientQuotas|UserScramCredentials|DelegationToken)\.\w+)$/;
/** The lists whose lengths depend on the deployment. */
const deployed = /\.(brokers|currentVoters|nodes|listeners)$|^DescribeLogDirs\.results$/;

const mentions = (value: Value, prefix: string): boolean =>
  typeof value === 'string'
    ? value.includes(prefix)
    : typeof value === 'object' && Object.values(value ?? {}).some((inner) => mentions(inner, prefix));

function entriesOf(items: readonly Tree[], path: string, naming: Naming): Entries {
  const entries = new Map<string, Struct>();
  for (const item of items) {
    if (listings.test(path) && !item.errorCode && !mentions(item, naming.prefix)) continue;
    const entry = normalForm(item, path, naming) as Struct;
    let key = keyOf(entry);
    const earlier = entries.get(key);
    // A response may name a topic again for further partitions.
    const isContinued =
      earlier &&
      (deployed.test(path) ||
        (!('errorCode' in entry) && Object.values(entry).some((inner) => inner instanceof Map)));
    while (!isContinued && entries.has(key)) key += ' again';
    entries.set(key, isContinued ? merged(earlier, entry) : entry);
  }
  return entries;
}

function merged(earlier: Struct, later: Struct): Struct {
  const both = (a: Normal | undefined, b: Normal): Normal =>
    a instanceof Map && b instanceof Map ? new Map([...a, ...b]) : b;
  return Object.fromEntries(
    Object.entries(later).map(([field, value]) => [field, both(earlier[field], value)]),
  );
}

/** The only list whose order counts. */
class Records extends Map<string, Normal> {}

/** Lists the records by offset, so that it does not matter how a broker divides records into batches. */
const recordsIn = (bytes: Uint8Array, naming: Naming): Entries =>
  new Records(
    parseBatches(bytes, { tolerant: true }).flatMap((batch) =>
      batch.records.map((record) => [`offset ${record.offset}`, recordText(batch, record, naming)]),
    ),
  );

function recordText(batch: ParsedBatch, record: ParsedRecord, naming: Naming): string {
  const pair = ({ key, value }: { key: Value; value: Value }): string =>
    `${plain(key, naming)}=${plain(value, naming)}`;
  const isAppendTime = batch.timestampType === 'LogAppendTime';
  return [
    batch.control ? `${controlTypeOf(record)} marker` : [record, ...record.headers].map(pair).join(' '),
    `${isAppendTime ? 'appended' : 'at'} ${time(isAppendTime ? batch.maxTimestamp : record.timestamp, naming)}`,
    batch.producerId >= 0n &&
      `by ${labelled(batch.producerId, naming)} epoch ${batch.producerEpoch} sequence ${batch.baseSequence}`,
    batch.transactional && 'transactional',
    batch.partitionLeaderEpoch >= 0 && `leader epoch ${batch.partitionLeaderEpoch}`,
    batch.codec !== 'none' && batch.codec,
    batch.magic < 2 && `magic ${batch.magic}`,
    !batch.crcValid && 'wrong CRC',
  ]
    .filter(Boolean)
    .join(' ');
}

/** Formats a normal form, so that equal forms have equal texts. */
export function textOf(form: Normal): string {
  if (typeof form === 'string') return form;
  if (form instanceof Map) {
    const texts = [...form.values()].map(textOf);
    return `[${(form instanceof Records ? texts : texts.sort()).join(', ')}]`;
  }
  return `{${Object.entries(form)
    .map(([field, inner]) => `${field}: ${textOf(inner)}`)
    .join(', ')}}`;
}

/**
 * Formats a request in one line. Its lists stay as they are, and fields with their default value are left
 * out.
 */
export function requestText({ api, version, body }: Sent, naming: Naming): string {
  const structText = (fields: readonly Field[], struct: Tree, path: string): string => {
    const given = fields.filter(
      (field) =>
        field.key in struct &&
        (field.isArray ||
          /^(index|partition)/.test(field.key) ||
          !sameValue(struct[field.key]!, defaultOf(field, version))),
    );
    return `{${given.map((field) => `${field.key}: ${valueText(field, struct[field.key]!, `${path}.${field.key}`)}`).join(', ')}}`;
  };
  const valueText = (field: Field, value: Value, path: string): string => {
    if (Array.isArray(value)) return `[${value.map((item) => valueText(field, item, path)).join(', ')}]`;
    return field.fields && value
      ? structText(field.fields, value as Tree, path)
      : textOf(normalForm(value, path, naming));
  };
  return `${api} v${version} ${structText(messageOf(`${api}Request`).fields, body, api)}`;
}
