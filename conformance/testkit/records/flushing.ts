import type { CaseContext } from '../../case.ts';

/**
 * Whether a topic can have flush.messages=1. Without it RCV-001 does not apply, and only the final read
 * judges a kill (ACK-002).
 */
export async function flushesOnRequest({ client, topicName }: CaseContext): Promise<boolean> {
  const optionalConfigs = { 'flush.messages': '1' };
  const { settings } = await client.createTopic(topicName('flushed'), { optionalConfigs });
  return settings.includes('flush.messages');
}
