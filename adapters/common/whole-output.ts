/**
 * Appends the output of one node or command to a file, without secrets and within limits.
 *
 * Shape   a secret may span chunks and lines, so the end of the text is held back until `flush`, or until
 *         this process exits. Beyond its limit a file keeps the beginning and the end of the output, with a
 *         line between them that says how much is missing.
 * Units   a file has at most 16 MiB. All files of this process share 256 MiB, or a quarter of the free space
 *         if that is less. They get smaller as that room is used up, down to 32 KiB each.
 * Errors  none: after a failed write the file ends, and `path` is undefined.
 */
import { appendFileSync, statfsSync, statSync, truncateSync } from 'node:fs';
import { dirname } from 'node:path';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';

/** The number of characters that are held back, which is more than a private key has. */
const heldBack = 16 * 1024;
const mebibyte = 1024 * 1024;
const mostSharedBytes = 256 * mebibyte;
const [mostBeginningBytes, mostEndBytes, leastPartBytes] = [15 * mebibyte, mebibyte, 16 * 1024];

const unflushed = new Set<WholeOutput>();
/** The bytes that the files may still take. It is set when the first one is created. */
let sharedBytes: number | undefined;

export function flushAllOutput(): void {
  for (const file of unflushed) file.flush();
}
process.once('exit', flushAllOutput);

/** The part of the remaining room that one file may take for its beginning or for its end. */
const shareOfRoom = (share: number, mostBytes: number): number =>
  Math.max(leastPartBytes, Math.min(mostBytes, Math.floor((sharedBytes ?? 0) * share)));

/** The output after the beginning, of which only the last bytes are kept. */
class Overflow {
  readonly keptBytes = shareOfRoom(1 / 16, mostEndBytes);
  /** The size of the file without it. */
  readonly position: number;
  readonly #chunks: Buffer[] = [];
  #heldBytes = 0;
  #allBytes = 0;

  constructor(position: number) {
    this.position = position;
  }

  add(text: string): void {
    const chunk = Buffer.from(text);
    this.#chunks.push(chunk);
    this.#heldBytes += chunk.length;
    this.#allBytes += chunk.length;
    // The bytes before the kept ones may have the beginning of a secret.
    while (this.#heldBytes - this.#chunks[0]!.length >= this.keptBytes + heldBack)
      this.#heldBytes -= this.#chunks.shift()!.length;
  }

  /** The kept bytes, after a line about the missing ones. */
  get text(): string {
    const hidden = Buffer.from(withoutSecrets(Buffer.concat(this.#chunks).toString()));
    if (this.#allBytes <= this.keptBytes) return hidden.toString();
    const missing = (this.#allBytes - this.keptBytes).toLocaleString('en');
    return `\n[ktck: ${missing} bytes are missing here, because the output exceeded its limit]\n${hidden.subarray(-this.keptBytes)}`;
  }
}

export class WholeOutput {
  /** Creates the file, which happens at the first write. */
  #create: (() => string | undefined) | undefined;
  #path: string | undefined;
  #lines = '';
  /** The incomplete last line of each stream. */
  readonly #rests = new Map<unknown, string>();
  #writtenBytes = 0;
  #overflow: Overflow | undefined;

  constructor(create: () => string | undefined) {
    this.#create = create;
  }

  add(text: string, stream?: unknown): void {
    const all = (this.#rests.get(stream) ?? '') + text;
    const end = all.length > 4 * heldBack ? all.length : all.lastIndexOf('\n') + 1;
    this.#lines += all.slice(0, end);
    this.#rests.set(stream, all.slice(end));
    unflushed.add(this);
    if (this.#lines.length > 4 * heldBack) this.#take(this.#lines.length - heldBack);
  }

  /** Writes everything, and returns the path of the file, if there is one. */
  flush(): string | undefined {
    for (const rest of this.#rests.values()) if (rest !== '') this.#lines += `${rest}\n`;
    this.#rests.clear();
    unflushed.delete(this);
    if (this.#lines !== '') this.#take(this.#lines.length);

    const overflow = this.#overflow;
    if (overflow)
      this.#onFile((path) => {
        truncateSync(path, overflow.position);
        appendFileSync(path, overflow.text);
      });
    return this.#path;
  }

  /**
   * Moves so many characters of the collected lines to the file, or beyond its limit all of them to memory.
   */
  #take(length: number): void {
    if (this.#overflow) {
      this.#overflow.add(this.#lines);
      this.#lines = '';
      return;
    }

    const text = withoutSecrets(this.#lines);
    // A character outside the BMP has two code units.
    const end = (text.codePointAt(length - 1) ?? 0) > 0xffff ? length - 1 : length;
    this.#lines = text.slice(end);
    this.#path ??= this.#create?.();
    this.#create = undefined;
    this.#onFile((path) => this.#append(path, Buffer.from(text.slice(0, end))));
  }

  /**
   * Appends the bytes as far as the limit of the beginning allows, and begins the overflow with the others.
   */
  #append(path: string, bytes: Buffer): void {
    sharedBytes ??= roomAt(path);
    const fitting = bytes.subarray(
      0,
      Math.max(0, shareOfRoom(1 / 8, mostBeginningBytes) - this.#writtenBytes),
    );
    appendFileSync(path, fitting);
    this.#writtenBytes += fitting.length;
    sharedBytes -= fitting.length;
    if (fitting.length === bytes.length) return;

    this.#overflow = new Overflow(statSync(path).size);
    this.#overflow.add(bytes.subarray(fitting.length).toString());
    sharedBytes -= this.#overflow.keptBytes;
    appendFileSync(
      path,
      '\n[ktck: the output has exceeded its limit; its end follows when the node is removed]\n',
    );
  }

  /** Works on the file, and gives the file up if that fails. */
  #onFile(work: (path: string) => void): void {
    try {
      if (this.#path !== undefined) work(this.#path);
    } catch {
      this.#path = undefined;
    }
  }
}

/**
 * Returns the room for all files on the disk of this one. A file system without a limit reports a total of 0.
 */
function roomAt(path: string): number {
  const { blocks, bavail, bsize } = statfsSync(dirname(path));
  return blocks === 0 ? mostSharedBytes : Math.min(mostSharedBytes, (bavail * bsize) / 4);
}
