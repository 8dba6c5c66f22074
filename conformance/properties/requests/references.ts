/**
 * A generated request is saved as a template, which must fit any broker. So it has *references* for the
 * values that depend on the subject or on other fields: `$member` is the member of the group that the request
 * names. A name such as `@topic-plain` is a prepared topic, group or transaction.
 *
 * A reference may have a distance, as in `$epoch-1`.
 */
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { type BatchSpec, buildBatch } from '../../wire/batch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { encodeMessage } from '../../wire/codec.ts';
import { buildLegacyMessage } from '../../wire/legacy.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import type { KnownIds } from './known-ids.ts';
import type { Template } from './templates.ts';
import { settings } from './values.ts';

/** What a sequence knows of its subject. */
export interface Context {
  readonly known: KnownIds;
  readonly firstBroker: number;
  readonly replicas: number;
  /** The timestamps of records count from here. */
  readonly baseTimeMs: number;
}

export interface Scope extends Context {
  readonly version: number;
  /** The fields of the entry, and of the entries around it. */
  readonly fields: Template;
  /** Notes that the request depends on this name, and returns it. */
  use(name: string): string;
}

const unknownProducer = 987_654_321_987n;

/** The topic of the entry that is being resolved. */
function topicOf({ fields, use }: Scope): string {
  const name = fields.name ?? fields.topic;
  return use(typeof name === 'string' ? name : '@topic-plain');
}

/** Returns the current or an earlier id of the entry's topic, or else a made-up one. */
function topicId(scope: Scope, age: number): string {
  const name = topicOf(scope);
  const unknown = `unknown${name.replace(/@topic|!/g, '')}`.padEnd(22, 'A');
  return scope.known.topicIds.get(name)?.[age] ?? unknown;
}

/** The known member of the request's group. */
const memberOf = ({ known, fields }: Scope) => known.members.get(String(fields.groupId));

/** The producer id and epoch of the request's transactional id, or of an unknown producer. */
function producerOf({ known, fields, use }: Scope): { readonly id: bigint; readonly epoch: number } {
  const { transactionalId = fields.v3AndBelowTransactionalId ?? '@txn-open' } = fields;
  return (
    known.producers.get(use(String(transactionalId ?? '@producer'))) ?? { id: unknownProducer, epoch: 0 }
  );
}

export function resourceKindOf(name: unknown): keyof typeof settings {
  if (name === '$broker' || name === '$allBrokers') return 'broker';
  return String(name).startsWith('@group') ? 'group' : 'topic';
}

/** Chooses a setting of the entry's resource by a drawn number, with its values. */
function settingAt({ fields }: Scope, index: number): [name: string, values: readonly string[]] {
  const all = Object.entries(settings[resourceKindOf(fields.resourceName)]);
  return all[index % all.length]!;
}

/** Encodes a subscription or assignment of the consumer protocol in version 0. */
const ofConsumer = (message: string, body: Tree): Uint8Array =>
  joinBytes([new Uint8Array(2), encodeMessage(message, 0, body)]);

const references: Readonly<Record<string, (scope: Scope, distance: number) => Value>> = {
  $noId: () => zeroTopicId,
  $topicId: (scope) => topicId(scope, 0),
  $formerTopicId: (scope) => topicId(scope, 1),
  $replicas: ({ replicas }) => replicas,
  $leader: (scope) =>
    scope.known.leaders.get(topicOf(scope))?.get(scope.fields.partitionIndex) ?? scope.firstBroker,
  // With several replicas a later read could miss the records.
  $leaderAcks: ({ replicas }) => (replicas === 1 ? 1 : -1),
  $logDir: ({ known }) => known.logDir,
  $time: ({ baseTimeMs }, distance) => baseTimeMs + distance,
  $session: ({ known, use }) => use('@session') && known.session.id,
  $sessionEpoch: ({ known }) => known.session.epoch,
  $member: (scope) => memberOf(scope)?.id ?? '',
  $generation: (scope, distance) => (memberOf(scope)?.generation ?? -1) + distance,
  $instance: (scope) => memberOf(scope)?.instance ?? null,
  $subscription: ({ known }) =>
    ofConsumer('ConsumerProtocolSubscription', { topics: [`${known.prefix}topic-plain`] }),
  $assignment: ({ known }) =>
    ofConsumer('ConsumerProtocolAssignment', {
      assignedPartitions: [{ topic: `${known.prefix}topic-plain`, partitions: [0, 1] }],
    }),
  $hmac: ({ known, use }, index) => use('@token') && (known.hmacs[index] ?? 'unknown'),
  $longText: () => 'x'.repeat(4_097),
  $producer: (scope) => producerOf(scope).id,
  $unknownProducer: () => unknownProducer,
  $epoch: (scope, distance) => (scope.fields.producerId === -1 ? -1 : producerOf(scope).epoch) + distance,
  $broker: ({ firstBroker, use }) => use('@brokers') && String(firstBroker),
  $allBrokers: ({ use }) => use('@brokers') && '',
  $resourceType: ({ fields }) => ({ topic: 2, broker: 4, group: 32 })[resourceKindOf(fields.resourceName)],
  $setting: (scope, index) => settingAt(scope, index)[0],
  $value: (scope, index) => settingAt(scope, split(String(scope.fields.name))[1])[1][index]!,
};

/** Splits a reference such as `$hmac+1` into its name and its distance. */
function split(reference: string): [name: string, distance: number] {
  const [name = '', distance = 0] = reference.split(/(?=[+-]\d+$)/);
  return [name, Number(distance)];
}

/** Returns the value for which a reference stands. */
export function referencedBy(reference: string, scope: Scope): Value {
  const [name, distance] = split(reference);
  if (!Object.hasOwn(references, name)) throw new Error(`${name} is no reference`);
  return references[name]!(scope, distance);
}

interface BatchKind extends BatchSpec {
  /** The timestamps of the records, counted from `baseTimeMs`. */
  readonly times?: readonly number[];
  readonly record?: NonNullable<BatchSpec['records']>[number];
  /** The distances from the current epoch and the next sequence number of the producer. */
  readonly producer?: readonly [epoch: number, sequence: number];
}

const batchKinds: Readonly<Record<string, BatchKind>> = {
  two: {},
  unordered: { times: [5, 8, 3] },
  gzip: { codec: 'gzip', times: [6, 9, 4] },
  lz4: { codec: 'lz4' },
  snappy: { codec: 'snappy' },
  zstd: { codec: 'zstd' },
  tombstone: { record: { value: null, headers: [{ key: 'h', value: null }] } },
  large: { record: { value: 'v'.repeat(400) } },
  'no-key': { record: { key: null } },
  'no-timestamp': { record: { timestamp: -1n } },
  'wrong-crc': { crc: 1 },
  idempotent: { producer: [0, 0] },
  repeated: { producer: [0, -2] },
  'sequence-gap': { producer: [0, 5] },
  'newer-epoch': { producer: [1, 0] },
  'older-epoch': { producer: [-1, 0] },
};

/**
 * Builds the batch of this kind for the field `records`. It is transactional if the request has a
 * transactional id.
 */
export function batchOf(kind: string, scope: Scope): Uint8Array {
  if (!Object.hasOwn(batchKinds, kind)) throw new Error(`${kind} is no kind of batch`);
  const { times = [1, 2], record, producer, ...spec } = batchKinds[kind]!;
  const records = times.map((time) => ({
    key: `k${time}`,
    value: kind,
    timestamp: BigInt(scope.baseTimeMs + time),
    ...record,
  }));
  if (scope.version < 3)
    return joinBytes(
      records.map((each) => buildLegacyMessage({ ...each, magic: scope.version < 2 ? 0 : 1 })),
    );
  const transactional = scope.fields.transactionalId !== null;
  if (!transactional && !producer) return buildBatch({ ...spec, records });
  const [epochDistance, sequenceDistance] = producer ?? [0, 0];
  const { id: producerId, epoch } = producerOf(scope);
  const producerEpoch = Math.max(0, epoch + epochDistance);
  const next =
    scope.known.nextSequences.get([producerId, producerEpoch, topicOf(scope), scope.fields.index].join()) ??
    0;
  return buildBatch({
    ...spec,
    records,
    transactional,
    producerId,
    producerEpoch,
    baseSequence: Math.max(0, next + sequenceDistance),
  });
}
