/**
 * Goal    a broker fails if it drops a field of a request with several entries, or compares a name loosely.
 * Method  a proxy before the reference makes each such mistake, for each field and level, and each kind of
 *         name.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import independentEntries from '../../conformance/suites/protocol/independent-entries.case.ts';
import { fieldStates } from '../../conformance/testkit/requests/field-states.ts';
import { replicaFieldStates } from '../../conformance/testkit/requests/replica-field-states.ts';
import {
  entryCounts,
  variedFields,
  wholeRequestFields,
} from '../../conformance/testkit/requests/request-fields.ts';
import { defaultOf } from '../../conformance/wire/schema.ts';
import { allProfiles, everyNth, limits, lineOf, simRun } from '../support/sim-run.ts';

async function expectViolated(req: string, caseId: string, axes, mistake: Limitation): Promise<void> {
  const [definition] = await loadCases([caseId]);
  const subject = withChangedMessages(await openSimulated(allProfiles), [mistake]);
  const { results } = await simRun(subject, [{ ...definition, axes }]).finally(() => subject.stop());
  expect(
    results[0].checks.filter(isViolation).map((check) => check.req),
    lineOf(results[0]),
  ).toContain(req);
}

/** The fields that `protocol/whole-request-fields` does not vary, by the reason. */
const notVaried = {
  'limits the time or the size of the whole response':
    /\.(timeoutMs|maxWaitMs|minBytes|maxBytes|responsePartitionLimit|cursor)$/,
  'says whose entries they are, as in protocol/independent-entries':
    /\.(groupId|transactionalId|producerId)$/,
  'belongs to a fetch session, whose cases have several partitions': /^Fetch\.session/,
  'is sent by other nodes': /\.(replicaId|replicaState|clusterId)$/,
  'is in no version that has the list': /^(FindCoordinator\.key|LeaveGroup\.memberId)$/,
};

/** Fields that need broker settings or change the cluster, with the case that sends several entries. */
const inOwnCase = [
  ['Fetch', 'rackId', 'FET-034', 'fetch/closest-replica'],
  ['OffsetCommit', 'retentionTimeMs', 'GOF-010', 'committed-offsets/expiry'],
  ['UpdateFeatures', 'validateOnly', 'FEA-003', 'metadata-snapshots/features'],
];

test.each(inOwnCase)('%s without %s for several entries violates %s', limits, async (api, field, req, id) => {
  const definition = wholeRequestFields(api).find(({ key }) => key === field);
  const request = (sent) =>
    entryCounts(sent.body)[0] > 1
      ? { ...sent, body: { ...sent.body, [field]: defaultOf(definition, sent.version) } }
      : sent;
  await expectViolated(req, id, {}, { apis: [api], request });
});

const varied = Object.entries({ ...fieldStates, ...replicaFieldStates }).flatMap(
  ([request, { api, versions, values }]) =>
    variedFields(api, versions[1], values).map(([field, value]) => ({ request, api, field, value })),
);

test('each field beside a list of entries is varied, or has a reason', () => {
  const covered = [
    ...varied.map(({ api, field }) => `${api}.${field}`),
    ...inOwnCase.map(([api, field]) => `${api}.${field}`),
  ];
  const open = independentEntries.axes.api
    .flatMap((api) => wholeRequestFields(api).map(({ key }) => `${api}.${key}`))
    .filter((name) => !covered.includes(name) && !Object.values(notVaried).some((names) => names.test(name)));
  expect(open).toEqual([]);
});

test.each([
  ['no request', Infinity, 'covered-pass'],
  ['a request for several topics', 2, 'undecided'],
  ['every request', 1, 'covered-fail'],
])('the state of META-006 shows that %s ignores its flag', limits, async (_, leastTopics, state) => {
  const request = (sent) =>
    sent.version >= 4 &&
    sent.body.topics?.filter(({ name }) => /missing|absent/.test(name)).length >= leastTopics
      ? { ...sent, body: { ...sent.body, allowAutoTopicCreation: true } }
      : sent;
  const subject = withChangedMessages(await openSimulated(allProfiles), [{ apis: ['Metadata'], request }]);
  const [comparison] = await loadCases(['protocol/whole-request-fields']);
  const deciding = await loadCases(['metadata/not-created', 'metadata/creation-switched-off']);

  const { results } = await simRun(subject, [
    ...deciding,
    { ...comparison, axes: { request: ['Metadata-unknown'] } },
  ]);
  expect(assess({ cases: results }).requirements.find(({ id }) => id === 'META-006').state).toBe(state);
});

const levels = {
  ElectLeaders: 2,
  AlterPartitionReassignments: 2,
  Produce: 2,
  Fetch: 2,
  ListOffsets: 2,
  OffsetCommit: 2,
  TxnOffsetCommit: 2,
  OffsetFetch: 2,
  'OffsetFetch-groups': 3,
  DescribeConfigs: 2,
  AlterConfigs: 2,
  IncrementalAlterConfigs: 2,
};
/** Each flag of Metadata shows in one of its two states. */
const isShown = ({ api, request, field }): boolean =>
  api !== 'Metadata' || (request === 'Metadata-unknown') === (field === 'allowAutoTopicCreation');
const dropped = varied
  .filter(isShown)
  .flatMap((row) => Array.from({ length: levels[row.request] ?? 1 }, (_, level) => ({ ...row, level })));

test.each(everyNth(3, dropped))(
  '$request without $field for several entries at level $level fails',
  limits,
  async (row) => {
    const { request, api, field, value, level } = row;
    const definition = wholeRequestFields(api).find(({ key }) => key === field);
    // The values with which the request is accepted, where these are not the defaults.
    const accepted = { acks: -1, producerEpoch: 1, generationId: 1, generationIdOrMemberEpoch: 1 };
    await expectViolated(
      'RSP-022',
      `protocol/whole-request-fields${request in replicaFieldStates ? '-with-replicas' : ''}`,
      { request: [request] },
      {
        apis: [api, 'SyncGroup'],
        request(sent) {
          if (sent.api === 'SyncGroup') accepted.memberId = sent.body.memberId;
          const isDropped = sent.body[field] === value && entryCounts(sent.body)[level] > 1;
          const other = accepted[field] ?? defaultOf(definition, sent.version);
          return isDropped ? { ...sent, body: { ...sent.body, [field]: other } } : sent;
        },
      },
    );
  },
);

const collations = {
  'letter case': (name) => name.toLowerCase(),
  'trailing dots': (name) => name.replace(/\.$/, ''),
  'trailing spaces': (name) => name.trimEnd(),
  'the Unicode form': (name) => name.normalize(),
  'repeated slashes': (name) => name.replaceAll('//', '/'),
};

/** Replaces each name in these fields by the first one that is equal to it in the collation. */
function comparingLoosely(fields: RegExp, keyOf: (name: string) => string): Limitation {
  const first = new Map<string, string>();
  const changed = (value, field = '') => {
    if (Array.isArray(value)) return value.map((each) => changed(each, field));
    if (value?.constructor === Object)
      return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, changed(inner, key)]));
    if (typeof value !== 'string' || !fields.test(field)) return value;
    if (!first.has(keyOf(value))) first.set(keyOf(value), value);
    return first.get(keyOf(value));
  };
  return { request: (sent) => ({ ...sent, body: changed(sent.body) }) };
}

const loose = [
  ...Object.keys(collations).flatMap((collation) => [
    ['ids', 'group-id', collation, /^groupId$/],
    ['ids', 'transactional-id', collation, /transactionalId$/i],
  ]),
  ['ids', 'instance-id', 'letter case', /^groupInstanceId$/],
  ['ids', 'member-id', 'letter case', /^memberId$/],
  ['ids', 'protocol-name', 'letter case', /^(name|protocolName)$/],
  ['ids', 'protocol-type', 'letter case', /^protocolType$/],
  ['topics', 'topic', 'trailing dots', /^topic$/],
  ['security-names', 'resource-name', 'letter case', /^resourceName/],
  ['security-names', 'principal', 'letter case', /^principal/],
  ['security-names', 'client-id', 'trailing spaces', /^match$/],
  ['security-names', 'user-name', 'letter case', /^name$/],
];

test.each(everyNth(2, loose))(
  'similar-%s fails if a %s is compared without %s',
  limits,
  async (name, kind, collation, fields) => {
    const mistake = comparingLoosely(fields, collations[collation]);
    await expectViolated('WIRE-024', `protocol/similar-${name}`, { kind: [kind] }, mistake);
  },
);

test('two names that are taken for one hide no later spelling', limits, async () => {
  const [definition] = await loadCases(['protocol/similar-security-names']);
  const loosely = comparingLoosely(/^match$/, (name) => name.toLowerCase().trimEnd());
  const subject = withChangedMessages(await openSimulated(allProfiles), [loosely]);
  const running = simRun(subject, [{ ...definition, axes: { kind: ['client-id'] } }]);
  const { results } = await running.finally(() => subject.stop());
  expect(results[0].checks.filter(isViolation).map(({ message }) => message)).toEqual([
    expect.stringContaining('with lower case'),
    expect.stringContaining('with a trailing space'),
  ]);
});
