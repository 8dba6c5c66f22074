/**
 * Runs the process of a user's adapter, and exchanges lines of JSON with it: it answers each line on its
 * standard input with one line on its standard output.
 *
 * Units   times are real milliseconds.
 * Errors  `AdapterError` if it ends, does not answer, or writes something else; the command is killed then.
 */
import { shown } from '../../conformance/driver/library/check-answer.ts';
import { AdapterEnded, AdapterError } from '../../conformance/driver/library/subject.ts';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import { ProcessGroup } from '../launch/process-group.ts';

const graceMs = 5_000;
/** The most output that may be unread: an answer is never longer than a few megabytes. */
const mostUnreadBytes = 64 * 1024 * 1024;

const quoted = (line: string): string => shown(withoutSecrets(line));

/** A request as one line, and how messages call it. */
export interface Request {
  readonly id: number;
  readonly operation: string;
  readonly args: object;
}

/** The process, from its first line to its end. */
export class LineExchange {
  readonly #source: string;
  readonly #group: ProcessGroup;
  readonly #chunks: Buffer[] = [];
  #unreadBytes = 0;
  /** The number of chunks that are known to have no newline. */
  #searched = 0;
  #wake: (() => void) | undefined;
  #end: string | undefined;

  constructor(source: string, command: string, first: Request) {
    this.#source = source;
    this.#group = new ProcessGroup(['sh', '-c', command], {
      cwd: process.cwd(),
      env: process.env,
      firstLine: JSON.stringify(first),
      onOutput: (chunk) => this.#take(chunk),
    });
    void this.#group.ended.then((how) => {
      this.#end = how;
      this.#wake?.();
    });
  }

  send(request: Request): void {
    this.#group.write(JSON.stringify(request));
  }

  /** Sends a request, and returns its answer without the id. */
  async answer({ id, operation }: Request, timeoutMs: number): Promise<unknown> {
    try {
      const line = await this.#nextLine(operation, timeoutMs);
      return this.#parsed(line, id, operation);
    } catch (error) {
      await this.#group.stop('kill', 0);
      throw error;
    }
  }

  takeOutput(): string {
    return this.#group.takeOutput();
  }

  async stop(how: 'clean' | 'kill'): Promise<void> {
    await this.#group.stop(how, graceMs);
  }

  /** Keeps a chunk of the output. Beyond the limit it drops the chunk. */
  #take(chunk: Buffer): void {
    if (this.#unreadBytes > mostUnreadBytes) return;
    this.#unreadBytes += chunk.length;
    this.#chunks.push(chunk);
    this.#wake?.();
  }

  /** Removes and returns the first line of the output, if it is complete. */
  #takeLine(): string | undefined {
    while (this.#searched < this.#chunks.length && !this.#chunks[this.#searched]!.includes('\n'))
      this.#searched++;
    if (this.#searched === this.#chunks.length) return undefined;

    const bytes = Buffer.concat(this.#chunks.splice(0, this.#searched + 1));
    const end = bytes.indexOf('\n');
    this.#chunks.unshift(bytes.subarray(end + 1));
    this.#unreadBytes -= end + 1;
    this.#searched = 0;
    return bytes.toString('utf8', 0, end);
  }

  async #nextLine(operation: string, timeoutMs: number): Promise<string> {
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const line = this.#takeLine();
      if (line !== undefined) return line;
      if (this.#unreadBytes > mostUnreadBytes)
        throw this.#error(`wrote more than ${mostUnreadBytes >> 20} MiB without a newline`, operation);
      if (this.#end !== undefined) throw this.#ended(this.#end, operation);
      const leftMs = deadline - performance.now();
      if (leftMs <= 0) throw this.#error(`wrote no line within ${timeoutMs / 1000} s`, operation);
      await this.#change(leftMs);
    }
  }

  /** Waits for a line, the end of the process, or the time limit. */
  async #change(limitMs: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      // After a blocked event loop the line may be in the pipe already.
      timer = setTimeout(() => setImmediate(resolve), limitMs);
    });
    clearTimeout(timer);
    this.#wake = undefined;
  }

  #ended(how: string, operation: string): AdapterError {
    const half =
      this.#unreadBytes > 0
        ? ` in the middle of the line ${quoted(Buffer.concat(this.#chunks).toString())}`
        : '';
    // A stack trace ends with its frames, or with the version of the runtime.
    const lines = this.#group.lastLines(30).map(withoutSecrets);
    const last = lines.findLast((line) => /^[\w.]*(Error|Exception)\b/.test(line)) ?? lines.at(-1)!;
    const said = last === '' ? '' : ` (${last.trim().slice(0, 300)})`;
    return new AdapterEnded(this.#error(`${how}${half}${said}`, operation).message);
  }

  #error(what: string, operation: string): AdapterError {
    return new AdapterError(`${this.#source} ${what}; expected one JSON line that answers ${operation}`);
  }

  #parsed(line: string, id: number, operation: string): unknown {
    let answer: unknown;
    try {
      answer = JSON.parse(line);
    } catch {
      throw this.#error(
        `wrote ${quoted(line)} to standard output, which is only for answers (log to standard error)`,
        operation,
      );
    }
    if (typeof answer !== 'object' || answer === null || !('id' in answer))
      throw this.#error(`wrote ${quoted(line)}, which has no "id"`, operation);
    const { id: found, ...rest } = answer;
    if (found !== id) throw this.#error(`wrote ${quoted(line)} with an id other than ${id}`, operation);
    return rest;
  }
}
