/**
 * Reads the metadata of a cluster from ZooKeeper in a form that can be compared, and writes znodes as a
 * cluster in ZooKeeper mode would. Partitions are keyed by `topic/number`. Entities (settings, quotas,
 * credentials, ACLs and delegation tokens) are keyed by the path of their znode; one without settings counts
 * as absent.
 */

import { asList } from '../../driver/client/destinations.ts';
import { jsonOf, type ZooKeeper } from '../../driver/client/zookeeper.ts';
import { sortedIds } from '../../testkit/cluster/replicas.ts';
import { statePath } from '../../testkit/cluster/zk-topics.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

/** Lists of brokers are sorted, except `replicas`. */
export interface Partition {
  readonly topicId: string;
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly isr: readonly number[];
  readonly isRecovering: boolean;
}

export type Partitions = Readonly<Record<string, Partition>>;
export type Entities = Readonly<Record<string, Tree>>;

const topicsPath = '/brokers/topics';
export const deletionsPath = '/admin/delete_topics';
export const producerIdsPath = '/latest_producer_id_block';

/** Reads all partitions. One without a state znode is given the state that the migration would give it. */
export async function storedPartitions(zookeeper: ZooKeeper): Promise<Partitions> {
  const found: Record<string, Partition> = {};
  for (const topic of await zookeeper.children(topicsPath)) {
    const assignment = jsonOf(await zookeeper.get(`${topicsPath}/${topic}`));
    const listOf = (field: string, number: string): readonly number[] =>
      ((assignment[field] as Tree | undefined)?.[number] ?? []) as readonly number[];
    for (const number of Object.keys(assignment.partitions ?? {})) {
      const state = jsonOf(await zookeeper.get(statePath(topic, Number(number))));
      const replicas = listOf('partitions', number);
      found[`${topic}/${number}`] = {
        topicId: String(assignment.topic_id),
        replicas,
        adding: sortedIds(listOf('adding_replicas', number)),
        removing: sortedIds(listOf('removing_replicas', number)),
        leader: Number(state.leader ?? replicas[0]),
        leaderEpoch: Number(state.leader_epoch ?? 0),
        isr: sortedIds(state.isr ?? replicas),
        isRecovering: state.leader_recovery_state === 1,
      };
    }
  }
  return found;
}

/** Creates the znode and its parents, or replaces its data. */
export async function putZnode(zookeeper: ZooKeeper, path: string, json: Tree): Promise<void> {
  const names = path.split('/');
  for (let depth = 2; depth < names.length; depth++)
    await zookeeper.tryChange({ create: names.slice(0, depth).join('/') });
  const data = JSON.stringify(json);
  if ((await zookeeper.tryChange({ create: path, data })) !== undefined)
    await zookeeper.change({ set: path, data });
}

export async function removeAll(zookeeper: ZooKeeper, path: string): Promise<void> {
  for (const child of await zookeeper.children(path)) await removeAll(zookeeper, `${path}/${child}`);
  await zookeeper.change({ delete: path });
}

type NewPartition = Pick<Partition, 'replicas'> & Partial<Partition>;

/** Writes the znodes of a topic. A partition without a leader gets no state znode. */
export async function putTopic(
  zookeeper: ZooKeeper,
  topic: string,
  partitions: readonly NewPartition[],
): Promise<void> {
  const byNumber = (field: 'replicas' | 'adding' | 'removing'): Tree =>
    Object.fromEntries(partitions.flatMap((one, number) => (one[field] ? [[number, one[field]]] : [])));
  await putZnode(zookeeper, `${topicsPath}/${topic}`, {
    version: 3,
    topic_id: uuidOf(topic),
    partitions: byNumber('replicas'),
    adding_replicas: byNumber('adding'),
    removing_replicas: byNumber('removing'),
  });
  await putZnode(zookeeper, `/config/topics/${topic}`, settingsZnode({}));
  for (const [
    number,
    { replicas, leader, leaderEpoch = 0, isr = replicas, isRecovering },
  ] of partitions.entries()) {
    if (leader === undefined) continue;
    await putZnode(zookeeper, statePath(topic, number), {
      version: 1,
      controller_epoch: 1,
      leader,
      leader_epoch: leaderEpoch,
      isr,
      ...(isRecovering && { leader_recovery_state: 1 }),
    });
  }
}

export const removeTopic = async (zookeeper: ZooKeeper, topic: string): Promise<void> =>
  await removeAll(zookeeper, `${topicsPath}/${topic}`);

/** The znode of the settings, quotas or credentials of an entity. */
export const settingsZnode = (config: Readonly<Record<string, string>>): Tree => ({ version: 1, config });

/** A SCRAM credential in the settings of a user. */
export const storedCredential = (iterations: number): string =>
  `salt=c2FsdA==,stored_key=c3RvcmVk,server_key=c2VydmVy,iterations=${iterations}`;

/** The znode of a resource that these users may read. */
export const readAclZnode = (...users: readonly string[]): Tree => ({
  version: 1,
  acls: users.map((user) => ({
    principal: `User:${user}`,
    permissionType: 'Allow',
    operation: 'Read',
    host: '*',
  })),
});

export const tokenZnode = (tokenId: string, expiryTimestamp: number): Tree => ({
  version: 3,
  owner: 'User%3Aann',
  tokenRequester: 'User%3Abob',
  renewers: ['User%3Acarl'],
  issueTimestamp: 1_000,
  maxTimestamp: 9_000_000_000_000,
  expiryTimestamp,
  tokenId,
});

/**
 * Drops what depends on the writer of the znode: the order of ACLs, the notation of numbers, and the salt and
 * keys of a credential.
 */
function comparable(znode: Tree): Tree | undefined {
  if (znode.tokenId !== undefined) return znode;
  const acls = asList(znode.acls).map(
    (acl) => `${acl.permissionType} ${acl.principal} ${acl.operation} ${acl.host}`,
  );
  const values = Object.entries(znode.config ?? {}).map(([name, value]) => {
    const text = String(value).replace(/^salt=.*iterations=/, '');
    return `${name}=${Number.isNaN(Number(text)) ? text : Number(text)}`;
  });
  const entries = [...acls, ...values].sort();
  return entries.length === 0 ? undefined : { entries };
}

export const comparableEntities = (znodes: Entities): Entities =>
  Object.fromEntries(
    Object.keys(znodes)
      .sort()
      .flatMap((path) => {
        const content = comparable(znodes[path]!);
        return content === undefined ? [] : [[path, content]];
      }),
  );

const entityFolders = [
  ...['topics', 'brokers', 'users', 'clients', 'ips'].map((type) => `/config/${type}`),
  '/kafka-acl',
  '/kafka-acl-extended',
  '/delegation_token/tokens',
];

/** Settings, quotas, credentials, ACLs and delegation tokens. */
export async function storedEntities(zookeeper: ZooKeeper): Promise<Entities> {
  const znodes: Record<string, Tree> = {};
  const read = async (folder: string): Promise<void> => {
    for (const name of await zookeeper.children(folder)) {
      const path = `${folder}/${name}`;
      const znode = await zookeeper.get(path);
      if (znode?.data) znodes[path] = jsonOf(znode);
      await read(path);
    }
  };
  for (const folder of entityFolders) await read(folder);
  return comparableEntities(znodes);
}

/** For each folder of notifications, the path of the znode that one of them is about. */
const notifiedPaths: Readonly<Record<string, (data: string) => string>> = {
  '/config/changes': (data) => `/config/${(JSON.parse(data) as Tree).entity_path}`,
  '/kafka-acl-changes': (data) => data.replace(/^TOPIC:/i, '/kafka-acl/Topic/'),
  '/kafka-acl-extended-changes': (data) =>
    `/kafka-acl-extended/prefixed/Topic/${(JSON.parse(data) as Tree).name}`,
  '/delegation_token/token_changes': (data) => `/delegation_token/tokens/${data}`,
};

/** Reads the notifications by which brokers learn of changed entities, each once. */
export class Notifications {
  readonly #zookeeper: ZooKeeper;
  readonly #read = new Set<string>();

  constructor(zookeeper: ZooKeeper) {
    this.#zookeeper = zookeeper;
  }

  /** The paths of the entities in those that have come since the last call. */
  async take(): Promise<string[]> {
    const paths: string[] = [];
    for (const [folder, pathOf] of Object.entries(notifiedPaths)) {
      for (const name of await this.#zookeeper.children(folder)) {
        const path = `${folder}/${name}`;
        if (this.#read.has(path)) continue;
        this.#read.add(path);
        const znode = await this.#zookeeper.get(path);
        if (znode !== undefined) paths.push(pathOf(znode.data));
      }
    }
    return paths;
  }
}
