/**
 * Goal    a broker that refuses something special still gets a verdict on the rules that do not need it.
 * Method  the simulated reference behind a proxy with the limitation; cases that once had no verdict, or a
 *         wrong one, have to pass.
 */
import { expect, test } from 'vitest';
import { readBatches } from '../../conformance/wire/batch.ts';
import { errorName } from '../../spec/protocol/errors.ts';
import { COORDINATOR_NOT_AVAILABLE, UNKNOWN_MEMBER_ID } from '../../spec/protocol/generated/error-codes.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { briefSuite, lineOf, simRun } from '../support/sim-run.ts';

const without = (key) => ({
  api: 'ApiVersions',
  response: ({ apiKeys }) => apiKeys && { apiKeys: apiKeys.filter(({ apiKey }) => apiKey !== key) },
});
const unknownSetting = (api) => ({
  api,
  request: ({ name }) => name === 'segment.ms' && { name: 'unknown' },
});
/**
 * Loses the first JoinGroup with a member id of each group, as a coordinator does that has just deleted the
 * group.
 */
function deletedGroup(errorCode) {
  const [sent, answered] = [new Set(), new Set()];
  const isFirst = (seen, { groupId, memberId }) => memberId && !seen.has(groupId) && seen.add(groupId);
  return {
    api: 'JoinGroup',
    request: (request) => isFirst(sent, request) && { memberId: 'unknown' },
    response: (_, request) => isFirst(answered, request) && { errorCode },
  };
}

/** The limitation, its faults, and the cases. */
const limitations = [
  [
    'refuses segment.ms',
    ['CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs'].map(unknownSetting),
    /^config\/(set-and-delete|refused-values|validate-only|whole-or-not|survives|all-anew|topics-that-are-not-there)$|^retention\/by-age$/,
  ],
  [
    'ignores validate_only',
    [{ api: 'CreateTopics', request: ({ validateOnly }) => validateOnly && { validateOnly: false } }],
    /^markers\/aborted-list$/,
  ],
  [
    'takes commits only from members',
    [
      {
        api: 'OffsetCommit',
        response: (row, { memberId }) => memberId === '' && 'errorCode' in row && { errorCode: 25 },
        request: ({ memberId, groupId }) => memberId === '' && { groupId: `${groupId}-refused` },
      },
    ],
    /^committed-offsets\/(after-a-kill|last-commit|what-is-fetched|deleted|unknown-topic-id)$|^transactions\/offsets$/,
  ],
  ...[COORDINATOR_NOT_AVAILABLE, UNKNOWN_MEMBER_ID].map((errorCode) => [
    `deletes a group before its first member has joined, and returns ${errorName(errorCode)}`,
    [deletedGroup(errorCode)],
    /^committed-offsets\/expiry-with-members$/,
  ]),
  [
    'returns one batch for each Fetch',
    [
      {
        api: 'Fetch',
        response: ({ records }) => records?.length > 0 && { records: readBatches(records).batches[0].bytes },
      },
    ],
    /^markers\/(last-stable-offset|beginning-deleted|wakes)$/,
  ],
  [
    'returns no partition with max_wait_ms 0',
    [
      {
        api: 'Fetch',
        response: ({ responses }, { maxWaitMs }) => responses && maxWaitMs === 0 && { responses: [] },
      },
    ],
    /^(idempotence\/gap|produce\/read-your-write|transactions\/atomic)$/,
  ],
  [
    'has no CreateTopics',
    [without(19)],
    /^(records\/golden-batch|markers\/time|fetch\/limits)$/,
    { 'num.partitions': '4' },
  ],
];

const suite = await briefSuite();
const unpassed = ({ results }) => results.filter(({ verdict }) => verdict !== 'pass').map(lineOf);

test.each(limitations)(
  'cases pass on a broker that %s',
  { timeout: 120_000 },
  async (_, faults, ids, config?) => {
    const cases = suite.filter(({ id }) => ids.test(id)).map((each) => (config ? { ...each, config } : each));
    const outcome = await simRun(await faultyBroker(faults), cases);
    expect(unpassed(outcome)).toEqual([]);
    expect(outcome.results.length).toBeGreaterThan(0);
  },
);

test.each([
  ['true', 'pass'],
  ['false', 'untestable'],
])('auto.create.topics.enable=%s is found out without DescribeConfigs', async (value, verdict) => {
  const { run, ...created } = suite.find(({ id }) => id === 'metadata/created-by-asking');
  const unaware = {
    ...created,
    optionalConfig: { 'auto.create.topics.enable': value },
    run: (context) => run({ ...context, config: {} }),
  };
  const { results } = await simRun(await faultyBroker([without(32)]), [unaware]);
  expect(results.map((result) => result.verdict)).toEqual([verdict]);
});
