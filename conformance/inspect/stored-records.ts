/**
 * Decodes records that Kafka writes for itself: control records, the metadata log, committed offsets,
 * transactions, share groups and remote segments.
 *
 * Shape   `readStored` returns key and value as named trees, or `undefined` for a record of an ordinary
 *         topic.
 * Errors  none: data that cannot be decoded becomes a `flaw`.
 * Source  kafka@1eb7644:clients/…/common/record/ControlRecordType.java, EndTransactionMarker.java,
 *         ControlRecordUtils.java; kafka@1eb7644:group-coordinator/…, transaction-coordinator/…,
 *         metadata/…/MetadataRecordSerde.java.
 */
import { controlTypeOf } from '../wire/batch.ts';
import { fromBase64 } from '../wire/bytes.ts';
import { decodeMessage } from '../wire/codec.ts';
import { type Json, toJson } from '../wire/json.ts';
import type { ParsedBatch, ParsedRecord } from '../wire/parsed.ts';
import {
  decodeStored,
  decodeStoredAs,
  isOfUnknownType,
  type KeyFamily,
  type StoredFamily,
} from '../wire/stored.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';
import { metadataTopic, remoteMetadataTopic } from './names.ts';
import { segmentStates } from './remote-metadata.ts';

/** The decoded key or value. */
export interface NamedTree {
  readonly message: string;
  readonly version: number;
  readonly value: Tree;
}

export interface StoredRecord {
  /** The control type, or the message of the record. */
  readonly name: string;
  readonly key?: NamedTree;
  /** Absent for a tombstone. */
  readonly value?: NamedTree;
  /** The name of the state of a remote segment. */
  readonly state?: string;
  readonly flaw?: string;
  /** Coordinators ignore the record with a warning. */
  readonly isPassedOver?: true;
}

const families: Readonly<Record<string, StoredFamily>> = {
  [metadataTopic]: 'metadata',
  [remoteMetadataTopic]: 'remote-log',
  __consumer_offsets: 'group-key',
  __transaction_state: 'transaction-key',
  __share_group_state: 'share-key',
};

/** Decodes a record; `undefined` if it belongs to an ordinary topic. */
export function readStored(
  topic: string,
  batch: ParsedBatch,
  record: ParsedRecord,
): StoredRecord | undefined {
  const family = families[topic];
  if (!batch.control && family === undefined) return undefined;
  try {
    if (batch.control) return readControl(record);
    if (family === 'remote-log') return readRemoteMetadata(record);
    return family === 'metadata' ? readMetadata(family, record) : readKeyed(family as KeyFamily, record);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return { name: batch.control ? 'control record' : `${topic} record`, flaw: error.message };
  }
}

function readMetadata(family: StoredFamily, record: ParsedRecord): StoredRecord {
  if (record.value === null) return { name: 'metadata record', flaw: 'it has no value' };
  const { message, version, value, end } = decodeStored(family, record.value);
  return withRest({ name: message, value: { message, version, value } }, record.value.length - end);
}

function readRemoteMetadata(record: ParsedRecord): StoredRecord {
  const read = readMetadata('remote-log', record);
  const number = read.value?.value.remoteLogSegmentState;
  if (number === undefined) return read;
  const state = segmentStates[Number(number)];
  return state === undefined ? { ...read, flaw: `the state ${number} is unknown` } : { ...read, state };
}

function readKeyed(family: KeyFamily, record: ParsedRecord): StoredRecord {
  if (record.key === null) return { name: 'record', flaw: 'it has no key' };
  if (isOfUnknownType(family, record.key)) {
    const flaw = 'its key is of a type that only a later release knows; coordinators skip it';
    return { name: 'record', flaw, isPassedOver: true };
  }
  const key = decodeStored(family, record.key);
  const read: StoredRecord = {
    name: key.message.replace(/Key$/, ''),
    key: { message: key.message, version: key.version, value: key.value },
  };
  const keyRest = record.key.length - key.end;
  if (record.value === null) return withRest(read, keyRest);
  const { message, version, value, end } = decodeStoredAs(key.message.replace(/Key$/, 'Value'), record.value);
  return withRest({ ...read, value: { message, version, value } }, keyRest || record.value.length - end);
}

const withRest = (record: StoredRecord, rest: number): StoredRecord =>
  rest > 0 ? { ...record, flaw: `${rest} bytes follow its fields` } : record;

/** The values of control records; each begins with a version of its own. */
const controlValues: Readonly<Record<string, string>> = {
  LEADER_CHANGE: 'LeaderChangeMessage',
  SNAPSHOT_HEADER: 'SnapshotHeaderRecord',
  SNAPSHOT_FOOTER: 'SnapshotFooterRecord',
  KRAFT_VERSION: 'KRaftVersionRecord',
  KRAFT_VOTERS: 'VotersRecord',
};

/** The epoch of the coordinator that wrote the marker. */
export function coordinatorEpochOf(record: ParsedRecord): number | undefined {
  const { value } = record;
  if (value === null || value.length < 6) return undefined;
  return new DataView(value.buffer, value.byteOffset, value.byteLength).getInt32(2);
}

function readControl(record: ParsedRecord): StoredRecord {
  const { key, value } = record;
  if (key === null || key.length < 4)
    return { name: 'control record', flaw: 'its key is shorter than 4 bytes' };
  const view = new DataView(key.buffer, key.byteOffset, key.byteLength);
  const type = controlTypeOf(record);
  if (view.getInt16(0) < 0) return { name: 'control record', flaw: `its version is ${view.getInt16(0)}` };
  // A type of a later release is valid, because readers ignore unknown types.
  if (type === undefined) return { name: `control type ${view.getInt16(2)}` };
  if (value === null) return { name: type, flaw: 'it has no value' };
  if (type === 'ABORT' || type === 'COMMIT') {
    const coordinatorEpoch = coordinatorEpochOf(record);
    if (coordinatorEpoch === undefined)
      return { name: type, flaw: `its value has ${value.length} bytes, not 6` };
    const version = new DataView(value.buffer, value.byteOffset).getInt16(0);
    if (version < 0) return { name: type, flaw: `the version of its value is ${version}` };
    return { name: type, value: { message: 'EndTxnMarker', version, value: { coordinatorEpoch } } };
  }
  return readControlValue(type, value);
}

function readControlValue(type: string, value: Uint8Array): StoredRecord {
  const message = controlValues[type] as string;
  const version = value.length < 2 ? 0 : new DataView(value.buffer, value.byteOffset).getInt16(0);
  const known = message === 'LeaderChangeMessage' ? Math.min(Math.max(version, 0), 1) : 0;
  const decoded = decodeMessage(message, known, value);
  return withRest(
    { name: type, value: { message, version, value: decoded.value } },
    value.length - decoded.end,
  );
}

export function namedJson({ message, version, value }: NamedTree): Json {
  const json = message === 'EndTxnMarker' ? (value as { [key: string]: Json }) : toJson(message, value);
  const isConsumers = message === 'GroupMetadataValue' && value.protocolType === 'consumer';
  return { type: message, version, data: isConsumers ? withMembers(json as { [key: string]: Json }) : json };
}

/**
 * Decodes subscription and assignment of the members of a classic group, which have a format of their own.
 */
function withMembers(group: { [key: string]: Json }): Json {
  const members = group.members as readonly { [key: string]: Json }[];
  return {
    ...group,
    members: members.map((member) => ({
      ...member,
      subscription: embedded('ConsumerProtocolSubscription', member.subscription),
      assignment: embedded('ConsumerProtocolAssignment', member.assignment),
    })),
  };
}

/** Decodes a message that starts with its version; returns the bytes if that fails. */
function embedded(message: string, base64: Json | undefined): Json {
  const bytes = typeof base64 === 'string' ? fromBase64(base64) : undefined;
  if (bytes === undefined || bytes.length < 2) return base64 ?? null;
  const version = new DataView(bytes.buffer, bytes.byteOffset).getInt16(0);
  try {
    return toJson(message, decodeMessage(message, Math.min(version, 3), bytes, { start: 2 }).value);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return base64 ?? null;
  }
}
