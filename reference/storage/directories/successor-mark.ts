/**
 * The file by which a moved replica says that it replaces the one in another log directory.
 *
 * Shape   two directories cannot be changed in one step, so for a moment both have the partition. The copy
 *         gets this empty file before it gets the partition's name, and keeps it until the old replica is
 *         gone. OURS: Kafka has no such file, and ignores it.
 * Errors  `DiskFault` from the disk.
 */
import type { PartitionLog } from '../log/partition-log.ts';

const SUCCESSOR_MARK = 'replaces-old-replica';

const pathIn = ({ directory }: PartitionLog): string => `${directory}/${SUCCESSOR_MARK}`;

export const isSuccessor = (log: PartitionLog): boolean => log.logDir.disk.exists(pathIn(log));

/** Marks a complete copy, durably. */
export function markAsSuccessor(copy: PartitionLog): void {
  const { disk } = copy.logDir;
  disk.open(pathIn(copy), 'create').close();
  disk.syncDirectory(copy.directory);
}

/** Removes the mark durably, if the log has one. */
export function removeSuccessorMark(log: PartitionLog): void {
  if (!isSuccessor(log)) return;
  log.logDir.disk.remove(pathIn(log));
  log.logDir.disk.syncDirectory(log.directory);
}
