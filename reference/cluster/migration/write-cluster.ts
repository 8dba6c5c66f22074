/**
 * Brings ZooKeeper to the state of the metadata log, so that the cluster can go back to ZooKeeper mode.
 *
 * Shape   steps. Each compares what ZooKeeper has and writes the differences; after a failure it is simply
 *         done again.
 * Errors  those of `writeGuarded`.
 * Source  kafka@3.9:metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationZkWriter.java,
 *         core/src/main/scala/kafka/zk/migration/ZkTopicMigrationClient.scala, ZkConfigMigrationClient.scala
 */
import { isPassword } from '../../core/config/definitions.ts';
import type { ResourcePattern } from '../../security/authorization/acl.ts';
import type { AclIndex } from '../../security/authorization/acl-index.ts';
import type { QuotaEntity } from '../../security/quotas/quota-table.ts';
import { ANY_VERSION, isZkFailure, type ZkData, type ZkWrite } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig, encodeConfig, encodeConfigChange } from '../../zookeeper/znodes/config.ts';
import {
  configPath,
  DEFAULT_ENTITY,
  DELETE_TOPICS_PATH,
  deleteTopicPath,
  NEXT_CONFIG_CHANGE_PATH,
  PRODUCER_IDS_PATH,
  partitionPath,
  partitionStatePath,
  partitionsPath,
  TOPICS_PATH,
  topicPath,
} from '../../zookeeper/znodes/paths.ts';
import { decodeProducerIds, encodeProducerIds } from '../../zookeeper/znodes/producer-ids.ts';
import { encodePartitionState, encodeTopic, type TopicAssignment } from '../../zookeeper/znodes/topic.ts';
import type { MetadataImage, PartitionImage, TopicImage } from '../metadata/image.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../metadata/records.ts';
import { isSameList } from '../state-machines/assignment.ts';
import { ask, askAll, type Steps } from '../zk-controller/steps.ts';
import { type Guard, writeGuarded } from './guarded-writes.ts';
import { allAclPatterns, writeAcls } from './migrate-acls.ts';
import { allTokens, allUsers, writeTokens, writeUsers } from './migrate-credentials.ts';
import { allQuotaEntities, writeQuotas } from './migrate-quotas.ts';
import { namesIn, type ReadState, readStates, readTopicsNamed } from './read-cluster.ts';

export interface Target {
  readonly guard: Guard;
  readonly image: MetadataImage;
  /** The ACLs of the image. */
  readonly acls: AclIndex;
}

/** What may be different. */
export interface ChangedNames {
  readonly topics: Iterable<string>;
  readonly topicConfigs: Iterable<string>;
  /** The name of all brokers together is empty. */
  readonly brokerConfigs: Iterable<string>;
  readonly quotas: Iterable<QuotaEntity>;
  /** By their SCRAM credentials. */
  readonly users: Iterable<string>;
  readonly tokens: Iterable<string>;
  readonly acls: Iterable<ResourcePattern>;
}

const create = (path: string, data: ZkData = null): ZkWrite => ({
  op: 'create',
  path,
  data,
  mode: 'persistent',
});
const setData = (path: string, data: ZkData): ZkWrite => ({
  op: 'setData',
  path,
  data,
  version: ANY_VERSION,
});
const remove = (path: string): ZkWrite => ({ op: 'delete', path, version: ANY_VERSION });

export function* writeChanges(target: Target, changed: ChangedNames): Steps<void> {
  yield* writeTopics(target, [...new Set(changed.topics)]);
  yield* writeSettings(target, 'topics', [...changed.topicConfigs]);
  yield* writeSettings(target, 'brokers', [...changed.brokerConfigs]);
  yield* writeQuotas(target.guard, target.image, changed.quotas);
  yield* writeUsers(target.guard, target.image, changed.users);
  yield* writeTokens(target.guard, target.image, changed.tokens);
  yield* writeAcls(target.guard, target.acls, changed.acls);
  yield* writeProducerIds(target);
}

/** @requirement MIG-013 */
export function* writeEverything(target: Target): Steps<void> {
  const { guard, image } = target;
  const deletions = yield* namesIn(DELETE_TOPICS_PATH);
  const brokers = (yield* namesIn('/config/brokers')).map((name) => (name === DEFAULT_ENTITY ? '' : name));
  const named = (type: number): string[] =>
    [...image.configs.keys()].flatMap((key) => (key.startsWith(`${type}:`) ? key.slice(2) : []));
  yield* writeChanges(target, {
    topics: [...image.topics.keys(), ...(yield* namesIn(TOPICS_PATH))],
    topicConfigs: image.topics.keys(),
    brokerConfigs: new Set([...named(BROKER_RESOURCE), ...brokers]),
    quotas: yield* allQuotaEntities(image),
    users: yield* allUsers(image),
    tokens: yield* allTokens(image),
    acls: yield* allAclPatterns(image),
  });
  yield* writeGuarded(
    guard,
    deletions.map((name) => remove(deleteTopicPath(name))),
  );
}

function* writeTopics({ guard, image }: Target, names: readonly string[]): Steps<void> {
  const stored = yield* readTopicsNamed(names);
  const outdated = [...stored].filter(([name, { topicId }]) => image.topics.get(name)?.id !== topicId);
  for (const [name] of outdated) yield* deleteTopic(guard, name);
  const gone = new Set(outdated.map(([name]) => name));
  const topics = names.flatMap((name) => image.topics.get(name) ?? []);
  yield* writeGuarded(
    guard,
    topics.flatMap((topic) => topicWrites(topic, gone.has(topic.name) ? undefined : stored.get(topic.name))),
  );
  for (const topic of topics) yield* writePartitions(guard, topic);
}

const assignmentIn = ({ id, partitions }: TopicImage): TopicAssignment => ({
  topicId: id,
  partitions: new Map(
    [...partitions].map(([number, { replicas, addingReplicas = [], removingReplicas = [] }]) => [
      number,
      { replicas, addingReplicas, removingReplicas },
    ]),
  ),
});

function topicWrites(topic: TopicImage, stored: TopicAssignment | undefined): ZkWrite[] {
  const data = encodeTopic(assignmentIn(topic));
  if (stored === undefined)
    return [
      create(topicPath(topic.name), data),
      create(configPath('topics', topic.name), encodeConfig(new Map())),
    ];
  return encodeTopic(stored).join() === data.join() ? [] : [setData(topicPath(topic.name), data)];
}

/** Parents first: each group is there before the next one is written. */
function* writePartitions(guard: Guard, { name: topic, partitions }: TopicImage): Steps<void> {
  const all = [...partitions.values()];
  const states = yield* readStates(all.map(({ partition }) => ({ topic, partition })));
  const missing = all.filter((_, at) => states[at] === undefined);
  if (missing.length > 0) yield* writeGuarded(guard, [create(partitionsPath(topic))]);
  yield* writeGuarded(
    guard,
    missing.map(({ partition }) => create(partitionPath(topic, partition))),
  );
  yield* writeGuarded(
    guard,
    all.flatMap((partition, at) => stateWrites(topic, partition, states[at], guard.epoch)),
  );
}

function stateWrites(
  topic: string,
  { partition, leader, leaderEpoch, isr, recoveryState = 0 }: PartitionImage,
  stored: ReadState | undefined,
  controllerEpoch: number,
): ZkWrite[] {
  const isRecovering = recoveryState === 1;
  const isSame =
    stored !== undefined &&
    stored.leader === leader &&
    stored.leaderEpoch === leaderEpoch &&
    stored.isRecovering === isRecovering &&
    isSameList(stored.isr, isr);
  if (isSame) return [];
  // OURS: Kafka writes its quorum epoch, which a controller of ZooKeeper mode takes for a later one than its
  // own.
  const data = encodePartitionState({ leader, leaderEpoch, isr, isRecovering, controllerEpoch });
  const path = partitionStatePath(topic, partition);
  return [stored === undefined ? create(path, data) : setData(path, data)];
}

/** Children first. */
function* deleteTopic(guard: Guard, name: string): Steps<void> {
  const numbers = (yield* namesIn(partitionsPath(name))).map(Number);
  const groups = [
    numbers.map((number) => partitionStatePath(name, number)),
    numbers.map((number) => partitionPath(name, number)),
    [partitionsPath(name), configPath('topics', name)],
    [topicPath(name)],
  ];
  for (const paths of groups) yield* writeGuarded(guard, paths.map(remove));
}

/** Brokers in ZooKeeper mode read the settings again after a notification. */
function* writeSettings(
  { guard, image }: Target,
  type: 'topics' | 'brokers',
  names: readonly string[],
): Steps<void> {
  const resourceType = type === 'topics' ? TOPIC_RESOURCE : BROKER_RESOURCE;
  const paths = names.map((name) => configPath(type, name === '' ? DEFAULT_ENTITY : name));
  const answers = yield* askAll(paths.map((path) => ({ op: 'getData', path }) as const));
  for (const [at, answer] of answers.entries()) {
    const name = names[at]!;
    const stored = isZkFailure(answer) ? undefined : decodeConfig(answer.data);
    const settings = withoutNewPasswords(image.configOf(resourceType, name), stored);
    const isGone = type === 'topics' && !image.topics.has(name);
    if (isGone || isSameSettings(settings, stored ?? new Map())) continue;
    const path = paths[at]!;
    const data = encodeConfig(settings);
    yield* writeGuarded(guard, [isZkFailure(answer) ? create(path, data) : setData(path, data)]);
    const change = encodeConfigChange(path.slice('/config/'.length));
    const mode = 'persistent-sequential';
    yield* ask({ op: 'create', path: NEXT_CONFIG_CHANGE_PATH, data: change, mode });
  }
}

/**
 * Every client of ZooKeeper can read the settings. A password that it has already is one that Apache Kafka
 * has encrypted.
 */
const withoutNewPasswords = (
  settings: ReadonlyMap<string, string>,
  stored: ReadonlyMap<string, string> | undefined,
): ReadonlyMap<string, string> =>
  new Map([...settings].filter(([name, value]) => !isPassword(name) || stored?.get(name) === value));

const isSameSettings = (one: ReadonlyMap<string, string>, other: ReadonlyMap<string, string>): boolean =>
  one.size === other.size && [...one].every(([name, value]) => other.get(name) === value);

const BLOCK_LENGTH = 1000;

function* writeProducerIds({ guard, image: { nextProducerId } }: Target): Steps<void> {
  if (nextProducerId === 0) return;
  const answer = yield* ask({ op: 'getData', path: PRODUCER_IDS_PATH });
  const last = isZkFailure(answer) ? undefined : decodeProducerIds(answer.data);
  if (last !== undefined && last.firstId + last.length === nextProducerId) return;
  const firstId = Math.max(0, nextProducerId - BLOCK_LENGTH);
  const data = encodeProducerIds({ brokerId: -1, firstId, length: nextProducerId - firstId });
  yield* writeGuarded(guard, [setData(PRODUCER_IDS_PATH, data)]);
}
