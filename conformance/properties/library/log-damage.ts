/**
 * What a crash leaves at the end of a log. It applies to libraries that append complete batches to a file, as
 * Kafka does.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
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

interface Flip {
  readonly isInLastSegment: boolean;
  /** Whether the damaged batch is still in its file. */
  remains(): boolean;
}

/** Flips a bit of this batch, if a `.log` file has it. */
export function flipBitOf(directory: string, batch: ParsedBatch): Flip | undefined {
  const intact = batch.bytes.subarray(checksumAt);
  const damaged = flipped(intact, -2);
  const paths = filesIn(directory).filter((each) => each.endsWith('.log'));
  const path = paths.find((each) => readFileSync(each).includes(Buffer.from(intact)));
  if (path === undefined) return undefined;
  const bytes = readFileSync(path);
  bytes.set(damaged, bytes.indexOf(intact));
  writeFileSync(path, bytes);
  return {
    isInLastSegment: path === paths.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1),
    remains: () => existsSync(path) && readFileSync(path).includes(Buffer.from(damaged)),
  };
}

/** The only file that ends with this batch, unless a later `.log` file has been begun. */
export function fileEndingWith(directory: string, { bytes }: ParsedBatch): string | undefined {
  const tail = bytes.subarray(checksumAt);
  const paths = filesIn(directory);
  const [path, ...others] = paths.filter((each) => contentOf(each)?.subarray(-tail.length).equals(tail));
  const isLast = !path?.endsWith('.log') || path === paths.findLast((each) => each.endsWith('.log'));
  return others.length === 0 && isLast ? path : undefined;
}

interface Damage {
  readonly title: string;
  /** The step in a report. */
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
    title: 'cut tails',
    event: 'the end of the last batch is cut off',
    requirement: 'RCV-002',
    losesBatch: true,
    apply: (file, batchBytes, amount) => file.subarray(0, -1 - ((amount - 1) % (batchBytes - 1))),
  },
  zeros: {
    title: 'zero-filled tails',
    event: 'zeros are appended to the last batch',
    requirement: 'RCV-006',
    losesBatch: false,
    apply: (file, _, amount) => Buffer.concat([file, Buffer.alloc(amount)]),
  },
  flip: {
    title: 'flipped bits',
    event: 'a bit of the last batch is flipped',
    requirement: 'RCV-003',
    losesBatch: true,
    apply: (file, batchBytes, amount) => flipped(file, -1 - ((amount - 1) % (batchBytes - checksumAt))),
  },
};
