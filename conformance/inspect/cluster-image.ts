/**
 * Collects the ids, replicas and settings of the topics from the metadata log. Other checks need them, for
 * example to know whether a log is compacted and may have gaps.
 *
 * Shape   reads the newest snapshot and then the log. Records that are in both may be applied twice.
 * Source  kafka@1eb7644:metadata/…/common/metadata/TopicRecord.json, PartitionRecord.json, ConfigRecord.json;
 *         metadata/…/image/TopicsDelta.java.
 */
import { controlTypeOf } from '../wire/batch.ts';
import { decodeStored } from '../wire/stored.ts';
import type { Tree } from '../wire/tree.ts';
import { WireError } from '../wire/wire-error.ts';
import type { LogVisitor } from './log-visitor.ts';
import type { ScannedBatch } from './segment-scan.ts';

interface Topic {
  readonly name: string;
  /** Nodes by partition. */
  readonly replicas: Map<number, readonly number[]>;
}

/** Whether a node has a replica of a partition, had one before, or never had one as far as is known. */
export type Assignment = 'assigned' | 'withdrawn' | 'unknown';

const topicResource = 2;
const brokerResource = 4;

/** The topics of a cluster, as far as their records are available. */
export class ClusterImage implements LogVisitor {
  /** The highest leader epoch of the metadata log. */
  highestEpoch = -1;
  /** Whether a metadata log or a snapshot exists. */
  isThere = false;
  /** Whether records may be missing, so that an unknown topic may still exist. */
  isDamaged = false;
  readonly #topics = new Map<string, Topic>();
  readonly #idOfName = new Map<string, string>();
  readonly #configs = new Map<string, string>();
  /** `id partition node` of removed replicas, and `id` of deleted topics. */
  readonly #withdrawn = new Set<string>();

  batch({ batch, isHuge }: ScannedBatch): void {
    this.isThere = true;
    this.isDamaged ||= isHuge;
    this.highestEpoch = Math.max(this.highestEpoch, batch.partitionLeaderEpoch);
    const [first] = batch.records;
    if (batch.control) {
      if (first !== undefined && controlTypeOf(first) === 'SNAPSHOT_HEADER') this.#beginAnew();
      return;
    }
    for (const { value } of batch.records) if (value !== null) this.#record(value);
  }

  /** A snapshot is complete, so topics that it lacks were deleted. */
  #beginAnew(): void {
    for (const id of [...this.#topics.keys()]) this.#remove(id);
    this.#configs.clear();
  }

  #record(bytes: Uint8Array): void {
    try {
      const { message, value } = decodeStored('metadata', bytes);
      this.#apply(message, value);
    } catch (error) {
      if (!(error instanceof WireError)) throw error; // Reported by the check of the record itself.
    }
  }

  #apply(message: string, value: Tree): void {
    const id = String(value.topicId);
    if (message === 'TopicRecord') {
      const name = String(value.name);
      if (!this.#topics.has(id)) this.#topics.set(id, { name, replicas: new Map() });
      this.#idOfName.set(name, id);
      this.#withdrawn.delete(id);
    } else if (message === 'RemoveTopicRecord') this.#remove(id);
    else if (message === 'PartitionRecord' || message === 'PartitionChangeRecord') {
      if (!Array.isArray(value.replicas)) return; // The change does not affect the replicas.
      this.#assign(id, Number(value.partitionId), value.replicas.map(Number));
    } else if (message === 'ConfigRecord') {
      const key = configKey(Number(value.resourceType), String(value.resourceName), String(value.name));
      if (value.value === null) this.#configs.delete(key);
      else this.#configs.set(key, String(value.value));
    }
  }

  #remove(id: string): void {
    const topic = this.#topics.get(id);
    this.#withdrawn.add(id);
    this.#topics.delete(id);
    if (topic !== undefined && this.#idOfName.get(topic.name) === id) this.#idOfName.delete(topic.name);
  }

  #assign(id: string, partition: number, nodes: readonly number[]): void {
    const replicas = this.#topics.get(id)?.replicas;
    for (const node of replicas?.get(partition) ?? [])
      if (!nodes.includes(node)) this.#withdrawn.add(`${id} ${partition} ${node}`);
    replicas?.set(partition, nodes);
  }

  idOf(topic: string): string | undefined {
    return this.#idOfName.get(topic);
  }

  nameOf(topicId: string): string | undefined {
    return this.#topics.get(topicId)?.name;
  }

  /** The nodes of each partition. */
  replicasOf(topicId: string): ReadonlyMap<number, readonly number[]> | undefined {
    return this.#topics.get(topicId)?.replicas;
  }

  /** If no node is given, a replica on any node counts. */
  assignmentOf(topicId: string, partition: number, node: number | undefined): Assignment {
    const nodes = this.#topics.get(topicId)?.replicas.get(partition);
    if (nodes !== undefined && (node === undefined || nodes.includes(node))) return 'assigned';
    const isWithdrawn =
      this.#withdrawn.has(topicId) || this.#withdrawn.has(`${topicId} ${partition} ${node}`);
    return isWithdrawn ? 'withdrawn' : 'unknown';
  }

  /** The value of a configuration from the topic or the cluster-wide default, or `undefined`. */
  configOf(topic: string, key: string): string | undefined {
    return (
      this.#configs.get(configKey(topicResource, topic, key)) ??
      this.#configs.get(configKey(brokerResource, '', `log.${key}`))
    );
  }
}

const configKey = (type: number, resource: string, name: string): string => `${type} ${resource} ${name}`;
