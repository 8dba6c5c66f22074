/**
 * Goal    a transaction index is complete as long as batches of its transactions are in the log (MARK-016).
 * Method  one compacted segment with an ABORT marker, with and without a batch before it, and no index.
 *         Apache Kafka 4.3.1 leaves the first state after the second cleaning.
 */
import { expect, test } from 'vitest';
import { type BatchSpec, buildBatch } from '../wire/batch.ts';
import { joinBytes } from '../wire/bytes.ts';
import { inspectDirectory } from './check-directory.ts';
import { memoryTree } from './source.ts';

const timestamp = 1_700_000_000_000n;
const ofProducer = { producerId: 7n, producerEpoch: 0, partitionLeaderEpoch: 0, transactional: true };

const marker = (baseOffset: bigint): Uint8Array => {
  const abort = { key: Uint8Array.of(0, 0, 0, 0), value: new Uint8Array(6), timestamp };
  return buildBatch({ ...ofProducer, baseOffset, control: true, records: [abort] });
};

const transactional = (baseOffset: bigint, spec: BatchSpec): Uint8Array =>
  buildBatch({ ...ofProducer, baseOffset, baseSequence: 0, ...spec });

/** What is said about the transaction index of a log with these batches. */
function findingsOf(...batches: readonly Uint8Array[]): string[] {
  const files = new Map([
    ['.kafka_cleanshutdown', new TextEncoder().encode('{"version":0,"brokerEpoch":1}')],
    ['orders-0/00000000000000000000.log', joinBytes(batches)],
  ]);
  const { findings } = inspectDirectory(memoryTree(files));
  return findings.filter(({ requirement }) => requirement === 'MARK-016').map(({ severity }) => severity);
}

test('a marker needs no entry when compaction removed every batch of its transaction', () => {
  expect(findingsOf(marker(4n))).toEqual([]);
});

test('a marker needs an entry while a batch of its transaction is left, with records or without', () => {
  const record = { key: 'k', value: 'v', timestamp };
  expect(findingsOf(transactional(3n, { records: [record] }), marker(4n))).toEqual(['error']);
  expect(findingsOf(transactional(3n, { records: [], lastOffsetDelta: 0 }), marker(4n))).toEqual(['error']);
});
