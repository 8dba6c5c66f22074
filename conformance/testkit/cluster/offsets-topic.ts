/**
 * The internal topic `__consumer_offsets`, which clients can neither write to nor delete records from.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';

export const offsetsTopic = '__consumer_offsets';

/**
 * Makes the broker create the topic: by FindCoordinator, then by auto-creation. The case ends as untestable
 * if neither works.
 */
export async function ensureInternalTopic({ client, topicName, untestable }: CaseContext): Promise<void> {
  const metadata = client.version('Metadata', 8);
  let attempts = 0;
  const exists = async (): Promise<boolean> => {
    if (client.versions('FindCoordinator')) {
      const version = client.version('FindCoordinator', 3);
      await client.call('FindCoordinator', version, { key: topicName('group') });
    }
    const create = attempts++ >= 25;
    const answer = await client.call('Metadata', metadata, {
      topics: [{ name: offsetsTopic }],
      ...(metadata >= 4 ? { allowAutoTopicCreation: create } : {}),
    });
    const topic = answer.topics[0];
    const partition = (topic?.partitions ?? []).find(({ partitionIndex }) => partitionIndex === 0);
    return topic?.errorCode === NONE && partition?.errorCode === NONE && topic.isInternal === true;
  };
  if (!(await client.within(4_900, exists, Boolean))) untestable('the subject has no internal topic');
}
