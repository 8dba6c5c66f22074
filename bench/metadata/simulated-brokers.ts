/**
 * Two fake brokers for the benchmark. They register and are unfenced, so that partitions can be placed on
 * them, and have no logs.
 *
 * Shape   requests go to the active controller, which is looked for again after each failover.
 * Errors  `NotController` if another controller has become active meanwhile; other error codes are thrown.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { QuorumCluster } from '../lib/quorum-clusters.ts';

const host = '127.0.0.1';
const brokerIds = [101, 102];
/** Apache Kafka accepts at most 10,000 in one request. */
const partitionsOfRequest = 5_000;
const partitionsOfTopic = 100;
/** NOT_CONTROLLER */
const notController = 41;
/**
 * UNSUPPORTED_VERSION: right after the start of a quorum the features of the cluster are not committed yet.
 */
const notReady = 35;
const metadataTopic = { topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] };

export const connect = async ({ ports }: QuorumCluster, id: number): Promise<RawClient> =>
  await RawClient.connect(`${host}:${ports[id - 1]}`);

/** Where the quorum stands, as its leader describes it; `undefined` for a controller that does not lead. */
async function describe(client: RawClient): Promise<Tree | undefined> {
  const answer = await client.call('DescribeQuorum', 1, { topics: [metadataTopic] });
  const partition = ((answer.topics as readonly Tree[])[0]?.partitions as readonly Tree[] | undefined)?.[0];
  return answer.errorCode === 0 && partition?.errorCode === 0 ? partition : undefined;
}

/** The active controller, when every other one has nearly all of the log. */
export async function activeController(cluster: QuorumCluster): Promise<number> {
  const lagAllowed = 10n;
  for (;;) {
    for (const [at] of cluster.ports.entries()) {
      const client = await connect(cluster, at + 1);
      const quorum = await describe(client);
      client.close();
      const ends = ((quorum?.currentVoters ?? []) as readonly Tree[]).map(
        (row) => row.logEndOffset as bigint,
      );
      if (ends.length > 0 && ends.every((end) => end + lagAllowed >= (quorum!.highWatermark as bigint)))
        return at + 1;
    }
    await sleep(20);
  }
}

/** The request went to a controller that is not active any more. */
export class NotController extends Error {}

function expectSuccess(api: string, errorCode: unknown): void {
  if (errorCode === notController) throw new NotController();
  if (errorCode !== 0) throw new Error(`${api} answered error ${errorCode}`);
}

/**
 * Does the work on a connection to the active controller, again from its beginning if another one takes over.
 */
export async function atActive<Result>(
  cluster: QuorumCluster,
  work: (client: RawClient, active: number) => Promise<Result>,
): Promise<Result> {
  for (;;) {
    const active = await activeController(cluster);
    const client = await connect(cluster, active);
    try {
      return await work(client, active);
    } catch (error) {
      if (!(error instanceof NotController)) throw error;
    } finally {
      client.close();
    }
  }
}

export class SimulatedBrokers {
  readonly #cluster: QuorumCluster;
  /** Broker epochs, by broker. */
  readonly #epochs = new Map<number, bigint>();
  #topics = 0;
  #partitions = 0;

  private constructor(cluster: QuorumCluster) {
    this.#cluster = cluster;
  }

  static async join(cluster: QuorumCluster): Promise<SimulatedBrokers> {
    const brokers = new SimulatedBrokers(cluster);
    for (const id of brokerIds)
      brokers.#epochs.set(
        id,
        await atActive(cluster, async (client) => await register(client, cluster.clusterId, id)),
      );
    return brokers;
  }

  /** A change that costs nothing but its commit; false if this controller is not active. */
  async allocate(client: RawClient): Promise<boolean> {
    const [brokerId] = brokerIds;
    const body = { brokerId: brokerId!, brokerEpoch: this.#epochs.get(brokerId!)! };
    return (await client.call('AllocateProducerIds', 0, body)).errorCode === 0;
  }

  /** Creates topics until the cluster has so many partitions. */
  async grow(partitions: number): Promise<void> {
    while (this.#partitions < partitions) {
      const count = Math.min(partitionsOfRequest, partitions - this.#partitions);
      const shape = { numPartitions: partitionsOfTopic, replicationFactor: 2 };
      await atActive(
        this.#cluster,
        async (client) => await this.#create(client, count / partitionsOfTopic, shape),
      );
      this.#partitions += count;
    }
  }

  /** Creates a topic with one partition, which the first broker leads, and returns its id. */
  async createTopic(client: RawClient): Promise<string> {
    const assignments = [{ partitionIndex: 0, brokerIds }];
    return await this.#create(client, 1, { numPartitions: -1, replicationFactor: -1, assignments });
  }

  async #create(client: RawClient, count: number, shape: Tree): Promise<string> {
    const topics = Array.from({ length: count }, () => {
      this.#topics += 1;
      return { name: `topic-${this.#topics}`, assignments: [], configs: [], ...shape };
    });
    const answer = await client.call('CreateTopics', 7, { topics, timeoutMs: 60_000, validateOnly: false });
    for (const { errorCode } of answer.topics as readonly Tree[]) expectSuccess('CreateTopics', errorCode);
    return (answer.topics as readonly Tree[])[0]!.topicId as string;
  }

  /**
   * Takes one replica out of the ISR of partition 0, or back into it; `change` counts the changes of this
   * partition from 0 on.
   */
  async alterIsr(client: RawClient, topicId: string, change: number): Promise<void> {
    const leader = brokerIds[0]!;
    const inSync = change % 2 === 0 ? [leader] : brokerIds;
    const partition = {
      partitionIndex: 0,
      leaderEpoch: 0,
      partitionEpoch: change,
      leaderRecoveryState: 0,
      newIsrWithEpochs: inSync.map((brokerId) => ({ brokerId, brokerEpoch: this.#epochs.get(brokerId)! })),
    };
    const topics = [{ topicId, partitions: [partition] }];
    const answer = await client.call('AlterPartition', 3, {
      brokerId: leader,
      brokerEpoch: this.#epochs.get(leader)!,
      topics,
    });
    const [altered] = ((answer.topics as readonly Tree[])[0]?.partitions ?? []) as readonly Tree[];
    expectSuccess('AlterPartition', Number(answer.errorCode || altered?.errorCode));
  }
}

const uuidOf = (id: number): string => `${'A'.repeat(18)}${id}g`;

/** Registers a broker, sends heartbeats until it is unfenced, and returns its epoch. */
async function register(client: RawClient, clusterId: string, brokerId: number): Promise<bigint> {
  const versions = await client.call('ApiVersions', 4, {
    clientSoftwareName: 'ktck',
    clientSoftwareVersion: '1',
  });
  const features = (versions.supportedFeatures as readonly Tree[]).map(
    ({ name, minVersion, maxVersion }) => ({
      name: name!,
      minSupportedVersion: minVersion!,
      maxSupportedVersion: maxVersion!,
    }),
  );
  const registered = await client.call('BrokerRegistration', 4, {
    brokerId,
    clusterId,
    incarnationId: uuidOf(brokerId),
    features,
    rack: null,
    isMigratingZkBroker: false,
    listeners: [{ name: 'PLAINTEXT', host, port: 9_000 + brokerId, securityProtocol: 0 }],
    logDirs: [uuidOf(brokerId + 100)],
    previousBrokerEpoch: -1n,
  });
  if (registered.errorCode === notReady) throw new NotController();
  expectSuccess('BrokerRegistration', registered.errorCode);
  const brokerEpoch = registered.brokerEpoch as bigint;
  for (let read = 1n; ; read += 1n) {
    const beat = await client.call('BrokerHeartbeat', 1, {
      brokerId,
      brokerEpoch,
      currentMetadataOffset: brokerEpoch + read,
      offlineLogDirs: [],
      wantFence: false,
      wantShutDown: false,
    });
    expectSuccess('BrokerHeartbeat', beat.errorCode);
    if (beat.isFenced === false) return brokerEpoch;
    await sleep(20);
  }
}
