/**
 * Checks a topic that the user has named with `--topic`. With records in it, a case would blame the broker
 * for them.
 */
import type { Client } from '../client/client.ts';
import { CaseEnded } from '../endings.ts';

export async function requireEmpty(client: Client, topic: string): Promise<void> {
  const { errorCode, highWatermark } = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
  if (errorCode === 0 && highWatermark === 0n) return;
  throw new CaseEnded({
    kind: 'inconclusive',
    cause: 'not-reached',
    reason: `--topic ${topic} is not an empty topic: create or recreate it`,
  });
}
