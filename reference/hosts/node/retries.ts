/**
 * Repeats a call to an outside service (S3, WebHDFS, an issuer of tokens) after a transient error.
 *
 * Shape   five attempts. The pauses double from 100 ms and are shortened by chance, so that brokers do not
 *         come back at the same time. A longer `Retry-After` counts up to two seconds. p-retry would
 *         replace only the loop, and is an ES module, which Jest cannot load from our CommonJS build.
 * Errors  that of the last attempt.
 * Source  RFC 9110 §10.2.3, §15.6; Amazon S3 User Guide, "Amazon S3 error best practices"
 */
import { setTimeout as sleep } from 'node:timers/promises';

const ATTEMPTS = 5;
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 2_000;
/** The codes of network errors in Node.js and in its `fetch`. */
const NETWORK_CODES =
  /^(ECONN(RESET|REFUSED|ABORTED)|EPIPE|ETIMEDOUT|EAI_AGAIN|E(HOST|NET)UNREACH|UND_ERR_SOCKET)$/;

/** The same call may succeed soon. */
export class TransientError extends Error {
  override readonly name = 'TransientError';
  readonly retryAfterMs: number;

  /** `retryAfter` is the header of the answer. */
  constructor(message: string, retryAfter?: string | null) {
    super(message);
    this.retryAfterMs = Number(retryAfter) * 1000 || 0;
  }
}

export const isTransientStatus = (status: number): boolean =>
  status >= 500 || status === 408 || status === 429;

function isTransient(error: unknown): boolean {
  const { code, cause } = error as NodeJS.ErrnoException;
  const ofNetwork = code ?? (cause as NodeJS.ErrnoException | undefined)?.code;
  return error instanceof TransientError || NETWORK_CODES.test(ofNetwork ?? '');
}

/** An aborted signal ends the pause, and no attempt follows. */
export async function retried<Result>(call: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt === ATTEMPTS || !isTransient(error)) throw error;
      const backoffMs = FIRST_PAUSE_MS * 2 ** (attempt - 1) * (0.5 + Math.random() / 2);
      const pauseMs = Math.max(backoffMs, (error as Partial<TransientError>).retryAfterMs ?? 0);
      await sleep(Math.min(pauseMs, LONGEST_PAUSE_MS), undefined, { signal }).catch(() =>
        Promise.reject(error),
      );
    }
  }
}
