/**
 * Consumer groups as records of `__consumer_offsets`.
 *
 * Shape   a record says one thing about a group, such as the target of one member; `null` deletes it. All
 *         that a coordinator knows of a group comes from its records.
 * Errors  `MalformedMessage` for bytes that are no such record.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers
 */
import { type Messages, messageCodec } from '../../core/protocol/codec.ts';
import type { CoordinatorRecord } from '../log/partition-writer.ts';
import { BODY_AT, storable, versioned, versionOf } from '../log/record-keys.ts';

/** The version of a key tells what its record is about. */
const KEY_VERSIONS = {
  ConsumerGroupMetadata: 3,
  ConsumerGroupPartitionMetadata: 4,
  ConsumerGroupMemberMetadata: 5,
  ConsumerGroupTargetAssignmentMetadata: 6,
  ConsumerGroupTargetAssignmentMember: 7,
  ConsumerGroupCurrentMemberAssignment: 8,
  ConsumerGroupRegularExpression: 16,
} as const;

type Kind = keyof typeof KEY_VERSIONS;
type Said<K extends Kind, About = unknown> = About & {
  readonly kind: K;
  readonly value: Messages[`${K}Value`] | null;
};
interface OfMember {
  readonly memberId: string;
}

export type GroupRecord =
  | Said<'ConsumerGroupMetadata'>
  /** Written until 4.0: the topics of the group. */
  | Said<'ConsumerGroupPartitionMetadata'>
  | Said<'ConsumerGroupMemberMetadata', OfMember>
  | Said<'ConsumerGroupTargetAssignmentMetadata'>
  | Said<'ConsumerGroupTargetAssignmentMember', OfMember>
  | Said<'ConsumerGroupCurrentMemberAssignment', OfMember>
  | Said<'ConsumerGroupRegularExpression', { readonly regularExpression: string }>;

const kinds = new Map(
  Object.entries(KEY_VERSIONS).map(([kind, version]) => [version as number, kind as Kind]),
);

/** @requirement CGP-019 */
export function encodeRecord(groupId: string, record: GroupRecord): CoordinatorRecord {
  const { kind, value, ...about } = record;
  const key = versioned(KEY_VERSIONS[kind], messageCodec(`${kind}Key`, 0)!.encode({ groupId, ...about }));
  return { key, value: value && versioned(0, messageCodec(`${kind}Value`, 0)!.encode({ ...value })) };
}

export interface StoredRecord {
  readonly groupId: string;
  readonly record: GroupRecord;
}

/** `undefined` for a record that is not about a consumer group, or is written in a version of the future. */
export function decodeRecord(key: Uint8Array, bytes: Uint8Array | null): StoredRecord | undefined {
  const version = versionOf(key);
  const kind = version === undefined ? undefined : kinds.get(version);
  if (kind === undefined || (bytes !== null && versionOf(bytes) !== 0)) return undefined;
  const named = messageCodec(`${kind}Key`, 0)!.decode(key, BODY_AT).value;
  for (const text of Object.values(named as object)) if (typeof text === 'string') storable(text);
  const { groupId, ...about } = named as { readonly groupId: string };
  const value = bytes && messageCodec(`${kind}Value`, 0)!.decode(bytes, BODY_AT).value;
  return { groupId, record: { kind, value, ...about } as GroupRecord };
}
