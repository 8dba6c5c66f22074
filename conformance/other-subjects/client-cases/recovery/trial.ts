/**
 * One part of a sweep: something that happens to a request of a client, after which the client has to
 * recover.
 *
 * Units   real milliseconds.
 */
import type { RunningClient } from '../running-client.ts';
import type { Scene } from './application.ts';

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
  run(scene: Scene, prompt: () => unknown): Promise<Reached>;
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
