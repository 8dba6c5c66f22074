/**
 * Checks the file names in a partition directory: files that crashes and interrupted work leave, and names
 * with which Apache Kafka refuses to start.
 *
 * Shape   findings only; other modules check the contents.
 * Source  kafka@1eb7644:storage/…/internals/log/LogLoader.java#removeTempFilesAndCollectSwapFiles,
 *         LogFileUtils.java.
 */
import type { PartitionFile } from './names.ts';
import { effectOnStart } from './ordinary-states.ts';
import type { Partition } from './partition.ts';
import { joinPath, type TreeEntry } from './source.ts';

/** A directory entry with its parsed name. */
export interface Listed {
  readonly entry: TreeEntry;
  readonly is: PartitionFile;
}

/** Whether the file is in use, not deleted or temporary. */
export const isWhole = ({ is }: Listed): boolean => !('leftover' in is) || is.leftover === undefined;

/** The base offsets of all files of one type that are in use. */
export const basesOf = (files: readonly Listed[], kind: PartitionFile['kind']): Set<bigint> =>
  new Set(files.filter(isWhole).flatMap(({ is }) => (is.kind === kind && 'base' in is ? [is.base] : [])));

type LeftoverRule = 'RCV-004' | 'RCV-005' | 'CKP-002' | 'LOG-010';

const leftovers: Readonly<Record<string, readonly [LeftoverRule, string]>> = {
  deleted: ['LOG-010', 'The file is marked as deleted and will be removed'],
  cleaned: ['RCV-004', 'An interrupted cleaning left this file: the next start removes it'],
  swap: [
    'RCV-004',
    'An interrupted replacement of segments left this file: the next start completes or reverts it',
  ],
  part: ['RCV-005', 'An incomplete snapshot; it is ignored'],
  temporary: ['CKP-002', 'An incomplete write; it is ignored'],
  unknown: ['RCV-005', 'Not a Kafka file; it is ignored'],
};

export function checkFileNames({ findings, path }: Partition, files: readonly Listed[]): void {
  const logs = basesOf(files, 'log');
  for (const { entry, is } of files) {
    const file = joinPath(path, entry.name);
    const made = effectOnStart(entry.name, logs);
    if (made === 'ends') {
      const message =
        'The name has the suffix of a segment file but no offset: Apache Kafka refuses to start. Move the file elsewhere';
      findings.add('RCV-031', 'error', file, message);
    } else if (made === 'empty segment') {
      const message =
        'The name is not an offset of 20 digits: the next start creates an empty segment there, which hides records';
      findings.add('LOG-001', 'error', file, message);
    } else {
      const [rule, message] = leftovers[('leftover' in is && is.leftover) || is.kind] ?? [];
      if (rule !== undefined && message !== undefined) findings.add(rule, 'note', file, message);
    }
  }
}
