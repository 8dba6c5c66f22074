/**
 * What must hold for settings: no log ever has one of a deleted topic, no replication factor is lowered, and
 * in the end every broker uses and describes the stored ones.
 *
 * Shape   the value in force is worked out here, from the stored texts: topic, broker, default of all
 *         brokers, the broker's file.
 * Errors  `Violation`, or a sentence about what is still to come.
 */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import type { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import { ask } from '../../testing/sim-client.ts';
import { type LogSetting, logSettings, MIN_ISR, RETENTION } from '../log-settings.ts';
import { REPLICATION_FACTORS } from '../tiered-run.ts';
import { Violation } from '../violation.ts';

const CHECKED = [...logSettings, MIN_ISR];

export class SettingChecks {
  readonly #config: Readonly<Record<string, string>>;
  /** Each `retention.ms` of a topic → the ids of the topics that have had it. */
  readonly #owners = new Map<number, Set<string>>();

  /** `config`: the settings with which the brokers start. */
  constructor(config: Readonly<Record<string, string>>) {
    this.#config = config;
  }

  /** The metadata have changed. */
  stored(image: MetadataImage): void {
    for (const { name, id, partitions } of image.topics.values()) {
      const stated = Number(this.#config[REPLICATION_FACTORS[name] ?? ''] ?? 0);
      const replicas = partitions.get(0)?.replicas.length ?? stated;
      if (replicas < stated)
        throw new Violation(`${name} has ${replicas} replicas, and its setting says ${stated}`);
      const text = image.configOf(TOPIC_RESOURCE, name).get(RETENTION.ofTopic);
      if (text === undefined) continue;
      this.#owners.set(Number(text), (this.#owners.get(Number(text)) ?? new Set()).add(id));
    }
  }

  checkNotInherited(node: number, replicas: ReplicaManager, image: MetadataImage): void {
    for (const { key, topicId, log } of replicas.partitions()) {
      const { retentionMs } = log.config;
      if (this.#owners.get(retentionMs)?.has(topicId) === false && image.topicsById.has(topicId))
        throw new Violation(`${key} has retention.ms=${retentionMs} of a deleted topic on broker ${node}`);
    }
  }

  notInForce(image: MetadataImage, brokers: ReadonlyMap<number, ReplicaManager>): string | undefined {
    for (const [node, replicas] of brokers)
      for (const { key, topic, topicId, log } of replicas.partitions())
        for (const setting of image.topicsById.has(topicId) ? CHECKED : []) {
          const [used, expected] = [log.config[setting.field], this.#expected(setting, image, topic, node)];
          if (used !== expected)
            return `${key} does not use its settings on broker ${node} (${setting.ofTopic} is ${used}, not ${expected})`;
        }
    return undefined;
  }

  /** Asks each broker, which takes virtual time. */
  notDescribed(image: MetadataImage, cluster: SimCluster, brokers: readonly number[]): string | undefined {
    const configurationKeys = CHECKED.map(({ ofTopic }) => ofTopic);
    const resources = [...image.topics.keys()].map((resourceName) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName,
      configurationKeys,
    }));
    for (const node of brokers) {
      const answer = ask(cluster, node, 'DescribeConfigs', 4, { resources });
      if (answer === undefined) return `broker ${node} does not answer DescribeConfigs`;
      for (const { resourceName: topic, configs } of answer.results)
        for (const setting of CHECKED) {
          const shown = configs.find(({ name }) => name === setting.ofTopic)?.value;
          const expected = this.#expected(setting, image, topic, node);
          if (Number(shown) !== expected)
            return `broker ${node} describes settings that differ from the stored ones (${setting.ofTopic} of ${topic} is ${shown}, not ${expected})`;
        }
    }
    return undefined;
  }

  #expected(
    { ofTopic, ofBroker, fallback }: LogSetting,
    image: MetadataImage,
    topic: string,
    node: number,
  ): number {
    return Number(
      image.configOf(TOPIC_RESOURCE, topic).get(ofTopic) ??
        image.configOf(BROKER_RESOURCE, String(node)).get(ofBroker) ??
        image.configOf(BROKER_RESOURCE, '').get(ofBroker) ??
        this.#config[ofBroker] ??
        fallback,
    );
  }
}
