/**
 * Parses the text files of a data directory: checkpoints, meta.properties, partition.metadata, quorum-state
 * and the marker of a clean stop.
 *
 * Shape   each function returns the parsed values with their byte ranges, and the errors in the rest.
 * Units   spans are bytes of the file; offsets are bigint.
 * Errors  none: invalid text becomes a list of `flaws`.
 * Source  kafka@1eb7644:server-common/…/server/common/CheckpointFile.java#CheckpointReadBuffer,
 *         kafka@1eb7644:metadata/…/metadata/properties/MetaProperties.java, PartitionMetadataFile.java,
 *         raft/…/FileQuorumStateStore.java; KIP-516, KIP-631, KIP-853, KIP-858.
 */
import { uuidBytes } from '../wire/uuid.ts';
import type { Flaw, Span } from './finding.ts';
import { javaInteger, linesOf, type Property, shown, spanOf, wordsOf } from './java-text.ts';

const wholeOf = (bytes: Uint8Array): Span => ({ start: 0, end: bytes.length });

/** One row of a checkpoint: its words, with numbers in canonical form, and its byte range. */
export interface CheckpointRow extends Span {
  readonly words: readonly string[];
}

/** The rows of a checkpoint file. An empty file is valid and has none. */
export function readCheckpoint(bytes: Uint8Array, words: number): { rows: CheckpointRow[]; flaws: Flaw[] } {
  const [version, count, ...rest] = linesOf(bytes);
  const flaws: Flaw[] = [];
  if (version === undefined) return { rows: [], flaws };
  if (javaInteger(version.text, 32) !== 0n)
    flaws.push({ message: 'the version is not 0', span: spanOf(version) });
  if (count === undefined) flaws.push({ message: 'the entry count is missing', span: wholeOf(bytes) });
  else if (javaInteger(count.text, 32) !== BigInt(rest.length))
    flaws.push({
      message: `${shown(count.text)} entries are declared, but ${rest.length} are present`,
      span: spanOf(count),
    });
  const rows: CheckpointRow[] = [];
  for (const line of rest) {
    const parts = wordsOf(line.text);
    const numbers = [javaInteger(parts.at(-2) ?? '', 32), javaInteger(parts.at(-1) ?? '', 64)];
    if (parts.length !== words || parts[0] === '' || numbers.includes(undefined))
      flaws.push({ message: `${shown(line.text)} is not an entry with ${words} fields`, span: spanOf(line) });
    else rows.push({ words: [...parts.slice(0, -2), ...numbers.map(String)], ...spanOf(line) });
  }
  return { rows, flaws };
}

/** Whether the text is a uuid as Kafka writes it: 22 characters of base64url. */
export const isUuidText = (text: string): boolean => /^[A-Za-z0-9_-]{21}[AQgw]$/.test(text);

/** Whether a topic id is reserved: the zero id, or that of the metadata log. */
export const isReservedTopicId = (text: string): boolean => /^A{21}[AQ]$/.test(text);

/**
 * Whether a directory id is reserved: its upper half is 0, and its lower half, as a signed number, is
 * below 100.
 */
export function isReservedDirectoryId(text: string): boolean {
  const bytes = uuidBytes(text);
  if (bytes === undefined) return false;
  const view = new DataView(bytes.buffer);
  return view.getBigInt64(0) === 0n && view.getBigInt64(8) < 100n;
}

/** Parses `partition.metadata`, which has two lines: the version and the topic id. */
export function readPartitionMetadata(bytes: Uint8Array): { topicId?: Property; flaws: Flaw[] } {
  const flaws: Flaw[] = [];
  const found = new Map<string, Property>();
  for (const line of linesOf(bytes)) {
    const [name = '', value, ...more] = wordsOf(line.text);
    if (/^(version|topic_id):$/.test(name) && value !== undefined && more.length === 0)
      found.set(name.slice(0, -1), { value, ...spanOf(line) });
    else flaws.push({ message: `${shown(line.text)} is neither version nor topic_id`, span: spanOf(line) });
  }
  const version = found.get('version');
  if (version?.value !== '0')
    flaws.push({ message: 'the version is not 0', span: version ? spanOf(version) : wholeOf(bytes) });
  const topicId = found.get('topic_id');
  if (topicId !== undefined && isUuidText(topicId.value)) return { topicId, flaws };
  flaws.push({
    message: 'there is no topic_id of 22 characters',
    span: topicId ? spanOf(topicId) : wholeOf(bytes),
  });
  return { flaws };
}

const utf8 = new TextDecoder();

/** Parses a JSON object, or returns `undefined`. */
export function readJsonObject(bytes: Uint8Array): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(utf8.decode(bytes));
    return value !== null && typeof value === 'object' && !Array.isArray(value)
      ? (value as Record<string, unknown>)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the range of a key and its value in a JSON text, or of the whole text if it lacks the key. */
export function spanOfKey(bytes: Uint8Array, key: string): Span {
  const found = new RegExp(`"${key}"\\s*:\\s*("[^"]*"|[^,}\\]]*)`).exec(
    Buffer.from(bytes).toString('latin1'),
  );
  return found ? { start: found.index, end: found.index + found[0].length } : wholeOf(bytes);
}
