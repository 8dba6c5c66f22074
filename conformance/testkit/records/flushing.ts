import type { CaseContext } from '../../case.ts';

/**
 * Whether a topic can have flush.messages=1. Without it the rule for recovery after a kill (RCV-001) does not
 * apply, and only the runner's final read of the acknowledged records judges a kill (ACK-002).
 */
export async function flushesOnRequest({ client, topicName }: CaseContext): Promise<boolean> {
  const optionalConfigs = { 'flush.messages': '1' };
  const { settings } = await client.createTopic(topicName('flushed'), { optionalConfigs });
  return settings.includes('flush.messages');
}
