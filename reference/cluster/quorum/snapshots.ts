/**
 * The snapshots beside the metadata log: found at the start, written, received from the leader, served, and
 * deleted.
 *
 * Shape   `open` is called after the log was opened, because a log may begin only at a snapshot. Ids are in
 *         the order of the log.
 * Units   sizes are bytes, `endOffset` is exclusive.
 * Errors  a log whose beginning is in no snapshot is refused with an error message; a damaged snapshot is a
 *         `MetadataError`; `DiskFault` propagates.
 * Source  KIP-630;
 *         kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/internals/KafkaRaftLog.java#recoverSnapshots,
 *         #readSnapshot, #maybeClean
 */
import type { FileRegion } from '../../core/ports/network.ts';
import { readWholeFile } from '../../core/ports/whole-file.ts';
import { MetadataError } from '../metadata/record-framing.ts';
import type { SnapshotId } from '../metadata/snapshot.ts';
import type { Refusal } from './quorum-state.ts';
import { readSnapshot, type StoredSnapshot } from './read-snapshot.ts';
import { bySnapshotId, isSameId, parseSnapshotName, snapshotName } from './snapshot-names.ts';
import { SnapshotFileWriter, type SnapshotPlace } from './write-snapshot.ts';

/** A snapshot that comes in pieces. */
export interface SnapshotReceiver {
  /** The bytes received so far. */
  readonly sizeBytes: number;
  append(bytes: Uint8Array): void;
  /**
   * Validates and publishes the file after its last byte. A damaged file is deleted, and gives `undefined`.
   */
  complete(): StoredSnapshot | undefined;
}

export class Snapshots {
  readonly #place: SnapshotPlace;
  #ids: SnapshotId[];
  /** Cached by name, because finding a timestamp reads the whole file. */
  readonly #timestamps = new Map<string, number>();
  #receiving: SnapshotFileWriter | undefined;

  /** Where the log begins, and how far it went at the start. */
  readonly #logStartOffset: number;
  #knownLogEnd = 0;

  private constructor(place: SnapshotPlace, ids: SnapshotId[], logStartOffset: number) {
    this.#logStartOffset = logStartOffset;
    this.#place = place;
    this.#ids = ids;
  }

  /**
   * Finds the snapshots in the directory, and refuses a log whose beginning is in none. It removes incomplete
   * and deleted files, and snapshots that end before the log begins.
   */
  static open(place: SnapshotPlace, logStartOffset: number): Snapshots | Refusal {
    const { disk, directory } = place;
    const found = disk.list(directory).flatMap(({ name }) => {
      const parsed = parseSnapshotName(name);
      return parsed === undefined ? [] : [{ name, ...parsed }];
    });
    const isKept = ({ state, endOffset }: (typeof found)[number]): boolean =>
      state === 'complete' && endOffset >= logStartOffset;

    const kept = found.filter(isKept).sort(bySnapshotId);
    if (logStartOffset > 0 && kept.length === 0) {
      const what = `The metadata log in ${directory} begins at offset ${logStartOffset}, and there is no snapshot of what came before`;
      return {
        refused: `${what}. Copy the newest .checkpoint file of another controller into the directory`,
      }; // SNP-005
    }

    for (const other of found) if (!isKept(other)) disk.remove(`${directory}/${other.name}`); // SNP-004
    return new Snapshots(
      place,
      kept.map(({ endOffset, epoch }) => ({ endOffset, epoch })),
      logStartOffset,
    );
  }

  /**
   * The ids of the snapshots, oldest first, without the file at offset 0 that holds the initial voters of a
   * formatted directory.
   */
  get ids(): readonly SnapshotId[] {
    return this.#ids.filter(({ endOffset }) => endOffset > 0);
  }

  /**
   * The ids of all snapshots, oldest first, including the file with the initial voters of a formatted
   * directory.
   */
  get all(): readonly SnapshotId[] {
    return this.#ids;
  }

  get latest(): SnapshotId | undefined {
    return this.ids.at(-1);
  }

  /**
   * Reads the newest snapshot, which may be the file with the initial voters of a formatted directory. Throws
   * a `MetadataError` if it is damaged, without trying an older one.
   */
  load(): StoredSnapshot | undefined {
    const id = this.#ids.at(-1);
    return id === undefined ? undefined : this.open(id);
  }

  /** Reads and validates an existing snapshot. Throws a `MetadataError` with advice if it is damaged. */
  open(id: SnapshotId): StoredSnapshot {
    const path = this.#pathOf(id);
    const snapshot = readSnapshot(readWholeFile(this.#place.disk, path), id, this.#place.ports);
    if (typeof snapshot !== 'string') return snapshot;
    const advice = this.#isRedundant(id)
      ? 'Delete the file: the metadata log has the same records'
      : 'Replace it with the copy from another controller';
    throw new MetadataError(`${path} ${snapshot}. ${advice}`); // SNP-005
  }

  /** Notes the log end offset, which decides the advice for a damaged snapshot. */
  logReaches(endOffset: number): void {
    this.#knownLogEnd = endOffset;
  }

  /**
   * Whether the node can start without this snapshot, from an earlier one or from the beginning of the log.
   */
  #isRedundant({ endOffset }: SnapshotId): boolean {
    const hasBefore = this.#logStartOffset === 0 || this.ids.some((one) => one.endOffset < endOffset);
    return endOffset > 0 && endOffset <= this.#knownLogEnd && hasBefore;
  }

  /**
   * When the last record of a snapshot was appended to the log. The first call reads the whole file, and
   * throws if it is damaged.
   */
  timestampOf(id: SnapshotId): number {
    const name = snapshotName(id);
    const known = this.#timestamps.get(name) ?? this.open(id).lastTimestampMs;
    this.#timestamps.set(name, known);
    return known;
  }

  sizeOf(id: SnapshotId): number {
    return this.#place.disk.sizeOf(this.#pathOf(id));
  }

  /**
   * Returns the size of a snapshot and access to regions of its file, for FetchSnapshot; `undefined` if there
   * is no such snapshot.
   */
  read(
    id: SnapshotId,
  ): { sizeBytes: number; region(position: number, maxBytes: number): FileRegion } | undefined {
    if (!this.ids.some((one) => isSameId(one, id))) return undefined;
    const sizeBytes = this.sizeOf(id);
    return {
      sizeBytes,
      region: (position, maxBytes) => {
        const file = this.#place.disk.open(this.#pathOf(id), 'read');
        const length = Math.min(maxBytes, sizeBytes - position);
        return { file, position, length, release: () => file.close() };
      },
    };
  }

  /** Begins a file that this node writes; `undefined` if there is one already. */
  write(id: SnapshotId): SnapshotFileWriter | undefined {
    return this.#ids.some((one) => isSameId(one, id)) ? undefined : SnapshotFileWriter.begin(this.#place, id);
  }

  /** Adds a snapshot whose file is complete to the known ones. */
  written(id: SnapshotId): void {
    this.#ids = [...this.#ids, id].sort(bySnapshotId);
  }

  /** Begins a snapshot that the leader sends in pieces. One that was not completed before is deleted. */
  receive(id: SnapshotId): SnapshotReceiver {
    this.#receiving?.abandon();
    const file = SnapshotFileWriter.begin(this.#place, id);
    this.#receiving = file;
    return {
      get sizeBytes() {
        return file.sizeBytes;
      },
      append: (bytes) => file.appendBytes(bytes),
      complete: () => {
        this.#receiving = undefined;
        return this.#publishIfValid(file, id);
      },
    };
  }

  /**
   * Validates a received file, and publishes it as a snapshot. A damaged file is deleted, and gives
   * `undefined`.
   */
  #publishIfValid(file: SnapshotFileWriter, id: SnapshotId): StoredSnapshot | undefined {
    const snapshot = readSnapshot(file.contents(), id, this.#place.ports);
    if (typeof snapshot === 'string') {
      file.abandon(); // SNP-009
      return undefined;
    }
    file.publish();
    this.written(id);
    return snapshot;
  }

  /**
   * Renames the snapshots before `id`, so that no start uses them, and returns functions that remove their
   * files.
   */
  retireBefore(id: SnapshotId): (() => void)[] {
    const { disk } = this.#place;
    const old = this.#ids.filter((one) => bySnapshotId(one, id) < 0);
    this.#ids = this.#ids.filter((one) => bySnapshotId(one, id) >= 0);
    return old.map((one) => {
      this.#timestamps.delete(snapshotName(one));
      const path = this.#pathOf(one);
      disk.rename(path, `${path}.deleted`); // SNP-007
      return () => disk.remove(`${path}.deleted`);
    });
  }

  #pathOf(id: SnapshotId): string {
    return `${this.#place.directory}/${snapshotName(id)}`;
  }
}
