/**
 * Topics whose replicas the cluster chooses, and what Metadata says about them.
 *
 * Errors  a cluster that refuses the replication factor has promised nothing: the case is untestable.
 */

import { errorCodes, errorName } from '../../../spec/protocol/errors.ts';
import type { FailoverClient } from '../../driver/client/failover-client.ts';
import { controllerErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded, untestable } from '../../driver/endings.ts';
import { settingsToTry } from '../../driver/topics/topic-settings.ts';
import { type Awaited, preparation, promised } from '../../driver/waits.ts';
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Brokers } from './brokers.ts';
import { metadataWithoutCreation, topicNamed } from './metadata.ts';
import { isServedByAll } from './shared-storage.ts';

export const topicApis = { Metadata: 1, CreateTopics: 1 };

type Configs = Readonly<Record<string, string>>;

/** A cluster that replicates in another way may not know these settings. */
export const durableTopicSettings: Configs = {
  'min.insync.replicas': '2',
  'unclean.leader.election.enable': 'false',
};
const timeoutMs = 5_000;

export interface PartitionView {
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

/** A Metadata response about one topic. */
export interface View {
  readonly clusterId: string | null | undefined;
  readonly controllerId: number;
  /** Sorted by id. */
  readonly brokers: readonly { readonly id: number; readonly address: string }[];
  readonly errorCode: number | undefined;
  readonly topicId: string | undefined;
  /** Sorted by number. */
  readonly partitions: readonly PartitionView[];
}

/** Reads the brokers and the topic from the Metadata of this broker, or of any that runs. */
export async function readTopicView(
  brokers: Brokers,
  topic: string,
  node?: number,
): Promise<View | undefined> {
  const version = brokers.client.version('Metadata', 12);
  const body = metadataWithoutCreation(brokers.client, version, [topic]);
  const isByName = body.topics?.length === 1;
  const answer = await brokers.call(node, 'Metadata', body, version);
  if (answer === undefined) return undefined;
  const found = isByName ? answer.topics[0] : topicNamed(answer, topic);
  const partitions = (found?.partitions ?? []).map(partitionView).sort((a, b) => a.partition - b.partition);
  const survives = brokers.durableTopics.has(topic) ? hasWholeIsr : survivesOneLoss;
  for (const one of partitions)
    brokers.noteHolder(`${topic}-${one.partition}`, survives(one) ? one.leader : undefined);
  return {
    clusterId: answer.clusterId,
    controllerId: answer.controllerId ?? -1,
    brokers: answer.brokers
      .map(({ nodeId, host, port }) => ({ id: nodeId, address: `${host}:${port}` }))
      .sort((a, b) => a.id - b.id),
    errorCode: found?.errorCode ?? (isByName ? undefined : errorCodes.UNKNOWN_TOPIC_OR_PARTITION),
    topicId: found?.topicId,
    partitions,
  };
}

/** Converts a partition of a Metadata response into a `PartitionView`. */
export const partitionView = (
  row: ResponseOf<'Metadata'>['topics'][number]['partitions'][number],
): PartitionView => ({
  partition: row.partitionIndex,
  leader: row.leaderId,
  leaderEpoch: row.leaderEpoch ?? -1,
  replicas: row.replicaNodes,
  isr: row.isrNodes,
});

export const hasWholeIsr = ({ replicas, isr }: PartitionView): boolean =>
  replicas.every((id) => isr.includes(id));

/** Whether the partition has at least three replicas, all in sync. */
export const survivesOneLoss = (view: PartitionView): boolean =>
  view.replicas.length >= 3 && hasWholeIsr(view);

/** Describes a wait for all replicas to be in sync, which is promised while all brokers run. */
export const replicasInSync = ({ lastReturn, isWhole }: Brokers, topic: string): Awaited => {
  const what = `all replicas of ${topic} in sync`;
  if (!isWhole) return preparation(what);
  return promised(lastReturn === 'start' ? 'GUA-009' : 'GUA-064', what);
};

/** Whether Metadata lists this broker. */
export const isListed = (view: View, node: number): boolean => view.brokers.some(({ id }) => id === node);

/** Whether the topic has partitions, each with a leader. */
export const hasAllLeaders = ({ partitions }: View): boolean =>
  partitions.length > 0 && partitions.every(({ leader }) => leader >= 0);

/** Whether every partition has a leader, and all of its replicas are in sync. */
export const isInSync = (view: View): boolean => hasAllLeaders(view) && view.partitions.every(hasWholeIsr);

/**
 * Describes a wait for all replicas to be in sync. Its timeout shows the first partition of the `View` that
 * is not.
 */
export const viewInSync = (brokers: Brokers, topic: string): Awaited => ({
  ...replicasInSync(brokers, topic),
  shown: ({ partitions }: View) => partitions.find((one) => !hasWholeIsr(one)),
});

/**
 * Waits until every broker lists all replicas of the topic as in sync. Only then may the loss of one broker
 * be expected to do no harm.
 */
export async function untilTopicInSync(brokers: Brokers, topic: string): Promise<View> {
  const views: View[] = [];
  const listsAll = (view: View): boolean => brokers.running.every((id) => isListed(view, id));
  const isComplete = (view: View): boolean => isInSync(view) && listsAll(view);

  for (const node of brokers.running) {
    const read = async (): Promise<View | undefined> => await readTopicView(brokers, topic, node);
    if (brokers.lastReturn === 'resume')
      await brokers.waitFor(
        promised('GUA-008', `all brokers in the Metadata of broker ${node}`),
        read,
        listsAll,
      );
    views.push(await brokers.waitForIsr(viewInSync(brokers, topic), read, isComplete, hasAllLeaders));
  }
  return views[0]!;
}

/**
 * Creates a topic with three replicas that prefers its records to its availability, and waits until they are
 * in sync.
 */
export async function createDurableTopic(
  brokers: Brokers,
  name: string,
  { partitions = 1, configs = {} as Configs, optionalConfigs = {} as Configs } = {},
): Promise<View> {
  const shape = { name, partitions, replicationFactor: 3 };
  await createTopic(brokers, {
    ...shape,
    configs,
    optionalConfigs: { ...durableTopicSettings, ...optionalConfigs },
  });
  return await untilTopicInSync(brokers, name);
}

interface NewTopic {
  readonly name: string;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs?: Configs;
  /** Settings that are left out if the cluster refuses them. */
  readonly optionalConfigs?: Configs;
  /**
   * Called for each attempt without a final answer. The cluster may still perform it, also after the topic
   * was deleted.
   */
  readonly onOpenAttempt?: () => void;
}

/** Returns the settings of the topic that the cluster does not refuse. It creates no topic. */
export async function acceptedConfigs(brokers: Brokers, topic: NewTopic): Promise<Configs> {
  const accepted: Record<string, string> = {};
  for (const [key, value] of Object.entries(topic.configs ?? {})) {
    const errorCode = await errorOfCreation(brokers, { ...topic, configs: { [key]: value } }, true);
    if (errorCode !== errorCodes.INVALID_CONFIG) accepted[key] = value;
  }
  return accepted;
}

/** Says that the topic of a case could not be created, with the error. */
const notCreated = (errorCode: number): string =>
  `the topic that the case needs could not be created: ${errorName(errorCode) ?? errorCode}`;

/**
 * Whether Metadata lists fewer brokers than are running. A controller fences brokers for late heartbeats, and
 * its refusal of replicas then says nothing about what it supports.
 */
async function hasFencedBroker(brokers: Brokers): Promise<boolean> {
  const answer = await brokers.askAny('Metadata', brokers.client.version('Metadata', 4), { topics: [] });
  return answer !== undefined && answer.brokers.length < brokers.running.length;
}

/**
 * Repeats a creation that got TOPIC_ALREADY_EXISTS, and returns another error code, or 0 once Metadata lists
 * the topic. A deleted topic may keep its name for a while after it has left Metadata.
 */
async function createUnlessListed(brokers: Brokers, topic: NewTopic): Promise<number> {
  return await brokers.waitFor(brokers.topicChange(`the creation of ${topic.name}`), async () => {
    if ((await readTopicView(brokers, topic.name))?.partitions.length) return errorCodes.NONE;
    const errorCode = await errorOfCreation(brokers, topic, false);
    return errorCode === errorCodes.TOPIC_ALREADY_EXISTS ? undefined : errorCode;
  });
}

/**
 * Creates the topic, if necessary without optional settings, and returns the error code. It ends the case as
 * inconclusive if the replicas are refused while a broker is fenced.
 */
async function createWithAcceptedSettings(brokers: Brokers, topic: NewTopic): Promise<number> {
  let errorCode: number = errorCodes.INVALID_CONFIG;
  for (const optional of settingsToTry({ optionalConfigs: topic.optionalConfigs ?? {} })) {
    const asked = { ...topic, configs: { ...optional, ...topic.configs } };
    errorCode = await errorOfCreation(brokers, asked, false);
    if (errorCode === errorCodes.TOPIC_ALREADY_EXISTS) errorCode = await createUnlessListed(brokers, asked);
    if (errorCode !== errorCodes.INVALID_CONFIG) break;
  }
  if (errorCode === errorCodes.INVALID_REPLICATION_FACTOR && (await hasFencedBroker(brokers)))
    throw new CaseEnded({ kind: 'inconclusive', cause: 'no-topic', reason: notCreated(errorCode) });
  return errorCode;
}

/** Returns the error code, and 0 if an earlier attempt has created the topic. */
export async function tryCreateTopic(brokers: Brokers, topic: NewTopic): Promise<number> {
  let errorCode = await createWithAcceptedSettings(brokers, topic);
  // A fenced broker may have returned before Metadata was read, so only a second refusal counts.
  if (errorCode === errorCodes.INVALID_REPLICATION_FACTOR)
    errorCode = await createWithAcceptedSettings(brokers, topic);
  if (errorCode === errorCodes.INVALID_REPLICATION_FACTOR)
    untestable(
      'declined',
      `${notCreated(errorCode)}; if one replica survives its node, set topology.sharedStorage`,
    );
  if (errorCode === errorCodes.INVALID_CONFIG) untestable('declined', notCreated(errorCode));
  if (topic.replicationFactor >= 3) brokers.durableTopics.add(topic.name);
  return errorCode;
}

/** Creates the topic, or ends the case as inconclusive. */
export async function createTopic(brokers: Brokers, topic: NewTopic): Promise<void> {
  const errorCode = await tryCreateTopic(brokers, topic);
  if (errorCode !== errorCodes.NONE)
    throw new CaseEnded({ kind: 'inconclusive', cause: 'no-topic', reason: notCreated(errorCode) });
}

/**
 * Sends CreateTopics, and returns its error code. On shared storage, one replica stands in for three refused
 * ones.
 */
export async function errorOfCreation(
  brokers: Brokers,
  topic: NewTopic,
  validateOnly: boolean,
): Promise<number> {
  const create = (asked: NewTopic): Promise<number> => sendCreation(brokers, asked, validateOnly);
  if (topic.replicationFactor !== 3) return await create(topic);

  const refused = errorCodes.INVALID_REPLICATION_FACTOR;
  const errorCode = brokers.isLimitedToOneReplica ? refused : await create(topic);
  if (errorCode !== refused || !(await hasSharedStorage(brokers, `${topic.name}-probe`))) return errorCode;

  const { 'min.insync.replicas': _, ...configs } = topic.configs ?? {};
  return await create({ ...topic, replicationFactor: 1, configs });
}

/** Whether the subject states shared storage, or each of its brokers serves a new topic with one replica. */
async function hasSharedStorage(brokers: Brokers, name: string): Promise<boolean> {
  const canProbe = brokers.isWhole && brokers.running.length >= 3;
  if (brokers.hasSharedStorage === undefined && canProbe && !(await hasFencedBroker(brokers))) {
    const errorCode = await sendCreation(brokers, { name, partitions: 1, replicationFactor: 1 }, false);
    brokers.hasSharedStorage = errorCode === errorCodes.NONE && (await isServedByAll(brokers, name));
  }
  return brokers.hasSharedStorage === true;
}

/** Sends CreateTopics until a controller answers it, and returns the error code. */
async function sendCreation(brokers: Brokers, topic: NewTopic, validateOnly: boolean): Promise<number> {
  const { name, partitions: numPartitions, replicationFactor } = topic;
  const configs = Object.entries(topic.configs ?? {}).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }];
  const version = brokers.client.version('CreateTopics', 7);
  return await brokers.waitFor(brokers.topicChange('an answer to CreateTopics'), async () => {
    const answer = await askController(brokers, 'CreateTopics', version, { topics, timeoutMs, validateOnly });
    const errorCode = answer?.topics[0]?.errorCode;
    if (errorCode !== undefined && !controllerErrors.has(errorCode)) return errorCode;
    topic.onOpenAttempt?.();
    return undefined;
  });
}

/** Repeats DeleteTopics until the topic is deleted or unknown. */
export async function deleteTopic(brokers: Brokers, name: string): Promise<void> {
  const version = brokers.client.version('DeleteTopics', 5);
  await brokers.waitFor(brokers.topicChange(`the deletion of ${name}`), async () => {
    const answer = await askController(brokers, 'DeleteTopics', version, { topicNames: [name], timeoutMs });
    const errorCode = answer?.responses[0]?.errorCode;
    if (errorCode === errorCodes.TOPIC_DELETION_DISABLED)
      untestable('declined', 'the subject does not delete topics');
    return errorCode === errorCodes.NONE || errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION || undefined;
  });
}

/** The value of a topic's setting, as this broker describes it. */
export async function topicSettingAt(
  brokers: Brokers,
  node: number,
  topic: string,
  key: string,
): Promise<string | null | undefined> {
  const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: [key] }];
  const version = brokers.client.version('DescribeConfigs', 4);
  const answer = await brokers.ask(node, 'DescribeConfigs', version, { resources });
  return answer?.results[0]?.configs.find(({ name }) => name === key)?.value;
}

/** Sends a request to the controller that Metadata names, in the highest common version up to `atMost`. */
export async function askController<Name extends Api>(
  brokers: FailoverClient,
  api: Name,
  atMost: number,
  body: RequestOf<Name>,
): Promise<ResponseOf<Name> | undefined> {
  const metadata = await brokers.call(undefined, 'Metadata', { topics: [] }, 12);
  const controller = brokers.running.find((node) => node === metadata?.controllerId);
  return await brokers.call(controller, api, body, atMost);
}
