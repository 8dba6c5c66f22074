/**
 * Loses or damages the files of a stopped broker that hold no records. The broker must rebuild them, or do
 * without.
 *
 * Shape   only damage that a start survives: a checkpoint with a wrong count takes its directory offline
 *         (CKP-020), and a missing transaction index cannot be told from a segment without aborts.
 */
import type { Disk } from '../core/ports/disk.ts';
import { readWholeFile } from '../core/ports/whole-file.ts';
import { HIGH_WATERMARKS, LOG_STARTS, RECOVERY_POINTS } from '../storage/log/checkpoint-file.ts';
import { LEADER_EPOCHS } from '../storage/log/leader-epoch-cache.ts';
import { LOG_DIRECTORIES } from './config-of-run.ts';
import { UNCLEAN_TOPIC } from './tiered-run.ts';

export type Harm = 'lose' | 'damage';

interface FileKind {
  readonly matches: (path: string) => boolean;
  readonly damaged: (bytes: Uint8Array) => Uint8Array;
  readonly isNeverLost?: boolean;
}

const endsWith =
  (...ends: string[]) =>
  (path: string): boolean =>
    ends.some((end) => path.endsWith(end));

const emptied = (): Uint8Array => new Uint8Array(0);
const shortened = (bytes: Uint8Array): Uint8Array => bytes.subarray(0, -1);
const flipped = (bytes: Uint8Array): Uint8Array =>
  bytes.map((byte, at) => (at === bytes.length - 1 ? byte ^ 1 : byte));

const KINDS = {
  // After an unclean election the metadata of the remote segments do not always tell which lineage a log had.
  epochs: {
    matches: (path) => path.endsWith(LEADER_EPOCHS) && !path.includes(UNCLEAN_TOPIC),
    damaged: emptied,
  },
  snapshots: { matches: endsWith('.snapshot'), damaged: flipped },
  indexes: { matches: endsWith('.index', '.timeindex'), damaged: shortened },
  'transaction-indexes': { matches: endsWith('.txnindex'), damaged: shortened, isNeverLost: true },
  'log-starts': { matches: endsWith(LOG_STARTS), damaged: emptied },
  'other-checkpoints': { matches: endsWith(RECOVERY_POINTS, HIGH_WATERMARKS), damaged: emptied },
} as const satisfies Record<string, FileKind>;

export type DerivedFiles = keyof typeof KINDS;
export const derivedFiles = Object.keys(KINDS) as readonly DerivedFiles[];

/** In the log directories, the index cache and all logs but those of internal topics. */
export function harmFiles(disk: Disk, names: readonly DerivedFiles[], harm: Harm): void {
  for (const logDir of LOG_DIRECTORIES) if (disk.exists(logDir)) harmFilesIn(disk, logDir, names, harm);
}

function harmFilesIn(disk: Disk, logDir: string, names: readonly DerivedFiles[], harm: Harm): void {
  const folders = disk.list(logDir).filter(({ name, directory }) => directory && !name.startsWith('__'));
  const kinds: readonly FileKind[] = names.map((name) => KINDS[name]);
  for (const folder of [logDir, ...folders.map(({ name }) => `${logDir}/${name}`)]) {
    for (const { name } of disk.list(folder)) {
      const path = `${folder}/${name}`;
      const kind = kinds.find(({ matches }) => matches(path));
      if (kind === undefined) continue;
      if (harm === 'lose' && !kind.isNeverLost) disk.remove(path);
      else overwrite(disk, path, kind.damaged(readWholeFile(disk, path)));
    }
    disk.syncDirectory(folder);
  }
}

function overwrite(disk: Disk, path: string, bytes: Uint8Array): void {
  const file = disk.open(path, 'write');
  file.truncate(0);
  if (bytes.length > 0) file.write(0, [bytes]);
  file.sync();
  file.close();
}
