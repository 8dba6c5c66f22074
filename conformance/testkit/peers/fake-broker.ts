/**
 * A real broker never sends its controller a stale epoch on demand. A fake broker registers at the
 * controller, and sends the requests of a broker with any fields that the case chooses.
 *
 * Shape   it advertises the given address, by default that of a real broker, which answers that it has no
 *         such replica. `FakeLeader` listens itself.
 * Errors  the case is untestable if no node is only a controller, because brokers do not serve these
 *         requests.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type {
  AlterPartitionRequest,
  BrokerHeartbeatResponse,
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  FetchResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { digest } from '../../driver/chance.ts';
import type { Client } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import type { Api, Draft, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { ControllerConnection, metadataFetch, untilQuorumLeader } from '../cluster/controllers.ts';
import {
  awaitedAs,
  hasIsr,
  type PartitionState,
  partitionState,
  untilLeaderKnown,
  untilPartition,
} from '../cluster/replicas.ts';

/** A UUID in Kafka's notation, always the same for the same text. */
export const uuidOf = (text: string): string =>
  Buffer.from(digest(text).slice(0, 32), 'hex').toString('base64url').replace(/^[-_]/, 'A');

interface Address {
  readonly host: string;
  readonly port: number;
}

/** Builds the listeners of a BrokerRegistration, both at this address. */
export const listenersAt = ({ host, port }: Address): BrokerRegistrationRequest['listeners'] =>
  ['PLAINTEXT', 'BROKERS'].map((name) => ({ name, host, port, securityProtocol: 0 }));

/** The facts that a broker knows of its cluster before it registers. */
interface Surroundings {
  readonly clusterId: string;
  readonly address: Address;
  readonly features: BrokerRegistrationRequest['features'];
}

/**
 * A fake broker for KRaft mode. It registers at the controller and sends the requests of a broker, in which
 * the case can replace any field. The cluster needs a node that is only a controller.
 *
 * @example
 * ```ts
 * const broker = await FakeBroker.open(context);
 * await broker.register('first');
 * const { errorCode } = await broker.heartbeat({ brokerEpoch: broker.epoch - 1n });
 * ```
 */
export class FakeBroker {
  readonly id: number;
  readonly #client: Client;
  readonly #controller: ControllerConnection;
  readonly #surroundings: Surroundings;
  /** The broker epoch of the last successful registration. */
  epoch = -1n;
  /** Records of the metadata log that it claims to have read since the registration. */
  #readSince = 0n;

  private constructor(
    id: number,
    client: Client,
    controller: ControllerConnection,
    surroundings: Surroundings,
  ) {
    this.id = id;
    this.#client = client;
    this.#controller = controller;
    this.#surroundings = surroundings;
  }

  /** Makes a fake broker, and connects it to the active controller. It is not registered yet. */
  static async open(
    context: CaseContext,
    id = unusedBrokerId(context),
    address?: Address,
  ): Promise<FakeBroker> {
    const { cluster, untestable } = context;
    const [only = untestable('no node of the cluster is only a controller'), ...others] = cluster.controllers;
    const active = others.length === 0 ? only : (await untilQuorumLeader(context)).leader;
    const controller = await ControllerConnection.open(context, active);
    const surroundings = await surroundingsOf(context);
    return new FakeBroker(id, context.client, controller, { ...surroundings, ...(address && { address }) });
  }

  /** Makes a fake broker, registers it, and waits until it is unfenced. */
  static async join(
    context: CaseContext,
    id = unusedBrokerId(context),
    address?: Address,
  ): Promise<FakeBroker> {
    const broker = await FakeBroker.open(context, id, address);
    await broker.register('first');
    await broker.untilUnfenced();
    return broker;
  }

  /** The features of the cluster, which it supports. */
  get features(): BrokerRegistrationRequest['features'] {
    return this.#surroundings.features;
  }

  /** The id of the fake broker's only log directory. */
  get logDirs(): readonly string[] {
    return [uuidOf(`directory of ${this.id}`)];
  }

  /** Registers a process of this broker; `changed` replaces fields of the request. */
  async register(
    incarnation: string,
    changed: RequestOf<'BrokerRegistration'> = {},
  ): Promise<BrokerRegistrationResponse> {
    const { clusterId, address } = this.#surroundings;
    const answer = await this.call('BrokerRegistration', {
      brokerId: this.id,
      clusterId,
      incarnationId: uuidOf(`${this.id} ${incarnation}`),
      listeners: listenersAt(address),
      features: this.features,
      rack: null,
      isMigratingZkBroker: false,
      logDirs: this.logDirs,
      previousBrokerEpoch: -1n,
      ...changed,
    });
    if (answer.errorCode === NONE) {
      this.epoch = answer.brokerEpoch;
      this.#readSince = 0n;
    }
    return answer;
  }

  /**
   * Sends a heartbeat that claims to have read one more record of the metadata log than the last one. The
   * record of a repeated registration may lie any distance behind the broker epoch.
   */
  async heartbeat(changed: RequestOf<'BrokerHeartbeat'> = {}): Promise<BrokerHeartbeatResponse> {
    this.#readSince += 1n;
    return await this.call('BrokerHeartbeat', {
      brokerId: this.id,
      brokerEpoch: this.epoch,
      currentMetadataOffset: this.epoch + this.#readSince,
      wantFence: false,
      wantShutDown: false,
      ...changed,
    });
  }

  /** Sends heartbeats until the controller unfences the broker. A timeout makes the case inconclusive. */
  async untilUnfenced(): Promise<void> {
    await this.#client.waitFor(
      preparation(`the unfencing of broker ${this.id}`),
      async () => await this.heartbeat(),
      ({ isFenced }) => !isFenced,
    );
  }

  /**
   * Asks to change partition 0 of a topic, by default to an ISR of this broker alone; returns the error code
   * of the response, or else that of the partition.
   */
  async alterPartition(
    topicId: string,
    partition: Draft<AlterPartitionRequest.PartitionData>,
    brokerEpoch = this.epoch,
  ): Promise<number> {
    const asked = {
      partitionIndex: 0,
      newIsrWithEpochs: [{ brokerId: this.id, brokerEpoch: this.epoch }],
      leaderRecoveryState: 0,
      ...partition,
    };
    const topics = [{ topicId, partitions: [asked] }];
    const answer = await this.call('AlterPartition', { brokerId: this.id, brokerEpoch, topics });
    return Number(answer.errorCode || answer.topics[0]?.partitions[0]?.errorCode);
  }

  /** Fetches the metadata log; the error code is that of the response, or else that of the partition. */
  async fetchMetadata(
    asked: MetadataFetch,
  ): Promise<{ readonly errorCode: number; readonly partition: Partial<FetchResponse.PartitionData> }> {
    const { offset, leaderEpoch, maxWaitMs = 0, clusterId = this.#surroundings.clusterId } = asked;
    const lastFetchedEpoch = offset === 0n ? 0 : leaderEpoch;
    const partition = { currentLeaderEpoch: leaderEpoch, fetchOffset: offset, lastFetchedEpoch };
    const body = metadataFetch(this.id, partition, { maxWaitMs, clusterId });
    const { meanwhile = async () => {} } = asked;
    const answer = await this.#controller.callDuring('Fetch', body, meanwhile);
    const found: Partial<FetchResponse.PartitionData> = answer.responses[0]?.partitions[0] ?? {};
    return { errorCode: Number(answer.errorCode || found.errorCode), partition: found };
  }

  /** Sends a request in the newest common version, without the fields that it lacks there. */
  async call<Name extends Api>(api: Name, body: RequestOf<Name>): Promise<ResponseOf<Name>> {
    return await this.#controller.call(api, body);
  }

  /**
   * Sends an untyped request to the controller, for invalid requests and for code that is generic over APIs.
   */
  async request(api: string, body: Tree): Promise<Tree> {
    return await this.#controller.request(api, body);
  }
}

/** A Fetch of the metadata log. */
interface MetadataFetch {
  readonly offset: bigint;
  readonly leaderEpoch: number;
  readonly maxWaitMs?: number;
  /** Runs between the request and its response. */
  readonly meanwhile?: () => Promise<unknown>;
  readonly clusterId?: string;
}

/**
 * The configuration for cases with fake brokers. These send no heartbeats after their first ones,
 * and other brokers need not wait for them when they stop.
 */
export const fakeBrokerConfig = {
  'broker.session.timeout.ms': '600000',
  'controlled.shutdown.enable': 'false',
};

/** An id that no other case of the cluster uses. */
export const unusedBrokerId = ({ random }: Pick<CaseContext, 'random'>): number =>
  1_000 + random(1_000_000_000);

const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };

/** Reads from the cluster what a fake broker needs to register, such as the supported features. */
async function surroundingsOf({ client, cluster }: CaseContext): Promise<Surroundings> {
  // A broker answers a moment before it learns that it may serve.
  const metadata = await client.waitFor(
    preparation('a broker in Metadata'),
    async () => await client.call('Metadata', client.version('Metadata', 12), { topics: [] }),
    ({ brokers }) => brokers.length > 0,
  );
  // The list also has the fake brokers of other cases, whose ports must not get the requests for this one.
  const listed = metadata.brokers;
  const broker = listed.find(({ nodeId }) => cluster.nodes.includes(nodeId)) ?? listed[0];
  const versions = await client.call('ApiVersions', client.version('ApiVersions', 4), software);
  return {
    clusterId: metadata.clusterId!,
    address: { host: broker!.host, port: broker!.port },
    features: (versions.supportedFeatures ?? []).map(({ name, minVersion, maxVersion }) => ({
      name,
      minSupportedVersion: minVersion,
      maxSupportedVersion: maxVersion,
    })),
  };
}

/**
 * Creates a topic with one partition on these brokers, of which some may be fake, and waits until
 * `inSync` are its ISR and its leader serves it. Metadata names a leader a moment before it does. A timeout
 * is inconclusive unless a requirement promises this ISR.
 */
export async function createOnBrokers(
  { client, cluster }: Pick<CaseContext, 'client' | 'cluster'>,
  name: string,
  brokerIds: readonly number[],
  inSync = brokerIds,
  configs: Readonly<Record<string, string>> = {},
  promisedBy?: RequirementId,
): Promise<PartitionState> {
  const assignments = [{ partitionIndex: 0, brokerIds: [...brokerIds] }];
  const wanted = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments,
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  };
  const version = client.version('CreateTopics', 7);
  await client.call('CreateTopics', version, { topics: [wanted], timeoutMs: 30_000 });
  const created = await untilPartition(
    client,
    name,
    hasIsr(inSync),
    awaitedAs(`the ISR [${inSync.join(', ')}]`, promisedBy),
  );
  if (cluster.nodes.includes(created.leader))
    await client.waitFor(
      preparation(`a leader that serves ${name}-0`),
      async () => await client.listOffset(name, 0, -1n),
      ({ errorCode }) => errorCode === NONE,
    );
  return created;
}

/**
 * Returns partition 0 with every change that the controller has made so far. A broker applies the metadata
 * log in order, so it has these changes once it lists a topic that was created after them.
 */
export async function currentPartitionState(context: CaseContext, topic: string): Promise<PartitionState> {
  const { client, cluster, random, topicName } = context;
  const connection = await client.connect(cluster.nodes[0]);
  const later = topicName(`later-${random(1_000_000_000)}`);
  await client.createTopic(later, { replicas: [cluster.nodes[0]!] });
  await untilLeaderKnown(client, connection, later);
  return await partitionState(client, topic, { connection });
}
