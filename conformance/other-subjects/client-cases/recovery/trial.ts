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
  readonly hasSentRequest: boolean;
  /** The fault or the delay has applied to a message. */
  readonly hasMetFault: boolean;
}

export interface Trial {
  /** Its name in `TestBed.failedParts`, by which a repetition of the case selects it. */
  readonly part: string;
  readonly label: string;
  /** Records may time out during it. */
  readonly mayExpire: boolean;
  /**
   * A part of this trial, such as the election without the late message. If a client fails that too, the
   * report names it as the cause.
   */
  readonly simpler?: Trial;
  /** The trial that follows if the client has met this one, such as the same fault for longer. */
  readonly next?: Trial | undefined;
  /** `prompt` makes the client send the request, or starts the client. */
  run(setup: ClientSetup, prompt: () => unknown): Promise<Reached>;
}

/** A working client that has not sent the request this long after its prompt is not going to. */
const promptMs = 2_000;

/**
 * Waits a limited time until `isDone` holds. The time runs once the client has results, because a new client
 * may take long to start.
 */
export async function untilMet(client: RunningClient, isDone: () => boolean): Promise<void> {
  await client.until(() => isDone() || client.events.length > 0);
  await client.within(promptMs, isDone);
}
