/**
 * Bugs that unfinished brokers have shown. Each is imitated by changing the messages of a correct broker, and
 * names the requirement that it violates. `fault:NAME` in the catalogue selects one.
 */
import {
  CORRUPT_MESSAGE,
  PRODUCER_FENCED,
  UNKNOWN_SERVER_ERROR,
  UNSUPPORTED_VERSION,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Tree } from '../../wire/tree.ts';
import { type Limitation, withNumbers, withRows } from './limitation.ts';
import { ignoredSetting } from './settings.ts';

export interface MessageBug extends Limitation {
  /** The requirement that says most directly what is wrong. */
  readonly violates: RequirementId;
}

/** New values for some fields of a row. */
type Change = Tree | ((row: Tree) => Tree);

/**
 * Changes the rows at these paths. The empty path is the message itself. Fields that the version lacks stay
 * absent.
 */
function withFields(body: Tree, paths: readonly string[], change: Change): Tree {
  const changed = (row: Tree): Tree => {
    const fields = Object.entries(typeof change === 'function' ? change(row) : change);
    return { ...row, ...Object.fromEntries(fields.filter(([name]) => name in row)) };
  };
  return paths.reduce((tree, path) => (path === '' ? changed(tree) : withRows(tree, path, changed)), body);
}

type Rows = readonly [api: string, ...paths: string[]];

const inResponses = (violates: RequirementId, [api, ...paths]: Rows, change: Change): MessageBug => ({
  violates,
  apis: [api],
  response: (body) => withFields(body, paths, change),
});

const inRequests = (violates: RequirementId, [api, ...paths]: Rows, change: Change): MessageBug => ({
  violates,
  apis: [api],
  request: (sent) => ({ ...sent, body: withFields(sent.body, paths, change) }),
});

const otherError = (
  violates: RequirementId,
  apis: readonly string[],
  right: number,
  wrong: number,
): MessageBug => ({
  violates,
  apis,
  response: (body) => withNumbers(body, /rrorCode$/, (code) => (code === right ? wrong : code)),
});

const unserved = (
  how: NonNullable<Limitation['unserved']>['how'],
  api: string,
  from: number,
): MessageBug => ({
  violates: 'META-002',
  apis: [api],
  unserved: { how, from },
});

const described: Rows = ['Metadata', 'topics.partitions'];
const produced: Rows = ['Produce', 'responses.partitionResponses'];
const fetched: Rows = ['Fetch', 'responses.partitions'];
const listed: Rows = ['ListOffsets', 'topics.partitions'];
const committed: Rows = ['OffsetFetch', 'topics.partitions', 'groups.topics.partitions'];

/** The bugs that do not lose, repeat or hide a record or a commit. */
export const smallBugs: Readonly<Record<string, MessageBug>> = {
  'silent-create-topics': unserved('drops', 'CreateTopics', 5),
  'silent-producer-ids': unserved('drops', 'InitProducerId', 2),
  'silent-find-coordinator': unserved('drops', 'FindCoordinator', 3),
  'closes-on-describe-configs': unserved('closes', 'DescribeConfigs', 0),
  'closes-on-fetch': unserved('closes', 'Fetch', 12),
  'unreadable-list-offsets': unserved('truncates', 'ListOffsets', 6),

  'leader-only-isr': inResponses('GUA-064', described, (row) =>
    row.leaderId === -1 ? {} : { isrNodes: [row.leaderId!] },
  ),
  'unlisted-controller': inResponses('META-013', ['Metadata', ''], { controllerId: 99 }),
  'undescribed-topic': inResponses('TOP-020', ['CreateTopics', 'topics'], {
    numPartitions: -1,
    configs: null,
  }),
  'refused-at-zero': inResponses('PRD-029', produced, (row) =>
    row.errorCode === 0 ? {} : { baseOffset: 0n },
  ),
  'zero-append-time': inResponses('PRD-020', produced, { logAppendTimeMs: 0n }),
  'no-log-start': inResponses('FET-009', fetched, { logStartOffset: -1n }),
  'null-records': inResponses('FET-042', fetched, ({ records }) =>
    (records as Uint8Array | null)?.length ? {} : { records: null },
  ),
  'no-lookup-by-time': inResponses('LOF-003', listed, ({ timestamp }) =>
    Number(timestamp) >= 0 ? { offset: -1n, timestamp: -1n } : {},
  ),
  'no-listed-epoch': inResponses('LOF-009', listed, { leaderEpoch: -1 }),
  'null-metadata': inResponses('GOF-002', committed, (row) => ({ metadata: row.metadata || null })),
  'forgets-commit-epoch': inResponses('GOF-004', committed, { committedLeaderEpoch: -1 }),
  'always-stable': inResponses('GRP-022', ['DescribeGroups', 'groups'], { groupState: 'Stable' }),
  'wrong-fencing-error': otherError(
    'TXN-003',
    ['AddPartitionsToTxn', 'EndTxn'],
    PRODUCER_FENCED,
    UNSUPPORTED_VERSION,
  ),
  'wrong-checksum-error': otherError('PRD-010', ['Produce'], CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR),

  'ignores-fetch-epoch': inRequests('FET-010', ['Fetch', 'topics.partitions'], { currentLeaderEpoch: -1 }),
  'ignores-max-wait': inRequests('FET-007', ['Fetch', ''], { maxWaitMs: 0 }),
  'ignores-max-bytes': inRequests('FET-005', ['Fetch', 'topics.partitions'], { partitionMaxBytes: 2 ** 30 }),
  'ignores-timeout': inRequests('ISR-025', ['Produce', ''], { timeoutMs: 30_000 }),
  'ignores-validate-only': inRequests('TOP-018', ['CreateTopics', ''], { validateOnly: false }),
  /** No MEMBER_ID_REQUIRED: a new member is admitted at once, as up to JoinGroup v3. */
  'admits-at-once': {
    violates: 'GRP-003',
    apis: ['JoinGroup'],
    request: (sent) =>
      sent.body.memberId === '' && !sent.body.groupInstanceId
        ? { ...sent, version: Math.min(sent.version, 3) }
        : sent,
    response: (body, sent) =>
      body.errorCode === 0 ? { protocolType: sent.body.protocolType!, ...body } : body,
  },

  'no-size-limit': { violates: 'PRD-017', ...ignoredSetting('max.message.bytes') },
  'no-append-time': { violates: 'VAL-008', ...ignoredSetting('message.timestamp.type') },
  'keeps-tombstones': { violates: 'CMP-005', ...ignoredSetting('delete.retention.ms') },
  'no-cleaner': { violates: 'CMP-019', apis: [], config: { 'log.cleaner.enable': 'false' } },
  'no-retention': {
    violates: 'RET-001',
    apis: [],
    config: { 'log.retention.check.interval.ms': '9000000000000', 'log.initial.task.delay.ms': '0' },
  },
};

/** The more serious bugs, which are never part of a random combination of bugs. */
export const seriousBugs: Readonly<Record<string, MessageBug>> = {
  'acks-early': inRequests('GUA-016', ['Produce', ''], ({ acks }) => (acks === -1 ? { acks: 1 } : {})),
  'reversed-responses': { violates: 'WIRE-005', reversesResponses: true },
  'unreadable-commits': inResponses('GOF-004', committed, { committedOffset: -1n }),
  'no-markers': inResponses('MARK-001', fetched, ({ records }) =>
    records instanceof Uint8Array ? { records: withoutMarkers(Buffer.from(records)) } : {},
  ),
};

function withoutMarkers(records: Buffer): Uint8Array {
  const [lengthAt, lengthEnd, flagsAt, controlFlag] = [8, 12, 22, 0x20];
  const kept: Buffer[] = [];
  for (let rest = records; rest.length > flagsAt;) {
    const size = lengthEnd + rest.readInt32BE(lengthAt);
    if ((rest[flagsAt]! & controlFlag) === 0) kept.push(rest.subarray(0, size));
    rest = rest.subarray(size);
  }
  return new Uint8Array(Buffer.concat(kept));
}
