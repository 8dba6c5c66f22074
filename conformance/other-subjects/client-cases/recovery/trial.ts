/**
 * A *trial* is one fault or one late message for one API of a client, after which the client has to recover.
 * A case runs many of them (`sweep.ts`).
 *
 * Units   real milliseconds.
 */
import type { RunningClient } from '../running-client.ts';
import type { ClientSetup } from './application.ts';

export interface Reached {
  /** The client has sent the request. The fault need not apply to it. */
  readonly isAsked: boolean;
  readonly isMet: boolean;
}

export interface Trial {
  /** Its name in `failedParts`. */
  readonly part: string;
  readonly label: string;
  /** Records may time out during it. */
  readonly mayExpire: boolean;
  /** A client that also fails this trial does not need the whole fault to fail. */
  readonly simpler?: Trial;
  /** It follows if the client has met this one. */
  readonly next?: Trial | undefined;
  /** `prompt` makes the client send the request, or starts the client. */
  run(setup: ClientSetup, prompt: () => unknown): Promise<Reached>;
}

/** A working client that has not sent the request this long after its prompt is not going to. */
const promptMs = 2_000;

/**
 * Waits a limited time until `isMet` holds. The time runs once the client has results, because a new client
 * may take long to start.
 */
export async function untilMet(client: RunningClient, isMet: () => boolean): Promise<void> {
  await client.until(() => isMet() || client.events.length > 0);
  await client.within(promptMs, isMet);
}
