/**
 * Offers the decisions of the reference's partition leader and follower as operations of `builtin:library`.
 * They run on a replica manager with a simulated disk.
 */
import type { LibraryArgs, LibraryOk } from '../../conformance/driver/library/operations.ts';
import type { LibraryFunctions } from '../../conformance/driver/subject/plug-in.ts';
import type { Now } from '../../reference/core/base/actor.ts';
import { type LeaderEpoch, offset } from '../../reference/core/base/ids.ts';
import type { Messages } from '../../reference/core/protocol/codec.ts';
import type { PartitionData } from '../../reference/core/protocol/generated/FetchResponse.ts';
import { Fetchers } from '../../reference/partitions/followers/fetchers.ts';
import type { PeerChannel } from '../../reference/partitions/followers/peer-channel.ts';
import { Follower } from '../../reference/partitions/replication/follower.ts';
import type { Partition } from '../../reference/partitions/replication/partition.ts';
import { isLogError } from '../../reference/storage/log/log-results.ts';
import { batchOf, ReplicaRig, type TopicShape } from '../../reference/testing/replica-rig.ts';

type Event = LibraryArgs<'leader.replicate'>['input'][number];
type Outcome = LibraryOk<'leader.replicate'>['response'][number];
type Result = Partial<Pick<Outcome, 'errorCode' | 'divergingEpoch'>>;
type Log = Pick<LibraryArgs<'follower.applyFetch'>, 'config' | 'state'>;

const topicId = '7'.repeat(32);
const latestTimestamp = -1;
const otherBroker = 99;

/** Creates a follower whose log has one batch for each offset. */
function followerWith(rig: ReplicaRig, { config, state }: Log, shape: TopicShape): Partition {
  rig.topic('t', topicId, { ...shape, leader: otherBroker });
  const partition = rig.replicas.find('t', 0) as Partition;
  const start = Number(config.epochs[0]?.startOffset ?? 0);
  if (start > 0) partition.log.restartAt(offset(start), rig.now);
  for (let next = start; next < Number(state.logEndOffset); next++) {
    const { leaderEpoch } = config.epochs.findLast(({ startOffset }) => Number(startOffset) <= next)!;
    partition.log.appendAsLeader(batchOf(['record']), {
      leaderEpoch: leaderEpoch as LeaderEpoch,
      now: rig.now,
      origin: 'client',
    });
  }
  partition.log.updateHighWatermark(offset(Number(state.highWatermark)));
  return partition;
}

const endsOf = ({ log }: Partition): Log['state'] => ({
  logEndOffset: String(log.logEndOffset),
  highWatermark: String(log.highWatermark),
});

const divergingEpochOf = ({ divergingEpoch }: Pick<Outcome, 'divergingEpoch'>) => ({
  epoch: divergingEpoch?.leaderEpoch ?? -1,
  endOffset: Number(divergingEpoch?.endOffset ?? -1),
});

function fetched(rig: ReplicaRig, event: Extract<Event, { event: 'fetch' }>): Result {
  const { replicaId, replicaEpoch, currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = event;
  const position = {
    partition: 0,
    currentLeaderEpoch,
    fetchOffset: Number(fetchOffset),
    lastFetchedEpoch,
    partitionMaxBytes: 1 << 20,
  };
  const { responses } = rig.ask('Fetch', 17, {
    replicaState: { replicaId, replicaEpoch: Number(replicaEpoch) },
    maxWaitMs: 0,
    topics: [{ topicId, partitions: [position] }],
  }).answer;
  const { errorCode, divergingEpoch } = responses[0]!.partitions[0]!;
  const { epoch, endOffset } = divergingEpoch;
  return {
    errorCode,
    divergingEpoch: epoch < 0 ? null : { leaderEpoch: epoch, endOffset: String(endOffset) },
  };
}

function answer(rig: ReplicaRig, errorCode: number): void {
  const proposal = rig.proposals.at(-1);
  if (proposal === undefined) return;
  const { leaderEpoch, partitionEpoch } = proposal;
  const isr = proposal.isr.map(({ brokerId }) => brokerId);
  const leader = rig.replicas.nodeId;
  rig.replicas.isrAnswered(
    proposal,
    { errorCode, leader, leaderEpoch, isr, partitionEpoch: partitionEpoch + 1 },
    rig.now,
  );
}

function applyEvent(rig: ReplicaRig, partition: Partition, event: Event): Result {
  switch (event.event) {
    case 'append': {
      const appended = partition.append(batchOf(['record']), event.acks, rig.now);
      return isLogError(appended) ? { errorCode: appended.error } : {};
    }
    case 'fetch':
      return fetched(rig, event);
    case 'wait':
      rig.advance(event.ms);
      partition.leadership?.removeLagging(rig.now);
      return {};
    case 'answer':
      answer(rig, event.errorCode);
      return {};
  }
}

function bytesOf(batch: LibraryArgs<'follower.receiveFetch'>['input']['batches'][number]): Uint8Array {
  const baseOffset = Number(batch.baseOffset);
  const values = Array.from({ length: Number(batch.lastOffset) - baseOffset + 1 }, () => 'record');
  const bytes = batchOf(values, { baseOffset, partitionLeaderEpoch: batch.leaderEpoch });
  return batch.isIntact ? bytes : bytes.with(-2, bytes.at(-2)! ^ 1);
}

function receiveFetch({
  config,
  state,
  input,
}: LibraryArgs<'follower.receiveFetch'>): LibraryOk<'follower.receiveFetch'> {
  const { brokerId: nodeId, leaderEpoch } = config;
  const rig = new ReplicaRig({}, { id: nodeId });
  const shape = { replicas: [otherBroker, nodeId], leader: otherBroker };
  const partition = followerWith(rig, { config, state }, { ...shape, leaderEpoch: input.sentInEpoch });

  const sent: { request: Messages['FetchRequest']; answered(answer: unknown, now: Now): void }[] = [];
  const channel = {
    ask: (_api, _version, request, answered) => void sent.push({ request, answered } as never),
    close: () => undefined,
  } satisfies PeerChannel;
  const fetchers = new Fetchers({
    nodeId,
    replicas: rig.replicas,
    config: () => rig.config,
    brokerEpoch: () => -1,
    channelTo: () => channel,
  });
  fetchers.follow([partition], rig.now);
  fetchers.turn(rig.now);

  rig.topic('t', topicId, { ...shape, leaderEpoch });
  fetchers.follow([partition], rig.now);
  const data = {
    partitionIndex: 0,
    errorCode: 0,
    highWatermark: Number(input.highWatermark),
    logStartOffset: partition.log.logStartOffset,
    records: Buffer.concat(input.batches.map(bytesOf)),
    divergingEpoch: divergingEpochOf(input),
  };
  sent[0]!.answered({ errorCode: 0, sessionId: 0, responses: [{ topicId, partitions: [data] }] }, rig.now);

  rig.advance(rig.config.number('replica.fetch.backoff.ms'));
  fetchers.turn(rig.now);
  const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch } = sent[1]!.request.topics[0]!.partitions[0]!;
  return {
    state: endsOf(partition),
    response: { currentLeaderEpoch, fetchOffset: String(fetchOffset), lastFetchedEpoch },
  };
}

export const replicaDecisions: LibraryFunctions = {
  'follower.receiveFetch': receiveFetch,
  'leader.replicate': ({ config, state, input }) => {
    const { brokerId, leaderEpoch, replicas } = config;
    const rig = new ReplicaRig(
      { 'replica.lag.time.max.ms': String(config.replicaLagTimeMaxMs) },
      { id: brokerId },
    );
    for (const { id, epoch, state: life } of config.brokers)
      rig.broker(id, {
        epoch: Number(epoch),
        fenced: life === 'FENCED',
        inControlledShutdown: life === 'CONTROLLED_SHUTDOWN',
      });
    const shape = {
      replicas,
      isr: state.isr,
      config: { 'min.insync.replicas': String(config.minInsyncReplicas) },
    };
    const partition = followerWith(rig, { config, state }, { ...shape, leaderEpoch: leaderEpoch - 1 });
    rig.topic('t', topicId, { ...shape, leader: brokerId, leaderEpoch });
    const response = input.map((event): Outcome => {
      const earlier = rig.proposals.length;
      const { errorCode = 0, divergingEpoch = null } = applyEvent(rig, partition, event);
      const proposedIsr = rig.proposals[earlier]?.isr.map((replica) => replica.brokerId) ?? null;
      return { errorCode, divergingEpoch, proposedIsr, highWatermark: String(partition.highWatermark) };
    });
    return {
      state: { isr: replicas.filter((id) => partition.isInSync(id)), ...endsOf(partition) },
      response,
    };
  },
  'follower.applyFetch': ({ config, state, input }) => {
    const { brokerId, leaderEpoch } = config;
    const rig = new ReplicaRig({}, { id: brokerId });
    const partition = followerWith(
      rig,
      { config, state },
      { replicas: [otherBroker, brokerId], leaderEpoch },
    );
    const followed = new Follower(partition, partition.leaderEpoch, rig.now.monotonicMs);
    followed.begin(rig.now);
    const data: Partial<PartitionData> = {
      errorCode: input.errorCode,
      highWatermark: Number(input.highWatermark),
      logStartOffset: Number(input.logStartOffset),
      records: null,
      divergingEpoch: divergingEpochOf(input),
    };
    followed.fetched(data as PartitionData, followed.position(0).fetchOffset, rig.now);
    while (followed.missingEnd !== undefined) {
      const end = followed.missingEnd === latestTimestamp ? input.logEndOffset : input.logStartOffset;
      followed.foundEnd({ errorCode: 0, offset: Number(end) }, rig.now);
    }
    const { currentLeaderEpoch, fetchOffset, lastFetchedEpoch, logStartOffset } = followed.position(0);
    return {
      state: endsOf(partition),
      response: {
        currentLeaderEpoch,
        fetchOffset: String(fetchOffset),
        lastFetchedEpoch,
        logStartOffset: String(logStartOffset),
      },
    };
  },
};
