/**
 * The values of the records in `__remote_log_metadata`: frame version 1, type, version 0, then the message.
 *
 * Shape   an event to bytes, and back.
 * Units   the record has the last offset of a segment, the event the offset after it.
 * Errors  anybody who may write to the topic can put anything there: a value that describes no possible
 *         segment is `undefined`.
 * Source  kafka@3.9:storage/src/main/java/org/apache/kafka/server/log/remote/metadata/storage/serialization/RemoteLogMetadataSerde.java
 */
import { checkTopicName } from '../../cluster/metadata/topic-name.ts';
import { leaderEpoch, offset } from '../../core/base/ids.ts';
import { codec, MalformedMessage, type Messages } from '../../core/protocol/codec.ts';
import { type Int64, safeInt64 } from '../../core/protocol/int64.ts';
import type { EpochEntry } from '../../storage/log/leader-epoch-cache.ts';
import {
  type RemoteSegmentId,
  SEGMENT_STATES,
  type SegmentEvent,
} from '../../storage/tiered/remote-segment.ts';

type SegmentRecord = Messages['RemoteLogSegmentMetadataRecord'];
type UpdateRecord = Messages['RemoteLogSegmentMetadataUpdateRecord'];

const FRAME_VERSION = 1;
const SEGMENT_TYPE = 0;
const UPDATE_TYPE = 1;
const VERSION = 0;
const FRAME_BYTES = 3;

/**
 * Encodes an event as a record value: the whole segment for `copy-started`, and otherwise an update.
 * @requirement TIR-048
 */
export function encodeEvent(event: SegmentEvent, brokerId: number, eventTimestampMs: number): Uint8Array {
  const common = {
    remoteLogSegmentId: {
      topicIdPartition: { name: event.topic, id: event.topicId, partition: event.partition },
      id: event.id,
    },
    brokerId,
    eventTimestampMs,
    customMetadata: event.customMetadata ?? null,
    remoteLogSegmentState: SEGMENT_STATES.indexOf(event.state),
  };
  if (event.state !== 'copy-started')
    return framed(UPDATE_TYPE, codec('RemoteLogSegmentMetadataUpdateRecord', VERSION).encode(common));

  const message = codec('RemoteLogSegmentMetadataRecord', VERSION).encode({
    ...common,
    startOffset: event.startOffset,
    endOffset: event.endOffset - 1,
    maxTimestampMs: event.maxTimestampMs,
    segmentLeaderEpochs: event.leaderEpochs.map(({ epoch, startOffset }) => ({
      leaderEpoch: epoch,
      offset: startOffset,
    })),
    segmentSizeInBytes: event.sizeBytes,
    txnIndexEmpty: !event.hasTransactionIndex,
  });
  return framed(SEGMENT_TYPE, message);
}

/** Puts the frame version, the type and the version before the message. */
const framed = (type: number, message: Uint8Array): Uint8Array =>
  Uint8Array.from([FRAME_VERSION, type, VERSION, ...message]);

/**
 * Decodes a new segment or an update, and returns `undefined` for any other value. Apache Kafka defines two
 * more types, and writes neither.
 */
export function decodeEvent(value: Uint8Array): SegmentEvent | undefined {
  const [frameVersion, type, version] = value;
  if (frameVersion !== FRAME_VERSION || version !== VERSION) return undefined;
  try {
    if (type === SEGMENT_TYPE)
      return newSegmentIn(codec('RemoteLogSegmentMetadataRecord', VERSION).decode(value, FRAME_BYTES).value);
    if (type !== UPDATE_TYPE) return undefined;
    return updateIn(codec('RemoteLogSegmentMetadataUpdateRecord', VERSION).decode(value, FRAME_BYTES).value);
  } catch (error) {
    if (error instanceof MalformedMessage) return undefined;
    throw error;
  }
}

/** The change of state that the record describes, or `undefined` if it is invalid. */
function updateIn(record: UpdateRecord): SegmentEvent | undefined {
  const id = idIn(record);
  const state = SEGMENT_STATES[record.remoteLogSegmentState];
  if (id === undefined || state === undefined || state === 'copy-started') return undefined;
  return { ...id, state, customMetadata: customMetadataIn(record) };
}

/** The `copy-started` event that the record describes, or `undefined` if it is invalid. */
function newSegmentIn(record: SegmentRecord): SegmentEvent | undefined {
  const id = idIn(record);
  const { startOffset: first, endOffset: last, segmentSizeInBytes: sizeBytes } = record;
  if (id === undefined || record.remoteLogSegmentState !== 0 || sizeBytes < 0) return undefined;
  if (!isOffset(first) || !isOffset(last) || last < first) return undefined;
  const leaderEpochs = epochsIn(record);
  if (leaderEpochs === undefined) return undefined;

  return {
    ...id,
    state: 'copy-started',
    brokerId: record.brokerId,
    startOffset: offset(first),
    endOffset: offset(last + 1),
    maxTimestampMs: safeInt64(record.maxTimestampMs) ?? nearestSafe(record.maxTimestampMs),
    sizeBytes,
    leaderEpochs,
    hasTransactionIndex: !record.txnIndexEmpty,
    customMetadata: customMetadataIn(record),
  };
}

/**
 * The segment id of a record, or `undefined` if its topic name or partition is illegal. The name of the topic
 * becomes part of a path.
 */
function idIn({ remoteLogSegmentId }: UpdateRecord): RemoteSegmentId | undefined {
  const { name: topic, id: topicId, partition } = remoteLogSegmentId.topicIdPartition;
  const isLegal = checkTopicName(topic) === undefined && partition >= 0;
  return isLegal ? { topic, topicId, partition, id: remoteLogSegmentId.id } : undefined;
}

/**
 * The sorted leader epochs of a segment, or `undefined` if it has none or they contradict each other. An
 * epoch without records begins where the next one does.
 */
function epochsIn({ segmentLeaderEpochs, endOffset }: SegmentRecord): EpochEntry[] | undefined {
  const entries: EpochEntry[] = [];
  for (const entry of segmentLeaderEpochs.toSorted((one, other) => one.leaderEpoch - other.leaderEpoch)) {
    const before = entries.at(-1) ?? { epoch: -1, startOffset: 0 };
    const { leaderEpoch: epoch, offset: start } = entry;
    if (epoch <= before.epoch || !isOffset(start) || start < before.startOffset) return undefined;
    if (start <= endOffset) entries.push({ epoch: leaderEpoch(epoch), startOffset: offset(start) });
  }
  return entries.length > 0 ? entries : undefined;
}

/** Copies the custom metadata of a record, because the bytes of a response are valid for one turn. */
const customMetadataIn = ({ customMetadata }: UpdateRecord): Uint8Array | undefined =>
  customMetadata === null ? undefined : new Uint8Array(customMetadata);

const isOffset = (value: Int64): value is number =>
  typeof value === 'number' && value >= 0 && value < Number.MAX_SAFE_INTEGER;

/** The lowest or the highest safe integer, for a value beyond them. */
const nearestSafe = (value: Int64): number => (value < 0 ? Number.MIN_SAFE_INTEGER : Number.MAX_SAFE_INTEGER);
