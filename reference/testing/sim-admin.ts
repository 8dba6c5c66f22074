/**
 * An administrator in the simulator: settings, deletions and reassignments.
 *
 * Shape   one function for each request; each returns the error code, or `undefined` without an answer.
 */
import { DELETE, SET } from '../core/config/change-config.ts';
import type { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { ask } from './sim-client.ts';

/** A topic, one broker, or all brokers. */
type Resource = { readonly topic: string } | { readonly broker: number | '' };

const resourceOf = (resource: Resource): { resourceType: number; resourceName: string } =>
  'topic' in resource
    ? { resourceType: 2, resourceName: resource.topic }
    : { resourceType: 4, resourceName: String(resource.broker) };

/** `null` removes a setting. */
export function alterSettings(
  cluster: SimCluster,
  node: number,
  resource: Resource,
  settings: Readonly<Record<string, string | null>>,
): number | undefined {
  const configs = Object.entries(settings).map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? DELETE : SET,
  }));
  const resources = [{ ...resourceOf(resource), configs }];
  return ask(cluster, node, 'IncrementalAlterConfigs', 1, { resources })?.responses[0]?.errorCode;
}

/** The value that the node describes. */
export function describedSetting(
  cluster: SimCluster,
  node: number,
  resource: Resource,
  name: string,
): string | null | undefined {
  const resources = [{ ...resourceOf(resource), configurationKeys: [name] }];
  return ask(cluster, node, 'DescribeConfigs', 4, { resources })?.results[0]?.configs[0]?.value;
}

/** Creates a topic of one partition. */
export function createTopicWith(
  cluster: SimCluster,
  node: number,
  name: string,
  replicas: readonly number[],
  settings: Readonly<Record<string, string>>,
): number | undefined {
  const configs = Object.entries(settings).map(([setting, value]) => ({ name: setting, value }));
  const assignments = [{ partitionIndex: 0, brokerIds: replicas }];
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
  return ask(cluster, node, 'CreateTopics', 7, { topics, timeoutMs: 10_000 })?.topics[0]?.errorCode;
}

export const deleteTopic = (cluster: SimCluster, node: number, name: string): number | undefined =>
  ask(cluster, node, 'DeleteTopics', 5, { topicNames: [name], timeoutMs: 10_000 })?.responses[0]?.errorCode;

/** Reassigns partition 0. `null` cancels its reassignment. */
export function reassign(
  cluster: SimCluster,
  node: number,
  name: string,
  replicas: readonly number[] | null,
): number | undefined {
  const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
  const answer = ask(cluster, node, 'AlterPartitionReassignments', 0, { topics, timeoutMs: 10_000 });
  return answer?.responses[0]?.partitions[0]?.errorCode;
}

/** Returns the replicas of partition 0, as the node shows them. */
export function replicasOf(cluster: SimCluster, node: number, name: string): readonly number[] | undefined {
  const answer = ask(cluster, node, 'Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false });
  return answer?.topics[0]?.partitions[0]?.replicaNodes;
}
