/**
 * Goal    a broker that mishandles one unusual value or the settings of topics gets one entry, and its
 *         features are still tested.
 * Method  the simulated reference behind a layer with that defect, and the requests of the cases. Of these a
 *         third of the cheap ones for coordinators run, or all with `KTCK_ALL_CASES=1`.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { changesRecords, looksUpBatchStarts } from '../../conformance/mutants/messages/defects.ts';
import { unlessInvalid, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import {
  ignoredSetting,
  ignoredTopicSettings,
  refusedTopicSettings,
} from '../../conformance/mutants/messages/settings.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import { INVALID_GROUP_ID, UNKNOWN_TOPIC_OR_PARTITION } from '../../spec/protocol/generated/error-codes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import {
  allProfiles,
  briefSuite,
  everyNth,
  isCheap,
  isThorough,
  limits,
  simRun,
} from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };
const suite = await briefSuite();
const isUnusual = (text): boolean => typeof text === 'string' && /[^ -~]/.test(text);

/**
 * Runs the cases on a broker with these defects. Returns the headings of the entries, and the verdicts by
 * case.
 */
async function reportOf(defects, ids: readonly string[]) {
  const subject = withLimitations(await openSimulated(claims), defects);
  const chosen = suite.filter(({ id }) => ids.includes(id));
  const { results: cases } = await simRun(subject, chosen, {}, { claims });
  const entries = entriesOf({ cases });
  return {
    entries,
    headings: entries.map(({ requirement, title }) => requirement ?? title).sort(),
    verdicts: Object.fromEntries(cases.map(({ caseId, verdict }) => [caseId, verdict])),
  };
}

const allWith = (verdict: string, ids: readonly string[]) =>
  Object.fromEntries(ids.map((id) => [id, verdict]));

/** Returns the ids and the metadata in a value, at any depth. */
function idsIn(value, name = ''): unknown[] {
  if (Array.isArray(value)) return value.flatMap((each) => idsIn(each, name));
  if (value?.constructor === Object) return Object.entries(value).flatMap(([key, each]) => idsIn(each, key));
  return /Ids?$|^groups|^key$|Keys$|^committedMetadata$/.test(name) && typeof value === 'string'
    ? [value]
    : [];
}

test('only the cases about such values have ids or metadata outside ASCII', limits, async () => {
  const inner = await openSimulated(allProfiles);
  const ids = new Set();
  const call = (name, args) => {
    const bytes = name === 'wire.send' && Buffer.from(args.bytes, 'base64').subarray(4);
    const request = bytes && unlessInvalid(() => decodeRequest(bytes));
    if (request) for (const id of idsIn([request.header, request.body])) ids.add(id);
    return inner.call(name, args);
  };
  const isAboutValues = ({ checks }) => checks.some((id) => /^WIRE-0(10|22|24|26|27|28)$/.test(id));
  const isQuick = (each) =>
    isCheap(each) &&
    !each.isDrawn &&
    Object.keys(each.apis ?? {}).some((api) => /Group|Offset[CF]|Txn/.test(api));

  const cases = suite.filter((each) => !isAboutValues(each) && (isThorough || isQuick(each)));
  await simRun({ ...inner, call }, everyNth(3, cases));
  expect(ids.size).toBeGreaterThan(10);
  // Damaged requests have any bytes, but not the prefix of the run.
  expect([...ids].filter((id) => isUnusual(id) && id.startsWith('ktck'))).toEqual([]);
});

const withError = (errorCode: number) => (row) => ({ ...row, errorCode });

const refusesInFindCoordinator = {
  apis: ['FindCoordinator'],
  response: (body, sent) => (isUnusual(sent.body.key) ? withError(INVALID_GROUP_ID)(body) : body),
};
const refusesInGroupApis = {
  apis: ['OffsetCommit', 'JoinGroup'],
  response: (body, { api, body: { groupId } }) => {
    if (!isUnusual(groupId)) return body;
    const refuse = withError(INVALID_GROUP_ID);
    return api === 'JoinGroup' ? refuse(body) : withRows(body, 'topics.partitions', refuse);
  },
};

test.each([
  ['FindCoordinator', [refusesInFindCoordinator, refusesInGroupApis]],
  ['the APIs of groups', [refusesInGroupApis]],
])('a group id outside ASCII that is refused in %s is one entry', limits, async (_, defects) => {
  const plain = [
    'committed-offsets/last-commit',
    'groups/generations',
    'groups/leaving',
    'protocol/text-beyond-ascii',
    'transactions/right-after-the-end',
  ];
  const unusual = ['protocol/group-id-beyond-ascii', 'protocol/group-id-after-a-restart'];
  const { headings, verdicts, entries } = await reportOf(defects, [
    ...plain,
    ...unusual,
    'protocol/similar-ids',
  ]);
  expect(verdicts).toMatchObject({ ...allWith('pass', plain), ...allWith('fail', unusual) });
  expect(headings).toEqual(['WIRE-026']);
  expect(entries[0].found).toContain('é€');
});

const inCommits = (change) => ({
  apis: ['OffsetCommit'],
  request: (sent) => ({
    ...sent,
    body: withRows(sent.body, 'topics.partitions', (row) => ({ ...row, ...change(row) })),
  }),
});

test.each([
  [
    'metadata in ASCII',
    'WIRE-022',
    ({ committedMetadata: text }) => ({ committedMetadata: text?.replace(/\P{ASCII}/gu, '?') ?? null }),
  ],
  [
    'offsets as doubles',
    'GOF-026',
    ({ committedOffset }) => ({ committedOffset: BigInt(Number(committedOffset)) }),
  ],
])('a broker that keeps %s fails only %s', limits, async (_, requirement, change) => {
  const { headings } = await reportOf(
    [inCommits(change)],
    [
      'committed-offsets/last-commit',
      'committed-offsets/large-offset',
      'properties/committed-offsets',
      'protocol/text-beyond-ascii',
    ],
  );
  expect(headings).toEqual([requirement]);
});

const withSettings = [
  'config/takes-effect',
  'config/set-and-delete',
  'compaction/last-value-stays',
  'retention/by-age',
  'offsets/log-append-time',
];
const others = ['config/accepted-settings', 'controller/faults', 'properties/topics'];

test('a broker that refuses every topic setting has those tests skipped', limits, async () => {
  const { headings, verdicts } = await reportOf([refusedTopicSettings], [...withSettings, ...others]);
  expect(headings).toEqual([]);
  expect(verdicts).toEqual({ ...allWith('untestable', withSettings), ...allWith('pass', others) });
});

const configApis = ['DescribeConfigs', 'AlterConfigs', 'IncrementalAlterConfigs'];
const withoutConfigApis = {
  apis: [],
  versions: {
    ...Object.fromEntries(configApis.map((api) => [api, { min: 0, max: -1 }])),
    CreateTopics: { min: 0, max: 4 },
  },
};

test.each([
  ['describes the defaults', [ignoredTopicSettings]],
  ['describes none', [ignoredTopicSettings, withoutConfigApis]],
])('a broker that ignores every topic setting and %s has one entry', limits, async (_, defects) => {
  const { headings } = await reportOf(defects, [...withSettings, ...others]);
  expect(headings).toEqual(['CFG-054']);
});

test('ignored topic settings hide no bug in a test that can do without them', limits, async () => {
  const dropsDeltas = changesRecords((record) => ({ ...record, timestampDelta: 0n }));
  const { headings } = await reportOf([ignoredTopicSettings, dropsDeltas], ['records/deltas']);
  expect(headings).toEqual(['BAT-003']);
});

test('a broker that ignores one topic setting fails the rule about that one', limits, async () => {
  const { headings } = await reportOf([ignoredSetting('retention.ms')], ['retention/by-age']);
  expect(headings).toEqual(['RET-001']);
});

test(
  'a broker without the topic __consumer_offsets has the test of its cleaning skipped',
  limits,
  async () => {
    const unknown = withError(UNKNOWN_TOPIC_OR_PARTITION);
    const hide = (topic, api: string) => {
      if (topic.name !== '__consumer_offsets') return topic;
      if (api === 'Metadata') return { ...unknown(topic), partitions: [] };
      return withRows(topic, 'partitions', (row) => ({ ...unknown(row), offset: -1n }));
    };
    const lacksTopic = {
      apis: ['Metadata', 'ListOffsets'],
      response: (body, { api }) => withRows(body, 'topics', (topic) => hide(topic, api)),
    };
    const { headings, verdicts } = await reportOf([lacksTopic], ['committed-offsets/after-cleaning']);
    expect([headings, Object.values(verdicts)]).toEqual([[], ['untestable']]);
  },
);

test('a lookup that returns the start of a batch violates no rule about deltas', limits, async () => {
  const ids = ['records/deltas', 'records/extreme-values', 'offsets/by-time'];
  const { headings, verdicts } = await reportOf([looksUpBatchStarts()], ids);
  expect([headings, verdicts['records/deltas']]).toEqual([['LOF-003'], 'pass']);
});
