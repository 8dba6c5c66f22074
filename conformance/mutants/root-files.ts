/** Mutants that misread the files in which a directory says whose it is and where its quorum stands. */
import type { Mutant } from './define.ts';

const meta = 'reference/storage/directories/meta-properties.ts';
const properties = 'reference/storage/directories/properties-file.ts';
const replica = 'reference/storage/directories/unreadable-replica.ts';
const load = 'reference/storage/directories/load-directory.ts';
const state = 'reference/cluster/quorum/quorum-state.ts';
const quorum = 'reference/node/kraft/open-metadata-log.ts';

export const rootFileMutants: readonly Mutant[] = [
  {
    id: 'RCV-025-a',
    requirement: 'RCV-025',
    file: meta,
    from: 'if (nameless !== undefined) return',
    to: 'if (nameless !== undefined && found !== undefined) return',
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-025-b',
    requirement: 'RCV-025',
    file: meta,
    from: 'if (!isSound) throw',
    to: 'if (!isSound && properties.size === 0) throw',
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-025-c',
    requirement: 'RCV-025',
    file: meta,
    from: 'view.getBigInt64(8) < RESERVED_IDS',
    to: 'view.getBigInt64(8) === 0n',
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-026-a',
    requirement: 'RCV-026',
    file: properties,
    from: 'if (match !== null) properties.set',
    to: 'if (match !== null && !properties.has(match[1]!)) properties.set',
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-026-b',
    requirement: 'RCV-026',
    file: meta,
    from: "version === 0 ? 'broker.id'",
    to: "version < 0 ? 'broker.id'",
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-026-c',
    requirement: 'RCV-026',
    file: properties,
    from: 'unescaped(match[2]!)',
    to: 'unescaped(match[2]!.trimEnd())',
    killedBy: 'log/images-identity',
  },
  {
    id: 'RCV-027-a',
    requirement: 'RCV-027',
    file: 'reference/node/broker/identity.ts',
    from: "?.get('cluster.id')",
    to: "?.get('cluster')",
    killedBy: 'log/images-identity',
    fundamental:
      'A node that forgets its cluster cannot start again, so that every case with a restart sees it.',
  },
  {
    id: 'RCV-028-a',
    requirement: 'RCV-028',
    file: quorum,
    from: 'clean: false,',
    to: 'clean: true,',
    killedBy: 'log/images-metadata-tail',
  },
  {
    id: 'RCV-029-a',
    requirement: 'RCV-029',
    file: 'reference/node/kraft/load-logs.ts',
    from: 'else if (!isWanted) logs',
    to: 'else if (!isWanted && topicId === undefined) logs',
    killedBy: 'log/images-metadata-flip',
  },
  {
    id: 'RCV-029-b',
    requirement: 'RCV-029',
    file: 'reference/node/kraft/load-logs.ts',
    from: 'logs.deleteLog(topic, partition, now, true);',
    to: 'logs.deleteLog(topic, partition, now);',
    killedBy: 'log/images-metadata-loss',
  },
  {
    id: 'RCV-030-a',
    requirement: 'RCV-030',
    file: load,
    from: 'if (!directory) continue;',
    to: "if (!directory && directoryKind(name).kind !== 'partition') continue;",
    killedBy: 'log/images-file-for-directory',
  },
  {
    id: 'RCV-031-a',
    requirement: 'RCV-031',
    file: replica,
    from: 'if (nameless !== undefined) return',
    to: "if (nameless?.name === '') return",
    killedBy: 'log/images-nameless-segment',
  },
  {
    id: 'RCV-032-a',
    requirement: 'RCV-032',
    file: replica,
    from: '!hasMetadata ||',
    to: 'hasMetadata ||',
    killedBy: 'log/images-lost-topic-id',
  },
  {
    id: 'CKP-011-a',
    requirement: 'CKP-011',
    file: state,
    from: 'if (text === undefined) return undefined;',
    to: "if (text === undefined || typeof parseQuorumState(text) === 'string') return undefined;",
    killedBy: 'log/images-quorum-state',
  },
  {
    id: 'CKP-011-b',
    requirement: 'CKP-011',
    file: state,
    from: 'if (version !== 0 && version !== 1)',
    to: 'if (version === undefined)',
    killedBy: 'log/images-quorum-state',
  },
  {
    id: 'CKP-012-a',
    requirement: 'CKP-012',
    file: 'reference/cluster/quorum/initial-role.ts',
    from: 'Math.max(state?.leaderEpoch ?? 0, lastEpoch)',
    to: 'state?.leaderEpoch ?? 0',
    killedBy: 'log/images-quorum-state',
  },
  {
    id: 'CKP-013-a',
    requirement: 'CKP-013',
    file: 'reference/cluster/quorum/bootstrap-file.ts',
    from: 'return records.some(isVersion) ?',
    to: 'return records.length >= 0 ?',
    killedBy: 'log/images-bootstrap',
  },
];
