/**
 * Replays the records of a metadata log or snapshot into the state of the cluster, for `ktck shell` and for
 * the check of snapshots.
 *
 * Shape   `apply` takes one record after the other; `tree` returns everything in directories. Their names are
 *         those of kafka-metadata-shell, the fields those of the records.
 * Units   int64 are decimal texts, uuids have 22 characters.
 * Errors  none: a record about something unknown changes nothing.
 * Source  kafka@1eb7644:metadata/…/image/*Delta.java; 4.x: TopicDelta.java#maybeClearElr; KIP-868
 */
import { type Json, toJson } from '../wire/json.ts';
import type { Tree } from '../wire/tree.ts';
import { Directory } from './metadata-directory.ts';

export type Fields = { readonly [name: string]: Json };
type Table = Map<string, Fields | Json>;

/**
 * A record type that replaces the whole earlier record of the same entity: its directory in the tree, its
 * name there, and the fields to leave out.
 */
interface Whole {
  readonly directory: string;
  readonly name: (value: Fields) => string;
  readonly without: readonly string[];
}

const byField = (directory: string, field: string): Whole => ({
  directory,
  name: (value) => String(value[field]),
  without: [field],
});

const mechanisms = ['UNKNOWN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];
const credential = ({ mechanism, name }: Fields): string => `${mechanisms[Number(mechanism)]}/${name}`;

const wholes: Readonly<Record<string, Whole>> = {
  RegisterBrokerRecord: byField('cluster/brokers', 'brokerId'),
  RegisterControllerRecord: byField('cluster/controllers', 'controllerId'),
  AccessControlEntryRecord: byField('acls', 'id'),
  DelegationTokenRecord: byField('delegationTokens', 'tokenId'),
  UserScramCredentialRecord: {
    directory: 'scram',
    name: credential,
    // The secrets are left out, because output is often pasted into tickets.
    without: ['mechanism', 'name', 'salt', 'storedKey', 'serverKey'],
  },
};

const removals: Readonly<Record<string, Whole>> = {
  UnregisterBrokerRecord: byField('cluster/brokers', 'brokerId'),
  RemoveAccessControlEntryRecord: byField('acls', 'id'),
  RemoveDelegationTokenRecord: byField('delegationTokens', 'tokenId'),
  RemoveUserScramCredentialRecord: { directory: 'scram', name: credential, without: [] },
};

const resourceTypes: Readonly<Record<number, string>> = {
  2: 'TOPIC',
  4: 'BROKER',
  8: 'BROKER_LOGGER',
  16: 'CLIENT_METRICS',
  32: 'GROUP',
};

interface Topic {
  readonly name: string;
  readonly partitions: Map<string, Fields>;
}

interface Named {
  readonly message: string;
  readonly value: Fields;
}

export class MetadataState {
  /** By directory. */
  readonly #tables = new Map<string, Table>();
  /** By topic id. */
  readonly #topics = new Map<string, Topic>();
  readonly #topicIdsByName = new Map<string, string>();
  /** The records since a BeginTransactionRecord, which apply only when the transaction ends. */
  #held: Named[] | undefined;

  apply(message: string, value: Tree): void {
    const named = { message, value: toJson(message, value) as Fields };
    if (message === 'BeginTransactionRecord') this.#held = [];
    else if (message === 'AbortTransactionRecord') this.#held = undefined;
    else if (message === 'EndTransactionRecord') {
      for (const held of this.#held ?? []) this.#change(held);
      this.#held = undefined;
    } else if (this.#held === undefined) this.#change(named);
    else this.#held.push(named);
  }

  #table(directory: string): Table {
    const known = this.#tables.get(directory) ?? new Map();
    this.#tables.set(directory, known);
    return known;
  }

  #set(directory: string, name: string, value: Json, isThere = true): void {
    if (isThere) this.#table(directory).set(name, value);
    else this.#table(directory).delete(name);
  }

  #change({ message, value }: Named): void {
    const [whole, removal] = [wholes[message], removals[message]];
    if (whole !== undefined) this.#set(whole.directory, whole.name(value), without(value, whole.without));
    else if (removal !== undefined) this.#set(removal.directory, removal.name(value), null, false);
    else if (message === 'FeatureLevelRecord')
      this.#set('features', String(value.name), value.featureLevel ?? 0, value.featureLevel !== 0);
    else if (message === 'ZkMigrationStateRecord')
      this.#set('features', 'zkMigrationState', value.zkMigrationState ?? 0, value.zkMigrationState !== 0);
    else if (message === 'ProducerIdsRecord')
      this.#set('producerIds', 'nextProducerId', value.nextProducerId ?? null);
    else if (message === 'ConfigRecord')
      this.#set(
        `configs/${resourceOf(value)}`,
        String(value.name),
        value.value ?? null,
        value.value !== null,
      );
    else if (message === 'ClientQuotaRecord')
      this.#set(`clientQuotas/${entityOf(value)}`, String(value.key), value.value ?? null, !value.remove);
    else if (/^(Unf|F)enceBrokerRecord$/.test(message))
      this.#changeBroker(String(value.id), { fenced: message === 'FenceBrokerRecord' });
    else if (message === 'BrokerRegistrationChangeRecord')
      this.#changeBroker(String(value.brokerId), registrationChange(value));
    else if (message === 'KRaftVersionRecord')
      this.#set('features', 'kraft.version', value.kRaftVersion ?? 0);
    else if (message === 'LeaderChangeMessage') this.#set('quorum', 'leaderId', value.leaderId ?? -1);
    else if (message === 'VotersRecord') this.#setVoters(value.voters as readonly Fields[]);
    else this.#changeTopic({ message, value });
  }

  #setVoters(voters: readonly Fields[]): void {
    this.#tables.delete('quorum/voters');
    for (const voter of voters)
      this.#set('quorum/voters', String(voter.voterId), without(voter, ['voterId']));
  }

  #changeBroker(id: string, change: Fields): void {
    const brokers = this.#table('cluster/brokers');
    const broker = brokers.get(id);
    if (broker !== undefined) brokers.set(id, { ...(broker as Fields), ...change });
  }

  #changeTopic({ message, value }: Named): void {
    const id = String(value.topicId);
    const topic = this.#topics.get(id);
    if (message === 'TopicRecord') {
      this.#topics.set(id, { name: String(value.name), partitions: new Map() });
      this.#topicIdsByName.set(String(value.name), id);
    } else if (message === 'RemoveTopicRecord') {
      this.#topics.delete(id);
      if (topic && this.#topicIdsByName.get(topic.name) === id) this.#topicIdsByName.delete(topic.name);
      this.#tables.delete(`configs/TOPIC:${segment(topic?.name ?? '')}`);
    } else if (message === 'PartitionRecord')
      topic?.partitions.set(String(value.partitionId), without(value, ['partitionId', 'topicId']));
    else if (message === 'PartitionChangeRecord') {
      const before = topic?.partitions.get(String(value.partitionId));
      if (before !== undefined) topic?.partitions.set(String(value.partitionId), changed(before, value));
    } else if (message === 'ClearElrRecord') this.#clearEligible(String(value.topicName));
  }

  #clearEligible(topicName: string): void {
    const named = this.#topics.get(this.#topicIdsByName.get(topicName) ?? '');
    for (const { partitions } of topicName === '' ? this.#topics.values() : named ? [named] : []) {
      for (const [number, partition] of partitions) {
        const { eligibleLeaderReplicas, lastKnownElr } = partition;
        if (isNothing(eligibleLeaderReplicas) && isNothing(lastKnownElr)) continue;
        partitions.set(number, changed(partition, { eligibleLeaderReplicas: [], lastKnownElr: [] }));
      }
    }
  }

  /** The whole state. Empty lists and fields without a value are left out. */
  tree(): Directory {
    const root = new Directory();
    for (const [directory, table] of this.#tables) {
      for (const [name, value] of table) root.put(`${directory}/${name}`, tidy(value));
    }
    for (const [id, { name, partitions }] of this.#topics) {
      root.put(`topics/${segment(name)}/id`, id);
      for (const [number, partition] of partitions)
        root.put(`topics/${segment(name)}/${number}`, tidy(partition));
    }
    return root;
  }
}

const isNothing = (value: Json | undefined): boolean =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

const without = (value: Fields, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(value).filter(([name]) => !names.includes(name)));

/** A name as one part of a path. */
export const segment = (name: string): string => name.replaceAll('%', '%25').replaceAll('/', '%2F');

function resourceOf({ resourceType, resourceName }: Fields): string {
  const type = resourceTypes[Number(resourceType)] ?? String(resourceType);
  return resourceName === '' ? type : segment(`${type}:${resourceName}`);
}

/** For example `clientId(reports)_user(ann)`; a default entity has no name. */
function entityOf({ entity }: Fields): string {
  const parts = (entity as readonly Fields[]).map(({ entityType, entityName }) => {
    const type = entityType === 'client-id' ? 'clientId' : String(entityType);
    return `${type}(${entityName ?? ''})`;
  });
  return segment(parts.sort().join('_'));
}

function registrationChange({ fenced, inControlledShutdown, logDirs, cordonedLogDirs }: Fields): Fields {
  return {
    ...(Number(fenced ?? 0) !== 0 && { fenced: Number(fenced) > 0 }),
    ...(inControlledShutdown === 1 && { inControlledShutdown: true }),
    ...(!isNothing(logDirs) && { logDirs: logDirs as Json }),
    ...(Array.isArray(cordonedLogDirs) && { cordonedLogDirs }),
  };
}

/**
 * Applies a PartitionChangeRecord. Fields that it omits do not change. Every change increases the partition
 * epoch, a change of leader the leader epoch too.
 */
function changed(before: Fields, change: Fields): Fields {
  const { partitionId: _, topicId: __, leader, leaderRecoveryState, ...lists } = change;
  // The leader −2 means that the leader does not change.
  const isElected = leader !== undefined && leader !== -2;
  const given = Object.entries(lists).filter(([, value]) => value !== null);
  return {
    ...before,
    ...Object.fromEntries(given),
    ...(isElected && { leader, leaderEpoch: Number(before.leaderEpoch) + 1 }),
    ...(leaderRecoveryState !== undefined && leaderRecoveryState !== -1 && { leaderRecoveryState }),
    partitionEpoch: Number(before.partitionEpoch) + 1,
  };
}

/** Removes empty fields, and sorts lists of features or listeners by name. */
function tidy(value: Json | Fields): Json {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return value as Json;
  const fields = Object.entries(value as Fields).filter(([, field]) => !isNothing(field));
  return Object.fromEntries(fields.map(([name, field]) => [name, inOrder(field)]));
}

function inOrder(field: Json): Json {
  const isNamed =
    Array.isArray(field) && (field as readonly Fields[]).every((each) => each?.name !== undefined);
  if (!isNamed) return field;
  return [...(field as readonly Fields[])].sort((one, other) =>
    String(one.name) < String(other.name) ? -1 : 1,
  );
}
