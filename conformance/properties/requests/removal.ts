/**
 * Removes what a sequence of generated requests has left on a broker: its topics, groups, tokens, fetch
 * session and settings. In its placeholders, `@name` is something that the sequence has named, and `$name` a
 * value from earlier responses.
 */

import { asList } from '../../driver/client/destinations.ts';
import { configSources } from '../../testkit/admin/configs.ts';
import { deleteTopics, step } from './fixtures.ts';
import type { Sender } from './sender.ts';
import type { RequestStep } from './templates.ts';

/** Removes the topics, groups, settings and tokens that a sequence has made. */
export async function removeAll(sender: Sender, names: readonly string[]): Promise<void> {
  for (const name of names) for (const removal of await removalsOf(name, sender)) await sender.send(removal);
  for (const at of sender.known.hmacs.keys())
    await sender.send(step('ExpireDelegationToken', { hmac: `$hmac+${at}`, expiryTimePeriodMs: -1 }));
  const topics = names.filter((name) => name.startsWith('@topic'));
  if (topics.length > 0) await sender.send(deleteTopics(...topics));
}

/** Builds the step that deletes these settings of a resource. */
function resetting(resourceName: string, names: readonly string[]): RequestStep {
  const configs = names.map((name) => ({ name, configOperation: 1, value: null }));
  return step('IncrementalAlterConfigs', { resources: [{ resourceName, configs }] });
}

/**
 * Lists the requests that remove one named resource. No request deletes a transactional id; its open
 * transaction is aborted.
 */
async function removalsOf(name: string, sender: Sender): Promise<RequestStep[]> {
  const { producers, members } = sender.known;
  if (name === '@session') return [step('Fetch', { sessionId: '$session', topics: [] })];
  if (name === '@brokers')
    return ['$broker', '$allBrokers'].map((each) => resetting(each, [...sender.known.brokerSettings]));
  if (name.startsWith('@txn') && producers.has(name))
    return [step('InitProducerId', { transactionalId: name })];
  if (!name.startsWith('@group')) return [];
  // Older releases do not know settings of groups.
  const { results } = sender.client.versions('ConsumerGroupHeartbeat')
    ? await sender.ask(
        step('DescribeConfigs', { resources: [{ resourceName: name, configurationKeys: null }] }),
      )
    : {};
  const own = asList(asList(results)[0]?.configs).filter(
    ({ configSource }) => configSource === configSources.group,
  );
  const leave = members.get(name)?.isClassic
    ? step('LeaveGroup', { groupId: name })
    : step('ConsumerGroupHeartbeat', { groupId: name, memberEpoch: -1, instanceId: null });
  return [
    ...(own.length > 0
      ? [
          resetting(
            name,
            own.map((config) => String(config.name)),
          ),
        ]
      : []),
    ...(members.has(name) ? [leave] : []),
    step('DeleteGroups', { groupsNames: [name] }),
  ];
}
