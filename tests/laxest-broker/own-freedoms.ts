/** The freedoms for which neither a mutant nor a named limitation exists. */
import { asList } from '../../conformance/driver/client/destinations.ts';
import { type Limitation, withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { errorCodes } from '../../spec/protocol/errors.ts';
import type { Freedom } from './freedom.ts';

type ErrorName = keyof typeof errorCodes;

/** Changes each row at a path of lists in the responses of one API. `request` is the body of the request. */
const inRows = (
  api: string,
  path: string,
  change: (row: Tree, request: Tree) => Tree | false,
): Limitation => ({
  apis: [api],
  response: (body, sent) => withRows(body, path, (row) => ({ ...row, ...change(row, sent.body) })),
});

/** These APIs return the error `to` in place of each of `from`. */
const otherError = (apis: readonly string[], from: readonly ErrorName[], to: ErrorName): Limitation => ({
  apis,
  response: (body) =>
    withNumbers(body, /^errorCode$/, (code) =>
      from.some((name) => errorCodes[name] === code) ? errorCodes[to] : code,
    ),
});

const askedPartitions = (request: Tree): Tree[] =>
  asList(request.topics).flatMap(({ partitions }) => asList(partitions));

export const ownFreedoms: readonly Freedom[] = [
  {
    // QTA-006 permits this only on a broker without quotas.
    name: 'throttled-records',
    limitation: {
      apis: ['Produce', 'Fetch'],
      response: (body) => (body.throttleTimeMs === 0 ? { ...body, throttleTimeMs: 1 } : body),
    },
  },
  {
    name: 'operations-not-requested',
    departsFrom: ['RSP-019'],
    limitation: inRows(
      'Metadata',
      'topics',
      (_, request) => request.includeTopicAuthorizedOperations === false && { topicAuthorizedOperations: 0 },
    ),
  },
  {
    name: 'null-for-no-aborts',
    departsFrom: ['FET-027'],
    limitation: inRows(
      'Fetch',
      'responses.partitions',
      (row) =>
        'abortedTransactions' in row &&
        asList(row.abortedTransactions).length === 0 && { abortedTransactions: null },
    ),
  },
  {
    name: 'no-operations-with-partitions',
    departsFrom: ['RSP-016'],
    limitation: inRows('DescribeTopicPartitions', 'topics', () => ({
      topicAuthorizedOperations: -(2 ** 31),
    })),
  },
  {
    name: 'no-produce-before-v3',
    departsFrom: ['META-027'],
    limitation: { apis: [], versions: { Produce: { min: 3, max: Number.POSITIVE_INFINITY } } },
  },
  {
    name: 'first-idempotent-epoch',
    departsFrom: ['TOP-066'],
    limitation: {
      apis: ['InitProducerId'],
      response: (body, sent) =>
        sent.body.transactionalId === null && body.errorCode === errorCodes.NONE
          ? { ...body, producerEpoch: 7 }
          : body,
    },
  },
  {
    name: 'steps-of-producer-epochs',
    departsFrom: ['TXN-057'],
    change: {
      file: 'reference/coordinators/transactions/transaction.ts',
      from: 'producerEpoch: before.producerEpoch + 1,',
      to: 'producerEpoch: Math.min(before.producerEpoch + 5, GREATEST_EPOCH - 1),',
    },
  },
  {
    name: 'sequence-of-markers',
    departsFrom: ['MARK-032'],
    change: {
      file: 'reference/core/records/build-batch.ts',
      from: 'draft.baseSequence ?? NO_SEQUENCE',
      to: 'draft.baseSequence ?? (draft.control ? 0 : NO_SEQUENCE)',
    },
  },
  {
    name: 'ids-for-static-members',
    departsFrom: ['GRP-049'],
    change: {
      file: 'reference/coordinators/groups/join.ts',
      from: 'instanceId === null && command.idFirst',
      to: 'command.idFirst',
      also: [
        {
          file: 'reference/coordinators/groups/join.ts',
          from: 'instanceId !== null && group.pendingJoin.has(memberId)',
          to: "instanceId !== null && group.pendingJoin.has(memberId) && !memberId.startsWith(instanceId + '-')",
        },
      ],
    },
  },
  {
    name: 'late-empty-fetches',
    departsFrom: ['PURG-003'],
    change: {
      file: 'reference/partitions/apis/fetch.ts',
      from: 'now.monotonicMs + params.maxWaitMs',
      to: 'now.monotonicMs + params.maxWaitMs + (follower === undefined ? 300 : 0)',
    },
  },
  {
    name: 'same-brokers-for-all-partitions',
    departsFrom: ['GUA-006'],
    change: {
      file: 'reference/cluster/controller/placement.ts',
      from: 'return Array.from({ length: partitions }, () => stripes.next(replicationFactor));',
      to: 'return Array(partitions).fill(stripes.next(replicationFactor));',
    },
  },
  {
    name: 'requested-leader-epoch',
    departsFrom: ['OLE-008'],
    limitation: inRows('OffsetForLeaderEpoch', 'topics.partitions', (row, request) => {
      const [only, ...others] = askedPartitions(request);
      return row.errorCode === errorCodes.NONE && others.length === 0 && { leaderEpoch: only!.leaderEpoch! };
    }),
  },
  {
    name: 'error-of-delete-records',
    departsFrom: ['DRC-011'],
    limitation: otherError(
      ['DeleteRecords'],
      ['POLICY_VIOLATION', 'INVALID_TOPIC_EXCEPTION'],
      'INVALID_REQUEST',
    ),
  },
  {
    name: 'error-of-invalid-acls',
    departsFrom: ['ACL-035'],
    limitation: otherError(['CreateAcls'], ['INVALID_REQUEST'], 'UNKNOWN_SERVER_ERROR'),
  },
  {
    name: 'error-of-unknown-groups',
    departsFrom: ['GOF-006'],
    limitation: otherError(['OffsetCommit'], ['GROUP_ID_NOT_FOUND'], 'ILLEGAL_GENERATION'),
  },
  {
    name: 'error-of-slow-commits',
    departsFrom: ['GOF-018'],
    limitation: otherError(['OffsetCommit'], ['COORDINATOR_NOT_AVAILABLE'], 'REQUEST_TIMED_OUT'),
  },
];
