/**
 * Cases on how a library finds the partition of a key, and writes a UUID as text.
 */
import { hexToBase64 } from '../../../wire/bytes.ts';
import { specJson } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';

interface KeyRow {
  readonly hex: string;
  readonly partition: Readonly<Record<string, number>>;
}

const keyPartition = defineLibraryCase({
  id: 'produce/partition-of-a-key',
  why: 'Producers written in different languages should send records with the same key to the same partition.',
  checks: ['PRD-032'],
  operations: ['key.partition'],
  async run({ answers }) {
    for (const { hex, partition } of specJson<{ rows: KeyRow[] }>('vectors/hashes/murmur2.json').rows)
      for (const [count, expected] of Object.entries(partition))
        await answers(
          'PRD-032',
          'key.partition',
          { key: hexToBase64(hex), partitions: Number(count) },
          { partition: expected },
        );
  },
});

const uuidRows = (): { hex: string; text: string }[] =>
  specJson<{ rows: { hex: string; text: string }[] }>('vectors/hashes/uuids.json').rows;

const formattedUuids = defineLibraryCase({
  id: 'protocol/format-uuids',
  why: 'Tools and files of Apache Kafka contain ids of topics, clusters and directories in this form.',
  checks: ['WIRE-020'],
  operations: ['uuid.format'],
  async run({ answers }) {
    for (const { hex, text } of uuidRows())
      await answers('WIRE-020', 'uuid.format', { bytes: hexToBase64(hex) }, { text });
  },
});

const parsedUuids = defineLibraryCase({
  id: 'protocol/parse-uuids',
  why: 'Tools and files of Apache Kafka contain ids of topics, clusters and directories in this form.',
  checks: ['WIRE-020'],
  operations: ['uuid.parse'],
  async run({ answers }) {
    for (const { hex, text } of uuidRows())
      await answers('WIRE-020', 'uuid.parse', { text }, { bytes: hexToBase64(hex) });
  },
});

export const hashCases: readonly LibraryCase[] = [keyPartition, formattedUuids, parsedUuids];
