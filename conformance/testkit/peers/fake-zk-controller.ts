/** Sends a broker the requests that only the controller of ZooKeeper mode sends, with any epoch. */
import type {
  LeaderAndIsrRequest,
  StopReplicaRequest,
  UpdateMetadataRequest,
} from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Connection } from '../../driver/client/client.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

/** The error code of the response, and those of its partitions in their order. */
export interface ErrorCodes {
  readonly errorCode: number;
  readonly partitions: readonly number[];
}

/** Fields that replace those of a partition, in any of the three requests. */
export type PartitionFields = Partial<
  LeaderAndIsrRequest.LeaderAndIsrPartitionStateOfLeaderAndIsrTopicState &
    StopReplicaRequest.StopReplicaPartitionState
>;
type Partitions = PartitionFields | readonly PartitionFields[];
/** Fields that replace those of the request. `topicId` is only for LeaderAndIsr. */
export type ControlHeader = Omit<RequestOf<'UpdateMetadata'>, 'topicStates' | 'ungroupedPartitionStates'> & {
  readonly topicId?: string;
};

/**
 * A fake controller for ZooKeeper mode. It sends one broker LeaderAndIsr, UpdateMetadata and StopReplica with
 * the fields that the real controller would set, except those that the case replaces. The case needs
 * `zookeeper`.
 *
 * @example
 * ```ts
 * const controller = await FakeZkController.open(context);
 * await controller.leaderAndIsr(topic, { leaderEpoch: 1 }, { controllerEpoch: 0 });
 * ```
 */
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

  /**
   * Connects to a broker as a controller, with the current controller epoch and broker epoch from ZooKeeper.
   */
  static async open({ client, cluster }: CaseContext, node = cluster.nodes[0]!): Promise<FakeZkController> {
    const zookeeper = await ZooKeeper.open({ client, cluster });
    const epoch = Number((await zookeeper.get('/controller_epoch'))!.data);
    const brokerEpoch = (await zookeeper.get(`/brokers/ids/${node}`))!.czxid;
    return new FakeZkController(client, await client.connect(node), zookeeper, { node, epoch, brokerEpoch });
  }

  /**
   * The fields that LeaderAndIsr and UpdateMetadata have in common, as the znode has them, and the partition
   * epoch.
   */
  async stateOf(topic: string, partitionIndex = 0): Promise<readonly [Tree, number]> {
    const path = `/brokers/topics/${topic}`;
    const znode = await this.zookeeper.get(`${path}/partitions/${partitionIndex}/state`);
    const { leader, leader_epoch: leaderEpoch, isr } = jsonOf(znode);
    const replicas = (jsonOf(await this.zookeeper.get(path)).partitions as Tree)[partitionIndex]!;
    const state = { leader: leader!, leaderEpoch: leaderEpoch!, isr: isr!, replicas };
    return [{ partitionIndex, controllerEpoch: this.epoch, ...state }, znode!.version];
  }

  /**
   * Sends the partitions of a topic, each with these fields replaced; `changed` replaces fields of the
   * request.
   */
  async leaderAndIsr(topic: string, states: Partitions, changed: ControlHeader = {}): Promise<ErrorCodes> {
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
    return errorCodesOf(answer, answer.topics?.[0]?.partitionErrors);
  }

  /** Sends StopReplica for these partitions, and returns the error codes. */
  async stopReplica(topic: string, partitions: Partitions, changed: ControlHeader = {}): Promise<ErrorCodes> {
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
    return errorCodesOf(answer, answer.partitionErrors);
  }

  /**
   * Sends UpdateMetadata, and returns the error codes. Without `states` the request has no partitions. The
   * live brokers are those in ZooKeeper.
   */
  async updateMetadata(
    topic: string,
    states: Partitions = [],
    changed: ControlHeader = {},
  ): Promise<ErrorCodes> {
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
    return errorCodesOf(answer, []);
  }

  /** The live brokers as UpdateMetadata lists them. */
  async liveBrokers(): Promise<UpdateMetadataRequest.UpdateMetadataBroker[]> {
    const ids = await this.zookeeper.children('/brokers/ids');
    return await Promise.all(
      ids.map(async (id) => ({ id: Number(id), endpoints: await this.#endpointsOf(id), rack: null })),
    );
  }

  /** Reads the endpoints of a broker from its znode. */
  async #endpointsOf(id: string): Promise<UpdateMetadataRequest.UpdateMetadataEndpoint[]> {
    const { endpoints } = jsonOf(await this.zookeeper.get(`/brokers/ids/${id}`));
    return (endpoints as readonly string[]).map((endpoint) => {
      const [, listener, host, port] = /^(.*):\/\/(.*):(\d+)$/.exec(endpoint)!;
      return { listener: listener!, host: host!, port: Number(port), securityProtocol: 0 };
    });
  }

  /** The live brokers as LeaderAndIsr lists them. */
  async #liveLeaders(): Promise<Tree[]> {
    return (await this.liveBrokers()).map(({ id, endpoints }) => {
      const { host, port } = endpoints!.at(-1)!;
      return { brokerId: id, hostName: host, port };
    });
  }

  /** The partitions with the fields that the case gives, and all others as they are. */
  async #partitions(
    topic: string,
    states: Partitions,
    fieldsOf: (partitionEpoch: number) => Tree,
  ): Promise<Tree[]> {
    return await Promise.all(
      [states].flat().map(async (changed) => {
        const [state, partitionEpoch] = await this.stateOf(topic, changed.partitionIndex);
        return { ...state, ...fieldsOf(partitionEpoch), ...changed };
      }),
    );
  }

  /** Sends a request with the controller's id and epochs, unless `body` replaces them. */
  async #send<Name extends 'LeaderAndIsr' | 'UpdateMetadata' | 'StopReplica'>(
    api: Name,
    body: RequestOf<Name>,
  ): Promise<ResponseOf<Name>> {
    const controllerId = this.node;
    return await this.#connection.call(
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

type Result = { readonly errorCode: number };

/** Returns the error code of a response and those of its partitions. */
const errorCodesOf = ({ errorCode }: Result, partitions: readonly Result[] = []): ErrorCodes => ({
  errorCode,
  partitions: partitions.map((partition) => partition.errorCode),
});
