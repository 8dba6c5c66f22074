/** The steps that the cases about a topic with the name of a deleted one share. */
import type { CaseContext } from '../../case.ts';
import { valuesOf } from '../../testkit/admin/configs.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';

export const key = 'retention.bytes';
/** The value of `key` in the deleted topic. No broker has it as its default. */
export const ofDeleted = '2000000001';

/** Returns the topic's value of `key`. The case is untestable if DescribeConfigs leaves the setting out. */
export async function valueOfKey({ client, untestable }: CaseContext, topic: string): Promise<string> {
  return (await valuesOf(client, topic, [key]))[key] ?? untestable(`DescribeConfigs has no value of ${key}`);
}

/** Creates a topic with `ofDeleted`, deletes it, and creates it again without settings. Returns its name. */
export async function recreateTopic({ client, topicName }: CaseContext): Promise<string> {
  const topic = topicName();
  await client.createTopic(topic, { subjectDefaults: true, configs: { [key]: ofDeleted } });
  await client.deleteTopic(topic);
  await waitForDeletion(client, topic);
  await client.createTopic(topic, { subjectDefaults: true });
  return topic;
}
