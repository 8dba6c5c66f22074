/**
 * Recognizes the topic by which the runner reads the defaults of a cluster (defaults.ts). Its requests belong
 * to no case, so the checks of responses skip them.
 */
import { asList } from '../client/destinations.ts';
import type { SentRequest } from '../responses/wrong-response.ts';

export const probeTopicSuffix = 'as-it-would-be';

export function isAboutProbeTopic({ api, body }: SentRequest): boolean {
  if (api !== 'CreateTopics' && api !== 'DeleteTopics') return false;
  const name = asList(body.topicNames)[0] ?? asList(body.topics)[0]?.name;
  return String(name).endsWith(probeTopicSuffix);
}
