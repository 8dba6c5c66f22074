/**
 * The transient faults that a real cluster may show to a request of a producer or a consumer: retriable
 * errors, lost connections, delays and unusual responses. A correct client recovers from each.
 *
 * Shape   by API and name. A fault returns `undefined` for a request that a broker would not answer so.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { asList } from '../../../driver/client/destinations.ts';
import { joinBytes } from '../../../wire/bytes.ts';
import type { Tree } from '../../../wire/tree.ts';
import { type ErrorName, refusal, withPartitions, withRecords, withRows } from '../proxy/answers.ts';
import type { Call, Fault } from '../proxy/fault.ts';
import type { Message } from '../proxy/hold.ts';

type Faults = Readonly<Record<string, Fault['react']>>;

const throttleTimeMs = 200;
const lateMs = 300;

/** Defines faults that refuse a request with these errors, before the broker has done anything. */
const errors = (names: readonly ErrorName[], applies: (call: Call) => boolean = () => true): Faults =>
  Object.fromEntries(
    names.map((name) => [name, (call: Call) => (applies(call) ? refusal(call, name) : undefined)]),
  );

/** Defines faults that return these errors after the broker has done the work. */
const errorsAfterwards = (...names: readonly ErrorName[]): Faults =>
  Object.fromEntries(
    names.map((name) => [
      `${name} afterwards`,
      (call: Call) => call.forward().then(() => refusal(call, name)),
    ]),
  );

/** Defines a fault that forwards a request, and changes its response. */
const changed =
  (change: (answer: Tree) => Tree): Fault['react'] =>
  async ({ forward }) =>
    change(await forward());

const commonFaults: Faults = {
  closed: () => 'close',
  'closed afterwards': ({ forward }) => forward().then(() => 'close' as const),
  late: ({ forward }) => sleep(lateMs).then(() => forward()),
  async throttled({ forward }) {
    const answer = await forward();
    return 'throttleTimeMs' in answer ? { ...answer, throttleTimeMs } : undefined;
  },
};

const namesTopicById = ({ api, version }: Call): boolean =>
  (api === 'Produce' || api === 'Fetch') && version >= 13;

/** Whether a request states a current leader epoch. */
const hasLeaderEpoch = ({ request }: Call): boolean =>
  Number(asList(asList(request.topics)[0]?.partitions)[0]?.currentLeaderEpoch ?? -1) >= 0;

const leaderErrors: Faults = {
  ...errors(['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR']),
  'unknown topic': (call) =>
    refusal(call, namesTopicById(call) ? 'UNKNOWN_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION'),
};
const leaderEpochErrors = errors(['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'], hasLeaderEpoch);
const coordinatorMoved: readonly ErrorName[] = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'];
const coordinatorNotReady: readonly ErrorName[] = [...coordinatorMoved, 'COORDINATOR_LOAD_IN_PROGRESS'];
const generationErrors = errors(['REBALANCE_IN_PROGRESS', 'ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID']);
const transactionErrors = errors(
  [...coordinatorNotReady, 'CONCURRENT_TRANSACTIONS'],
  ({ request }) => request.transactionalId !== null,
);

/** Changes each partition in the answer to a Fetch. */
const fetched = (change: (partition: Tree) => Tree): Fault['react'] =>
  changed((answer) => withRows(answer, 'responses', (topic) => withRows(topic, 'partitions', change)));

const lostLeader = { errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER };
const noRecords = new Uint8Array(0);

/** The name of the fault that drops a fetch session. It needs a proxy that grants them. */
export const lostSession = 'session lost';

const fetchFaults: Faults = {
  ...errors(['REPLICA_NOT_AVAILABLE']),
  [lostSession]: ({ request }) =>
    Number(request.sessionEpoch) > 0 ? { errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND } : undefined,
  'throttled without topics': () => ({ throttleTimeMs }),
  'no records': fetched((row) => ({ ...row, records: noRecords, abortedTransactions: [] })),
  'null records': fetched((row) => ({ ...row, records: null, abortedTransactions: null })),
  'one batch': (call) => withRecords(call, ([first]) => first!.bytes),
  'cut batch': (call) =>
    withRecords(call, ([first, next]) => next && joinBytes([first!.bytes, next.bytes.subarray(0, -1)])),
  'error of one partition': fetched((row) =>
    row.partitionIndex === 0
      ? { partitionIndex: 0, ...lostLeader, highWatermark: -1n, records: noRecords }
      : row,
  ),
};

const produceFaults: Faults = {
  ...errors(['NOT_ENOUGH_REPLICAS', 'CORRUPT_MESSAGE']),
  ...errorsAfterwards('REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'NOT_LEADER_OR_FOLLOWER'),
  'error of one partition': changed((answer) =>
    withRows(answer, 'responses', (topic) =>
      withRows(topic, 'partitionResponses', (row) =>
        row.index === 0 ? { index: 0, ...lostLeader, baseOffset: -1n } : row,
      ),
    ),
  ),
};

/** Replaces each topic of a response by one that has only its name and this error. */
const withTopicError = (answer: Tree, name: ErrorName): Tree =>
  withRows(answer, 'topics', (row) => ({ name: row.name!, errorCode: errorCodes[name] }));

/** Changes a partition of Metadata to have no leader. */
export const leaderless = (row: Tree): Tree => ({
  ...row,
  errorCode: errorCodes.LEADER_NOT_AVAILABLE,
  leaderId: -1,
});

const metadataFaults: Faults = {
  LEADER_NOT_AVAILABLE: changed((answer) => withTopicError(answer, 'LEADER_NOT_AVAILABLE')),
  'unknown topic': changed((answer) => withTopicError(answer, 'UNKNOWN_TOPIC_OR_PARTITION')),
  'no brokers': changed((answer) => ({
    ...withTopicError(answer, 'UNKNOWN_TOPIC_OR_PARTITION'),
    brokers: [],
    controllerId: -1,
  })),
  'no controller': changed((answer) => ({ ...answer, controllerId: -1, clusterId: null })),
  'partition without leader': changed((answer) =>
    withPartitions(answer, (row) => (row.partitionIndex === 0 ? leaderless(row) : row)),
  ),
  'no leaders': changed((answer) => withPartitions(answer, leaderless)),
  reversed: changed((answer) => ({
    ...withRows(answer, 'topics', (row) => ({ ...row, partitions: asList(row.partitions).toReversed() })),
    brokers: asList(answer.brokers).toReversed(),
  })),
};

/** Changes each partition in the answer to an OffsetFetch. */
export const committed = (change: (partition: Tree) => Tree): Fault['react'] =>
  changed((answer) =>
    'groups' in answer
      ? withRows(answer, 'groups', (group) => withPartitions(group, change))
      : withPartitions(answer, change),
  );

const unstable = committed((row) => ({
  ...row,
  committedOffset: -1n,
  errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT,
}));

const byApi: Readonly<Record<string, Faults>> = {
  ApiVersions: {},
  Metadata: metadataFaults,
  Produce: { ...leaderErrors, ...produceFaults },
  Fetch: { ...leaderErrors, ...leaderEpochErrors, ...fetchFaults },
  ListOffsets: {
    ...leaderErrors,
    ...leaderEpochErrors,
    ...errors(['LEADER_NOT_AVAILABLE']),
    ...errors(['OFFSET_NOT_AVAILABLE'], ({ version }) => version >= 5),
  },
  OffsetForLeaderEpoch: { ...leaderErrors, ...leaderEpochErrors },
  FindCoordinator: errors(['COORDINATOR_NOT_AVAILABLE']),
  JoinGroup: {
    ...errors([...coordinatorNotReady, 'REBALANCE_IN_PROGRESS']),
    ...errors(['UNKNOWN_MEMBER_ID'], ({ request }) => request.memberId !== ''),
  },
  SyncGroup: { ...errors(coordinatorMoved), ...generationErrors },
  Heartbeat: { ...errors(coordinatorMoved), ...generationErrors },
  LeaveGroup: errors(coordinatorNotReady),
  OffsetCommit: {
    ...errors([...coordinatorNotReady, 'UNKNOWN_TOPIC_OR_PARTITION']),
    ...generationErrors,
    ...errorsAfterwards('COORDINATOR_NOT_AVAILABLE'),
  },
  OffsetFetch: {
    ...errors(coordinatorNotReady, ({ version }) => version >= 2),
    UNSTABLE_OFFSET_COMMIT: (call) => (call.request.requireStable === true ? unstable(call) : undefined),
    'null metadata': committed((row) => ({ ...row, metadata: null })),
  },
  InitProducerId: { ...transactionErrors, ...errors(['COORDINATOR_LOAD_IN_PROGRESS']) },
  AddPartitionsToTxn: transactionErrors,
  EndTxn: transactionErrors,
};

/**
 * The transient faults that a real cluster may show to a client, by API and name, as reactions for
 * `proxy.on`.
 */
export const faultTable: Readonly<Record<string, Faults>> = Object.fromEntries(
  Object.entries(byApi).map(([api, faults]) => [api, { ...commonFaults, ...faults }]),
);

const unusualSuccesses: readonly string[] = [
  'throttled',
  'throttled without topics',
  'no records',
  'null records',
  'one batch',
  'cut batch',
  'no controller',
  'reversed',
  'null metadata',
];

/**
 * Whether a fault is an error or an outage. The other faults are unusual responses to a request that has
 * succeeded.
 */
export const isErrorOrOutage = (name: string): boolean => !unusualSuccesses.includes(name);

const readOnlyApis: readonly string[] = [
  'ApiVersions',
  'Metadata',
  'Fetch',
  'ListOffsets',
  'OffsetForLeaderEpoch',
  'FindCoordinator',
  'OffsetFetch',
];

/**
 * Lists the faults of an API, with the unusual responses before the errors. For an API that only reads, a
 * client cannot tell `closed afterwards` from `closed`, so it is left out. The lost session is last, because
 * a Fetch in a session names no partitions that could be refused.
 */
export function distinctFaults(api: string): string[] {
  const rank = (name: string): number => (name === lostSession ? 2 : Number(isErrorOrOutage(name)));
  return Object.keys(faultTable[api]!)
    .filter((name) => name !== 'closed afterwards' || !readOnlyApis.includes(api))
    .sort((one, other) => rank(one) - rank(other));
}

/**
 * Lists the messages of an API that are worth delaying. A late request that only reads has the effect of a
 * later one. A Fetch is the exception, because it names the position.
 */
export const lateMessages = (api: string): Message[] =>
  api === 'Fetch' || !readOnlyApis.includes(api)
    ? [`${api}-request`, `${api}-response`]
    : [`${api}-response`];
