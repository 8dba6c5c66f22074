/**
 * Lets time pass while members keep their sessions, for cases about timers that must not fire.
 *
 * Errors  the case is untestable if the machine was so slow that a session may have ended.
 */
import type { CaseContext } from '../../case.ts';
import type { Member } from './classic-member.ts';

/** The shortest session that brokers accept by default. */
export const shortSessionMs = 6_000;
/** Longer than such a session. */
export const beyondSessionMs = 8_000;
const beatMs = 1_000;

/** Sends heartbeats of these members for this time, and returns the different error codes of each. */
export async function heartbeatFor(
  { client, untestable }: Pick<CaseContext, 'client' | 'untestable'>,
  durationMs: number,
  members: readonly Member[],
): Promise<unknown[][]> {
  const codes = members.map(() => new Set<unknown>());
  let beforeMs = (await client.now()).monotonicMs;
  for (let passedMs = 0; passedMs <= durationMs; passedMs += beatMs) {
    if (passedMs > 0) await client.sleep(beatMs);
    for (const [index, member] of members.entries()) codes[index]!.add(await member.heartbeat());
    const { monotonicMs } = await client.now();
    if (monotonicMs - beforeMs > shortSessionMs / 2)
      untestable('the heartbeats took so long that a session may have ended');
    beforeMs = monotonicMs;
  }
  return codes.map((found) => [...found]);
}
