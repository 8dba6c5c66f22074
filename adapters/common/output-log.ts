/**
 * Keeps the output of one node over all its starts, with the time at which each line arrived, so that a
 * report can show what the node printed around a failure.
 *
 * Shape   the last MiB is kept as it came. Only a failed case has it split into lines and searched for
 *         secrets.
 * Units   times are those of `performance.now()`.
 */
import type { ChildProcess } from 'node:child_process';
import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import type { OutputLine } from '../../conformance/driver/subject/subject.ts';
import type { WholeOutput } from './whole-output.ts';

interface Chunk {
  readonly atMs: number;
  readonly text: string;
  /** Identifies the stream, so that the lines of different streams are not mixed. */
  readonly stream: unknown;
}

const mostCharacters = 1024 * 1024;
/** The memory that a chunk takes besides its text. */
const overhead = 64;
const longestLine = 2_000;
const exits = Symbol('exits');

export class OutputLog {
  /** Gets the whole output. */
  file: WholeOutput | undefined;
  readonly #chunks: Chunk[] = [];
  #characters = 0;
  /** The last chunk that was dropped, of each stream. */
  readonly #dropped = new Map<unknown, { readonly atMs: number; readonly endsLine: boolean }>();

  /** Keeps both outputs of the process, and how it ends if it is the node itself. */
  follow(
    child: ChildProcess,
    isNode = true,
    outputs: readonly (Readable | null)[] = [child.stdout, child.stderr],
  ): void {
    for (const output of outputs) {
      const decoder = new StringDecoder();
      output?.on('data', (bytes: Buffer) => this.add(decoder.write(bytes), decoder));
    }
    if (isNode)
      child.on('exit', (code, signal) =>
        this.ended(signal ? `ended by ${signal}` : `ended with code ${code}`),
      );
  }

  add(text: string, stream?: unknown, atMs = performance.now()): void {
    if (text === '') return;
    this.file?.add(stream === exits ? `[ktck: ${text.trimEnd()}]\n` : text, stream);
    this.#chunks.push({ atMs, text, stream });
    this.#characters += text.length + overhead;
    while (this.#characters > mostCharacters && this.#chunks.length > 1) {
      const oldest = this.#chunks.shift()!;
      this.#characters -= oldest.text.length + overhead;
      this.#dropped.set(oldest.stream, { atMs: oldest.atMs, endsLine: oldest.text.endsWith('\n') });
    }
  }

  ended(how: string): void {
    this.add(`${how}\n`, exits);
  }

  linesSince(sinceMs: number): OutputLine[] {
    const streams = new Set(this.#chunks.filter(({ atMs }) => atMs >= sinceMs).map(({ stream }) => stream));
    const droppedMs = Math.max(...[...this.#dropped.values()].map(({ atMs }) => atMs));
    return [
      ...(droppedMs >= sinceMs ? [{ atMs: droppedMs, text: '[earlier output was dropped]' }] : []),
      ...[...streams].flatMap((stream) => this.#linesOf(stream, sinceMs)),
    ].sort((a, b) => a.atMs - b.atMs);
  }

  /** Splits one stream into lines, each with the time at which its end arrived. */
  #linesOf(stream: unknown, sinceMs: number): OutputLine[] {
    const chunks = this.#chunks.filter((chunk) => chunk.stream === stream);
    // A secret may span chunks and lines. Hiding it keeps all positions.
    const whole = withoutSecrets(chunks.map(({ text }) => text).join(''));
    const texts = whole.replace(/\n$/, '').split('\n');
    // The rest of a line may begin within a secret.
    const first = this.#dropped.get(stream)?.endsLine === false ? 1 : 0;
    const lines: OutputLine[] = [];
    let [position, chunkEnd, next] = [0, 0, 0];
    for (const [at, line] of texts.entries()) {
      position += line.length + 1;
      while (chunkEnd < position && next < chunks.length) chunkEnd += chunks[next++]!.text.length;
      const { atMs } = chunks[next - 1]!;
      if (atMs < sinceMs || at < first) continue;
      const text = stripVTControlCharacters(line.slice(0, longestLine)).trimEnd();
      lines.push({
        atMs,
        text: line.length > longestLine ? `${text}…` : text,
        ...(stream === exits && { isExit: true }),
      });
    }
    return lines;
  }
}
