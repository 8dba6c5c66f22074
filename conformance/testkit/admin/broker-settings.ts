/** The value of a broker setting, for cases that take the broker as it is. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { BROKER, describeConfigs } from './configs.ts';

/**
 * Returns a broker setting: the value that the runner has set, or else the one in DescribeConfigs;
 * `undefined` if there is neither.
 */
export async function brokerSetting(
  { client, cluster, config }: CaseContext,
  name: string,
): Promise<string | undefined> {
  if (config[name] !== undefined || !client.versions('DescribeConfigs')) return config[name];
  try {
    return (
      (await describeConfigs(client, BROKER, String(cluster.nodes[0]), [name])).get(name)?.value ?? undefined
    );
  } catch (error) {
    // The cases for DescribeConfigs report a missing or unreadable response.
    if (error instanceof CaseEnded && error.ending.kind === 'unexpected') return undefined;
    throw error;
  }
}

/**
 * Ends the case unless the broker creates topics on Metadata. If it does not state the setting, a new topic
 * is tried.
 */
export async function requireAutoCreation(context: CaseContext): Promise<void> {
  const { client, topicName, untestable } = context;
  const setting = await brokerSetting(context, 'auto.create.topics.enable');
  if (setting === 'true') return;
  if (setting !== undefined) untestable(`auto.create.topics.enable is ${setting}`);
  const body = { topics: [{ name: topicName('probe') }], allowAutoTopicCreation: true };
  const ask = async () =>
    (await client.call('Metadata', client.version('Metadata', 12), body)).topics[0]?.errorCode;
  if ((await client.within(5_000, ask, (code) => code === NONE)) !== NONE)
    untestable('the broker does not create topics on Metadata');
}
