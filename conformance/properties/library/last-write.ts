/**
 * Finds the bytes that a library has appended for one batch, whatever the name and format of its files, and
 * tears them as a crash does.
 *
 * Only a write that has done nothing but append is torn. After a rename or an update in place, the order of
 * the library's steps decides what a crash can leave, and that order is unknown.
 */
import { readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

type Contents = ReadonlyMap<string, Buffer | undefined>;

interface Append {
  readonly path: string;
  readonly before: Buffer;
  readonly after: Buffer;
  readonly start: number;
  readonly length: number;
}

const mostBytes = 2 ** 22;

/**
 * Runs a read, and returns `undefined` if its file is gone. A running library may remove a file at any time.
 */
function unlessRemoved<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Reads a file; `undefined` for a directory, a removed file, or one that is too large to compare. */
export function contentOf(path: string): Buffer | undefined {
  const entry = statSync(path, { throwIfNoEntry: false });
  return entry?.isFile() && entry.size <= mostBytes ? unlessRemoved(() => readFileSync(path)) : undefined;
}

/** Reads all files below a directory, by path. */
function contentsOf(directory: string): Contents {
  const names = ['', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })];
  return new Map(names.map((name) => join(directory, name)).map((path) => [path, contentOf(path)]));
}

/**
 * Describes the change of a file if it is an append, which makes the file longer or fills zeros that were
 * allocated in advance.
 */
function appendOf(path: string, before?: Buffer, after?: Buffer): Append | undefined {
  if (before === undefined || after === undefined || after.length < before.length) return undefined;
  const differs = (byte: number, at: number): boolean => byte !== before[at];
  const start = after.findIndex(differs);
  if (start < 0 || before.subarray(start).some((byte) => byte !== 0)) return undefined;
  return { path, before, after, start, length: after.findLastIndex(differs) + 1 - start };
}

export class LastWrite {
  readonly #directory: string;
  readonly #before: Contents | undefined;
  /**
   * Every entry gets this time, so that a change shows even if the library undoes it, as with a rollback
   * journal.
   */
  readonly #markSeconds = Math.floor(Date.now() / 1_000) - 1;

  /** Notes the present files. It must be called after a flush, and before the write. */
  constructor(directory: string) {
    this.#directory = directory;
    this.#before = unlessRemoved(() => {
      const contents = contentsOf(directory);
      for (const path of contents.keys()) utimesSync(path, this.#markSeconds, this.#markSeconds);
      return contents;
    });
  }

  /** Whether any file has changed. That is false while the library buffers the batch. */
  get hasBegun(): boolean {
    return unlessRemoved(() => this.#changes())?.length !== 0;
  }

  /**
   * Kills the library, and removes `bytes` from the end of the write, but not all of it. Returns whether that
   * was possible.
   */
  async tear(kill: () => Promise<void>, bytes: number): Promise<boolean> {
    // An imitated kill may remove a lock file.
    const changes = unlessRemoved(() => this.#changes());
    await kill();
    if (!changes?.every((change) => change !== undefined)) return false;
    const [data, ...entries] = changes.toSorted((a, b) => b.length - a.length);
    // Small appends are index entries, which follow the data. Of two copies of the batch, either may be
    // written first.
    if (data === undefined || data.length < 2 || entries.some(({ length }) => length > data.length / 2))
      return false;
    const end = data.start + Math.max(1, data.length - bytes);
    writeFileSync(data.path, Buffer.concat([data.after.subarray(0, end), data.before.subarray(end)]));
    for (const { path, before } of entries) writeFileSync(path, before);
    return true;
  }

  /** Lists the changes of the files since the mark, with `undefined` for each that is no append. */
  #changes(): (Append | undefined)[] {
    return [...contentsOf(this.#directory)].flatMap(([path, after]) => {
      const before = this.#before?.get(path);
      const isEqual = before === after || (after !== undefined && before?.equals(after));
      const isUntouched = isEqual && statSync(path).mtimeMs === this.#markSeconds * 1_000;
      return isUntouched ? [] : [appendOf(path, before, after)];
    });
  }
}
