/**
 * The operations that ask a controller, a voter or a replica for one decision, without a cluster: state +
 * input → state + response.
 *
 * Shape   `config` is what the decision reads but does not change. Each request stands alone.
 *         spec/vectors/decisions has the examples.
 * Units   broker ids, with −1 for "none"; error codes of the protocol, with 0 for success.
 */
import { operation } from './operation.ts';
import { anyOf, flag, int64, list, object, oneOf, orNull, type Shape, text, uuid, whole } from './shapes.ts';

/**
 * Describes an operation that takes a configuration, a state and an input, and returns a state and a
 * response.
 */
const decision = <Config, State, Input, Response>(
  does: string,
  parts: {
    readonly config: Shape<Config>;
    readonly state: Shape<State>;
    readonly input: Shape<Input>;
    readonly response: Shape<Response>;
  },
) => {
  const { config, state, input, response } = parts;
  return operation(does, object({ config, state, input }), object({ state, response }));
};

const id = whole();
const ids = list(id);
const epoch = whole();
const errorCode = whole(-1, 32_767);

const broker = { id, epoch: int64, state: oneOf('FENCED', 'UNFENCED', 'CONTROLLED_SHUTDOWN') };

const partition = object({
  leader: id,
  leaderEpoch: epoch,
  partitionEpoch: epoch,
  leaderRecoveryState: oneOf(0, 1),
  replicas: ids,
  isr: ids,
  addingReplicas: ids,
  removingReplicas: ids,
  eligibleLeaderReplicas: ids,
  lastKnownElr: ids,
});

const cluster = object({ brokers: list(object(broker)), partition });
const settings = { minInsyncReplicas: whole(1), uncleanLeaderElection: flag, keepsEligibleLeaders: flag };

const controllerDecisions = {
  'controller.registerBroker': decision(
    'Decides a BrokerRegistration in a cluster with one partition. `sessions` are the brokers whose process still has a session, and `nextOffset` is the ' +
      'offset of the next metadata record. The broker supports this range of metadata.version, and all other features. After an error the broker epoch is -1.',
    {
      config: object({
        ...settings,
        nextOffset: int64,
        clusterId: text,
        metadataVersion: whole(1),
        sessions: ids,
      }),
      state: object({
        brokers: list(object({ ...broker, incarnationId: uuid, logDirs: list(uuid) })),
        partition,
      }),
      input: object({
        brokerId: id,
        clusterId: text,
        incarnationId: uuid,
        logDirs: list(uuid),
        minMetadataVersion: whole(0),
        maxMetadataVersion: whole(0),
        previousBrokerEpoch: int64,
      }),
      response: object({ errorCode, brokerEpoch: int64 }),
    },
  ),
  'controller.heartbeats': decision(
    'Decides BrokerHeartbeat requests one after the other, at a controller that has just become active. The epoch of a broker is the offset of its ' +
      'registration, and `nextOffset` is the offset of the next metadata record. Each change of a broker or of the partition takes one offset.',
    {
      config: object({ ...settings, nextOffset: int64 }),
      state: cluster,
      input: list(
        object({
          brokerId: id,
          brokerEpoch: int64,
          currentMetadataOffset: int64,
          wantFence: flag,
          wantShutDown: flag,
        }),
      ),
      response: list(object({ errorCode, isCaughtUp: flag, isFenced: flag, shouldShutDown: flag })),
    },
  ),
  'controller.expireSession': decision('Ends the session of a broker that has sent no heartbeat in time.', {
    config: object(settings),
    state: cluster,
    input: object({ brokerId: id }),
    response: object({}),
  }),
  'controller.alterPartition': decision(
    'Decides an AlterPartition for the partition. The error code is that of the whole response, or else that of the partition. After an error `accepted` is null. Every error except NEW_LEADER_ELECTED leaves the state unchanged, including the partition epoch.',
    {
      config: object(settings),
      state: cluster,
      input: object({
        brokerId: id,
        brokerEpoch: int64,
        leaderEpoch: epoch,
        partitionEpoch: epoch,
        leaderRecoveryState: oneOf(0, 1),
        newIsr: list(object({ brokerId: id, brokerEpoch: int64 })),
      }),
      response: object({
        errorCode,
        accepted: orNull(object({ leader: id, leaderEpoch: epoch, partitionEpoch: epoch, isr: ids })),
      }),
    },
  ),
  'controller.electLeader': decision('Decides an ElectLeaders for the partition.', {
    config: object(settings),
    state: cluster,
    input: object({ electionType: oneOf('PREFERRED', 'UNCLEAN') }),
    response: object({ errorCode }),
  }),
  'controller.replaceBroker': decision(
    'Removes the registration of a broker, as UnregisterBroker does. A new process with its id then registers without the epoch of a clean stop, and is unfenced.',
    {
      config: object({ ...settings, brokers: list(object(broker)) }),
      state: object({ partition }),
      input: object({ brokerId: id }),
      response: object({}),
    },
  ),
  'controller.decideCopies': decision(
    'Decides two copies of one proposal of the leader, which has all the current epochs. The leader has sent the first copy, has got no response, and has sent ' +
      'the second one on a new connection. The second copy arrives. Then the brokers in `unfenced` are unfenced, and then the first copy arrives on the old ' +
      'connection. Include the code that fences a late copy, wherever it is in your controller.',
    {
      config: object({ leaderId: id, replicas: ids, brokers: list(object(broker)) }),
      state: object({ isr: ids }),
      input: object({ proposedIsr: ids, unfenced: ids }),
      response: object({ isAccepted: flag }),
    },
  ),
} as const;

const voterDecisions = {
  'quorum.vote': decision(
    'Decides a Vote at a voter of the metadata quorum whose log ends at `logEndOffset`, in `lastEpoch`. The state is the durable one. The node leads if ' +
      '`leaderId` is its own id, has just fetched from any other leader, and is a candidate if `votedId` is its own id. The error code is that of the whole ' +
      'response, or else that of the partition.',
    {
      config: object({ nodeId: id, voters: ids, clusterId: text, lastEpoch: epoch, logEndOffset: int64 }),
      state: object({ epoch, leaderId: id, votedId: id }),
      input: object({
        clusterId: text,
        voterId: id,
        candidateId: id,
        candidateEpoch: epoch,
        lastEpoch: epoch,
        logEndOffset: int64,
        preVote: flag,
      }),
      response: object({ errorCode, voteGranted: flag, leaderId: id, leaderEpoch: epoch }),
    },
  ),
  'quorum.commit': decision(
    'Notes a Fetch at the leader of the metadata quorum, whose log is flushed up to `logEndOffset`. `followers` are those that have fetched in its epoch. ' +
      'Returns the high watermark, or -1 while the leader has none.',
    {
      config: object({ nodeId: id, voters: ids, epochStartOffset: int64, logEndOffset: int64 }),
      state: object({ followers: list(object({ id, logEndOffset: int64 })) }),
      input: object({ replicaId: id, fetchOffset: int64 }),
      response: object({ highWatermark: int64 }),
    },
  ),
  'quorum.needsSnapshot': decision(
    'Says whether the leader of the metadata quorum answers a Fetch with a snapshot, in place of records or a diverging epoch. It has deleted its log below ' +
      '`logStartOffset`, where its only snapshot ends.',
    {
      config: object({ snapshotEpoch: epoch }),
      state: object({ logStartOffset: int64 }),
      input: object({ fetchOffset: int64, lastFetchedEpoch: epoch }),
      response: object({ needsSnapshot: flag }),
    },
  ),
} as const;

const epochs = list(object({ leaderEpoch: epoch, startOffset: int64 }));
const divergingEpoch = orNull(object({ leaderEpoch: epoch, endOffset: int64 }));
const leadership = { partition: whole(0), leader: id, leaderEpoch: epoch };

const leaderEvent = anyOf(
  object({ event: oneOf('append'), acks: oneOf(1, -1) }),
  object({
    event: oneOf('fetch'),
    replicaId: id,
    replicaEpoch: int64,
    currentLeaderEpoch: epoch,
    fetchOffset: int64,
    lastFetchedEpoch: epoch,
  }),
  object({ event: oneOf('wait'), ms: whole(0) }),
  object({ event: oneOf('answer'), errorCode }),
);

const anyLogStart =
  'The log begins at the start offset of the first of its `epochs`, or at 0 if it has none.';

const replicaDecisions = {
  'broker.leaderAndIsr': decision(
    'Applies a LeaderAndIsr for one topic at a broker in ZooKeeper mode. The state has the partitions of which the broker has a log. All brokers that it names are ' +
      'alive, all replicas are in sync, and the partition epoch equals the leader epoch.',
    {
      config: object({ brokerId: id, brokerEpoch: int64 }),
      state: object({ controllerEpoch: epoch, topicId: uuid, partitions: list(object(leadership)) }),
      input: object({
        controllerEpoch: epoch,
        brokerEpoch: int64,
        topicId: uuid,
        partitions: list(object({ ...leadership, replicas: ids })),
      }),
      response: object({ errorCode, partitions: list(object({ partition: whole(0), errorCode })) }),
    },
  ),
  'leader.replicate': decision(
    'Applies events to a broker that has just become the leader of a partition. Its log has one batch for each offset, of the ' +
      'earlier `epochs`. `append` adds one record, and does not wait for replicas. `fetch` is a Fetch of a follower that does not wait. `wait` lets time pass, ' +
      'and then looks for followers that lag. `answer` is the response of the controller to the open AlterPartition, if there is one; an acceptance also stands for the metadata with the new ISR. ' +
      'The leader proposes to add a follower only in a `fetch` of that follower, and to remove followers only in a `wait`. The outcome of each event has its ' +
      `error code, the ISR that the leader has proposed because of it, and the high watermark after it. ${anyLogStart}`,
    {
      config: object({
        brokerId: id,
        leaderEpoch: epoch,
        epochs,
        replicas: ids,
        minInsyncReplicas: whole(1),
        replicaLagTimeMaxMs: whole(1),
        brokers: list(object(broker)),
      }),
      state: object({ isr: ids, logEndOffset: int64, highWatermark: int64 }),
      input: list(leaderEvent),
      response: list(object({ errorCode, divergingEpoch, proposedIsr: orNull(ids), highWatermark: int64 })),
    },
  ),
  'follower.applyFetch': decision(
    'Applies a Fetch response without records at a follower. Its log has one batch for each offset, of these `epochs`. Returns the ' +
      'position in its next Fetch. After OFFSET_OUT_OF_RANGE (1), ListOffsets of the leader returns the `logStartOffset` and `logEndOffset` of the input. ' +
      anyLogStart,
    {
      config: object({ brokerId: id, leaderEpoch: epoch, epochs }),
      state: object({ logEndOffset: int64, highWatermark: int64 }),
      input: object({
        errorCode,
        highWatermark: int64,
        logStartOffset: int64,
        logEndOffset: int64,
        divergingEpoch,
      }),
      response: object({
        currentLeaderEpoch: epoch,
        fetchOffset: int64,
        lastFetchedEpoch: epoch,
        logStartOffset: int64,
      }),
    },
  ),
  'follower.receiveFetch': decision(
    'Lets a follower send a Fetch in `sentInEpoch`, learn of `leaderEpoch` if that is a later one, and then receive the response, which has no error. The same ' +
      'broker leads in both epochs. The log of the follower has one batch for each offset, of these `epochs`. Returns the position in its next Fetch. ' +
      anyLogStart,
    {
      config: object({ brokerId: id, leaderEpoch: epoch, epochs }),
      state: object({ logEndOffset: int64, highWatermark: int64 }),
      input: object({
        sentInEpoch: epoch,
        highWatermark: int64,
        divergingEpoch,
        batches: list(object({ baseOffset: int64, lastOffset: int64, leaderEpoch: epoch, isIntact: flag })),
      }),
      response: object({ currentLeaderEpoch: epoch, fetchOffset: int64, lastFetchedEpoch: epoch }),
    },
  ),
} as const;

export const decisionOperations = { ...controllerDecisions, ...voterDecisions, ...replicaDecisions } as const;

export type DecisionName = keyof typeof decisionOperations;
