/**
 * Connects a migrating broker to the KRaft controllers: it follows their log and registers with them, while
 * the broker still runs in ZooKeeper mode.
 *
 * Shape   an observer of the quorum and the lifecycle of a registration. The broker serves clients whether or
 *         not it succeeds.
 * Units   the epoch is that of the registration with the KRaft controller; −1 before.
 * Errors  a refusal to start is a value.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala#startup, BrokerLifecycleManager.scala;
 *         KIP-866
 */
import { protocolLevel } from '../../cluster/control-requests/request-versions.ts';
import { METADATA_VERSION } from '../../cluster/metadata/metadata-version.ts';
import { CLUSTER_METADATA_TOPIC } from '../../cluster/metadata/topic-name.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Channels } from '../../network/channels/channels.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import type { LogManager } from '../../storage/directories/log-manager.ts';
import type { ControllerAddress, KRaftNodeOptions } from '../broker/node.ts';
import { registrationOf } from '../broker/registration-body.ts';
import { BrokerLifecycle } from '../kraft/broker-lifecycle.ts';
import { ControllerLink } from '../kraft/controller-link.ts';
import { joinQuorum } from '../kraft/open-raft.ts';

export interface KRaftLink {
  readonly epoch: () => number;
  /** The address of the active controller, as far as it is known. */
  readonly address: () => NodeAddress | undefined;
  readonly actors: readonly Actor[];
  /** Moves leadership to other brokers, then calls `done`. */
  leave(now: Now, done: (then: Now) => void): void;
  close(): void;
}

interface BrokerParts {
  readonly clusterId: string;
  readonly logs: LogManager;
  readonly channels: Channels;
}

/** @requirement MIG-014 */
export function openKRaftLink(
  options: KRaftNodeOptions & { readonly controllers: readonly ControllerAddress[] },
  { clusterId, logs, channels }: BrokerParts,
  now: Now,
): KRaftLink | Refused {
  const { nodeId, controllers, config, ports } = options;
  const directory = config.text('metadata.log.dir') ?? options.directories[0]!;
  const copy = `${directory}/${CLUSTER_METADATA_TOPIC}-0`;
  // It may be that of a migration that was taken back.
  if (ports.disk.exists(copy)) ports.disk.removeTree(copy);
  const replicaEpoch = (): number => lifecycle.epoch;
  const raft = joinQuorum(options, { directory, clusterId, channels, replicaEpoch }, now);
  if ('refused' in raft) return raft;
  const link = new ControllerLink({
    channels,
    controllers,
    clientId: `zk-broker-${nodeId}`,
    quorum: () => raft.node,
  });
  let metadataOffset = -1;
  const { features, ...registration } = registrationOf(options, logs);
  const level = protocolLevel(config.text('inter.broker.protocol.version') ?? '');
  const lifecycle: BrokerLifecycle = new BrokerLifecycle({
    controller: link.open('heartbeat'),
    brokerId: nodeId,
    registration: {
      ...registration,
      isMigratingZkBroker: true,
      clusterId,
      features: features.map((feature) =>
        feature.name === METADATA_VERSION
          ? { ...feature, minSupportedVersion: level, maxSupportedVersion: level }
          : feature,
      ),
    },
    isMajorityUnreachable: () => raft.node.isMajorityUnreachable,
    heartbeatIntervalMs: () => config.number('broker.heartbeat.interval.ms'),
    isCaughtUp: () => raft.node.isCaughtUp,
    metadataOffset: () => metadataOffset,
    load: () => -1,
    follow: () => undefined,
  });
  raft.node.start(
    {
      committed: ({ nextOffset }) => {
        metadataOffset = nextOffset - 1;
      },
      loaded: ({ id }) => {
        metadataOffset = id.endOffset - 1;
      },
      elected: () => undefined,
      resigned: () => undefined,
    },
    now,
  );
  const departure = new Departure(lifecycle);
  return {
    epoch: () => lifecycle.epoch,
    address: () => link.address,
    actors: [raft.node, link, lifecycle, departure],
    leave: (then, done) => departure.begin(then, done),
    close: () => raft.close(),
  };
}

/** Reports when the controllers have allowed the shutdown. */
class Departure implements Actor {
  readonly name = 'departure';
  readonly #lifecycle: BrokerLifecycle;
  #done: ((now: Now) => void) | undefined;

  constructor(lifecycle: BrokerLifecycle) {
    this.#lifecycle = lifecycle;
  }

  begin(now: Now, done: (then: Now) => void): void {
    this.#done = done;
    this.#lifecycle.stop(now);
  }

  hasMail(): boolean {
    return this.#done !== undefined && this.#lifecycle.state === 'SHUTTING_DOWN';
  }

  nextDeadline(): undefined {
    return undefined;
  }

  turn(now: Now): void {
    if (!this.hasMail()) return;
    this.#done?.(now);
    this.#done = undefined;
  }
}
