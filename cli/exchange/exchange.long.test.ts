/**
 * Tests the exchange of directories between simulated reference brokers, after a clean stop and after a kill,
 * and the comparison with changed contents. `npm run exchange` includes the other products.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withoutCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import type { ParsedBatch } from '../../conformance/wire/batch.ts';
import { Exchange } from './exchange.ts';
import {
  compactedDifferences,
  differences,
  type PartitionContents,
  withoutTrimmed,
} from './partition-contents.ts';
import { exchangePage, tableOf } from './report.ts';
import { exchangeWhole } from './whole-directories.ts';

test('the reference reads its own partitions after a clean stop and a kill, in both directions', {
  timeout: 120_000,
}, async () => {
  const progress: string[] = [];
  const cells = await new Exchange({
    writers: ['builtin:reference'],
    readers: ['builtin:reference'],
    stops: ['clean', 'kill'],
    progress: (line) => progress.push(line),
  }).run();
  expect(cells.map(({ stop, findings }) => [stop, findings])).toEqual([
    ['clean', []],
    ['kill', []],
  ]);
  for (const { looks } of cells) expect(looks).toBeGreaterThan(300);
  expect(progress).toHaveLength(6);
  expect(tableOf(cells)).toHaveLength(4);
});

test('the reference reads its own log directory after a clean stop and a kill', {
  timeout: 120_000,
}, async () => {
  const cells = await exchangeWhole({
    writers: ['builtin:reference'],
    readers: ['builtin:reference'],
    stops: ['clean', 'kill'],
    progress: () => undefined,
  });
  expect(cells.map(({ stop, findings }) => [stop, findings])).toEqual([
    ['clean', []],
    ['kill', []],
  ]);
});

const batch = (at: bigint, value: string): ParsedBatch =>
  ({
    baseOffset: at,
    lastOffsetDelta: 0,
    partitionLeaderEpoch: 0,
    codec: 'none',
    recordsCount: 1,
    bytes: Buffer.from(value),
    records: [{ offset: at, timestamp: 5n, key: Buffer.from('k'), value: Buffer.from(value) }],
  }) as unknown as ParsedBatch;

const sound: PartitionContents = {
  batches: [batch(0n, 'a'), batch(1n, 'b')],
  earliest: 0n,
  end: 2n,
  byTime: new Map([[5n, [0n, 5n] as const]]),
  epochEnds: new Map([[0, 2n]]),
  stable: 2n,
  aborted: '',
  producers: [[7n, 0, 1, -1, -1n]],
};

test('reports records that the reader lost, changed or moved', () => {
  expect(differences(sound, sound)).toEqual([]);
  expect(differences(sound, { ...sound, batches: [sound.batches[0]!] })).toEqual([
    'the batch at 1 is not served',
  ]);
  expect(differences(sound, { ...sound, batches: [sound.batches[0]!, batch(1n, 'c')] })).toEqual([
    'the batch at 1 has different bytes',
  ]);
  expect(differences(sound, { ...sound, earliest: 1n })).toEqual(['the earliest offset was 0 and is 1']);
  expect(differences(sound, { ...sound, byTime: new Map([[5n, [1n, 5n] as const]]) })).toEqual([
    'the offset for timestamp 5 was 0 at 5 and is 1 at 5',
  ]);
  expect(differences(sound, { ...sound, epochEnds: new Map([[0, 1n]]) })).toEqual([
    'the end of epoch 0 was 2 and is 1',
  ]);
  expect(differences(sound, { ...sound, producers: [[7n, 0, 0, -1, -1n]] })).toEqual([
    'the producer state was 7,0,1,-1,-1 and is 7,0,0,-1,-1',
  ]);
  expect(compactedDifferences(sound, { ...sound, batches: [sound.batches[0]!] })).toHaveLength(1);
});

test('the committed page matches the committed results', () => {
  const read = (name: string): string =>
    readFileSync(new URL(`../../docs/generated/${name}`, import.meta.url), 'utf8');
  expect(exchangePage(JSON.parse(read('exchange.json')))).toBe(withoutCommit(read('exchange.md')));
});

test('accepts a log start offset that was not yet in its checkpoint, and marks failures in the table', () => {
  const trimmed: PartitionContents = { ...sound, earliest: 1n, batches: [sound.batches[1]!] };
  expect(differences(trimmed, withoutTrimmed(trimmed, { ...sound, byTime: trimmed.byTime }))).toEqual([]);
  const red = { writer: 'a', reader: 'b', stop: 'kill', looks: 9, findings: ['gone'] } as const;
  expect(exchangePage({ partitions: [{ ...red, findings: [...red.findings] }], wholes: [] })).toContain(
    '✗ 1 of 9',
  );
});
