/**
 * Voters of a metadata quorum in the simulator, without controllers: whoever leads appends records that
 * nobody else writes.
 *
 *     const cluster = simQuorum({ voters: 3, seed: 1, faults, watch });
 *     cluster.advance(10_000);
 *
 * Shape   each node is the quorum with its listener, and an actor that appends. `QuorumWatch` is told what
 *         happens.
 * Units   milliseconds of the virtual clock.
 * Errors  a node that does not start is a broken invariant here.
 */

import { newestRelease } from '../../../spec/protocol/releases.ts';
import { MetadataLoader } from '../../cluster/metadata/loader.ts';
import type { MetadataSnapshot } from '../../cluster/metadata/snapshot.ts';
import type { ControlRecord } from '../../cluster/quorum/control-batch.ts';
import { MetadataFetches } from '../../cluster/quorum/metadata-fetches.ts';
import type { LoggedBatch } from '../../cluster/quorum/metadata-log.ts';
import { quorumApis } from '../../cluster/quorum/quorum-apis.ts';
import type { RaftNode } from '../../cluster/quorum/raft-node.ts';
import { type ReplicaKey, VoterSet } from '../../cluster/quorum/voter-set.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { assert } from '../../core/base/assert.ts';
import { later, type MonotonicMs } from '../../core/base/ids.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { Channels } from '../../network/channels/channels.ts';
import { ApiRegistry } from '../../network/requests/api-registry.ts';
import { defineApi } from '../../network/requests/define-api.ts';
import { requestPipeline } from '../../network/requests/pipeline.ts';
import { withVersions } from '../../node/apis/registry.ts';
import { CurrentConfig } from '../../node/broker/current-config.ts';
import { pipelineConfig } from '../../node/broker/pipeline-config.ts';
import { snapshotUpkeep } from '../../node/kraft/metadata-snapshots.ts';
import { openRaft } from '../../node/kraft/open-raft.ts';
import { BETWEEN_NODES, NO_PERMISSION } from '../../security/authorization/access-rule.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import type { Fault } from './faults.ts';
import { SimCluster } from './sim-cluster.ts';
import { type NodeMaker, SIM_HOST, simPort } from './sim-node.ts';

/** Hears what the nodes do. */
export interface QuorumWatch {
  started(node: number, raft: RaftNode): void;
  /** Called after each thing that has happened in the cluster. */
  step(): void;
  committed(node: number, batch: LoggedBatch): void;
  loaded?(node: number, snapshot: MetadataSnapshot): void;
}

export interface SimQuorum {
  readonly voters: number;
  /** Controllers that are no voters yet. With them the voters are in the log (KIP-853). */
  readonly observers?: number;
  readonly seed: number;
  readonly faults?: readonly Fault[];
  readonly config?: Readonly<Record<string, string>>;
  readonly watch: QuorumWatch;
}

const CLUSTER_ID = 'c2ltdWxhdGVkLXF1b3J1bQ';
const DIRECTORY = 'data';
const APPEND_EVERY_MS = 50;
const KRAFT_VERSION = { name: 'kraft.version', minVersion: 0, maxVersion: 1 };

export function simQuorum(options: SimQuorum): SimCluster {
  const { voters, observers = 0, seed, faults = [], config = {}, watch } = options;
  const ports = { compression: nodeCompression(), digest: nodeDigest() };
  const ids = Array.from({ length: voters + observers }, (_, at) => at + 1);
  const cluster = new SimCluster({
    seed,
    faults,
    make: quorumMaker(options),
    ...ports,
    watch: () => watch.step(),
  });
  for (const id of ids) {
    const refused = cluster.startNode(id, config);
    assert(refused === undefined, `node ${id} starts: ${refused}`);
  }
  return cluster;
}

/** Makes the controllers `1…voters`, and the observers behind them. */
export function quorumMaker({
  voters,
  observers = 0,
  watch,
}: Pick<SimQuorum, 'voters' | 'observers' | 'watch'>): NodeMaker {
  const own = Array.from({ length: voters }, (_, at) => ({
    ...keyOf(at + 1),
    endpoints: [endpointOf(at + 1)],
  }));
  return voterMaker(new VoterSet(own), observers > 0, watch);
}

const keyOf = (id: number): ReplicaKey => ({ id, directoryId: `${id}`.padStart(32, 'd') });
const endpointOf = (id: number) => ({ name: 'CONTROLLER', host: SIM_HOST, port: simPort(id) });

/** Makes controllers with these voters: static ones, or those that a formatted directory brings along. */
const voterMaker =
  (voters: VoterSet, isDynamic: boolean, watch: QuorumWatch): NodeMaker =>
  (nodeId, ports, settings, now) => {
    const config = parseBrokerConfig(settings);
    if (isConfigError(config)) return { refused: config.message };
    if (!ports.disk.exists(DIRECTORY)) {
      ports.disk.makeDirectory(DIRECTORY);
      ports.disk.syncDirectory('.');
    }
    const ownAddress = { host: SIM_HOST, port: simPort(nodeId) };
    const self = keyOf(nodeId);
    const channels = new Channels(ports.network);
    const endpoints = [endpointOf(nodeId)];
    const known = isDynamic ? { voters: new VoterSet([]), firstVoters: firstVoters(voters) } : { voters };
    const shared = { ports, config, directory: DIRECTORY, nodeId, clusterId: CLUSTER_ID, channels };
    const raft = openRaft({ ...shared, directoryId: self.directoryId, ...known, endpoints }, now);
    if ('refused' in raft) return raft;
    const { node, snapshots } = raft;
    const metadata = new MetadataLoader();
    const named = { nodeId, clusterId: CLUSTER_ID };
    const fetches = new MetadataFetches({ voter: node, ...named, address: ownAddress, fetches: () => {} });
    const served = [
      ...quorumApis({ node, self, clusterId: CLUSTER_ID, ownAddress, channels }),
      defineApi('Fetch', BETWEEN_NODES, fetches.handler),
      defineApi('ApiVersions', NO_PERMISSION, (_request, respond) =>
        respond.answer({ errorCode: 0, apiKeys: [], supportedFeatures: [KRAFT_VERSION] }),
      ),
    ];
    const current = new CurrentConfig({
      nodeId,
      config,
      listeners: [endpointOf(nodeId)],
      directories: [DIRECTORY],
    });
    const pipeline = requestPipeline({
      network: ports.network,
      apis: new ApiRegistry(withVersions(served, `${newestRelease}-kraft-controller`)),
      config: pipelineConfig(current),
    });
    const writer = new Writer(node, nodeId);
    watch.started(nodeId, node);
    const upkeep = snapshotUpkeep(
      { log: node.log, snapshots, config: () => config, loader: () => metadata },
      now,
    );
    let isLeaving = false;
    const listener = {
      committed: (batch: LoggedBatch) => {
        metadata.apply(batch);
        watch.committed(nodeId, batch);
      },
      loaded: (snapshot: MetadataSnapshot) => {
        metadata.load(snapshot);
        watch.loaded?.(nodeId, snapshot);
      },
      elected: () => {},
      resigned: () => {},
    };
    node.start(upkeep.listener(listener), now);
    return {
      actors: [...pipeline.actors, channels, node, fetches, writer, ...upkeep.actors],
      listener: pipeline.server,
      get state() {
        if (!isLeaving) return 'running';
        return node.hasLeft ? 'stopped' : 'stopping';
      },
      accepts: true,
      stop: (then: Now) => {
        isLeaving = true;
        node.leave(then);
      },
      close: () => raft.close(),
    };
  };

const firstVoters = (voters: VoterSet): readonly ControlRecord[] => [
  { type: 'KRAFT_VERSION', value: { version: 0, kRaftVersion: 1 } },
  { type: 'KRAFT_VOTERS', value: voters.toRecord() },
];

/** Appends a record of its own again and again while the node leads. */
class Writer implements Actor {
  readonly name = 'writer';
  readonly #node: RaftNode;
  readonly #id: number;
  #written = 0;
  #writesAt: MonotonicMs | undefined;

  constructor(node: RaftNode, id: number) {
    this.#node = node;
    this.#id = id;
  }

  hasMail(): boolean {
    return this.#node.isLeaderAnnounced && this.#writesAt === undefined;
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#writesAt;
  }

  turn(now: Now): void {
    if (!this.#node.isLeaderAnnounced) {
      this.#writesAt = undefined;
      return;
    }
    this.#written += 1;
    const value = `${this.#id} wrote ${this.#written} in ${this.#node.epoch} at ${now.monotonicMs}`;
    const entry = { resourceType: 4, resourceName: '', name: 'written', value };
    this.#node.append([{ type: 'ConfigRecord', version: 0, value: entry }], now);
    this.#node.flush(now);
    this.#writesAt = later(now.monotonicMs, APPEND_EVERY_MS);
  }
}
