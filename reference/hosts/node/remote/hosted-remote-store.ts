/**
 * The port of the remote tier on a real machine: makes calls with results from the promises of an
 * `ObjectStore`.
 *
 * Shape   after each result `wake` gives the actors their turns. After `close` no result is delivered.
 * Errors  a rejection becomes the result `failed`.
 */
import type { OutgoingPart } from '../../../core/ports/network.ts';
import type {
  ByteRange,
  RemoteCall,
  RemoteFailure,
  RemoteReadResult,
  RemoteStore,
  RemoteWriteResult,
} from '../../../core/ports/remote-store.ts';
import { Content } from './content.ts';
import type { ObjectStore } from './object-store.ts';
import { noteBuffer } from './young-buffers.ts';

interface Call<Result> {
  readonly key: string;
  readonly perform: (signal: AbortSignal) => Promise<Result | RemoteFailure>;
  readonly done: (result: Result | RemoteFailure) => void;
  readonly parts?: readonly OutgoingPart[];
}

/** Keys are made from records of a topic that clients can write to, and must not lead out of the root. */
const KEY = /^(?!\.\.?\/)[\w.-]+\/\w[\w.-]*$/;
/** So long `close` waits for cancelled calls to clean up. */
const CLOSE_TIMEOUT_MS = 2_000;
const DONE = { kind: 'done' } as const;

export class HostedRemoteStore implements RemoteStore {
  readonly #objects: ObjectStore;
  /** The calls that still work, also cancelled ones, and their ends. */
  readonly #running = new Map<RemoteCall, Promise<void>>();
  #wake = (): void => undefined;
  #isClosed = false;

  constructor(objects: ObjectStore) {
    this.#objects = objects;
  }

  attach(wake: () => void): void {
    this.#wake = wake;
  }

  put(key: string, parts: readonly OutgoingPart[], done: (result: RemoteWriteResult) => void): RemoteCall {
    const perform = (signal: AbortSignal): Promise<RemoteWriteResult> =>
      this.#objects.put(key, new Content(parts), signal).then(() => DONE);
    return this.#call({ key, perform, done, parts });
  }

  get(key: string, range: ByteRange | undefined, done: (result: RemoteReadResult) => void): RemoteCall {
    const perform = async (signal: AbortSignal): Promise<RemoteReadResult> => {
      const bytes = await this.#objects.get(key, range, signal);
      noteBuffer(bytes?.length ?? 0);
      return bytes === undefined ? { kind: 'missing' } : { kind: 'done', bytes };
    };
    return this.#call({ key, perform, done });
  }

  remove(key: string, done: (result: RemoteWriteResult) => void): RemoteCall {
    const perform = (signal: AbortSignal): Promise<RemoteWriteResult> =>
      this.#objects.remove(key, signal).then(() => DONE);
    return this.#call({ key, perform, done });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const call of this.#running.keys()) call.cancel();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((over) => {
      timer = setTimeout(over, CLOSE_TIMEOUT_MS);
    });
    await Promise.race([Promise.all(this.#running.values()), timeout]);
    clearTimeout(timer);
    this.#objects.close?.();
  }

  #call<Result>(asked: Call<Result>): RemoteCall {
    const abort = new AbortController();
    let isOver = false;
    const end = (): void => {
      isOver = true;
      for (const part of asked.parts ?? []) if (!(part instanceof Uint8Array)) part.release();
    };
    const call = {
      cancel(): void {
        if (isOver) return;
        abort.abort();
        end();
      },
    };
    if (this.#isClosed) call.cancel();
    const ended = resultOf(asked, abort.signal).then((result) => {
      this.#running.delete(call);
      if (isOver) return;
      end();
      asked.done(result);
      this.#wake();
    });
    this.#running.set(call, ended);
    return call;
  }
}

async function resultOf<Result>(
  { key, perform }: Call<Result>,
  signal: AbortSignal,
): Promise<Result | RemoteFailure> {
  if (!KEY.test(key)) return { kind: 'failed', reason: 'the key is not a folder and a file name' };
  try {
    signal.throwIfAborted();
    return await perform(signal);
  } catch (error) {
    return { kind: 'failed', reason: messageOf(error) };
  }
}

/** The error of a host with several addresses has only a code. */
export const messageOf = (error: unknown): string =>
  (error as Error).message || ((error as NodeJS.ErrnoException).code ?? String(error));
