/**
 * The keys of the issuers of signed tokens, from a file or over HTTP(S).
 *
 * Shape   `load` at the start. Until `close` a set is loaded again at its interval, and when a token names a
 *         key that it lacks. The old keys count until new ones have come.
 * Units   milliseconds.
 * Errors  `InvalidSetting` at the start; later a warning.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/secured/RefreshingHttpsJwks.java
 */
import { readFile } from 'node:fs/promises';
import type { KeySets, WebKey } from '../../../core/ports/cryptography.ts';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';
import { isTransientStatus, retried, TransientError } from '../retries.ts';

/** For all attempts together. */
const TIMEOUT_MS = 10_000;
/** Clients cannot make the node ask the issuer more often. After a failure it waits no longer. */
const LEAST_MS_BETWEEN_MISSES = 60_000;
const [SHORTEST_REFRESH_MS, LONGEST_TIMER_MS] = [100, 2 ** 31 - 1];
const MOST_BYTES = 1024 * 1024;

interface KeySet {
  keys: readonly WebKey[];
  missedAt: number;
  /** Absent while the set is being loaded. */
  timer?: NodeJS.Timeout | undefined;
  readonly refreshMs: number;
}

export class LoadedKeySets implements KeySets {
  readonly #sets = new Map<string, KeySet>();
  readonly #closed = new AbortController();
  readonly #warn: (sentence: string) => void;

  constructor(warn: (sentence: string) => void) {
    this.#warn = warn;
  }

  async load(url: string, refreshMs: number): Promise<void> {
    const keys = await keysFrom(url, this.#closed.signal).catch((error: Error) =>
      refuse(failureMessage(url, error)),
    );
    const set = { keys, missedAt: Number.NEGATIVE_INFINITY, refreshMs };
    this.#sets.set(url, set);
    this.#plan(url, set, refreshMs);
  }

  keysAt(url: string): readonly WebKey[] {
    return this.#sets.get(url)?.keys ?? [];
  }

  missed(url: string): void {
    const set = this.#sets.get(url);
    if (set?.timer === undefined || performance.now() - set.missedAt < LEAST_MS_BETWEEN_MISSES) return;
    set.missedAt = performance.now();
    void this.#loadAgain(url, set);
  }

  close(): void {
    this.#closed.abort();
    for (const { timer } of this.#sets.values()) clearTimeout(timer);
  }

  #plan(url: string, set: KeySet, afterMs: number): void {
    if (this.#closed.signal.aborted) return;
    const delayMs = Math.min(Math.max(afterMs, SHORTEST_REFRESH_MS), LONGEST_TIMER_MS);
    set.timer = setTimeout(() => this.#loadAgain(url, set), delayMs).unref();
  }

  async #loadAgain(url: string, set: KeySet): Promise<void> {
    clearTimeout(set.timer);
    set.timer = undefined;
    try {
      set.keys = await keysFrom(url, this.#closed.signal);
      this.#plan(url, set, set.refreshMs);
    } catch (error) {
      if (!this.#closed.signal.aborted) this.#warn(failureMessage(url, error as Error));
      this.#plan(url, set, Math.min(set.refreshMs, LEAST_MS_BETWEEN_MISSES));
    }
  }
}

const failureMessage = (url: string, error: Error): string =>
  `The keys at ${url} (sasl.oauthbearer.jwks.endpoint.url) cannot be loaded: ${error instanceof SyntaxError ? 'they are not JSON' : reasonOf(error)}`;

/** `fetch` says only that it has failed. */
const reasonOf = ({ cause, message }: Error): string =>
  (cause as NodeJS.ErrnoException | undefined)?.code ?? message;

async function keysFrom(url: string, closed: AbortSignal): Promise<readonly WebKey[]> {
  const timeout = new AbortController();
  const timer = setTimeout(
    () => timeout.abort(new Error(`no response within ${TIMEOUT_MS / 1000} seconds`)),
    TIMEOUT_MS,
  );
  const signal = AbortSignal.any([closed, timeout.signal]);
  const bytes = await retried(() => bytesAt(new URL(url), signal), signal).finally(() => clearTimeout(timer));
  const { keys } = JSON.parse(new TextDecoder().decode(bytes)) ?? {};
  if (!Array.isArray(keys)) throw new Error('they have no list "keys"');
  return keys.filter((key) => typeof key === 'object' && key !== null);
}

async function bytesAt(url: URL, signal: AbortSignal): Promise<Uint8Array> {
  if (url.protocol === 'file:') return await readFile(url);
  const { ok, status, headers, body } = await fetch(url, { signal });
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    sizeBytes += chunk.length;
    if (sizeBytes > MOST_BYTES) throw new Error('the response is larger than 1 MiB');
    chunks.push(chunk);
  }
  if (ok) return Buffer.concat(chunks);
  const words = `the status is ${status}`;
  throw isTransientStatus(status) ? new TransientError(words, headers.get('retry-after')) : new Error(words);
}
