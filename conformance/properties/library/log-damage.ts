/**
 * What a crash leaves at the end of a log. It applies to libraries that append complete batches to a file, as
 * Kafka does.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { contentOf } from './last-write.ts';

/** A log may change the fields before the checksum. */
const checksumAt = 17;

/** Copies the bytes with the lowest bit of one byte flipped. */
const flipped = (bytes: Uint8Array, at: number): Uint8Array => bytes.with(at, bytes.at(at)! ^ 1);

export const filesIn = (directory: string): string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .sort();

/** Whether a file is named like a segment of Kafka, or consists of complete batches. */
export function isSegment(path: string): boolean {
  if (path.endsWith('.log')) return true;
  try {
    return parseBatches(contentOf(path) ?? new Uint8Array()).length > 0;
  } catch {
    return false;
  }
}

/** The segment and the files whose paths differ from its path only in their numbers, oldest first. */
function segmentsLike(segment: string, paths: readonly string[]): string[] {
  const shapeOf = (path: string): string => (path.endsWith('.log') ? '.log' : path.replace(/\d+/g, '0'));
  return paths
    .filter((path) => shapeOf(path) === shapeOf(segment))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

/** The reason for a test to skip a library whose batches are in no segment. */
export const withoutSegments =
  'the library has no file that consists of its batches, as a segment of Kafka does: store them so to get this test';

interface Flip {
  readonly isInLastSegment: boolean;
  /** Whether the damaged batch is still in its file. */
  remains(): boolean;
}

/** Flips a bit of this batch, if a segment has it. */
export function flipBitOf(directory: string, batch: ParsedBatch): Flip | undefined {
  const intact = batch.bytes.subarray(checksumAt);
  const damaged = flipped(intact, -2);
  const paths = filesIn(directory);
  const path = paths.filter(isSegment).find((each) => readFileSync(each).includes(Buffer.from(intact)));
  if (path === undefined) return undefined;
  const bytes = readFileSync(path);
  bytes.set(damaged, bytes.indexOf(intact));
  writeFileSync(path, bytes);
  return {
    isInLastSegment: path === segmentsLike(path, paths).at(-1),
    remains: () => existsSync(path) && readFileSync(path).includes(Buffer.from(damaged)),
  };
}

/** The only file that ends with this batch, unless it is a segment and a later one has been begun. */
export function fileEndingWith(directory: string, { bytes }: ParsedBatch): string | undefined {
  const tail = bytes.subarray(checksumAt);
  const paths = filesIn(directory);
  const [path, ...others] = paths.filter((each) => contentOf(each)?.subarray(-tail.length).equals(tail));
  if (path === undefined || others.length > 0) return undefined;
  return !isSegment(path) || path === segmentsLike(path, paths).at(-1) ? path : undefined;
}

interface Damage {
  /** The text of the step in a report. */
  readonly event: string;
  readonly requirement: RequirementId;
  readonly losesBatch: boolean;
  apply(file: Uint8Array, batchBytes: number, amount: number): Uint8Array;
}

/** Applies a damage to the last batch of a file. */
export const damageFile = (path: string, { apply }: Damage, last: ParsedBatch, amount: number): void =>
  writeFileSync(path, apply(readFileSync(path), last.bytes.length, amount));

export const damages: Readonly<Record<'cut' | 'zeros' | 'flip', Damage>> = {
  cut: {
    event: 'the end of the last batch is cut off',
    requirement: 'RCV-002',
    losesBatch: true,
    apply: (file, batchBytes, amount) => file.subarray(0, -1 - ((amount - 1) % (batchBytes - 1))),
  },
  zeros: {
    event: 'zeros are appended to the last batch',
    requirement: 'RCV-006',
    losesBatch: false,
    apply: (file, _, amount) => Buffer.concat([file, Buffer.alloc(amount)]),
  },
  flip: {
    event: 'a bit of the last batch is flipped',
    requirement: 'RCV-003',
    losesBatch: true,
    apply: (file, batchBytes, amount) => flipped(file, -1 - ((amount - 1) % (batchBytes - checksumAt))),
  },
};
