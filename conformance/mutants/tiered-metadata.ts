/** Mutants of chapter 45: each writes other metadata about remote segments, or does not read all of them. */
import type { Mutant } from './define.ts';

const folder = 'reference/partitions/remote-metadata';

export const tieredMetadataMutants: readonly Mutant[] = [
  {
    id: 'TIR-040-a',
    requirement: 'TIR-040',
    file: `${folder}/metadata-consumer.ts`,
    from: 'else for (const waiter of waiting) waiter.endOffset = offset;',
    to: `else for (const waiter of waiting) {
          waiter.endOffset = offset;
          if (waiter.deadline === undefined) position.offset = offset;
        }`,
    killedBy: 'tiered/restart',
  },
  {
    id: 'TIR-048-a',
    requirement: 'TIR-048',
    file: `${folder}/partitioner.ts`,
    from: 'return (murmur2(hashCode) & 0x7fff_ffff) % partitions;',
    to: 'return ((murmur2(hashCode) & 0x7fff_ffff) + 1) % partitions;',
    killedBy: 'tiered/metadata-topic',
  },
  {
    id: 'TIR-048-b',
    requirement: 'TIR-048',
    file: `${folder}/metadata-records.ts`,
    from: 'maxTimestampMs: event.maxTimestampMs,',
    to: 'maxTimestampMs: event.maxTimestampMs + 1,',
    killedBy: 'tiered/metadata-topic',
  },
  {
    id: 'TIR-049-a',
    requirement: 'TIR-049',
    file: `${folder}/metadata-topic.ts`,
    from: "'retention.ms': String(Number.isFinite(retentionMs) ? retentionMs : -1),",
    to: "'retention.ms': '604800000',",
    killedBy: 'tiered/metadata-topic',
  },
];
