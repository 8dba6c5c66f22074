/**
 * The application of an admin client.
 *
 * Errors  `Broken`; see player.ts.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { Broken, errorsIn, type Player } from './player.ts';
import { findController, findTopic, requireEntry } from './topics.ts';

const topicResource = 2;

/** The topic that the application creates and deletes. */
const newTopicOf = (name: string): string => `${name}-new`;

/** A broker may refuse any setting of a topic. The application then creates the topic without it. */
export const refusalsOf = (configs: readonly Tree[]): string[] =>
  configs.length > 0 ? ['INVALID_CONFIG', 'POLICY_VIOLATION'] : [];

function requireKnownSources(player: Player, api: string, { configs }: Tree = {}): void {
  const isUnknown = asList(configs).some(({ configSource }) => Number(configSource) < 0);
  if (isUnknown && player.failsOn('an unknown config source'))
    throw new Broken(`${api} gives a setting a negative source, which the client does not know`, undefined, {
      field: 'configSource',
    });
}

async function create(player: Player, name: string, configs: readonly Tree[] = []): Promise<Tree> {
  const topics = [{ name, numPartitions: 1, replicationFactor: player.client.replicationFactor, configs }];
  const body = { topics, timeoutMs: player.sends.createTimeoutMs };
  const response = await player.ask('CreateTopics', body, { handles: refusalsOf(configs) });
  return errorsIn(response).length > 0 ? await create(player, name) : response;
}

async function createAndDelete(player: Player, name: string): Promise<void> {
  const creation = await create(player, name, player.sends.topicConfigs);
  requireEntry(player, 'CreateTopics', creation.topics, { name });
  const [created] = asList(creation.topics);
  const isDescribed = Number(created?.numPartitions) >= 0 && !created?.topicConfigErrorCode;
  if (isDescribed && created?.configs === null && player.failsOn('null configs'))
    throw new Broken('CreateTopics without an error has null configs', 'TOP-020', { field: 'configs' });
  requireKnownSources(player, 'CreateTopics', created);
  await findTopic(player, 'list', name);
  const deletion = await player.ask('DeleteTopics', {
    topicNames: [name],
    topics: [{ name }],
    timeoutMs: player.sends.deleteTimeoutMs,
  });
  requireEntry(player, 'DeleteTopics', deletion.responses, { name });
}

async function describeSettings(player: Player, resourceName: string): Promise<void> {
  const { results } = await player.ask('DescribeConfigs', {
    resources: [{ resourceType: topicResource, resourceName, configurationKeys: null }],
    includeSynonyms: player.sends.includeSynonyms ?? false,
  });
  const result = asList(results).find((each) => each.resourceName === resourceName);
  if (!result) throw new Broken('DescribeConfigs has no result for the requested topic', 'RSP-001');
  requireKnownSources(player, 'DescribeConfigs', result);
}

/** The topic exists, and a group of the same name has an offset in it. */
export async function administer(player: Player, name: string): Promise<void> {
  const { sends } = player;
  await findController(player);
  await createAndDelete(player, newTopicOf(name));
  player.hasPassedBasicUse = true;

  player.require(['DescribeConfigs', 'CreatePartitions', 'ListGroups', 'DescribeGroups']);
  await describeSettings(player, name);
  await player.ask('CreatePartitions', {
    topics: [{ name, count: 2, assignments: null }],
    timeoutMs: sends.deleteTimeoutMs,
  });
  await player.ask('ListGroups', {});
  await player.ask('DescribeGroups', {
    groups: [name],
    includeAuthorizedOperations: sends.asksOperations ?? false,
  });
}
