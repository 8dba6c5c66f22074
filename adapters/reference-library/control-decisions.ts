/**
 * Offers the reference's handling of LeaderAndIsr in ZooKeeper mode as an operation of `builtin:library`. An
 * earlier request puts the broker into the state that the case has given.
 */
import type { LibraryArgs, LibraryOk } from '../../conformance/driver/library/operations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import { MetadataDelta } from '../../reference/cluster/metadata/delta.ts';
import { uuidFromBase64, uuidToBase64 } from '../../reference/core/protocol/uuid.ts';
import { Fetchers } from '../../reference/partitions/followers/fetchers.ts';
import { updateMetadataHandler } from '../../reference/partitions/leader-and-isr/control-apis.ts';
import type { ControlContext } from '../../reference/partitions/leader-and-isr/control-context.ts';
import { ControlFence } from '../../reference/partitions/leader-and-isr/control-fence.ts';
import { ControlQueue } from '../../reference/partitions/leader-and-isr/control-queue.ts';
import { leaderAndIsrHandler } from '../../reference/partitions/leader-and-isr/leader-and-isr.ts';
import { MetadataCache } from '../../reference/partitions/leader-and-isr/metadata-cache.ts';
import { ReplicaRig } from '../../reference/testing/replica-rig.ts';
import { handle } from './handle.ts';

type Args = LibraryArgs<'broker.leaderAndIsr'>;

const brokersIn = ({ config, state, input }: Args): number[] =>
  [
    ...new Set([
      config.brokerId,
      ...state.partitions.map(({ leader }) => leader),
      ...input.partitions.flatMap(({ leader, replicas }) => [leader, ...replicas]),
    ]),
  ].filter((id) => id >= 0);

/** Builds the surroundings of a broker that knows the live brokers. Its fetchers never run. */
function contextOf(
  rig: ReplicaRig,
  { brokerId: nodeId, brokerEpoch: epoch }: Args['config'],
  alive: readonly number[],
): ControlContext {
  const { replicas } = rig;
  const cache = new MetadataCache();
  replicas.publish(new MetadataDelta(), cache.image, rig.now);
  const brokerEpoch = (): number => Number(epoch);
  const channelTo = () => ({ ask: () => undefined, close: () => undefined });
  const fetchers = new Fetchers({ nodeId, replicas, config: () => rig.config, brokerEpoch, channelTo });
  const fence = new ControlFence(brokerEpoch);
  const context = {
    nodeId,
    fence,
    queue: new ControlQueue(),
    cache,
    replicas,
    fetchers,
    changed: () => undefined,
    isStopping: () => false,
  };
  const endpoints = [{ host: '127.0.0.1', port: 1, listener: 'PLAINTEXT', securityProtocol: 0 }];
  const liveBrokers = alive.map((id) => ({ id, endpoints, rack: null }));
  handle(updateMetadataHandler(context), ['UpdateMetadata', 8], { liveBrokers }, rig.now);
  return context;
}

function send(
  rig: ReplicaRig,
  context: ControlContext,
  input: Args['input'],
): LibraryOk<'broker.leaderAndIsr'>['response'] {
  const partitionStates = input.partitions.map(({ partition, ...state }) => ({
    ...state,
    partitionIndex: partition,
    partitionEpoch: state.leaderEpoch,
    isr: state.replicas,
  }));
  const request = {
    controllerEpoch: input.controllerEpoch,
    brokerEpoch: Number(input.brokerEpoch),
    topicStates: [{ topicName: 't', topicId: uuidFromBase64(input.topicId)!, partitionStates }],
  };
  const { errorCode, topics } = handle(leaderAndIsrHandler(context), ['LeaderAndIsr', 7], request, rig.now);
  const results = topics.flatMap(({ partitionErrors }) => partitionErrors);
  return {
    errorCode,
    partitions: results.map((one) => ({ partition: one.partitionIndex, errorCode: one.errorCode })),
  };
}

export const controlDecisions: LibraryFunctions = {
  'broker.leaderAndIsr': ({ config, state, input }) => {
    const rig = new ReplicaRig({}, { id: config.brokerId });
    const alive = brokersIn({ config, state, input });
    const context = contextOf(rig, config, alive);
    const known = state.partitions.map((one) => ({ ...one, replicas: alive }));
    send(rig, context, { ...state, brokerEpoch: config.brokerEpoch, partitions: known });
    const response = send(rig, context, input);
    const partitions = [...rig.replicas.partitions()].map(({ partition, leader, leaderEpoch }) => ({
      partition,
      leader,
      leaderEpoch,
    }));
    const topicId = uuidToBase64(rig.replicas.topicId('t')!);
    return { state: { controllerEpoch: context.fence.controllerEpoch, topicId, partitions }, response };
  },
};
