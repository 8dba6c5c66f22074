/**
 * Offers the decisions of the reference's KRaft controller as operations of `builtin:library`. The state that
 * a case gives is converted into metadata records, and the records of the decision are applied to it.
 */
import type { LibraryArgs, LibraryOk } from '../../conformance/driver/library/operations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import {
  type AlterPartitionAnswer,
  decideAlterPartition,
} from '../../reference/cluster/controller/alter-partition.ts';
import { ClusterView } from '../../reference/cluster/controller/cluster-view.ts';
import type { Controller } from '../../reference/cluster/controller/controller.ts';
import type { Decide, Decision } from '../../reference/cluster/controller/decision.ts';
import { decideElectLeaders } from '../../reference/cluster/controller/elect-leaders.ts';
import type { HeartbeatAnswer } from '../../reference/cluster/membership/heartbeat.ts';
import { Membership } from '../../reference/cluster/membership/membership.ts';
import { decideRegistration } from '../../reference/cluster/membership/register-broker.ts';
import { registerRecord } from '../../reference/cluster/membership/registration.ts';
import { decideUnregistration } from '../../reference/cluster/membership/unregister-broker.ts';
import type { BrokerImage } from '../../reference/cluster/metadata/image.ts';
import { MetadataLoader } from '../../reference/cluster/metadata/loader.ts';
import {
  ELIGIBLE_LEADER_REPLICAS,
  METADATA_VERSION,
} from '../../reference/cluster/metadata/metadata-version.ts';
import { type MetadataRecord, TOPIC_RESOURCE } from '../../reference/cluster/metadata/records.ts';
import { type BrokerConfig, parseBrokerConfig } from '../../reference/core/config/broker-config.ts';
import { uuidFromBase64, uuidToBase64 } from '../../reference/core/protocol/uuid.ts';
import { onNewestConnection } from '../../reference/network/requests/newest-connection.ts';
import { topicConfigs } from '../../reference/node/broker/topic-configs.ts';
import { at } from '../../reference/testing/disk-log.ts';

type Cluster = LibraryArgs<'controller.expireSession'>['state'];
type Broker = Cluster['brokers'][number];
type Process = Partial<LibraryArgs<'controller.registerBroker'>['state']['brokers'][number]>;
type Config = LibraryArgs<'controller.expireSession'>['config'] & {
  readonly nextOffset?: string;
  readonly metadataVersion?: number;
};

const topicId = '7'.repeat(32);
const newestMetadataVersion = 30;
const sessionTimeoutMs = 9_000;
const defaults = parseBrokerConfig({}) as BrokerConfig;
const hexOf = (uuid: string): string => uuidFromBase64(uuid)!;

function topicRecords(
  { minInsyncReplicas, uncleanLeaderElection }: Config,
  { partition }: Cluster,
): MetadataRecord[] {
  const settings = {
    'min.insync.replicas': minInsyncReplicas,
    'unclean.leader.election.enable': uncleanLeaderElection,
  };
  const directories = partition.replicas.map(() => '0'.repeat(32));
  return [
    { type: 'TopicRecord', version: 0, value: { name: 't', topicId } },
    { type: 'PartitionRecord', version: 2, value: { ...partition, partitionId: 0, topicId, directories } },
    ...Object.entries(settings).map(
      ([name, value]): MetadataRecord => ({
        type: 'ConfigRecord',
        version: 0,
        value: { resourceType: TOPIC_RESOURCE, resourceName: 't', name, value: String(value) },
      }),
    ),
  ];
}

function brokerOf({ id, epoch, fenced, inControlledShutdown }: BrokerImage): Broker {
  const running = inControlledShutdown ? 'CONTROLLED_SHUTDOWN' : 'UNFENCED';
  return { id, epoch: String(epoch), state: fenced ? 'FENCED' : running };
}

/** A controller whose records are committed at once. */
class InstantController {
  readonly #loader = new MetadataLoader();
  readonly image = this.#loader.image;
  readonly view = new ClusterView(
    this.image,
    topicConfigs(() => defaults),
  );
  nextOffset = 0;

  constructor(config: Config, state: Cluster) {
    const { metadataVersion = newestMetadataVersion, keepsEligibleLeaders, nextOffset } = config;
    this.#feature(METADATA_VERSION, metadataVersion);
    if (keepsEligibleLeaders) this.#feature(ELIGIBLE_LEADER_REPLICAS, 1);
    for (const broker of state.brokers) this.#register(broker);
    this.append(topicRecords(config, state));
    if (nextOffset !== undefined) this.nextOffset = Number(nextOffset);
  }

  append(records: readonly MetadataRecord[]): void {
    const baseOffset = this.image.nextOffset;
    this.view.follow(this.#loader.apply({ baseOffset, nextOffset: baseOffset + records.length, records }));
    this.nextOffset += records.length;
  }

  commit<Result>({ result, records }: Decision<Result>): Result {
    this.append(records);
    return result;
  }

  submit<Result>(decide: Decide<Result>, reply: (result: Result) => void): void {
    reply(this.commit(decide(this.view, at(), this.nextOffset)));
  }

  get state(): Cluster {
    const found = this.image.topicsById.get(topicId)!.partitions.get(0)!;
    const {
      leader,
      leaderEpoch,
      partitionEpoch,
      replicas,
      isr,
      addingReplicas = [],
      removingReplicas = [],
    } = found;
    const partition: Cluster['partition'] = {
      leader,
      leaderEpoch,
      partitionEpoch,
      leaderRecoveryState: found.recoveryState === 1 ? 1 : 0,
      replicas,
      isr,
      addingReplicas,
      removingReplicas,
      eligibleLeaderReplicas: found.eligibleLeaders ?? [],
      lastKnownElr: found.lastKnownLeaders ?? [],
    };
    return { brokers: [...this.image.brokers.values()].map(brokerOf), partition };
  }

  #feature(name: string, featureLevel: number): void {
    this.append([{ type: 'FeatureLevelRecord', version: 0, value: { name, featureLevel } }]);
  }

  #register({ id, epoch, state, incarnationId = 'A'.repeat(22), logDirs = [] }: Broker & Process): void {
    const record = registerRecord(this.image, {
      brokerId: id,
      brokerEpoch: Number(epoch),
      incarnationId: hexOf(incarnationId),
      logDirs: logDirs.map(hexOf),
      fenced: state === 'FENCED',
      inControlledShutdown: state === 'CONTROLLED_SHUTDOWN',
      isMigratingZkBroker: false,
      endPoints: [],
      features: [],
      rack: null,
    });
    this.append([record]);
  }
}

/** Gives each of these brokers a session, unless it is fenced. */
function membershipOf(instant: InstantController, brokers: ReadonlyMap<number, BrokerImage>): Membership {
  const controller = { image: { brokers }, submit: instant.submit.bind(instant) } as Controller;
  const membership = new Membership({ controller, clusterId: '', sessionTimeoutMs: () => sessionTimeoutMs });
  membership.start(at());
  return membership;
}

function alteredOf({
  errorCode: ofRequest,
  topics,
}: AlterPartitionAnswer): LibraryOk<'controller.alterPartition'>['response'] {
  const partition = topics[0]?.partitions[0];
  if (partition === undefined) return { errorCode: ofRequest, accepted: null };
  const { errorCode, leaderId: leader = -1, leaderEpoch = -1, partitionEpoch = -1, isr = [] } = partition;
  return { errorCode, accepted: errorCode === 0 ? { leader, leaderEpoch, partitionEpoch, isr } : null };
}

function register(
  controller: InstantController,
  input: LibraryArgs<'controller.registerBroker'>['input'],
  context: { readonly clusterId: string; readonly hasSession: boolean },
) {
  const request = {
    brokerId: input.brokerId,
    clusterId: input.clusterId,
    incarnationId: hexOf(input.incarnationId),
    logDirs: input.logDirs.map(hexOf),
    previousBrokerEpoch: Number(input.previousBrokerEpoch),
    features: [
      {
        name: METADATA_VERSION,
        minSupportedVersion: input.minMetadataVersion,
        maxSupportedVersion: input.maxMetadataVersion,
      },
      { name: ELIGIBLE_LEADER_REPLICAS, minSupportedVersion: 0, maxSupportedVersion: 1 },
    ],
    listeners: [],
    rack: null,
    isMigratingZkBroker: false,
  };
  return controller.commit(decideRegistration(request, controller.view, controller.nextOffset, context));
}

/** Sends the heartbeat of a broker that has applied its registration. */
function unfence(controller: InstantController, brokerId: number): void {
  const brokerEpoch = controller.image.brokers.get(brokerId)!.epoch;
  const wishes = { wantFence: false, wantShutDown: false, offlineLogDirs: [], cordonedLogDirs: [] };
  const request = { ...wishes, brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch };
  membershipOf(controller, controller.image.brokers).heartbeat(request, () => undefined);
}

function replaceBroker({
  config,
  state,
  input: { brokerId },
}: LibraryArgs<'controller.replaceBroker'>): LibraryOk<'controller.replaceBroker'> {
  const controller = new InstantController(config, { ...state, brokers: config.brokers });
  controller.commit(decideUnregistration(brokerId, controller.view));

  const request = {
    brokerId,
    clusterId: '',
    incarnationId: 'Q'.repeat(22),
    logDirs: ['g'.repeat(22)],
    minMetadataVersion: 1,
    maxMetadataVersion: newestMetadataVersion,
    previousBrokerEpoch: '-1',
  };
  register(controller, request, { clusterId: '', hasSession: false });
  unfence(controller, brokerId);
  return { state: { partition: controller.state.partition }, response: {} };
}

function decideCopies({
  config: { leaderId, replicas, brokers },
  state: { isr },
  input: { proposedIsr, unfenced },
}: LibraryArgs<'controller.decideCopies'>): LibraryOk<'controller.decideCopies'> {
  const epochs = { leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 0 } as const;
  const noLists = { addingReplicas: [], removingReplicas: [], eligibleLeaderReplicas: [], lastKnownElr: [] };
  const controller = new InstantController(
    { minInsyncReplicas: 1, uncleanLeaderElection: false, keepsEligibleLeaders: false },
    { brokers, partition: { ...epochs, ...noLists, leader: leaderId, replicas, isr } },
  );

  const withEpoch = (brokerId: number) => ({
    brokerId,
    brokerEpoch: controller.image.brokers.get(brokerId)!.epoch,
  });
  const partitions = [
    { ...epochs, partitionIndex: 0, newIsr: [], newIsrWithEpochs: proposedIsr.map(withEpoch) },
  ];
  const body = { ...withEpoch(leaderId), topics: [{ topicId, topicName: '', partitions }] };
  const answers: AlterPartitionAnswer[] = [];
  const handler = onNewestConnection(
    () => void answers.push(controller.commit(decideAlterPartition(body, controller.view))),
  );
  const arriveOn = (connection: number): void =>
    handler({ connection, body } as never, { close: () => undefined } as never, at());

  arriveOn(2);
  for (const brokerId of unfenced) unfence(controller, brokerId);
  arriveOn(1);
  const isAccepted = alteredOf(answers[0]!).accepted !== null;
  return { state: { isr: controller.state.partition.isr }, response: { isAccepted } };
}

export const controllerDecisions: LibraryFunctions = {
  'controller.replaceBroker': replaceBroker,
  'controller.decideCopies': decideCopies,
  'controller.registerBroker': ({ config, state, input }) => {
    const controller = new InstantController(config, state);
    const context = { clusterId: config.clusterId, hasSession: config.sessions.includes(input.brokerId) };
    const { errorCode, brokerEpoch } = register(controller, input, context);
    const brokers = [...controller.image.brokers.values()].map((broker) => ({
      ...brokerOf(broker),
      incarnationId: uuidToBase64(broker.incarnationId),
      logDirs: broker.logDirs.map(uuidToBase64),
    }));
    return {
      state: { ...controller.state, brokers },
      response: { errorCode, brokerEpoch: String(brokerEpoch) },
    };
  },
  'controller.heartbeats': ({ config, state, input }) => {
    const controller = new InstantController(config, state);
    const membership = membershipOf(controller, controller.image.brokers);
    const response: HeartbeatAnswer[] = [];
    for (const { brokerEpoch, currentMetadataOffset, ...wishes } of input) {
      const request = {
        ...wishes,
        brokerEpoch: Number(brokerEpoch),
        currentMetadataOffset: Number(currentMetadataOffset),
        offlineLogDirs: [],
        cordonedLogDirs: [],
      };
      membership.heartbeat(request, (answer) => response.push(answer));
    }
    return { state: controller.state, response };
  },
  'controller.expireSession': ({ config, state, input }) => {
    const controller = new InstantController(config, state);
    const silent = [...controller.image.brokers].filter(([id]) => id === input.brokerId);
    membershipOf(controller, new Map(silent)).turn(at(sessionTimeoutMs));
    return { state: controller.state, response: {} };
  },
  'controller.alterPartition': ({ config, state, input: { brokerId, brokerEpoch, newIsr, ...epochs } }) => {
    const controller = new InstantController(config, state);
    const newIsrWithEpochs = newIsr.map((replica) => ({
      ...replica,
      brokerEpoch: Number(replica.brokerEpoch),
    }));
    const partitions = [{ ...epochs, partitionIndex: 0, newIsr: [], newIsrWithEpochs }];
    const request = {
      brokerId,
      brokerEpoch: Number(brokerEpoch),
      topics: [{ topicId, topicName: '', partitions }],
    };
    const answer = controller.commit(decideAlterPartition(request, controller.view));
    return { state: controller.state, response: alteredOf(answer) };
  },
  'controller.electLeader': ({ config, state, input }) => {
    const controller = new InstantController(config, state);
    const electionType = input.electionType === 'PREFERRED' ? 0 : 1;
    const request = { electionType, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 0 };
    const { replicaElectionResults } = controller.commit(decideElectLeaders(request, controller.view));
    return {
      state: controller.state,
      response: { errorCode: replicaElectionResults![0]!.partitionResult![0]!.errorCode! },
    };
  },
};
