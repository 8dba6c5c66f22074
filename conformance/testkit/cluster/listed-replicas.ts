/**
 * Recognises a proxy that lists all its nodes as replicas. Its Metadata shows neither a reassignment nor the
 * preferred leader.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { untestable } from '../../driver/endings.ts';
import { Brokers } from './brokers.ts';
import { askController, hasAllLeaders, readTopicView } from './durable-topics.ts';

type Context = Pick<CaseContext, 'client' | 'cluster' | 'enforces' | 'topicName'>;

const known = new WeakMap<Client, boolean>();

/**
 * Whether Metadata lists more replicas for a new topic than it has, which violates TOP-062. It is false for a
 * subject that claims the profile `isr`, because that has to list the assigned replicas.
 */
export async function listsEveryNode(context: Context, brokers = new Brokers(context)): Promise<boolean> {
  const { client, cluster, enforces, topicName } = context;
  const reportsFactor = (client.versions('CreateTopics')?.max ?? 0) >= 5;
  if (enforces('TOP-060') || cluster.nodes.length === 1 || !reportsFactor) return false;
  if (!known.has(client)) known.set(client, await hasMoreReplicas(brokers, topicName('listed')));
  return known.get(client)!;
}

/** Creates a topic with one replica, and says whether Metadata lists more for it. */
async function hasMoreReplicas(brokers: Brokers, name: string): Promise<boolean> {
  const body = { topics: [{ name, numPartitions: 1, replicationFactor: 1 }], timeoutMs: 5_000 };
  const version = brokers.client.version('CreateTopics', 7);
  const created = (await askController(brokers, 'CreateTopics', version, body))?.topics[0];
  if (created?.errorCode !== NONE || created.replicationFactor !== 1) return false;
  const view = await brokers.eventually(async () => await readTopicView(brokers, name), hasAllLeaders);
  return (view?.partitions[0]?.replicas.length ?? 0) > 1;
}

/** Makes the case untestable if the subject lists every node as a replica. */
export async function requireListedReplicas(context: Context): Promise<void> {
  if (await listsEveryNode(context))
    untestable('declined', 'Metadata lists other replicas than those that are assigned (TOP-062)');
}
