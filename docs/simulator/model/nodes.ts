/**
 * The nodes of a cluster in the page, and a look into each: its replica of the one partition, its role in the
 * quorum, ZooKeeper's znodes.
 *
 * Shape   the brokers are `1…brokers`; ZooKeeper or the controllers follow. Looking changes nothing in a
 *         node.
 */
import { RaftNode } from '../../../reference/cluster/quorum/raft-node.ts';
import { ZkController } from '../../../reference/cluster/zk-controller/zk-controller.ts';
import { clusterLayout } from '../../../reference/hosts/cluster-layout.ts';
import { readRegion } from '../../../reference/hosts/sim/read-parts.ts';
import type { AnyNodeMaker } from '../../../reference/hosts/sim/sim-node.ts';
import { nodeMaker } from '../../../reference/hosts/sim/start-simulated.ts';
import { ControllerServer } from '../../../reference/node/kraft/controller-server.ts';
import type { ReplicaManager } from '../../../reference/partitions/replication/replica-manager.ts';
import type { LogSegment } from '../../../reference/storage/log/segment.ts';
import { ZooKeeperServer } from '../../../reference/zookeeper/server/zookeeper-server.ts';
import type { ZkDatabase } from '../../../reference/zookeeper/tree/zk-database.ts';
import { recordsIn } from './records.ts';
import { type Setup, TOPIC } from './setup.ts';
import type { MetadataView, NodeView, ReplicaView, SegmentView, VoterView } from './view.ts';

type Core = Exclude<ReturnType<AnyNodeMaker>, { readonly refused: string }> & {
  readonly replicas?: ReplicaManager | undefined;
};

const ZOOKEEPER_TICK_MS = 250;
const NO_METADATA: MetadataView = {
  controller: undefined,
  controllerEpoch: 0,
  brokers: [],
  leader: -1,
  leaderEpoch: 0,
  isr: [],
  eligibleLeaders: [],
};

export class Nodes {
  readonly ids: readonly number[];
  readonly make: AnyNodeMaker;
  readonly #setup: Setup;
  /** The latest process of each node. */
  readonly #cores = new Map<number, Core>();

  constructor(setup: Setup) {
    const { mode, brokers, controllers = 1 } = setup;
    const size = mode === 'zk' ? { brokers, hasZooKeeper: true } : { brokers, controllers };
    const make = nodeMaker(size, { tickMs: ZOOKEEPER_TICK_MS });
    this.#setup = setup;
    this.ids = clusterLayout(size).servers;
    this.make = (id, ...rest) => {
      const core = make(id, ...rest);
      if (!('refused' in core)) this.#cores.set(id, core);
      return core;
    };
  }

  kindOf(id: number): NodeView['kind'] {
    if (id <= this.#setup.brokers) return 'broker';
    return this.#setup.mode === 'zk' ? 'ZooKeeper' : 'controller';
  }

  lifecycleOf(id: number): NodeView['state'] {
    const state = this.#cores.get(id)?.state ?? 'running';
    return state === 'stopped' ? 'down' : state;
  }

  isActiveController(id: number): boolean {
    const core = this.#cores.get(id);
    if (core instanceof ControllerServer) return core.isActive;
    return core?.actors.some((actor) => actor instanceof ZkController && actor.isActive) ?? false;
  }

  voterOf(id: number): VoterView | undefined {
    const core = this.#cores.get(id);
    const raft =
      core instanceof ControllerServer ? core.actors.find((each) => each instanceof RaftNode) : undefined;
    if (raft === undefined) return undefined;
    const { highWatermark, logEndOffset } = raft.log;
    return { role: raft.election.role.name.toLowerCase(), epoch: raft.epoch, highWatermark, logEndOffset };
  }

  /** The broker must be running. The records are read again only if the log has changed since `before`. */
  replicaOf(id: number, before: ReplicaView | undefined): ReplicaView | undefined {
    const replicas = this.#cores.get(id)?.replicas;
    const partition = replicas?.find(TOPIC, 0);
    if (replicas === undefined || typeof partition !== 'object') return before;
    const { isLeader, leaderEpoch, highWatermark, lastStableOffset, log } = partition;
    const segments = log.segments.map(segmentView);
    const isSame = before !== undefined && JSON.stringify(before.segments) === JSON.stringify(segments);
    const records =
      isSame && before.leaderEpoch === leaderEpoch
        ? before.records
        : log.segments.flatMap((segment) => recordsIn(readRegion(segment.region(0, segment.sizeBytes))));
    const waitingProduces = replicas.produces.delayed;
    return {
      isLeader,
      leaderEpoch,
      highWatermark,
      lastStableOffset,
      logEndOffset: log.logEndOffset,
      records,
      segments,
      waitingProduces,
    };
  }

  metadata(): MetadataView {
    const zookeeper = this.#cores.get(this.#setup.brokers + 1)?.listener;
    return zookeeper instanceof ZooKeeperServer ? inZooKeeper(zookeeper.database) : this.#inQuorum();
  }

  /** As the controller has it that has applied most of the metadata log. */
  #inQuorum(): MetadataView {
    const controllers = [...this.#cores].flatMap(([id, core]) =>
      core instanceof ControllerServer ? [{ id, core, epoch: this.voterOf(id)!.epoch }] : [],
    );
    const [newest] = controllers.toSorted((a, b) => b.core.image.nextOffset - a.core.image.nextOffset);
    const [active] = controllers.filter(({ core }) => core.isActive).sort((a, b) => b.epoch - a.epoch);
    if (newest === undefined) return NO_METADATA;
    const { brokers, topics } = newest.core.image;
    const {
      leader,
      leaderEpoch,
      isr,
      eligibleLeaders = [],
    } = topics.get(TOPIC)?.partitions.get(0) ?? NO_METADATA;
    return {
      controller: active?.id,
      controllerEpoch: (active ?? newest).epoch,
      brokers: [...brokers.values()]
        .map(({ id, epoch, fenced }) => ({ id, epoch, isFenced: fenced }))
        .sort((a, b) => a.id - b.id),
      leader,
      leaderEpoch,
      isr: [...isr],
      eligibleLeaders: [...eligibleLeaders],
    };
  }
}

const segmentView = ({ baseOffset, sizeBytes, offsetIndex }: LogSegment): SegmentView => ({
  baseOffset,
  sizeBytes,
  index: Array.from({ length: offsetIndex.count }, (_, at) => offsetIndex.entry(at)),
});

function inZooKeeper(database: ZkDatabase): MetadataView {
  const znode = (path: string) => {
    const answer = database.read({ op: 'getData', path });
    return 'data' in answer ? answer : undefined;
  };
  const json = (path: string) => {
    const data = znode(path)?.data;
    return data ? JSON.parse(new TextDecoder().decode(data)) : undefined;
  };
  const listed = database.read({ op: 'getChildren', path: '/brokers/ids' });
  const ids = 'children' in listed ? listed.children.map(Number).sort() : [];
  const state = json(`/brokers/topics/${TOPIC}/partitions/0/state`);
  return {
    controller: json('/controller')?.brokerid,
    controllerEpoch: json('/controller_epoch') ?? 0,
    brokers: ids.map((id) => ({ id, epoch: znode(`/brokers/ids/${id}`)!.stat.czxid, isFenced: false })),
    leader: state?.leader ?? -1,
    leaderEpoch: state?.leader_epoch ?? 0,
    isr: state?.isr ?? [],
    eligibleLeaders: [],
  };
}
