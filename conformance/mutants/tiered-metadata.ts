/** Mutants of chapter 45: each writes other metadata about remote segments, or does not read all of them. */
import type { Mutant } from './define.ts';

const folder = 'reference/partitions/remote-metadata';

export const tieredMetadataMutants: readonly Mutant[] = [
  {
    id: 'TIR-040-a',
    requirement: 'TIR-040',
    // One node reads its metadata before a client can connect, so the mutant lets the first read after a restart come too early.
    file: 'reference/partitions/tiered/remote-reader.ts',
    from: `    if (segments === undefined)
      throw new RemoteFault('the remote metadata has not been read yet', errorCodes.REPLICA_NOT_AVAILABLE);`,
    to: `    const [oldest] = segments?.all() ?? [];
    const hasRestarted = oldest?.brokerId === partition.leader && oldest.leaderEpochs[0].epoch < partition.leaderEpoch;
    const isFirst = this.hasRead === undefined;
    this.hasRead = true;
    if (segments === undefined || (hasRestarted && isFirst))
      throw new RemoteFault('the remote metadata has not been read yet', errorCodes.OFFSET_OUT_OF_RANGE);`,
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
