/**
 * Shows that a request waits at the broker, before a case causes the event that must complete it.
 *
 * Shape   silence alone may mean that the request has not arrived. So a later request of the same API must be
 *         answered first, and the silence must then last longer than that request took.
 */
import type { CaseContext } from '../../case.ts';

/** The least time that a request gets to arrive, even on a quick broker. */
const leastSilenceMs = 200;

interface Waiting {
  /** The name of the request in messages, for example `the Fetch`. */
  readonly what: string;
  /** Sends a request of the same API to the same broker on another connection. It must not wait. */
  askAgain(): Promise<unknown>;
  /** Whether the request has got no reply within this time. */
  isSilent(timeoutMs: number): Promise<boolean>;
}

/** Measures how long a request that was just sent must stay unanswered to count as waiting. */
export async function timeToArriveMs(
  client: CaseContext['client'],
  askAgain: Waiting['askAgain'],
): Promise<number> {
  const before = await client.now();
  await askAgain();
  return Math.ceil(leastSilenceMs + 2 * ((await client.now()).monotonicMs - before.monotonicMs));
}

/** Ends the case as untestable if the request does not wait, because the race then cannot happen. */
export async function requireWaiting(
  { client, untestable }: Pick<CaseContext, 'client' | 'untestable'>,
  { what, askAgain, isSilent }: Waiting,
): Promise<void> {
  if (!(await isSilent(await timeToArriveMs(client, askAgain))))
    untestable(`${what} did not wait for the event that the case was going to cause`);
}
