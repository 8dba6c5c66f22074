/**
 * A broker in ZooKeeper mode. Every broker has a controller, and only the elected one is active.
 *
 *     const node = ZkBroker.start({ nodeId: 2, zookeeper, … });
 *     // … turns, until node.state is 'running' …
 *     node.stop(now);
 *     // … turns, until it is 'stopped' …
 *     node.close(now);
 *
 * Shape   its actors change, because the logs can be opened only after ZooKeeper has responded. Read `actors`
 *         again before each turn.
 * Errors  a refusal to start, and what makes it impossible to go on, is thrown in a turn and ends the node.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala
 */

import type { GroupCoordinator } from '../../coordinators/groups/group-coordinator.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { ReplicaManager } from '../../partitions/replication/replica-manager.ts';
import type { RemoteMetadata } from '../../storage/tiered/remote-metadata.ts';
import type { Lifecycle } from '../broker/node.ts';
import { LateListener } from './late-listener.ts';
import type { OpenZkBroker, ZkBrokerOptions } from './open-zk-broker.ts';
import { ZkLifecycle } from './zk-lifecycle.ts';

export type { ZkBrokerOptions } from './open-zk-broker.ts';

export class ZkBroker implements Lifecycle {
  readonly #options: ZkBrokerOptions;
  readonly #life: ZkLifecycle;
  readonly listener = new LateListener(() => this.#life.broker?.server);

  private constructor(options: ZkBrokerOptions) {
    this.#options = options;
    this.#life = new ZkLifecycle(options);
  }

  static start(options: ZkBrokerOptions): ZkBroker {
    return new ZkBroker(options);
  }

  get state(): Lifecycle['state'] {
    return this.#life.state;
  }

  /** Until its logs are closed: it may itself be the controller that it asks before it stops. */
  get accepts(): boolean {
    return this.state !== 'starting' && this.#open !== undefined;
  }

  get actors(): readonly Actor[] {
    return [this.#options.zookeeper, this.#life, ...(this.#life.broker?.actors ?? [])];
  }

  /** These are known while the broker is open. */
  get clusterId(): string | undefined {
    return this.#open?.clusterId;
  }

  get brokerId(): number | undefined {
    return this.#open?.brokerId;
  }

  get replicas(): ReplicaManager | undefined {
    return this.#open?.replicas;
  }

  get groups(): GroupCoordinator | undefined {
    return this.#open?.groups;
  }

  get remoteMetadata(): RemoteMetadata | undefined {
    return this.#open?.tier?.metadata;
  }

  stop(now: Now): void {
    this.#life.stop(now);
  }

  close(now: Now): void {
    this.#life.close(now);
  }

  get #open(): OpenZkBroker | undefined {
    return this.#life.broker;
  }
}
