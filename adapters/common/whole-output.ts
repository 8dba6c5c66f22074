/**
 * Appends the output of one node or command to a file, without secrets.
 *
 * Shape   a secret may span chunks and lines, so the end of the text is held back until `flush`, or until
 *         this process exits.
 * Errors  none: after a failed write the file ends, and `path` is undefined.
 */
import { appendFileSync } from 'node:fs';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';

/** More than a private key has. */
const heldBack = 16 * 1024;
const unflushed = new Set<WholeOutput>();

export function flushAllOutput(): void {
  for (const file of unflushed) file.flush();
}
process.once('exit', flushAllOutput);

export class WholeOutput {
  /** Creates the file, which happens at the first write. */
  #create: (() => string | undefined) | undefined;
  #path: string | undefined;
  #lines = '';
  /** The incomplete last line of each stream. */
  readonly #rests = new Map<unknown, string>();

  constructor(create: () => string | undefined) {
    this.#create = create;
  }

  add(text: string, stream?: unknown): void {
    const all = (this.#rests.get(stream) ?? '') + text;
    const end = all.length > 4 * heldBack ? all.length : all.lastIndexOf('\n') + 1;
    this.#lines += all.slice(0, end);
    this.#rests.set(stream, all.slice(end));
    unflushed.add(this);
    if (this.#lines.length > 4 * heldBack) this.#write(this.#lines.length - heldBack);
  }

  /** Writes everything, and returns the path of the file, if there is one. */
  flush(): string | undefined {
    for (const rest of this.#rests.values()) if (rest !== '') this.#lines += `${rest}\n`;
    this.#rests.clear();
    unflushed.delete(this);
    if (this.#lines !== '') this.#write(this.#lines.length);
    return this.#path;
  }

  #write(length: number): void {
    const text = withoutSecrets(this.#lines);
    // A character outside the BMP has two code units.
    const end = (text.codePointAt(length - 1) ?? 0) > 0xffff ? length - 1 : length;
    this.#lines = text.slice(end);
    this.#path ??= this.#create?.();
    this.#create = undefined;
    try {
      if (this.#path !== undefined) appendFileSync(this.#path, text.slice(0, end));
    } catch {
      this.#path = undefined;
    }
  }
}
