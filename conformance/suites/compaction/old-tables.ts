/**
 * Compacted topics whose first segment has messages of format 0 or 1, in every codec and timestamp type,
 * followed by records of format 2.
 *
 * Shape   `plantOldTables` creates one topic for each combination; its `CompactedTopic` knows the old records
 *         too.
 * Units   offsets and timestamps are bigint.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import {
  joinPieces,
  type Piece,
  plainMessages,
  plantSegments,
  recordsOfPieces,
  storedWrapper,
} from '../../testkit/files/legacy-segments.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Content } from '../../testkit/records/batches.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import {
  encodeMessage,
  type Format,
  type Message,
  messageSet,
  recordsOfMessages,
} from '../../testkit/records/legacy-messages.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { type Codec, codecNames, compress } from '../../wire/compression.ts';

/** The format of the old messages in one topic. */
export interface Form {
  readonly magic: Format;
  readonly codec: Extract<Codec, 'none' | 'gzip' | 'snappy' | 'lz4'>;
  /** The timestamps are those of LogAppendTime. */
  readonly stamped?: boolean;
}

export const legacyForms: readonly Form[] = [
  ...([0, 1] as const).flatMap((magic) =>
    (['none', 'gzip', 'snappy', 'lz4'] as const).map((codec) => ({ magic, codec })),
  ),
  { magic: 1, codec: 'gzip', stamped: true },
];

/** The bit of the timestamp type in the attributes of a message. */
const logAppendTime = 8;

/** Six sets of three messages. Later records replace those with a key `x…`; those with a key `s…` remain. */
function setsAt(now: bigint): Message[][] {
  const replaced = (key: string): Message => ({ key, value: 'replaced', timestamp: now });
  const stays = (number: number): Message => ({
    key: `s${number}`,
    value: `stays ${number}`.padEnd(40, '.'),
    timestamp: now - BigInt((number * 7) % 10) - 1n,
  });
  return [
    [replaced('x0'), stays(0), stays(1)],
    [stays(2), replaced('x1'), { key: 't', value: null, timestamp: now - 3n }],
    [stays(3), stays(4), replaced('x2')],
    [stays(5), stays(6), stays(7)],
    [replaced('x0'), replaced('x1'), { key: null, value: 'nameless', timestamp: now }],
    [stays(8), stays(9), stays(10)],
  ];
}

/**
 * Encodes one message set for the segment. Returns its bytes, and the records that a consumer sees in them.
 */
function pieceOf({ magic, codec, stamped }: Form, specs: readonly Message[], base: bigint): Piece {
  if (codec === 'none') return plainMessages(magic, specs, base);
  if (stamped !== true) return storedWrapper(magic, codec, specs, base);
  const timestamp = specs[0]!.timestamp! + 1n;
  const inner = messageSet(
    1,
    specs.map((spec) => ({ ...spec, timestamp, attributes: logAppendTime })),
  );
  const offset = base + BigInt(specs.length - 1);
  const attributes = logAppendTime | codecNames.indexOf(codec);
  const bytes = encodeMessage(1, { offset, timestamp, attributes, value: compress(codec, inner) });
  return {
    bytes,
    seen: recordsOfMessages(
      1,
      specs.map((spec) => ({ ...spec, timestamp })),
      base,
    ),
  };
}

/** A topic with old messages of one format. */
export interface OldTable {
  readonly form: Form;
  readonly table: CompactedTopic;
  /** The message sets of the first segment, in the order of the log, from offset 0. */
  readonly pieces: readonly Piece[];
}

/**
 * Creates a topic for each format, and writes its first segment while the node is stopped. Nothing is cleaned
 * before more records are sent.
 */
export async function plantOldTables(context: CaseContext): Promise<OldTable[]> {
  const now = await wallClock(context.client);
  const planted: OldTable[] = [];
  for (const form of legacyForms) {
    const suffix = `${form.magic}-${form.codec}${form.stamped === true ? '-stamped' : ''}`;
    const table = await CompactedTopic.create(context, context.topicName(suffix));
    const pieces = setsAt(now).map((specs, at) => pieceOf(form, specs, BigInt(3 * at)));
    table.sent.push(...recordsOfPieces(pieces));
    planted.push({ form, table, pieces });
  }
  const segments = new Map(planted.map(({ table, pieces }) => [table.topic, joinPieces(pieces)]));
  await plantSegments(context, 'clean', segments);
  return planted;
}

/** The remaining records of each message or wrapper; without those that have none. */
export function keptRecords({ form, table, pieces }: OldTable): Content[][] {
  const left = new Set(table.survivingOffsets);
  const kept = pieces.map(({ seen }) => seen.filter(({ offset }) => left.has(offset)));
  const entries = form.codec === 'none' ? kept.flat().map((one) => [one]) : kept;
  return entries.filter(({ length }) => length > 0);
}

/** The largest timestamp. */
export const largestTimestamp = (records: readonly Content[]): bigint =>
  records.map(({ timestamp }) => timestamp).reduce((max, at) => (at > max ? at : max));

/** Replaces the keys `x…`, closes the segment and expects that the old segment is cleaned. */
export async function expectOldSegmentCleaned(
  { table }: OldTable,
  id: RequirementId,
): Promise<ParsedBatch[]> {
  await table.send(['x0', 'x1', 'x2'].map((key) => [key, 'new']));
  await table.closeSegment();
  const batches = await table.expectCleaned(id, `offsets that are left of ${table.topic}`);
  table.expectWhole(batches, `of ${table.topic}`);
  return batches;
}
