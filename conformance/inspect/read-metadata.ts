/**
 * Reads the latest state of a cluster from files: the newest snapshot of the metadata log, and the log behind
 * it.
 *
 * Shape   a log directory, the directory of the metadata log, a snapshot or a segment. Nothing is written.
 * Units   offsets are bigint, ends exclusive.
 * Errors  `NoMetadata` with a sentence that says what to do; `Unreadable` for a file that cannot be opened.
 * Source  KIP-630; kafka@1eb7644:core/src/main/scala/kafka/raft/KafkaMetadataLog.scala#recoverSnapshots
 */
import { controlTypeOf, lastOffset } from '../wire/batch.ts';
import type { ParsedBatch } from '../wire/parsed.ts';
import type { Directory } from './metadata-directory.ts';
import { MetadataState } from './metadata-state.ts';
import { fileName, metadataTopic, rootFiles } from './names.ts';
import { scanBatches } from './segment-scan.ts';
import { type DirectoryTree, joinPath, Window, withFile } from './source.ts';
import { readStored } from './stored-records.ts';

/** The files hold no metadata, or not all of it. */
export class NoMetadata extends Error {
  override readonly name = 'NoMetadata';
}

export interface ReadMetadata {
  /** The whole state, with the directory `provenance`. */
  readonly root: Directory;
  /** Why records were left out, and how many. */
  readonly unknown: ReadonlyMap<string, number>;
}

/** A file with the offset in its name. */
interface Based {
  readonly file: string;
  readonly base: bigint;
}

/** Reads the metadata in the tree, or only that in one `file`. */
export function readMetadata(tree: DirectoryTree, file?: string): ReadMetadata {
  const reader = new Reader(tree);
  if (file !== undefined) reader.readFile(file);
  else reader.readDirectory(directoryOf(tree));
  return reader.result();
}

/** The directory of the metadata log, or the log directory if it was formatted and never used. */
function directoryOf(tree: DirectoryTree): string {
  const entries = tree.list('');
  const log = `${metadataTopic}-0`;
  if (entries.some(({ name, kind }) => name === log && kind === 'directory')) return log;
  if (
    entries.some(
      ({ name }) => ['log', 'checkpoint'].includes(fileName(name).kind) || name === rootFiles.bootstrap,
    )
  )
    return '';
  const inner = entries.find(
    ({ name, kind }) => kind === 'directory' && tree.list(name).some((entry) => entry.name === log),
  );
  if (inner !== undefined) return joinPath(inner.name, log);
  throw new NoMetadata(
    `There is no ${log} in it. Name a directory of metadata.log.dir or log.dirs of a node in KRaft mode`,
  );
}

class Reader {
  readonly #tree: DirectoryTree;
  readonly #unknown = new Map<string, number>();
  readonly #state = new MetadataState();
  #last: { readonly offset: bigint; readonly epoch: number; readonly timestamp: bigint } | undefined;
  #snapshot: string | undefined;

  constructor(tree: DirectoryTree) {
    this.#tree = tree;
  }

  readDirectory(path: string): void {
    const files = this.#tree
      .list(path)
      .map(({ name }) => ({ file: joinPath(path, name), is: fileName(name) }));
    const bases = (kind: 'log' | 'checkpoint'): Based[] =>
      files
        .flatMap(({ file, is }) =>
          is.kind === kind && is.leftover === undefined ? [{ file, base: is.base }] : [],
        )
        .sort((one, other) => (one.base < other.base ? -1 : 1));
    const segments = bases('log');
    const snapshot = bases('checkpoint').at(-1);
    const end = snapshot?.base ?? 0n;
    if ((segments[0]?.base ?? 0n) > end) {
      const what = `The metadata log begins at offset ${segments[0]?.base}, and no snapshot covers the earlier records`;
      throw new NoMetadata(`${what}. Look at the directory of another controller`);
    }
    if (snapshot !== undefined) this.#readSnapshot(snapshot);
    for (const [at, { file }] of segments.entries()) {
      const next = segments[at + 1]?.base;
      if (next === undefined || next > end) this.#readLog(file, end);
    }
    if ((this.#last?.offset ?? -1n) < 0n)
      this.#readBootstrap(path.slice(0, Math.max(0, path.lastIndexOf('/'))));
  }

  readFile(file: string): void {
    const is = fileName(file);
    if (is.kind === 'log') this.#readLog(file, 0n);
    else this.#readSnapshot({ file, base: is.kind === 'checkpoint' ? is.base : 0n });
  }

  /** Reads the features with which the first controller will begin. */
  #readBootstrap(path: string): void {
    const file = joinPath(path, rootFiles.bootstrap);
    if (this.#tree.list(path).some(({ name }) => name === rootFiles.bootstrap))
      this.#readSnapshot({ file, base: 0n });
  }

  #readSnapshot({ file, base }: Based): void {
    let isComplete = false;
    const damagedAt = this.#read(file, (batch) => {
      const timestamp = this.#last?.timestamp ?? timestampIn(batch);
      this.#last = { offset: base - 1n, epoch: batch.partitionLeaderEpoch, timestamp };
      const last = batch.records.at(-1);
      isComplete = batch.control && last !== undefined && controlTypeOf(last) === 'SNAPSHOT_FOOTER';
      this.#apply(batch);
    });
    if (damagedAt !== undefined || !isComplete) {
      const what = damagedAt === undefined ? 'is incomplete' : `is damaged at byte ${damagedAt}`;
      throw new NoMetadata(`The snapshot ${file} ${what}. Look at the directory of another controller`);
    }
    this.#snapshot = file;
  }

  /** Reads a segment up to its first damage, where the next start ends the log. */
  #readLog(file: string, from: bigint): void {
    this.#read(file, (batch) => {
      if (lastOffset(batch) < from) return;
      const { partitionLeaderEpoch: epoch, maxTimestamp: timestamp } = batch;
      this.#last = { offset: lastOffset(batch), epoch, timestamp };
      this.#apply(batch);
    });
  }

  /** Returns the position of the first damage. */
  #read(file: string, visit: (batch: ParsedBatch) => void): number | undefined {
    return withFile(this.#tree, file, (source) => {
      for (const step of scanBatches(new Window(source))) {
        if (step.kind === 'damage' || !step.batch.crcValid) return step.position;
        visit(step.batch);
      }
      return undefined;
    });
  }

  #apply(batch: ParsedBatch): void {
    for (const record of batch.records) {
      const { name, value, flaw } = readStored(metadataTopic, batch, record) ?? { name: '' };
      if (value !== undefined && flaw === undefined) this.#state.apply(value.message, value.value);
      else if (flaw !== undefined) this.#unknown.set(flaw, (this.#unknown.get(flaw) ?? 0) + 1);
      else if (name === '') return;
    }
  }

  result(): ReadMetadata {
    const root = this.#state.tree();
    if (this.#last === undefined) throw new NoMetadata('It contains no metadata records');
    const { offset, epoch, timestamp } = this.#last;
    if (offset >= 0n) {
      root.put('provenance/offset', String(offset));
      root.put('provenance/epoch', epoch);
      root.put('provenance/time', new Date(Number(timestamp)).toISOString());
    }
    if (this.#snapshot !== undefined) root.put('provenance/snapshot', this.#snapshot);
    return { root, unknown: this.#unknown };
  }
}

/** The header of a snapshot says when its last record was appended to the log. */
function timestampIn(batch: ParsedBatch): bigint {
  const value = batch.records[0]?.value;
  if (!batch.control || !value || value.length < 10) return batch.maxTimestamp;
  return new DataView(value.buffer, value.byteOffset).getBigInt64(2);
}
