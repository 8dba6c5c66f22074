/**
 * The keys of the issuers of signed tokens, from a file or over HTTP(S).
 *
 * Shape   `load` at the start. Later a login that finds a set out of date has it loaded again in the background, and the old keys count
 *         until then.
 * Units   milliseconds.
 * Errors  `InvalidSetting` at the start; later a warning.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/secured/RefreshingHttpsJwks.java
 */
import { readFile } from 'node:fs/promises';
import type { KeySets, WebKey } from '../../../core/ports/cryptography.ts';
import { refuse } from '../../../security/authentication/settings/invalid-setting.ts';

const TIMEOUT_MS = 10_000;
/** Clients cannot make the node ask the issuer more often. */
const LEAST_MS_BETWEEN_MISSES = 60_000;

interface KeySet {
  keys: readonly WebKey[];
  askedAt: number;
  missedAt: number;
  readonly refreshMs: number;
}

export class LoadedKeySets implements KeySets {
  readonly #sets = new Map<string, KeySet>();
  readonly #warn: (sentence: string) => void;

  constructor(warn: (sentence: string) => void) {
    this.#warn = warn;
  }

  async load(url: string, refreshMs: number): Promise<void> {
    const keys = await keysFrom(url).catch((error: Error) => refuse(faultOf(url, error)));
    this.#sets.set(url, { keys, askedAt: performance.now(), missedAt: Number.NEGATIVE_INFINITY, refreshMs });
  }

  keysAt(url: string): readonly WebKey[] {
    const set = this.#sets.get(url);
    if (set !== undefined && performance.now() - set.askedAt >= set.refreshMs) this.#loadAgain(url, set);
    return set?.keys ?? [];
  }

  missed(url: string): void {
    const set = this.#sets.get(url);
    if (set === undefined || performance.now() - set.missedAt < LEAST_MS_BETWEEN_MISSES) return;
    set.missedAt = performance.now();
    this.#loadAgain(url, set);
  }

  #loadAgain(url: string, set: KeySet): void {
    set.askedAt = performance.now();
    keysFrom(url).then(
      (keys) => {
        set.keys = keys;
      },
      (error: Error) => this.#warn(faultOf(url, error)),
    );
  }
}

const faultOf = (url: string, error: Error): string =>
  `The keys at ${url} (sasl.oauthbearer.jwks.endpoint.url) cannot be loaded: ${error instanceof SyntaxError ? 'they are no JSON' : error.message}`;

async function keysFrom(url: string): Promise<readonly WebKey[]> {
  const { keys } = JSON.parse(await textAt(new URL(url))) ?? {};
  if (!Array.isArray(keys)) throw new Error('they have no list "keys"');
  return keys.filter((key) => typeof key === 'object' && key !== null);
}

async function textAt(url: URL): Promise<string> {
  if (url.protocol === 'file:') return await readFile(url, 'utf8');
  const response = await fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(`the status is ${response.status}`);
  return await response.text();
}
