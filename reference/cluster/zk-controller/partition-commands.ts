/**
 * ElectLeaders, AlterPartitionReassignments and ListPartitionReassignments in ZooKeeper mode.
 *
 * Shape   steps, and translation between requests and partitions.
 * Units   milliseconds.
 * Errors  per partition. NOT_CONTROLLER at other brokers.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaApis.scala#handleElectLeaders and its neighbours,
 *         DelayedElectLeader.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { PartitionName } from '../../core/base/ids.ts';
import { apiError } from '../../core/protocol/api-error.ts';
import type {
  ElectLeadersAnswer,
  ElectLeadersRequest,
  ListReassignmentsAnswer,
  ListReassignmentsRequest,
  ReassignAnswer,
  ReassignRequest,
} from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { isReassigned } from '../state-machines/assignment.ts';
import type { ClusterState, Partition } from '../state-machines/cluster-state.ts';
import { type ElectionResult, electRequested } from './elect-leaders.ts';
import { reassignRequested } from './reassignment-requests.ts';
import { awaitCondition, call, type Steps } from './steps.ts';
import { NOT_CONTROLLER, type TopicCommandContext } from './topic-commands.ts';

const KINDS = ['preferred', 'unclean'] as const;

/**
 * Carries out ElectLeaders in the controller's queue, and waits until this broker knows the new leaders or
 * the timeout has passed.
 */
export function* electLeadersCommand(
  { controller, image }: TopicCommandContext,
  { electionType, topicPartitions, timeoutMs }: ElectLeadersRequest,
): Steps<ElectLeadersAnswer> {
  const kind = KINDS[electionType];
  if (kind === undefined) return { errorCode: errorCodes.INVALID_REQUEST };

  const asked = topicPartitions?.flatMap(topicPartitionsOf) ?? allPartitions(image());
  const refusal = asked.map((): ElectionResult => NOT_CONTROLLER); // CEL-008
  const results = yield* call<readonly ElectionResult[]>((answered) =>
    controller.submit<readonly ElectionResult[]>(
      function* (control, answer) {
        answer(yield* electRequested(control, kind, asked));
      },
      refusal,
      answered,
    ),
  );

  const isMissing = ({ leader }: ElectionResult, at: number): boolean => {
    const { topic, partition } = asked[at]!;
    return leader !== undefined && image().topics.get(topic)?.partitions.get(partition)?.leader !== leader;
  };
  if (results.some(isMissing)) yield* awaitCondition(() => !results.some(isMissing), timeoutMs);

  const shown = asked.map((partition, at) => {
    const result = results[at]!;
    const { errorCode, errorMessage } = isMissing(result, at)
      ? apiError(errorCodes.REQUEST_TIMED_OUT, null)
      : result;
    return { ...partition, errorCode, errorMessage };
  });

  // The response to a request for all partitions omits those that needed no election.
  const wanted = shown.filter(
    ({ errorCode }) => topicPartitions !== null || errorCode !== errorCodes.ELECTION_NOT_NEEDED,
  );
  const replicaElectionResults = [...Map.groupBy(wanted, ({ topic }) => topic)].map(([topic, ofOne]) => ({
    topic,
    partitionResult: ofOne.map(({ partition: partitionId, errorCode, errorMessage }) => ({
      partitionId,
      errorCode,
      errorMessage,
    })),
  }));
  return { errorCode: errorCodes.NONE, replicaElectionResults };
}

const topicPartitionsOf = (named: {
  readonly topic: string;
  readonly partitions: readonly number[];
}): PartitionName[] => named.partitions.map((partition) => ({ topic: named.topic, partition }));

const allPartitions = ({ topics }: MetadataImage): PartitionName[] =>
  [...topics.values()].flatMap(({ name, partitions }) =>
    topicPartitionsOf({ topic: name, partitions: [...partitions.keys()] }),
  );

/** Carries out AlterPartitionReassignments in the controller's queue. */
export function* reassignCommand(
  { controller }: TopicCommandContext,
  { topics }: ReassignRequest,
): Steps<ReassignAnswer> {
  const asked = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, replicas }) => ({ topic: name, partition: partitionIndex, replicas })),
  );

  return yield* call<ReassignAnswer>((answered) =>
    controller.submit<ReassignAnswer>(
      function* (control, answer) {
        const results = (yield* reassignRequested(control, asked))[Symbol.iterator]();
        const responses = topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => {
            const { errorCode, errorMessage } = results.next().value!;
            return { partitionIndex, errorCode, errorMessage };
          }),
        }));
        answer({ errorCode: errorCodes.NONE, responses });
      },
      NOT_CONTROLLER,
      answered,
    ),
  );
}

/** Answers ListPartitionReassignments from the controller's state. */
export function* listReassignmentsCommand(
  { controller }: TopicCommandContext,
  { topics }: ListReassignmentsRequest,
): Steps<ListReassignmentsAnswer> {
  return yield* call<ListReassignmentsAnswer>((answered) =>
    controller.submit<ListReassignmentsAnswer>(
      // biome-ignore lint/correctness/useYield: the answer needs no step
      function* ({ cluster }, answer) {
        answer({ errorCode: errorCodes.NONE, topics: runningReassignments(cluster, topics) });
      },
      NOT_CONTROLLER,
      answered,
    ),
  );
}

/** The running reassignments of the requested partitions, or of all, grouped by topic. */
function runningReassignments(cluster: ClusterState, asked: ListReassignmentsRequest['topics']) {
  const named = asked?.flatMap(({ name, partitionIndexes }) =>
    partitionIndexes.flatMap((number) => cluster.partition(name, number) ?? []),
  );
  const running = (named ?? [...cluster.reassignedPartitions]).filter(({ assignment }) =>
    isReassigned(assignment),
  );
  return [...Map.groupBy(running, ({ topic }: Partition) => topic.name)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ number, assignment }) => ({ partitionIndex: number, ...assignment })),
  }));
}
