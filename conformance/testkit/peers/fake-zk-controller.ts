/**
 * Sends a broker the requests that only the controller of ZooKeeper mode sends, with any epoch.
 *
 *     const controller = await FakeZkController.open(context);
 *     await controller.leaderAndIsr(topic, { leaderEpoch: 1 }, { controllerEpoch: 0 });
 *
 * Shape   all fields are as the real controller would set them, except those that the case replaces.
 */
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client.ts';
import { jsonOf, ZooKeeper } from '../../driver/zookeeper.ts';
import type { Tree } from '../../wire/tree.ts';

/** The error code of the response, and those of its partitions in their order. */
export interface Verdict {
  readonly errorCode: number;
  readonly partitions: readonly number[];
}

export class FakeZkController {
  readonly zookeeper: ZooKeeper;
  readonly node: number;
  /** The epoch of the real controller, and the registration of the broker. */
  readonly epoch: number;
  readonly brokerEpoch: bigint;
  readonly #client: Client;
  readonly #connection: Connection;

  private constructor(
    client: Client,
    connection: Connection,
    zookeeper: ZooKeeper,
    known: { readonly node: number; readonly epoch: number; readonly brokerEpoch: bigint },
  ) {
    this.#client = client;
    this.#connection = connection;
    this.zookeeper = zookeeper;
    this.node = known.node;
    this.epoch = known.epoch;
    this.brokerEpoch = known.brokerEpoch;
  }

  static async open({ client, cluster }: CaseContext, node = cluster.nodes[0]!): Promise<FakeZkController> {
    const zookeeper = await ZooKeeper.open({ client, cluster });
    const epoch = Number((await zookeeper.get('/controller_epoch'))!.data);
    const brokerEpoch = (await zookeeper.get(`/brokers/ids/${node}`))!.czxid;
    return new FakeZkController(client, await client.connect(node), zookeeper, { node, epoch, brokerEpoch });
  }

  /** The fields that LeaderAndIsr and UpdateMetadata have in common, as the znode has them, and the partition epoch. */
  async stateOf(topic: string, partitionIndex = 0): Promise<readonly [Tree, number]> {
    const path = `/brokers/topics/${topic}`;
    const znode = await this.zookeeper.get(`${path}/partitions/${partitionIndex}/state`);
    const { leader, leader_epoch: leaderEpoch, isr } = jsonOf(znode);
    const replicas = (jsonOf(await this.zookeeper.get(path)).partitions as Tree)[partitionIndex]!;
    const state = { leader: leader!, leaderEpoch: leaderEpoch!, isr: isr!, replicas };
    return [{ partitionIndex, controllerEpoch: this.epoch, ...state }, znode!.version];
  }

  /** Sends the partitions of a topic, each with these fields replaced; `changed` replaces fields of the request. */
  async leaderAndIsr(topic: string, states: Tree | readonly Tree[], changed: Tree = {}): Promise<Verdict> {
    const { topicId, ...header } = { topicId: await this.#client.topicId(topic), ...changed };
    const partitionStates = await this.#partitions(topic, states, (partitionEpoch) => ({
      partitionEpoch,
      addingReplicas: [],
      removingReplicas: [],
      isNew: false,
      leaderRecoveryState: 0,
    }));
    const answer = await this.#send('LeaderAndIsr', {
      type: 0,
      topicStates: [{ topicName: topic, topicId, partitionStates }],
      liveLeaders: await this.#liveLeaders(),
      ...header,
    });
    return verdictOf(answer, (answer.topics as readonly Tree[])[0]?.partitionErrors);
  }

  async stopReplica(topic: string, partitions: Tree | readonly Tree[], changed: Tree = {}): Promise<Verdict> {
    const states = [partitions].flat();
    const partitionStates = states.map((state) => ({
      partitionIndex: 0,
      leaderEpoch: -1,
      deletePartition: false,
      ...state,
    }));
    const answer = await this.#send('StopReplica', {
      topicStates: [{ topicName: topic, partitionStates }],
      ...changed,
    });
    return verdictOf(answer, answer.partitionErrors);
  }

  /** Without `states` the request has no partitions. The live brokers are those in ZooKeeper. */
  async updateMetadata(
    topic: string,
    states: Tree | readonly Tree[] = [],
    changed: Tree = {},
  ): Promise<Verdict> {
    const partitionStates = await this.#partitions(topic, states, (zkVersion) => ({
      zkVersion,
      offlineReplicas: [],
    }));
    const topicStates =
      partitionStates.length === 0
        ? []
        : [{ topicName: topic, topicId: await this.#client.topicId(topic), partitionStates }];
    const liveBrokers = await this.liveBrokers();
    const answer = await this.#send('UpdateMetadata', { type: 0, topicStates, liveBrokers, ...changed });
    return verdictOf(answer, []);
  }

  /** The live brokers as UpdateMetadata lists them. */
  async liveBrokers(): Promise<Tree[]> {
    const ids = await this.zookeeper.children('/brokers/ids');
    return await Promise.all(
      ids.map(async (id) => ({ id: Number(id), endpoints: await this.#endpointsOf(id), rack: null })),
    );
  }

  async #endpointsOf(id: string): Promise<Tree[]> {
    const { endpoints } = jsonOf(await this.zookeeper.get(`/brokers/ids/${id}`));
    return (endpoints as readonly string[]).map((endpoint) => {
      const [, listener, host, port] = /^(.*):\/\/(.*):(\d+)$/.exec(endpoint)!;
      return { listener: listener!, host: host!, port: Number(port), securityProtocol: 0 };
    });
  }

  async #liveLeaders(): Promise<Tree[]> {
    return (await this.liveBrokers()).map(({ id, endpoints }) => {
      const { host, port } = (endpoints as readonly Tree[]).at(-1)!;
      return { brokerId: id!, hostName: host!, port: port! };
    });
  }

  /** The partitions with the fields that the case gives, and all others as they are. */
  async #partitions(
    topic: string,
    states: Tree | readonly Tree[],
    fieldsOf: (partitionEpoch: number) => Tree,
  ): Promise<Tree[]> {
    return await Promise.all(
      [states].flat().map(async (changed) => {
        const [state, partitionEpoch] = await this.stateOf(topic, Number(changed.partitionIndex ?? 0));
        return { ...state, ...fieldsOf(partitionEpoch), ...changed };
      }),
    );
  }

  async #send(api: string, body: Tree): Promise<Tree> {
    const controllerId = this.node;
    return await this.#connection.request(
      api,
      this.#client.version(api),
      {
        controllerId,
        isKRaftController: false,
        controllerEpoch: this.epoch,
        brokerEpoch: this.brokerEpoch,
        ...body,
      },
      { clientId: String(controllerId) },
    );
  }
}

const verdictOf = ({ errorCode }: Tree, partitions: unknown): Verdict => ({
  errorCode: errorCode as number,
  partitions: ((partitions ?? []) as readonly Tree[]).map((partition) => partition.errorCode as number),
});
