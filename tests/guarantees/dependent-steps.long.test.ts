/**
 * Goal    one bug violates its own requirement, has one entry, and cancels no pass that still means
 *         something.
 * Method  the simulated reference behind layers with bugs that were seen in products.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { ClusterWatch } from '../../conformance/judging/acknowledged/state/cluster-watch.ts';
import { faultsByKind } from '../../conformance/judging/timeline/fault-counts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { decidingCases } from '../../conformance/judging/verdict/deciding-cases.ts';
import { limitationNamed } from '../../conformance/mutants/messages/catalogue.ts';
import { changesRecords, oneOffsetForEachBatch } from '../../conformance/mutants/messages/defects.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { refusal } from '../../conformance/other-subjects/client-cases/proxy/answers.ts';
import { cellsOf } from '../../conformance/reports/client-cells.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { parseBatches } from '../../conformance/wire/batch.ts';
import * as code from '../../spec/protocol/generated/error-codes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { simRun } from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };

/** As on real processes, the first case of a cluster also reads its defaults. */
async function runWith(bugs, ...select) {
  const subject = asReal(withLimitations(await openSimulated(claims), bugs));
  const definitions = await loadCases(select.map((name) => name.split('[')[0]));
  const { results: cases } = await simRun(subject, definitions, {}, { claims, select, skipsRestarts: true });
  const { requirements } = assess({ cases });
  return {
    cases,
    entries: entriesOf({ cases }),
    violated: requirements.flatMap(({ id, state }) => (state === 'covered-fail' ? id : [])),
    of: (wanted) => requirements.find(({ id }) => id === wanted),
  };
}

const changing = (api, change) => ({
  apis: [api],
  request: (sent) => ({ ...sent, body: { ...sent.body, ...change(sent.body) } }),
});
const replacing = (api, from, to) => ({
  apis: [api],
  response: (body) => withNumbers(body, /^errorCode$/, (found) => (found === from ? to : found)),
});
const refusingBatches = (isRefused, error) => ({
  apis: ['Produce'],
  answer: ({ api, version, body }) =>
    isRefused(parseBatches(body.topicData[0].partitionData[0].records)[0])
      ? refusal({ api, version, request: body }, error)
      : undefined,
});

test('an accepted heartbeat does not change the next input', async () => {
  const answer = ({ body }) =>
    body.memberEpoch === -2 ? { memberId: body.memberId, memberEpoch: -2 } : undefined;
  const { cases } = await runWith(
    [{ apis: ['ConsumerGroupHeartbeat'], answer }],
    'consumer-groups/invalid-heartbeats',
  );
  const paths = cases[0].checks.flatMap(({ verdict, path }) => (verdict === 'pass' ? [] : path));
  expect(paths).toEqual(['heartbeat with member epoch -2 without instance id']);
});

test('an accepted request violates no rule about the fields of a refusal', async () => {
  const { violated, of } = await runWith(
    [changing('Produce', () => ({ acks: 1 }))],
    'produce/invalid-acks[version=3]',
  );
  expect([violated, of('PRD-029').state]).toEqual([['PRD-002'], 'undecided']);
});

test('a refused producer epoch violates only IDM-004', async () => {
  const bug = refusingBatches(({ producerEpoch }) => producerEpoch > 0, 'PRODUCER_FENCED');
  const { violated } = await runWith([bug], 'idempotence/epochs', 'idempotence/restart[how=clean]');
  expect(violated).toEqual(['IDM-004']);
});

const asText = changesRecords((record) => ({
  ...record,
  value: record.value && Buffer.from(record.value).toString(),
}));

test.each([
  ['PRD-007', oneOffsetForEachBatch, ['log/killed', 'records/codecs', 'records/known-clients']],
  ['BAT-001', [asText], ['idempotence/known-clients[client=kcat]', 'records/codecs']],
])(
  'a log that violates %s has one entry, and leaves the rules of its cases undecided',
  async (id, bugs, ids) => {
    const run = await runWith(bugs, 'log/restarted', ...ids);
    expect([run.entries.map(({ requirement }) => requirement), run.violated]).toEqual([
      [id],
      [id, 'ACK-002'],
    ]);
    expect(run.of('LOG-012').state).toBe('undecided');
    expect(durabilityOf(run).text).not.toMatch(id === 'BAT-001' ? /LOST/ : /LOG-012|RCV-001|BAT-008/);
  },
);

test('a wrong response about the topic of the runner breaks no client', async () => {
  const noEntry = { apis: ['DeleteTopics'], response: (body) => ({ ...body, responses: [] }) };
  const silent = { apis: ['InitProducerId'], unserved: { from: 0, how: 'drops' } };
  expect((await runWith([noEntry], 'idempotence/known-clients')).violated).toEqual([]);
  expect((await runWith([noEntry, silent], 'idempotence/known-clients')).violated).toEqual(['IDM-022']);
});

test('a malformed topic of another case does not take the blame for a failure', async () => {
  const response = (body, sent) =>
    sent.body.topics === null
      ? { ...body, topics: [...body.topics, { name: 'other', partitions: [] }] }
      : body;
  const bugs = [{ apis: ['Metadata'], response }, changing('CreateTopics', () => ({ validateOnly: false }))];
  expect((await runWith(bugs, 'controller/validate-only[version=7]')).violated).toEqual(['TOP-018']);
});

test('an empty expression that matches all topics fails one case, which shows that field', async () => {
  const bug = changing(
    'ConsumerGroupHeartbeat',
    (body) => body.subscribedTopicRegex === '' && { subscribedTopicRegex: '.*' },
  );
  const { cases, entries } = await runWith(
    [bug],
    'consumer-groups/changed-subscription',
    'consumer-groups/new-partitions',
    'consumer-groups/assignment',
  );
  expect(cases.map(({ verdict }) => verdict).sort()).toEqual(['fail', 'pass', 'pass']);
  expect(entries[0].exchange.request).toContain('subscribedTopicRegex: ""');
});

test('a restart that the subject does not support is no fault', async () => {
  const subject = { capabilities: new Set(), call: async () => ({ unsupported: { feature: 'restart' } }) };
  const watch = new ClusterWatch(subject);
  const { calls } = watch;
  await watch.subject.call('node.stop', { node: 1, how: 'clean' });
  expect(faultsByKind([calls], subject)).toEqual({});
});

test('the cell of a client names the response with a wrong header, not the refusal of its shifted value', async () => {
  const { frame } = limitationNamed('header:InitProducerId');
  const bug = {
    apis: ['InitProducerId'],
    frame: (bytes, sent) => (sent.version < 2 ? frame(bytes, sent) : undefined),
  };
  const { cases } = await runWith([bug], 'transactions/known-clients');
  const broken = cellsOf(cases).filter(({ state }) => state === 'breaks');
  expect(new Set(broken.map(({ exchange }) => exchange.api))).toEqual(new Set(['InitProducerId']));
});

test('a client that cannot read ApiVersions violates one requirement with all features', async () => {
  // The client takes the last byte of the first tagged field for the next tag.
  const supportedFeatures = [{ name: 'x', minVersion: 1, maxVersion: 1 }];
  const tagged = {
    supportedFeatures,
    finalizedFeaturesEpoch: -2n,
    finalizedFeatures: [],
    zkMigrationReady: true,
  };
  const response = (body, { version }) => (version >= 3 ? { ...body, ...tagged } : body);
  const patterns = ['metadata', 'produce', 'fetch'].map((folder) => `${folder}/known-clients[client=kcat]`);
  expect((await runWith([{ apis: ['ApiVersions'], response }], ...patterns)).violated).toEqual(['META-035']);
});

test('an exception is met only beside its rule', async () => {
  const ids = [...new Set(['IDM-001', 'IDM-011'].flatMap((id) => decidingCases[id].map(([first]) => first)))];
  expect((await runWith([], ...ids)).of('IDM-011').state).toBe('covered-pass');
  const { of } = await runWith([limitationNamed('hides:InitProducerId')], ...ids);
  expect(of('IDM-011')).toMatchObject({ state: 'undecided', reason: expect.stringContaining('IDM-001') });
});

test('a failed first test cancels a pass only if the mechanism is ignored, and then says so', async () => {
  const ids = ['controller/deleted-is-gone[version=1]', ...new Set(decidingCases['TOP-018'].flat())];
  const served = await runWith([replacing('Fetch', code.UNKNOWN_TOPIC_OR_PARTITION, code.NONE)], ...ids);
  expect([served.violated, served.of('TOP-018').state]).toEqual([['TOP-010'], 'covered-pass']);

  const answer = ({ body }) => ({ responses: body.topicNames.map((name) => ({ name })) });
  const { of } = await runWith([{ apis: ['DeleteTopics'], answer }], ...ids);
  expect(of('TOP-018')).toMatchObject({
    state: 'undecided',
    reason: expect.stringContaining('deleted-is-gone'),
  });
});

test('a wrong error code cancels no other pass of its case', async () => {
  const bug = replacing('Produce', code.OUT_OF_ORDER_SEQUENCE_NUMBER, code.INVALID_RECORD);
  const { violated, of } = await runWith([bug], ...new Set(decidingCases['IDM-003'].flat()));
  expect([violated, of('IDM-003').state]).toEqual([['IDM-004'], 'covered-pass']);
});
