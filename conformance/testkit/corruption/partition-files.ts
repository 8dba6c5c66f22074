/**
 * Changes the files of a partition and of its log directory while the broker is stopped. Records every
 * change, so that it can be undone and compared with the findings of the inspector.
 *
 * Shape   names are relative to the partition's directory; names that begin with `../` are in the log
 *         directory.
 * Units   `Damage` is a range of byte positions; `to` is exclusive.
 * Errors  those of the disk operations. If the log lacks a segment or batch that is asked for, the
 *         case ends as untestable.
 */

import { untestable } from '../../driver/endings.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import { readSegments, type Segment } from '../files/partition-directory.ts';

/** Bytes that were changed, removed or added. */
export interface Damage {
  readonly file: string;
  readonly from: number;
  readonly to: number;
  /** Set if the file was removed. */
  readonly lost?: true;
}

/** A batch and its segment. */
export interface Place {
  readonly segment: Segment;
  /** Name of the `.log` file. */
  readonly log: string;
  readonly batch: ParsedBatch;
}

/** The files of partition 0 of a topic. */
export class PartitionFiles {
  readonly topic: string;
  readonly segments: readonly Segment[];
  readonly damages: Damage[] = [];
  readonly #disk: NodeDisk;
  readonly #added: string[] = [];
  readonly #originals = new Map<string, Uint8Array | undefined>();

  private constructor(disk: NodeDisk, topic: string, segments: readonly Segment[]) {
    this.#disk = disk;
    this.topic = topic;
    this.segments = segments;
  }

  /** Reads the segments of the partition. */
  static async open(disk: NodeDisk, topic: string): Promise<PartitionFiles> {
    return new PartitionFiles(disk, topic, await readSegments(disk, topic, 0));
  }

  /** The segment with this index; a negative index counts from the end. */
  segment(at: number): Segment {
    const found = this.segments.at(at);
    return found ?? untestable('declined', `the log has only ${this.segments.length} segments`);
  }

  /** The name of a segment's file, for example `00000000000000000010.index`. */
  name(at: number, suffix: string): string {
    return `${String(this.segment(at).base).padStart(20, '0')}.${suffix}`;
  }

  /** Finds batch `number`, counted from 0. */
  place(number: number): Place {
    let before = 0;
    for (const [at, segment] of this.segments.entries()) {
      const batch = segment.stream.batches[number - before];
      if (batch !== undefined) return { segment, log: this.name(at, 'log'), batch };
      before += segment.stream.batches.length;
    }
    return untestable('declined', `the log has no batch ${number}`);
  }

  /** The names in the partition's directory, or in another one. */
  async names(directory = '.'): Promise<string[]> {
    return (await this.#disk.list(this.#path(directory))).map(({ name }) => name).sort();
  }

  async read(name: string): Promise<Uint8Array> {
    return await this.#disk.read(this.#path(name));
  }

  /** Replaces the file; the damage reaches from the first to the last byte that differs. */
  async write(name: string, bytes: Uint8Array): Promise<void> {
    const before = (await this.#keep(name)) ?? new Uint8Array(0);
    await this.#disk.write(this.#path(name), bytes);
    this.#note(name, differing(before, bytes));
  }

  /** Reads a file as text. */
  async text(name: string): Promise<string> {
    return new TextDecoder().decode(await this.read(name));
  }

  async writeText(name: string, text: string): Promise<void> {
    await this.write(name, new TextEncoder().encode(text));
  }

  /** Cuts the file at `size`. */
  async cut(name: string, size: number): Promise<void> {
    await this.write(name, (await this.read(name)).slice(0, size));
  }

  async append(name: string, bytes: Uint8Array): Promise<void> {
    const before = await this.read(name);
    const after = new Uint8Array(before.length + bytes.length);
    after.set(before);
    after.set(bytes, before.length);
    await this.write(name, after);
  }

  /** Flips the bits of `mask` in one byte. */
  async flip(name: string, position: number, mask = 0x04): Promise<void> {
    const bytes = (await this.read(name)).slice();
    bytes[position] = bytes[position]! ^ mask;
    await this.write(name, bytes);
  }

  /** Removes a file if it exists, and records the damage. */
  async remove(name: string): Promise<void> {
    const before = await this.#keep(name);
    if (before === undefined) return;
    await this.#disk.remove(this.#path(name));
    this.damages.push({ file: this.#path(name), from: 0, to: before.length, lost: true });
  }

  async rename(from: string, to: string): Promise<void> {
    await this.write(to, await this.read(from));
    await this.remove(from);
  }

  /** Creates a directory with one empty segment file in the log directory. */
  async addDirectory(directory: string): Promise<void> {
    await this.#disk.write(`${directory}/00000000000000000000.log`, new Uint8Array(0));
    this.#added.push(directory);
    this.damages.push({ file: directory, from: 0, to: 0 });
  }

  /** Copies the partition's files to another directory in the log directory. */
  async copyTo(directory: string): Promise<void> {
    for (const name of await this.names())
      await this.#disk.write(`${directory}/${name}`, await this.read(name));
    this.#added.push(directory);
    this.damages.push({ file: `${directory}/partition.metadata`, from: 0, to: 0 });
  }

  /** Replaces the partition's directory by a file. */
  async replaceDirectory(bytes: Uint8Array): Promise<void> {
    for (const name of await this.names()) await this.remove(name);
    const directory = `${this.topic}-0`;
    await this.#disk.remove(directory);
    await this.#disk.write(directory, bytes);
    this.#added.push(directory);
    this.damages.push({ file: directory, from: 0, to: bytes.length });
  }

  /** Undoes all changes. */
  async restore(): Promise<void> {
    for (const path of this.#added) if (await this.has(`../${path}`)) await this.#disk.remove(path);
    for (const [name, bytes] of this.#originals) {
      if (bytes !== undefined) await this.#disk.write(this.#path(name), bytes);
      else if (await this.has(name)) await this.#disk.remove(this.#path(name));
    }
  }

  /** Resolves a name in the partition's directory. With `../` it is in the log directory. */
  #path(name: string): string {
    return name.startsWith('../') ? name.slice(3) : `${this.topic}-0/${name}`;
  }

  /** Whether the file exists. */
  async has(name: string): Promise<boolean> {
    const path = this.#path(name);
    const slash = path.lastIndexOf('/');
    const found = await this.#disk.list(slash < 0 ? '.' : path.slice(0, slash));
    return found.some((entry) => entry.name === path.slice(slash + 1));
  }

  /** Reads a file, and remembers its original content so that it can be restored. */
  async #keep(name: string): Promise<Uint8Array | undefined> {
    const now = (await this.has(name)) ? await this.read(name) : undefined;
    if (!this.#originals.has(name)) this.#originals.set(name, now);
    return now;
  }

  /** Records a damaged range of a file. */
  #note(name: string, [from, to]: readonly [number, number]): void {
    this.damages.push({ file: this.#path(name), from, to });
  }
}

/**
 * The range from the first to the last byte that differs. If the lengths differ, it reaches to the end of the
 * longer file.
 */
function differing(before: Uint8Array, after: Uint8Array): [number, number] {
  const shorter = Math.min(before.length, after.length);
  let from = 0;
  while (from < shorter && before[from] === after[from]) from += 1;
  if (before.length !== after.length) return [from, Math.max(before.length, after.length)];
  let to = shorter;
  while (to > from && before[to - 1] === after[to - 1]) to -= 1;
  return [from, to];
}
