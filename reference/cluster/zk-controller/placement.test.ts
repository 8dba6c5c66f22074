/**
 * Goal: new partitions are placed as Apache Kafka 3.9.2 places them. Method: its own results for given random
 * numbers.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { placeReplicas } from './placement.ts';

interface Row {
  readonly brokers: readonly { readonly id: number; readonly rack?: string }[];
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly fixedStartIndex: number;
  readonly startPartitionId: number;
  readonly result: Readonly<Record<string, readonly number[]>>;
}

const vectors = new URL('../../../spec/vectors/hashes/placement-zk.json', import.meta.url);
const { rows } = JSON.parse(readFileSync(vectors, 'utf8')) as { readonly rows: readonly Row[] };

test.each(rows.map((row, at) => [at, row] as const))('vector %i', (_, row) => {
  const brokers = row.brokers.map(({ id, rack }) => ({ id, rack }));
  const { fixedStartIndex: startIndex, startPartitionId: firstPartition } = row;
  const start = { startIndex, shift: startIndex, firstPartition };
  const placed = placeReplicas(row.partitions, row.replicationFactor, brokers, start);
  expect(placed).toEqual(Object.values(row.result));
});

test.each([
  [0, 1, 37],
  [1, 0, 38],
  [1, 3, 38],
  [1, 1, -1],
])('%i partitions with %i replicas on two brokers, one with a rack: %i', (partitions, factor, errorCode) => {
  const brokers = [
    { id: 1, rack: 'a' },
    { id: 2, rack: null },
  ];
  expect(placeReplicas(partitions, factor, brokers, { startIndex: 0, shift: 0 })).toMatchObject({
    errorCode,
  });
});
