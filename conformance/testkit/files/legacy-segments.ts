/**
 * Writes segments in old formats, as brokers before 0.11 left them, into the directory of a stopped node, and
 * removes the indexes and snapshots of the previous segment.
 *
 * Units   offsets and timestamps are bigint.
 */
import type { CaseContext } from '../../case.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { batch, type Content } from '../records/batches.ts';
import {
  encodeMessage,
  type Format,
  type Message,
  messageSet,
  newestOf,
  recordsOfMessages,
  threeMessages,
  wrapBytes,
} from '../records/legacy-messages.ts';
import { untilServed } from '../records/list-offsets.ts';
import { replaceSegments } from './partition-directory.ts';

/** A part of a log: its bytes and the records in them. */
export interface Piece {
  readonly bytes: Uint8Array;
  readonly seen: readonly Content[];
}

/** The bytes of all parts, in order. */
export const joinPieces = (pieces: readonly Piece[]): Uint8Array =>
  joinBytes(pieces.map(({ bytes }) => bytes));

/** The records that a consumer must get from these pieces. */
export const recordsOfPieces = (pieces: readonly Piece[]): Content[] => pieces.flatMap(({ seen }) => seen);

/** Gives the messages consecutive offsets from `base` on. */
const numbered = (specs: readonly Message[], base: bigint): Message[] =>
  specs.map((one, at) => ({ ...one, offset: base + BigInt(at) }));

/** Messages without a wrapper. */
export const plainMessages = (magic: Format, specs: readonly Message[], base: bigint): Piece => ({
  bytes: messageSet(magic, numbered(specs, base)),
  seen: recordsOfMessages(magic, specs, base),
});

/**
 * Builds a compressed wrapper as a broker stores it. Its inner offsets are absolute in format 0 and relative
 * in format 1; its own is that of the last message.
 */
export function storedWrapper(
  magic: Format,
  codec: 'gzip' | 'snappy' | 'lz4',
  specs: readonly Message[],
  base: bigint,
): Piece {
  const inner = messageSet(magic, magic === 0 ? numbered(specs, base) : specs);
  const said = { offset: base + BigInt(specs.length - 1), timestamp: newestOf(specs) };
  return { bytes: wrapBytes(magic, codec, inner, said), seen: recordsOfMessages(magic, specs, base) };
}

/** Builds one stored message with LogAppendTime. */
export const stamped = (spec: Message, base: bigint): Piece => ({
  bytes: encodeMessage(1, { ...spec, offset: base, attributes: 8 }),
  seen: recordsOfMessages(1, [spec], base),
});

/** Nineteen records from offset 0 on, in every variant of the old formats. */
export const everyLegacyShape = (now: bigint): Piece[] => [
  plainMessages(0, threeMessages(now), 0n),
  storedWrapper(0, 'gzip', threeMessages(now), 3n),
  plainMessages(1, threeMessages(now), 6n),
  storedWrapper(1, 'lz4', threeMessages(now + 1n), 9n),
  storedWrapper(0, 'lz4', threeMessages(now), 12n),
  storedWrapper(1, 'snappy', threeMessages(now + 2n), 15n),
  stamped({ key: 'k', value: 'stamped', timestamp: now + 3n }, 18n),
];

/**
 * Stops the node, writes the first segment of partition 0 of each topic, and waits until all partitions
 * answer again.
 */
export async function plantSegments(
  { client, cluster }: CaseContext,
  how: 'clean' | 'kill',
  segments: ReadonlyMap<string, Uint8Array>,
): Promise<void> {
  // The first write creates partition.metadata. Without it a killed broker would treat the log as a stray
  // replica.
  if (how === 'kill')
    for (const topic of segments.keys()) await client.store(topic, 0, batch([{ key: 'k', value: 'first' }]));
  await cluster.restart(cluster.nodes[0]!, how, async (disk) => {
    for (const [topic, bytes] of segments) await replaceSegments(disk, topic, bytes);
  });
  for (const topic of segments.keys()) await untilServed(client, topic);
}
