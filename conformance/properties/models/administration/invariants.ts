/**
 * Compares the cluster with what the model `administration` expects. A refused request changes nothing, an
 * accepted one changes only what it names, a new topic inherits nothing from a deleted one, and all moves
 * end. A *successor* is a topic with the name of a deleted one. `slots` has the topics that the steps name,
 * and `bystanders` those that no step may affect.
 *
 * Each comparison returns its first difference, and is repeated until there is none, because brokers apply
 * changes with a delay. While a broker is away, only what the others describe is compared.
 */

import { errorName } from '../../../../spec/protocol/errors.ts';
import { DUPLICATE_SEQUENCE_NUMBER, NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { isRetriable } from '../../../driver/client/retriable-errors.ts';
import type { Check } from '../../../faults/workload/context.ts';
import { committedOffset } from '../../../faults/workload/group.ts';
import { noResponse } from '../../../faults/workload/writers.ts';
import { readTopicView } from '../../../testkit/cluster/durable-topics.ts';
import type { Api } from '../../../wire/messages.ts';
import type { AdminState, Log, Slot, Topic } from './admin-state.ts';
import { probe } from './effects.ts';
import { entries } from './entries.ts';
import { nextRecord, readAll, tryWrite } from './records.ts';
import type { Resource, Values } from './resource.ts';
import { topicSettingOf } from './setting-values.ts';

export const invariants = {
  refused: 'GUA-090',
  nothingElse: 'GUA-091',
  successor: 'GUA-092',
  converges: 'GUA-093',
} as const;

/**
 * The arguments of a failed check: the requirement, a label, the actual and the expected value, and their
 * meaning.
 */
type Difference = Parameters<Check>;

const stall = { consequence: 'stall' } as const;

/** An invariant counts as checked only after the subject has accepted a request that exercises it. */
const changes: readonly Api[] = [
  'AlterConfigs',
  'IncrementalAlterConfigs',
  'CreatePartitions',
  'DeleteTopics',
];
const moves: readonly Api[] = ['AlterPartitionReassignments', 'AlterReplicaLogDirs'];

/**
 * Checks every invariant: what each broker describes, and with all brokers running that the topics work. It
 * then records a pass for the invariants that the requests so far have exercised.
 */
export async function checkInvariants(admin: AdminState): Promise<void> {
  const { brokers, context } = admin;
  for (const node of brokers.running) await untilNone(admin, async () => await describedAt(admin, node));
  if (admin.brokers.isWhole) await checkUse(admin);
  const hold = (invariant: RequirementId): void =>
    context.check(invariant, 'the cluster', 'as expected', 'as expected');
  const hasAccepted = (apis: readonly Api[]): boolean => apis.some((api) => admin.succeeded.get(api));
  if (hasAccepted(changes)) hold(invariants.nothingElse);
  if (hasAccepted(changes) && admin.refused.size > 0) hold(invariants.refused);
  if (admin.topics.some(({ isSuccessor, isUsed }) => isSuccessor && isUsed)) hold(invariants.successor);
  if (hasAccepted(moves) && admin.brokers.isWhole) hold(invariants.converges);
}

/**
 * Checks that the topics work: moves end, writes succeed, and records, offsets and the effects of settings
 * are right.
 */
async function checkUse(admin: AdminState): Promise<void> {
  await untilNone(admin, async () => await unfinishedMove(admin));
  await untilNone(admin, async () => await wrongOffset(admin));
  // A replica that cannot copy new records looks in sync until there is one.
  for (const topic of admin.topics.filter(({ isSealed }) => !isSealed))
    for (const log of topic.logs)
      if (!admin.hasRecovered || log.acknowledged.length === 0) await write(admin, topic, log);
  for (const topic of admin.topics.filter(({ isUsed }) => !isUsed)) await beginToUse(admin, topic);
  if (!admin.hasRecovered) await untilNone(admin, async () => await unfinishedMove(admin));
  admin.hasRecovered = true;
  await untilNone(admin, async () => await wrongRecords(admin));
  await untilNone(admin, async () => await wrongEffect(admin));
}

/** Repeats a comparison until it finds no difference, and fails its check if one remains. */
async function untilNone(
  { context }: AdminState,
  compare: () => Promise<Difference | undefined>,
): Promise<void> {
  const difference = await context.eventually(compare, (found) => found === undefined);
  if (difference) context.check(...difference);
}

/**
 * Returns the invariant that a wrong value breaks: `refused` if a refused request had asked for that value.
 */
const invariantOf = ({ refused }: AdminState, what: string, actual: unknown): RequirementId =>
  refused.has(`${what}=${actual}`) ? invariants.refused : invariants.nothingElse;

/**
 * Names a setting in a check. A refused default shows in the topics, so these texts do not name a resource.
 */
export const settingText = (name: string): string => topicSettingOf.get(name) ?? name;
/** Names the number of a topic's partitions in a check. */
export const partitionsText = ({ label }: Slot): string => `the number of partitions of ${label}`;
/** Names the committed offset of a topic in a check. */
export const offsetText = ({ label }: Slot): string => `the committed offset of ${label}`;

/** The settings of each resource, as this broker describes them. */
export async function describe(
  { brokers }: AdminState,
  node: number,
  resources: readonly Resource[],
): Promise<Values[] | undefined> {
  if (!brokers.client.versions('DescribeConfigs')) return resources.map(() => new Map());
  const asked = resources.map(({ type, name }) => ({
    resourceType: type,
    resourceName: name,
    configurationKeys: null,
  }));
  const response = await brokers.call(node, 'DescribeConfigs', { resources: asked }, 4);
  return (
    response &&
    resources.map(({ type, name }) => {
      const result = response.results.find(
        (each) => each.resourceType === type && each.resourceName === name,
      );
      return new Map(result?.configs.map((entry) => [entry.name, entry.value]));
    })
  );
}

/**
 * Returns the value that a setting must have, or `undefined` if that is unknown. After a fault Apache Kafka
 * may bring back the settings of a deleted topic (FAULT-36). `config/deleted-topic` is about that.
 */
function valueIn(admin: AdminState, resource: Resource, name: string): string | null | undefined {
  const ofDeleted = admin.slots.find(({ topic }) => topic?.settings === resource)?.ofDeleted ?? [];
  const mayReturn = admin.hasHadFault && [...ofDeleted].some((entry) => entry.startsWith(`${name}=`));
  return mayReturn && !resource.own.has(name) ? undefined : resource.valueOf(name);
}

/** Finds the first difference between the model and what this broker describes. */
async function describedAt(admin: AdminState, node: number): Promise<Difference | undefined> {
  const at = `at broker ${node}`;
  for (const slot of [...admin.bystanders, ...admin.slots]) {
    const actual = (await readTopicView(admin.brokers, slot.name, node))?.partitions.length ?? noResponse;
    const [what, expected] = [partitionsText(slot), slot.topic?.logs.length ?? 0];
    if (actual !== expected) return [invariantOf(admin, what, actual), `${what} ${at}`, actual, expected];
  }
  const resources = [
    ...admin.topics.map(({ settings }) => settings),
    admin.ofBrokers.get(node)!,
    admin.ofGroup,
  ].filter(({ initial }) => initial.size > 0);
  const described = resources.length > 0 ? await describe(admin, node, resources) : [];
  if (described === undefined)
    return [invariants.nothingElse, `the settings ${at}`, noResponse, 'a response', stall];
  for (const [index, resource] of resources.entries())
    for (const name of resource.initial.keys()) {
      const [what, actual, expected] = [
        `${name} of ${resource.label}`,
        described[index]!.get(name),
        valueIn(admin, resource, name),
      ];
      if (expected === undefined || actual === expected) continue;
      const isInherited = admin.slots.some(
        ({ topic, ofDeleted }) => topic?.settings === resource && ofDeleted.has(`${name}=${actual}`),
      );
      const invariant =
        actual === resource.initial.get(name)
          ? invariants.nothingElse
          : invariantOf(admin, settingText(name), actual);
      return [
        isInherited && invariant !== invariants.refused ? 'CFG-038' : invariant,
        `${what} ${at}`,
        actual,
        expected,
      ];
    }
  for (const [what, expected] of admin.entries) {
    const actual = expected === undefined ? undefined : await entries[what]!.read(admin, node);
    if (actual !== expected)
      return [invariantOf(admin, what, actual), `${what} ${at}`, actual ?? noResponse, expected];
  }
  return undefined;
}

/** Finds a partition whose move or ISR has not settled at some broker. */
async function unfinishedMove(admin: AdminState): Promise<Difference | undefined> {
  const { brokers } = admin;
  for (const node of brokers.running) {
    for (const { settings, logs } of admin.topics) {
      const view = await readTopicView(brokers, settings.name, node);
      for (const { partition, target } of logs) {
        const { leader = -1, replicas = [], isr = [] } = view?.partitions[partition.index] ?? {};
        const where = `partition ${partition.index} of ${settings.label} at broker ${node}`;
        if (leader < 0) return [invariants.converges, `whether ${where} has a leader`, false, true, stall];
        if (target && replicas.toSorted().join() !== target.toSorted().join())
          return [invariants.converges, `the replicas of ${where}`, replicas, target, stall];
        const behind = replicas.filter((id) => !isr.includes(id) && !brokers.hasIncompleteIsr);
        if (behind.length > 0)
          return [invariants.converges, `the replicas of ${where} that are not in sync`, behind, [], stall];
      }
    }
    const listed = admin.hasMoved ? await movesListedAt(admin, node) : [];
    if (listed.length > 0)
      return [invariants.converges, `the moves that broker ${node} lists`, listed, [], stall];
  }
  for (const topic of admin.topics) {
    topic.mayBeMoving = false;
    for (const log of topic.logs) log.target = undefined;
  }
  return undefined;
}

/**
 * Lists the reassignments and the copies in another log directory that a broker reports. A broker that cannot
 * answer lists none.
 */
async function movesListedAt({ brokers, topics }: AdminState, node: number): Promise<string[]> {
  const { client } = brokers;
  const reassigned = client.versions('ListPartitionReassignments')
    ? await brokers.ask(node, 'ListPartitionReassignments', 0, { timeoutMs: 5_000, topics: null })
    : undefined;
  const asked = topics.map(({ settings, logs }) => ({ topic: settings.name, partitions: [...logs.keys()] }));
  const directories = client.versions('DescribeLogDirs')
    ? await brokers.call(node, 'DescribeLogDirs', { topics: asked })
    : undefined;
  const copied = (directories?.results ?? [])
    .flatMap((directory) => directory.topics)
    .filter(({ partitions }) => partitions.some(({ isFutureKey }) => isFutureKey));
  const names = [...(reassigned?.topics ?? []), ...copied].map(({ name }) => name);
  return topics.filter(({ settings }) => names.includes(settings.name)).map(({ settings }) => settings.label);
}

/** Finds a committed offset that differs from the model. */
async function wrongOffset(admin: AdminState): Promise<Difference | undefined> {
  const { clients } = admin;
  for (const slot of [...admin.bystanders, ...admin.slots]) {
    const [what, expected] = [offsetText(slot), clients.offsets.get(slot.name)];
    if (slot.topic === undefined || expected === undefined) continue;
    const actual = await committedOffset(clients.group!, slot.topic.logs[0]!.partition);
    if (actual === undefined) return [invariants.nothingElse, what, noResponse, expected, stall];
    const isInherited = slot.topic.isSuccessor && !slot.topic.isUsed;
    if (actual !== expected)
      return [isInherited ? invariants.successor : invariantOf(admin, what, actual), what, actual, expected];
  }
  return undefined;
}

/**
 * Writes a record to a partition, and checks that it is accepted. The first batch of a partition has the
 * producer id and sequence of the first batch in the deleted topic of its name.
 */
async function write({ brokers, clients, context }: AdminState, topic: Topic, log: Log): Promise<void> {
  const identity = log.acknowledged.length === 0 && log.start === 0n ? clients.producer : undefined;
  const first = identity && (await nextRecord(topic, log));
  const errorCode = await brokers.eventually(
    async () =>
      await tryWrite(
        log,
        first ?? (await nextRecord(topic, log)),
        identity && { ...identity, baseSequence: 0 },
      ),
    (found) => !isRetriable(found),
  );
  const isInherited = identity && topic.isSuccessor && errorCode !== undefined && !isRetriable(errorCode);
  // A repeated attempt may find its own batch.
  const actual = errorCode === DUPLICATE_SEQUENCE_NUMBER ? NONE : errorCode;
  if (errorCode === DUPLICATE_SEQUENCE_NUMBER && first)
    log.acknowledged.push({ offset: -1n, value: String(first.value) });
  if (actual === NONE) return;
  const what = `the error of a Produce to partition ${log.partition.index} of ${topic.settings.label}`;
  const error = actual === undefined ? noResponse : (errorName(actual) ?? actual);
  context.check(isInherited ? invariants.successor : invariants.converges, what, error, 'NONE', stall);
}

/**
 * Commits an offset of a new topic, and a transaction in the successor of a deleted one. The transaction has
 * the producer id of those that were aborted in the deleted topics.
 */
async function beginToUse({ clients }: AdminState, topic: Topic): Promise<void> {
  const [log] = topic.logs as [Log];
  await clients.commit(log.partition);
  const value = `${topic.prefix}committed`;
  if (topic.isSuccessor && (await clients.transact(log.partition, value, 'commit')))
    log.acknowledged.push({ offset: -1n, value });
  else topic.mayHaveOpenTransaction ||= topic.isSuccessor && clients.hasFailedTransaction;
  topic.isUsed = true;
}

/** Reads all partitions, and finds the first whose records differ from the model. */
async function wrongRecords(admin: AdminState): Promise<Difference | undefined> {
  for (const { logs, prefix, settings, isSuccessor, mayHaveOpenTransaction } of admin.topics)
    for (const log of logs) {
      const where = `partition ${log.partition.index} of ${settings.label}`;
      const read = await readAll(log, mayHaveOpenTransaction ? 0 : 1);
      if (read === undefined || isRetriable(read.errorCode))
        return [invariants.converges, `the records of ${where}`, noResponse, 'a response', stall];
      const values = read.records.map(({ value }) => value ?? '');
      const foreign = values.filter((value) => !value.startsWith(prefix));
      if (foreign.length > 0 && isSuccessor)
        return [
          invariants.successor,
          `the records of ${where} that were sent to the deleted topic`,
          foreign,
          [],
          'records',
        ];
      const missing = log.acknowledged
        .filter(({ offset, value }) => (offset >= log.start || log.start === 0n) && !values.includes(value))
        .map(({ value }) => value);
      const what = `the acknowledged records that a consumer does not get from ${where}`;
      const invariant =
        isSuccessor && !log.wasRead
          ? invariants.successor
          : invariantOf(admin, `the records of ${settings.label}`, 'deleted');
      if (missing.length > 0) return [invariant, what, missing, [], 'lost-records'];
      log.wasRead = true;
    }
  return undefined;
}

/** Finds a topic setting whose effect on a probe record contradicts its value. */
async function wrongEffect(admin: AdminState): Promise<Difference | undefined> {
  for (const { logs, prefix, settings } of admin.topics.filter(({ isSealed }) => !isSealed))
    for (const effect of admin.effects) {
      const value = valueIn(admin, settings, effect.setting);
      if (value === undefined || value === null) continue;
      const [actual, expected] = [await probe(logs[0]!.partition, prefix, effect), effect.isDue(value)];
      if (actual === expected) continue;
      const topic = `${settings.label}, with ${effect.setting}=${value},`;
      if (actual === undefined)
        return [invariants.nothingElse, `whether ${topic} ${effect.what}`, noResponse, expected];
      return [
        invariants.nothingElse,
        `whether ${topic} ${actual ? effect.what : effect.otherwise}`,
        true,
        false,
      ];
    }
  return undefined;
}
