/** The steps that the cases about a topic with the name of a deleted one share. */
import type { CaseContext } from '../../case.ts';
import { topicConfigValues } from '../../testkit/admin/configs.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';

export const recreatedSetting = 'retention.bytes';
/** The value of `recreatedSetting` in the deleted topic. No broker has it as its default. */
export const valueInDeletedTopic = '2000000001';

/**
 * Returns the topic's value of `recreatedSetting`. The case is untestable if DescribeConfigs leaves the
 * setting out.
 */
export async function readRecreatedSetting(
  { client, untestable }: CaseContext,
  topic: string,
): Promise<string> {
  return (
    (await topicConfigValues(client, topic, [recreatedSetting]))[recreatedSetting] ??
    untestable(`DescribeConfigs has no value of ${recreatedSetting}`)
  );
}

/**
 * Creates a topic with `valueInDeletedTopic`, deletes it, and creates it again without settings. Returns its
 * name.
 */
export async function recreateTopic({ client, topicName }: CaseContext): Promise<string> {
  const topic = topicName();
  await client.createTopic(topic, {
    subjectDefaults: true,
    configs: { [recreatedSetting]: valueInDeletedTopic },
  });
  await client.deleteTopic(topic);
  await waitForDeletion(client, topic);
  await client.createTopic(topic, { subjectDefaults: true });
  return topic;
}
