/**
 * The requests of a typical admin application, sent as an emulated client library would. `Broken` is thrown
 * where the real library would fail.
 */
import { asList } from '../../driver/client/destinations.ts';
import type { Tree } from '../../wire/tree.ts';
import { Broken, type Emulator, errorsIn } from './emulator.ts';
import { findController, findTopic, requireEntry } from './topics.ts';

const topicResource = 2;

/** The topic that the application creates and deletes. */
const newTopicOf = (name: string): string => `${name}-new`;

/** A broker may refuse any setting of a topic. The application then creates the topic without it. */
export const refusalsOf = (configs: readonly Tree[]): string[] =>
  configs.length > 0 ? ['INVALID_CONFIG', 'POLICY_VIOLATION'] : [];

function requireKnownSources(emulator: Emulator, api: string, { configs }: Tree = {}): void {
  const isUnknown = asList(configs).some(({ configSource }) => Number(configSource) < 0);
  if (isUnknown && emulator.failsOn('an unknown config source'))
    throw new Broken(`${api} gives a setting a negative source, which the client does not know`, undefined, {
      field: 'configSource',
    });
}

async function create(emulator: Emulator, name: string, configs: readonly Tree[] = []): Promise<Tree> {
  const topics = [{ name, numPartitions: 1, replicationFactor: emulator.client.replicationFactor, configs }];
  const body = { topics, timeoutMs: emulator.sends.createTimeoutMs };
  const response = await emulator.ask('CreateTopics', body, { handles: refusalsOf(configs) });
  return errorsIn(response).length > 0 ? await create(emulator, name) : response;
}

async function createAndDelete(emulator: Emulator, name: string): Promise<void> {
  const creation = await create(emulator, name, emulator.sends.topicConfigs);
  requireEntry(emulator, 'CreateTopics', creation.topics, { name });
  const [created] = asList(creation.topics);
  const isDescribed = Number(created?.numPartitions) >= 0 && !created?.topicConfigErrorCode;
  if (isDescribed && created?.configs === null && emulator.failsOn('null configs'))
    throw new Broken('CreateTopics without an error has null configs', 'TOP-020', { field: 'configs' });
  requireKnownSources(emulator, 'CreateTopics', created);
  await findTopic(emulator, 'list', name);
  const deletion = await emulator.ask('DeleteTopics', {
    topicNames: [name],
    topics: [{ name }],
    timeoutMs: emulator.sends.deleteTimeoutMs,
  });
  requireEntry(emulator, 'DeleteTopics', deletion.responses, { name });
}

async function describeSettings(emulator: Emulator, resourceName: string): Promise<void> {
  const { results } = await emulator.ask('DescribeConfigs', {
    resources: [{ resourceType: topicResource, resourceName, configurationKeys: null }],
    includeSynonyms: emulator.sends.includeSynonyms ?? false,
  });
  const result = asList(results).find((each) => each.resourceName === resourceName);
  if (!result) throw new Broken('DescribeConfigs has no result for the requested topic', 'RSP-001');
  requireKnownSources(emulator, 'DescribeConfigs', result);
}

/** Runs the application. The topic `name` must exist, and a group of that name must have an offset in it. */
export async function administer(emulator: Emulator, name: string): Promise<void> {
  const { sends } = emulator;
  await findController(emulator);
  await createAndDelete(emulator, newTopicOf(name));
  emulator.hasPassedBasicUse = true;

  emulator.require(['DescribeConfigs', 'CreatePartitions', 'ListGroups', 'DescribeGroups']);
  await describeSettings(emulator, name);
  await emulator.ask('CreatePartitions', {
    topics: [{ name, count: 2, assignments: null }],
    timeoutMs: sends.deleteTimeoutMs,
  });
  await emulator.ask('ListGroups', {});
  await emulator.ask('DescribeGroups', {
    groups: [name],
    includeAuthorizedOperations: sends.asksOperations ?? false,
  });
}
