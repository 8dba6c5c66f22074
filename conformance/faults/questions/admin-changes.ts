/**
 * The table of the administrative changes that a broker, the victim, misses while a fault keeps it away.
 * `topic-changes.ts` makes them, and checks that the broker has caught up with them after its return.
 *
 * A row has one or two changes of one resource. Each is requested once, and adds what the brokers are asked
 * about afterwards. A new partition joins the workload (the partitions that the test writes to), so that it
 * gets all other checks too.
 */
import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { BROKER, clusterDefaultResource, DELETE, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { assignedTopic, newTopic } from '../../testkit/admin/topics.ts';
import { askController, isListed, readTopicView, type View } from '../../testkit/cluster/durable-topics.ts';
import { batchesOf, Partition } from '../../testkit/cluster/partition-requests.ts';
import { aclsIn, aclTexts, allow, filterFor } from '../../testkit/security/acls.ts';
import {
  clientEntity,
  matchName,
  quotaEntry,
  quotaFilter,
  type Values,
} from '../../testkit/security/quotas.ts';
import { credentialDeletion, credentialUpsertion } from '../../testkit/security/scram-credentials.ts';
import { reassign } from '../injection/moves.ts';
import type { Situation } from '../situation.ts';
import type { State } from '../workload/state.ts';
import { adminTimeoutMs as timeoutMs } from '../workload/topics.ts';

/** A request that each broker must eventually answer in the same way. */
export interface Query {
  readonly requirement: 'GUA-010' | 'TOP-010.2' | 'QTA-023' | 'AUN-019' | 'AUN-020' | 'ACL-020' | 'ACL-023';
  read(node: number): Promise<unknown>;
  /** The answer, if it follows from what the cluster has confirmed. */
  readonly expected?: unknown;
}

export interface NamedTopic {
  readonly name: string;
  readonly state: State;
}

/**
 * One series of changes. Its topics are named after what happens to them. `passing` is created and deleted
 * again within the series.
 */
export interface Series {
  readonly situation: Situation;
  readonly topics: Readonly<Record<'deleted' | 'recreated' | 'grown' | 'passing', NamedTopic>>;
  /** The queries for the end of the situation, by what they ask about. */
  readonly queries: Map<string, Query>;
  /** The requests that undo the changes outside of topics, by what they have changed. */
  readonly undo: Map<string, () => Promise<unknown>>;
}

type Change = (series: Series) => Promise<unknown>;
type Settings = Readonly<Record<string, string | null>>;

export const topicShape = { partitions: 1, replicationFactor: 3 };
const minimumIsr = 'min.insync.replicas';
const credentialOf = (user: string): string => `the SCRAM credential of the user *-${user}`;
const aclOf = (user: string): string => `the ACL of the user *-${user}`;

export const changesOfTopics: readonly (readonly Change[])[] = [
  [(series) => deleteTopic(series, series.topics.deleted)],
  [(series) => deleteTopic(series, series.topics.recreated), createAgain],
  [
    (series) => createTopic(series, series.topics.passing),
    (series) => deleteTopic(series, series.topics.passing),
  ],
  [addPartition, reorderReplicas],
  [
    (series) => configureTopic(series, { 'retention.ms': '987654000', 'delete.retention.ms': '987654000' }),
    (series) => configureTopic(series, { 'delete.retention.ms': null }),
  ],
];

/**
 * The changes of the whole cluster, which need a cluster that no other case uses. No client notices their
 * values.
 */
export const changesOfCluster: readonly (readonly Change[])[] = [
  ['900000000000', '800000000000'].map(
    (bytes) => (series) => setDefault(series, 'log.retention.bytes', bytes),
  ),
  [repeatMinimumIsr, repeatMinimumIsr],
  [
    (series) => setQuotas(series, { producer_byte_rate: 1e9, consumer_byte_rate: 1e9 }),
    (series) => setQuotas(series, { consumer_byte_rate: null }),
  ],
];

/**
 * The changes of SCRAM credentials and ACLs. Each row creates two entries for users that never connect, and
 * then deletes one. A subject that refuses the creation, for example without an authorizer, is not asked.
 */
export const changesOfSecurity: readonly (readonly Change[])[] = [
  [createCredentials, (series) => undoNow(series, credentialOf('deleted'))],
  [createAcls, (series) => undoNow(series, aclOf('deleted'))],
];

/** Reduces a topic's Metadata to its id and its number of partitions, or to `unknown`. */
const outlineOf = ({ errorCode, topicId: id, partitions }: View): unknown =>
  errorCode === UNKNOWN_TOPIC_OR_PARTITION ? 'unknown' : { id, partitions: partitions.length };

/** Adds the query for a topic's Metadata, in place of an earlier one. */
function askForTopic({ situation, queries }: Series, { name, state }: NamedTopic, expected?: unknown): void {
  const read = async (node: number): Promise<unknown> => {
    const view = await readTopicView(situation.brokers, name, node);
    return view && outlineOf(view);
  };
  queries.set(`the topic *-${state.name}`, { requirement: 'GUA-010', read, expected });
  queries.delete(`the number of batches of the topic *-${state.name}`);
}

/** The replicas of a new partition, among which is the broker that misses its creation. */
const replicasFor = ({ victim, brokers, away }: Situation): number[] =>
  [...new Set([victim, ...brokers.running, ...away])].slice(0, 3);

async function deleteTopic(series: Series, topic: NamedTopic): Promise<void> {
  const { workload, brokers } = series.situation;
  if (!workload.offers('DeleteTopics') || !workload.topics.created.includes(topic.name)) return;
  for (const log of workload.logs) log.isRetired ||= log.partition.topic === topic.name;

  const isDeleted = (await workload.topics.delete([topic.name])).length > 0;
  askForTopic(series, topic, isDeleted ? 'unknown' : undefined);
  if (!isDeleted) return;
  series.queries.set(`the number of batches of the topic *-${topic.state.name}`, {
    requirement: 'TOP-010.2',
    read: async (node) => batchesOf(await new Partition(brokers, topic.name).fetch(node, 0n)).length,
    expected: 0,
  });
}

/**
 * Creates a topic, if possible with a replica on the victim. Returns whether the cluster has confirmed it.
 */
async function createTopic(series: Series, topic: NamedTopic): Promise<boolean> {
  const { workload, brokers } = series.situation;
  const settings = await workload.topics.configsOf(topic.state, topicShape);
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value }));
  askForTopic(series, topic);

  const placed = assignedTopic(topic.name, [[0, replicasFor(series.situation)]]);
  for (const form of [placed, newTopic(topic.name, { replicationFactor: 3 })]) {
    const body = { topics: [{ ...form, configs }], timeoutMs, validateOnly: false };
    const response = await askController(brokers, 'CreateTopics', 7, body);
    if (response?.topics[0]?.errorCode !== NONE) continue;
    workload.topics.created.push(topic.name);
    return true;
  }
  return false;
}

/**
 * Creates a deleted topic again. The running brokers must first have forgotten it, so that none takes records
 * for the old one.
 */
async function createAgain(series: Series): Promise<void> {
  const { workload, brokers } = series.situation;
  const topic = series.topics.recreated;
  if (workload.topics.created.includes(topic.name)) return;

  for (const node of brokers.running) {
    const isGone = async (): Promise<boolean> =>
      (await readTopicView(brokers, topic.name, node))?.partitions.length === 0 &&
      (await new Partition(brokers, topic.name).fetch(node, 0n))?.errorCode !== NONE;
    if (!(await brokers.lastWithin(timeoutMs, isGone, Boolean))) return;
  }
  await addToWorkload(series, topic, 0, async () => await createTopic(series, topic));
}

async function addPartition(series: Series): Promise<void> {
  const { situation, topics } = series;
  if (!situation.workload.offers('CreatePartitions')) return;
  const grown = { name: topics.grown.name, count: 2, assignments: [{ brokerIds: replicasFor(situation) }] };
  askForTopic(series, topics.grown);

  await addToWorkload(series, topics.grown, 1, async () => {
    const body = { topics: [grown], timeoutMs, validateOnly: false };
    return (
      (await askController(situation.brokers, 'CreatePartitions', 3, body))?.results[0]?.errorCode === NONE
    );
  });
}

/**
 * Creates a partition with `create`, checks that its ISR has no absent broker, and writes to it. It is left
 * out of the workload unless it has three replicas and a running leader.
 */
async function addToWorkload(
  series: Series,
  { name, state }: NamedTopic,
  index: number,
  create: () => Promise<boolean>,
): Promise<void> {
  const { workload, brokers, context, away } = series.situation;
  const before: (View | undefined)[] = [];
  for (const node of brokers.running)
    before.push(await readTopicView(brokers, series.topics.grown.name, node));
  const unlisted = away.filter((id) => before.every((view) => view && !isListed(view, id)));
  if (!(await create())) return;

  const view = await brokers.within(timeoutMs, async () => {
    const found = await readTopicView(brokers, name);
    return (found?.partitions[index]?.leader ?? -1) >= 0 ? found : undefined;
  });
  const partition = view?.partitions[index];
  if (view === undefined || partition?.replicas.length !== 3) return;

  const absent = partition.isr.filter((id) => unlisted.includes(id));
  const what = 'the absent brokers in the ISR of a new partition';
  if (unlisted.length > 0) context.advise('ISR-010.2', what, absent, [], 'cluster-state');
  if (!brokers.running.includes(partition.leader)) return;

  askForTopic(series, { name, state }, outlineOf(view));
  const label = index === 0 ? `${state.name} (new)` : state.name;
  const log = workload.add({ state: { ...state, name: label }, name }, partition);
  log.mayBeUnknown = true;
  await workload.fill([log], 5);
}

/** Reverses the replicas of a partition with a reassignment. */
async function reorderReplicas({ situation: { workload, brokers }, topics, queries }: Series): Promise<void> {
  if (!workload.offers('AlterPartitionReassignments')) return;
  const { name, state } = topics.grown;
  const read = async (node?: number): Promise<readonly number[] | undefined> =>
    (await readTopicView(brokers, name, node))?.partitions[0]?.replicas;

  const reversed = (await read())?.toReversed();
  if (reversed && (await reassign(brokers, new Map([[{ partition: { topic: name, index: 0 } }, reversed]]))))
    queries.set(`the replicas of the topic *-${state.name}`, { requirement: 'GUA-010', read });
}

/** Sets the settings of a resource, or removes those with `null`. Returns whether that was confirmed. */
async function alter(
  { brokers }: Situation,
  type: number,
  name: string,
  settings: Settings,
): Promise<boolean> {
  const configs = Object.entries(settings).map(([key, value]) => ({
    name: key,
    configOperation: value === null ? DELETE : SET,
    value,
  }));
  const resources = [{ resourceType: type, resourceName: name, configs }];
  const response = await askController(brokers, 'IncrementalAlterConfigs', 1, { resources });
  return response?.responses[0]?.errorCode === NONE;
}

/** Returns the value of a setting as this broker describes it: `null` if it lists none. */
async function valueAt(
  { brokers }: Situation,
  node: number,
  ...[resourceType, resourceName, key]: [type: number, name: string, key: string]
): Promise<string | null | undefined> {
  const resources = [{ resourceType, resourceName, configurationKeys: [key] }];
  const [result] = (await brokers.call(node, 'DescribeConfigs', { resources }, 4))?.results ?? [];
  if (result?.errorCode !== NONE) return undefined;
  return result.configs.find(({ name }) => name === key)?.value ?? null;
}

const hasSettings = ({ workload }: Situation): boolean =>
  workload.offers('IncrementalAlterConfigs', 'DescribeConfigs');

async function configureTopic({ situation, topics, queries }: Series, settings: Settings): Promise<void> {
  const { name, state } = topics.grown;
  if (!hasSettings(situation) || !(await alter(situation, TOPIC, name, settings))) return;
  for (const key of Object.keys(settings))
    queries.set(`${key} of the topic *-${state.name}`, {
      requirement: 'GUA-010',
      read: async (node) => await valueAt(situation, node, TOPIC, name, key),
    });
}

/** Sets a default of all brokers, unless the subject does not describe the former one. */
async function setDefault({ situation, queries, undo }: Series, key: string, value: string): Promise<void> {
  if (!hasSettings(situation)) return;
  const read = async (node: number) => await valueAt(situation, node, BROKER, clusterDefaultResource, key);
  if (!undo.has(key)) {
    const before = await read(situation.brokers.running[0]!);
    if (before === undefined) return;
    undo.set(key, async () => await alter(situation, BROKER, clusterDefaultResource, { [key]: before }));
  }
  if (await alter(situation, BROKER, clusterDefaultResource, { [key]: value }))
    queries.set(`the default ${key} of all brokers`, { requirement: 'GUA-010', read });
}

/**
 * Makes the value of min.insync.replicas that is in effect the default of all brokers. Even that changes each
 * partition with eligible leader replicas, and another value would change what internal topics guarantee.
 */
async function repeatMinimumIsr(series: Series): Promise<void> {
  const { situation } = series;
  // The change empties the eligible leader replicas, which would hide a broker that wrongly stays one.
  if (situation.returnsAsLastReplica) return;

  const [node] = situation.brokers.running as [number];
  if (!hasSettings(situation) || situation.brokers.avoidsKnownBug('FAULT-27', `a change of ${minimumIsr}`))
    return;
  const value = await valueAt(situation, node, BROKER, String(node), minimumIsr);
  if (value) await setDefault(series, minimumIsr, value);
}

/** Sets quotas of a client id that no client has, or removes those with `null`. */
async function setQuotas({ situation, topics, queries, undo }: Series, values: Values): Promise<void> {
  const { workload, brokers } = situation;
  if (!workload.offers('AlterClientQuotas', 'DescribeClientQuotas')) return;
  const clientId = topics.passing.name;
  const send = async (changed: Values): Promise<boolean> => {
    const body = { entries: [quotaEntry(clientEntity(clientId), changed)], validateOnly: false };
    return (await askController(brokers, 'AlterClientQuotas', 1, body))?.entries[0]?.errorCode === NONE;
  };
  const read = async (node: number): Promise<unknown> => {
    const body = { components: [quotaFilter('client-id', matchName, clientId)], strict: true };
    const response = await brokers.call(node, 'DescribeClientQuotas', body, 1);
    return response?.entries?.flatMap((entry) => entry.values.map(({ key }) => key)).sort();
  };

  if (!(await send(values))) return;
  undo.set(clientId, async () => await send({ producer_byte_rate: null, consumer_byte_rate: null }));
  queries.set('the quotas of a client id', { requirement: 'QTA-023', read });
}

/** Undoes a change as a part of the series, if that change was made. */
async function undoNow({ undo }: Series, what: string): Promise<void> {
  await undo.get(what)?.();
}

/** Creates a SCRAM credential for the users `kept` and `deleted`. */
async function createCredentials({ situation, topics, queries, undo }: Series): Promise<void> {
  const { workload, brokers } = situation;
  if (!workload.offers('AlterUserScramCredentials', 'DescribeUserScramCredentials')) return;
  if (brokers.avoidsKnownBug('FAULT-7', 'the changes of SCRAM credentials')) return;

  for (const [user, requirement] of [
    ['kept', 'AUN-019'],
    ['deleted', 'AUN-020'],
  ] as const) {
    const name = `${topics.passing.name}-${user}`;
    const creation = {
      upsertions: [credentialUpsertion(name, 'SCRAM-SHA-256', `password of ${name}`)],
      deletions: [],
    };
    const removal = { upsertions: [], deletions: [credentialDeletion(name, 'SCRAM-SHA-256')] };
    const read = async (node: number): Promise<unknown> => {
      const response = await brokers.call(node, 'DescribeUserScramCredentials', { users: [{ name }] }, 0);
      if (response?.errorCode !== NONE) return undefined;
      return response.results.flatMap(({ credentialInfos }) => credentialInfos);
    };

    const response = await askController(brokers, 'AlterUserScramCredentials', 0, creation);
    if (response?.results[0]?.errorCode !== NONE) return;
    undo.set(
      credentialOf(user),
      async () => await askController(brokers, 'AlterUserScramCredentials', 0, removal),
    );
    queries.set(credentialOf(user), { requirement, read });
  }
}

/** Creates an ACL for the users `kept` and `deleted`, on a group that no client joins. */
async function createAcls({ situation, topics, queries, undo }: Series): Promise<void> {
  const { workload, brokers } = situation;
  if (!workload.offers('CreateAcls', 'DeleteAcls', 'DescribeAcls')) return;

  for (const [user, requirement] of [
    ['kept', 'ACL-020'],
    ['deleted', 'ACL-023'],
  ] as const) {
    const name = `${topics.passing.name}-${user}`;
    const acl = allow({ principal: `User:${name}` }, 'Describe', 'Group', name);
    const read = async (node: number): Promise<unknown> => {
      const response = await brokers.call(node, 'DescribeAcls', filterFor(acl), 3);
      return response?.errorCode === NONE ? aclTexts(aclsIn(response)) : undefined;
    };

    const response = await askController(brokers, 'CreateAcls', 3, { creations: [acl] });
    if (response?.results[0]?.errorCode !== NONE) return;
    undo.set(
      aclOf(user),
      async () => await askController(brokers, 'DeleteAcls', 3, { filters: [filterFor(acl)] }),
    );
    queries.set(aclOf(user), { requirement, read });
  }
}
