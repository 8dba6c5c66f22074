/**
 * The control records of the metadata log: leader changes, and the set of voters.
 *
 * Shape   a closed union with `type` as its tag; `readControlRecords` and `controlDraft` translate.
 * Units   epochs and node ids are whole numbers; directory ids are uuids of 32 hex digits.
 * Errors  a record that cannot be read is a `MetadataError`. One of an unknown type is left out, as Kafka
 *         does.
 * Source  KIP-595, KIP-853;
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/record/internal/ControlRecordUtils.java
 */
import { codec, MalformedMessage, type Messages, messageCodec } from '../../core/protocol/codec.ts';
import type { RecordDraft } from '../../core/records/build-batch.ts';
import { type ControlType, controlKey, controlTypeOf } from '../../core/records/control-records.ts';
import { MetadataError } from '../metadata/record-framing.ts';

const messages = {
  LEADER_CHANGE: 'LeaderChangeMessage',
  KRAFT_VERSION: 'KRaftVersionRecord',
  KRAFT_VOTERS: 'VotersRecord',
} as const satisfies Partial<Record<ControlType, keyof Messages>>;
type Known = keyof typeof messages;

/** `version` of a value is the version of its message. */
export type ControlRecord = {
  readonly [Type in Known]: { readonly type: Type; readonly value: Messages[(typeof messages)[Type]] };
}[Known];

const isKnown = (type: ControlType | undefined): type is Known => type !== undefined && type in messages;

/**
 * Decodes the records of a control batch that change the quorum, and leaves out the others. Throws a
 * `MetadataError` for a malformed record or an unknown version.
 */
export function readControlRecords(
  records: readonly { readonly key: Uint8Array | null; readonly value: Uint8Array | null }[],
): ControlRecord[] {
  return records.flatMap(({ key, value }) => {
    const type = controlTypeOf(key);
    if (!isKnown(type) || value === null) return [];

    const version = ((value[0] ?? 0) << 8) | (value[1] ?? 0);
    const message = messageCodec(messages[type], version);
    if (message === undefined)
      throw new MetadataError(`version ${version} of ${messages[type]} is not known`);
    try {
      return [{ type, value: message.decode(value).value } as ControlRecord];
    } catch (error) {
      if (!(error instanceof MalformedMessage)) throw error;
      throw new MetadataError(`a control record ${type} is malformed: ${error.message}`);
    }
  });
}

/** Encodes a control record as an input of `buildBatch`. */
export const controlDraft = ({ type, value }: ControlRecord, timestamp: number): RecordDraft => ({
  timestamp,
  key: controlKey(type),
  value: codec(messages[type], value.version).encode(value as never),
});
