/**
 * Keeps all requests and responses of a test in compressed form, so that they can be judged again. The file
 * consists of gzip members, in which each frame is a line of JSON followed by its bytes.
 *
 * Units   at most 16 MiB, or 256 MiB before compression. Beyond that, or after a secret, nothing is kept.
 */

import { gunzipSync, gzipSync } from 'node:zlib';
import type { TranscriptFrame } from '../../../driver/client/transcript.ts';
import { apisWithCredentials } from '../../../driver/security/credentials.ts';
import { bytesWithoutSecrets } from '../../../driver/security/secrets.ts';
import type { Frames } from './events.ts';

interface FrameLine extends Omit<TranscriptFrame, 'bytes'> {
  readonly sizeBytes: number;
  /** The time of its request. No other request has the same. */
  readonly requestMs: number | undefined;
}

const memberBytes = 256 * 1024;
const mostCompressedBytes = 16 * 1024 * 1024;
const mostPlainBytes = 256 * 1024 * 1024;

const lineOf = (value: object): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);

export class FrameArchive {
  /** Absent once the archive was given up. */
  #members: Uint8Array[] | undefined = [];
  readonly #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #plainBytes = 0;
  #compressedBytes = 0;

  /** Adds a request, or the response to an earlier one. It skips APIs that carry credentials. */
  add(frames: Frames): void {
    if (!this.#members || apisWithCredentials.has(frames[0]!.api ?? '')) return;

    const { bytes, ...frame } = frames.at(-1)!;
    const line = lineOf({
      ...frame,
      sizeBytes: bytes.length,
      requestMs: frames[0]!.atMs,
    } satisfies FrameLine);
    this.#pending.push(line, bytes);
    this.#pendingBytes += line.length + bytes.length;
    if (this.#pendingBytes > memberBytes) this.#compress();
  }

  /** Returns `head` and the frames so far as one file, unless the archive was given up. */
  toBytes(head: object): Uint8Array | undefined {
    this.#compress();
    return this.#members && Buffer.concat([gzipSync(bytesWithoutSecrets(lineOf(head))), ...this.#members]);
  }

  /** Compresses the pending frames, and gives the archive up if it is too large or has a secret. */
  #compress(): void {
    const plain = Buffer.concat(this.#pending.splice(0));
    const member = gzipSync(plain, { level: 1 });
    this.#members?.push(member);
    this.#pendingBytes = 0;
    this.#plainBytes += plain.length;
    this.#compressedBytes += member.length;

    const isTooLarge = this.#compressedBytes > mostCompressedBytes || this.#plainBytes > mostPlainBytes;
    if (isTooLarge || bytesWithoutSecrets(plain) !== plain) this.#members = undefined;
  }
}

/** Returns the head of an archive, and the arguments of each call of `add`. It throws for other bytes. */
export function readArchive(file: Uint8Array): { head: unknown; entries: Frames[] } {
  const plain = gunzipSync(file, { maxOutputLength: 2 * mostPlainBytes });
  let position = 0;
  const take = (sizeBytes: number): Buffer => {
    if (!Number.isInteger(sizeBytes) || sizeBytes < 0 || position + sizeBytes > plain.length)
      throw new Error(`the archive is damaged at byte ${position}`);
    position += sizeBytes;
    return plain.subarray(position - sizeBytes, position);
  };
  const takeLine = (): unknown => JSON.parse(take(plain.indexOf('\n', position) + 1 - position).toString());

  const head = takeLine();
  const requests = new Map<number | undefined, TranscriptFrame>();
  const entries: Frames[] = [];
  while (position < plain.length) {
    const { sizeBytes, requestMs, ...fields } = takeLine() as FrameLine;
    const frame = { ...fields, bytes: take(sizeBytes) };
    const request = requests.get(requestMs);
    if (frame.direction === 'sent') {
      requests.set(requestMs, frame);
      entries.push([frame]);
    } else if (request) entries.push([request, frame]);
  }
  return { head, entries };
}
