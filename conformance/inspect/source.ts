/**
 * The read-only interface through which `ktck check` reads files: on a disk, in an archive or in memory.
 *
 * Shape   `DirectoryTree` lists and opens; a `Window` reads a file of any size through one small buffer.
 * Units   positions and lengths are bytes. The size is determined at opening; bytes that are appended later
 *         are ignored.
 * Errors  `Unreadable` if a path cannot be listed, opened or read; the check turns it into a finding.
 */

export interface TreeEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'other';
  readonly sizeBytes: number;
}

/** A file that is open for reading. */
export interface ByteSource {
  readonly sizeBytes: number;
  /** At most `length` bytes; fewer at the end of the file. */
  read(position: number, length: number): Uint8Array;
  close(): void;
}

/** A directory with its files. Paths are relative, with `/`; the empty path is the directory itself. */
export interface DirectoryTree {
  list(path: string): readonly TreeEntry[];
  open(path: string): ByteSource;
}

/** A file or directory that cannot be read. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
  readonly path: string;
  /** Whether the file was removed after it was listed, because the directory is in use. */
  readonly isGone: boolean;

  constructor(path: string, reason: string, isGone = false) {
    super(reason);
    this.path = path;
    this.isGone = isGone;
  }
}

/** `a` and `b` as `a/b`. */
export const joinPath = (parent: string, name: string): string =>
  parent === '' ? name : `${parent}/${name}`;

/** A tree of files in memory. */
export function memoryTree(files: ReadonlyMap<string, Uint8Array>): DirectoryTree {
  const entriesOf = (path: string): TreeEntry[] => {
    const prefix = path === '' ? '' : `${path}/`;
    const found = new Map<string, TreeEntry>();
    for (const [name, bytes] of files) {
      if (!name.startsWith(prefix)) continue;
      const [head = '', ...rest] = name.slice(prefix.length).split('/');
      if (rest.length > 0) found.set(head, { name: head, kind: 'directory', sizeBytes: 0 });
      else found.set(head, { name: head, kind: 'file', sizeBytes: bytes.length });
    }
    return [...found.values()];
  };
  return {
    list: entriesOf,
    open(path) {
      const bytes = files.get(path);
      if (bytes === undefined) throw new Unreadable(path, `${path} does not exist`, true);
      return {
        sizeBytes: bytes.length,
        read: (position, length) => bytes.subarray(position, position + length),
        close: () => undefined,
      };
    },
  };
}

const windowBytes = 256 * 1024;

/** Reads a file through a buffer. The returned bytes are valid until the next read. */
export class Window {
  readonly sizeBytes: number;
  readonly #source: ByteSource;
  #start = 0;
  #held: Uint8Array = new Uint8Array(0);

  constructor(source: ByteSource) {
    this.#source = source;
    this.sizeBytes = source.sizeBytes;
  }

  /** Returns `length` bytes from this position, or fewer at the end of the file. */
  bytes(position: number, length: number): Uint8Array {
    const wanted = Math.max(0, Math.min(length, this.sizeBytes - position));
    const from = position - this.#start;
    if (from < 0 || from + wanted > this.#held.length) {
      this.#start = position;
      this.#held = this.#source.read(
        position,
        Math.max(wanted, Math.min(windowBytes, this.sizeBytes - position)),
      );
      return this.#held.subarray(0, wanted);
    }
    return this.#held.subarray(from, from + wanted);
  }
}

/** Opens a file, runs the callback and closes it. */
export function withFile<Result>(
  tree: DirectoryTree,
  path: string,
  use: (source: ByteSource) => Result,
): Result {
  const source = tree.open(path);
  try {
    return use(source);
  } finally {
    source.close();
  }
}

/** The content of a small file, or `undefined` if it exceeds the limit. */
export function readSmall(tree: DirectoryTree, path: string, limitBytes: number): Uint8Array | undefined {
  return withFile(tree, path, (source) =>
    source.sizeBytes > limitBytes ? undefined : source.read(0, source.sizeBytes).slice(),
  );
}

/**
 * The position of the last byte that is not zero, or −1. Simple loops are fast enough for preallocated files,
 * which are mostly zeros.
 */
export function lastNonZero(bytes: Uint8Array): number {
  let at = bytes.length - 1;
  while (at >= 0 && bytes[at] === 0) at -= 1;
  return at;
}

const zeros = new Uint8Array(windowBytes);

/** Whether all bytes are zero. */
export function isAllZeros(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += zeros.length) {
    const piece = bytes.subarray(at, at + zeros.length);
    if (Buffer.compare(piece, zeros.subarray(0, piece.length)) !== 0) return false;
  }
  return true;
}
