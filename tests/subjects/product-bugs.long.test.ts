/**
 * Goal    bugs that were seen in products fail the right requirement, and meet no requirement whose situation
 *         they prevent.
 * Method  the simulated reference behind a layer that has the bug.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { brokenFeatures } from '../../conformance/judging/verdict/first-tests.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withNumbers, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { sendFetch } from '../../conformance/testkit/records/waiting-fetch.ts';
import { buildBatch, parseBatches, specOf } from '../../conformance/wire/batch.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import { GROUP_ID_NOT_FOUND, REBALANCE_IN_PROGRESS } from '../../spec/protocol/generated/error-codes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefly } from '../../tools/mutants/limited/limited-run.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { runClientFeatures } from '../support/run-client-features.ts';
import { allProfiles, limits, simRun } from '../support/sim-run.ts';
import { statedAbout } from '../support/statement.ts';

const claims = { profiles: ['protocol'], release: newestRelease };

async function runOn(subject, ids) {
  const cases = (await loadCases(ids)).map((each) => briefly(each, []));
  const { results } = await simRun(subject, cases, {}, { claims, skipsRestarts: true });
  return { ...statedAbout(results, claims), cases: results };
}

const runWith = async (bugs, ...ids) => await runOn(withLimitations(await openSimulated(claims), bugs), ids);

const changing = (api, change) => ({
  apis: [api],
  request: (sent) => ({ ...sent, body: change(sent.body) }),
});

test('keeping the sequence number when the epoch rises is a loss without any fault', limits, async () => {
  const lastSequences = new Map();
  const answer = ({ body }) => {
    const [{ partitionData, ...topic }] = body.topicData;
    const [{ producerId, baseSequence }] = parseBatches(partitionData[0].records);
    if (producerId >= 0n && baseSequence <= lastSequences.get(producerId))
      return { responses: [{ ...topic, partitionResponses: [{ index: 0 }] }] };
    lastSequences.set(producerId, baseSequence);
  };
  const run = await runWith([{ apis: ['Produce'], answer }], 'transactions/known-clients');
  expect(durabilityOf(run).state).toBe('lost');
  expect(entriesOf(run)[0].requirement).toBe('IDM-004');
});

test('stalling after 256 requests with acks=0 fails PRD-001', limits, async () => {
  const inner = await openSimulated(claims);
  const outstanding = new Map();
  const call = async (name, args) => {
    if (name !== 'wire.send') return await inner.call(name, args);
    const count = outstanding.get(args.connection) ?? 0;
    if (count === 256) return { ok: {} };
    const { body } = decodeRequest(Buffer.from(args.bytes, 'base64').subarray(4));
    outstanding.set(args.connection, count + Number(body.acks === 0));
    return await inner.call(name, args);
  };
  expect((await runOn({ ...inner, call }, ['produce/acks-zero-many'])).violated).toEqual(['PRD-001']);
});

test('one timeout for all transactions fails TXN-010', limits, async () => {
  const bug = changing('InitProducerId', (body) => ({ ...body, transactionTimeoutMs: 60_000 }));
  expect((await runWith([bug], 'transactions/timeout')).violated).toEqual(['TXN-010']);
});

test(
  'a transaction that InitProducerId leaves open fails TXN-004, whatever the last stable offset is',
  limits,
  async () => {
    let first = null;
    const leavesOpen = {
      apis: ['InitProducerId'],
      answer: () => first && { ...first, producerEpoch: first.producerEpoch + 1 },
      response(body) {
        if (body.errorCode === 0) first = body;
      },
    };
    const hidesIt = {
      apis: ['Fetch'],
      response: (body) =>
        withRows(body, 'responses.partitions', (row) => ({ ...row, lastStableOffset: row.highWatermark })),
    };
    expect((await runWith([leavesOpen, hidesIt], 'transactions/abandoned')).violated).toContain('TXN-004');
  },
);

const assigned = new Set();
const neverWaits = {
  apis: ['SyncGroup'],
  answer({ body: { groupId, generationId, assignments } }) {
    const generation = `${groupId} ${generationId}`;
    if (assignments.length > 0) assigned.add(generation);
    return assigned.has(generation) ? undefined : { errorCode: REBALANCE_IN_PROGRESS };
  },
};

const replacesTimestamps = changing('Produce', (body) =>
  withRows(body, 'topicData.partitionData', (row) => {
    const { records, baseTimestamp: timestamp } = specOf(parseBatches(row.records)[0]);
    return {
      ...row,
      records: buildBatch({ records: records.map(({ key, value }) => ({ key, value, timestamp })) }),
    };
  }),
);

const storesNoSettings = changing('CreateTopics', (body) =>
  withRows(body, 'topics', (topic) => ({ ...topic, configs: [] })),
);

test.each([
  ['GRP-009', 'SyncGroup never waits', neverWaits, ['groups/heartbeats']],
  ['VAL-024', 'timestamps are replaced', replacesTimestamps, ['validation/max-timestamp']],
  ['GUA-010', 'topics have no settings', storesNoSettings, ['guarantees/every-broker']],
])('%s is not tested if %s', limits, async (id, _, bug, ids) => {
  const { met, violated } = await runWith([bug], ...ids);
  expect([...met, ...violated]).not.toContain(id);
  expect((await runWith([], ...ids)).met).toContain(id);
});

test.each([
  ['minBytes', 1, []],
  ['maxWaitMs', 0, ['requests']],
])('with %s of at most %i, the missing features are %j', limits, async (field, most, missing) => {
  const bug = changing('Fetch', (body) =>
    withNumbers(body, new RegExp(field), (value) => Math.min(value, most)),
  );
  const { cases } = await runWith([bug], 'fetch/long-poll');
  expect([cases[0].verdict, brokenFeatures(cases).map(({ id }) => id)]).toEqual(['fail', missing]);
});

test.each([
  ['CreateTopics', 1, 'guarantees/killed-leader', /only up to v1, .*implement v2, or set claims.release/],
  ['CreateTopics', 1, 'protocol/independent-entries', /only up to v1/],
  ['Fetch', 3, 'fetch/long-poll', /only up to v3, .*implement v4$/],
])('with %s only up to v%i, %s says what to change', limits, async (api, max, id, reason) => {
  const older = await openSimulated({ ...claims, release: '3.9.2' });
  const { cases } = await runOn(
    withLimitations(older, [{ apis: [], versions: { [api]: { min: 0, max } } }]),
    [id],
  );
  expect(cases[0].reason).toMatch(reason);
});

test('refusing OffsetFetch for an unknown group breaks the applications that ask first', limits, async () => {
  const joined = new Set();
  const broker = await faultyBroker([
    { api: 'JoinGroup', request: ({ groupId }) => void joined.add(groupId) },
    {
      api: 'OffsetFetch',
      response: (row, { groupId, groups }) =>
        row.topics &&
        !joined.has(groups?.[0].groupId ?? groupId) &&
        row.topics[0].partitions[0].committedOffset < 0n && { errorCode: GROUP_ID_NOT_FOUND },
    },
  ]);
  const cells = await runClientFeatures(broker, { claims, features: ['transactions'] });
  expect(cells.filter(({ state }) => state !== 'works').map(({ client }) => client.split(' ')[0])).toEqual([
    'kafka-python',
    'kafkajs',
  ]);
});

test('forgetting the metadata of a commit does not make the feature count as missing', limits, async () => {
  const broker = await faultyBroker([
    { api: 'OffsetFetch', response: (row) => 'metadata' in row && { metadata: '' } },
  ]);
  const { violated, cases } = await runOn(broker, ['committed-offsets/last-commit']);
  expect([violated, brokenFeatures(cases)]).toEqual([['GOF-004'], []]);
});

test('a response without its last field is unreadable, and has no wrong header', limits, async () => {
  const frame = (payload, { version }) => (version === 1 ? payload.subarray(0, -4) : payload);
  const run = await runWith([{ apis: ['ApiVersions'], frame }], 'protocol/correlation-ids');
  expect(run.violated).toEqual(['PIPE-011']);
  expect(entriesOf(run)[0].found).toContain('ApiVersions v1 cannot be read');
});

test.each(['guarantees/placement', 'controller/leaders-in-turn'])(
  '%s is skipped if a broker is fenced meanwhile',
  limits,
  async (id) => {
    let isFenced = false;
    const broker = await faultyBroker([
      {
        api: 'CreateTopics',
        request({ numPartitions }) {
          isFenced ||= numPartitions >= 3;
        },
      },
      {
        api: 'Metadata',
        response: ({ brokers }, { topics }) =>
          isFenced && topics?.length === 0 && brokers && { brokers: brokers.slice(1) },
      },
    ]);
    expect((await simRun(broker, await loadCases([id]))).results).toMatchObject([{ verdict: 'untestable' }]);
  },
);

test('a case that compares the empty value of a missing response gets a retry', limits, async () => {
  let attempts = 0;
  const definition = defineCase({
    id: 'own/missing-response',
    why: 'The first attempt does not wait long enough.',
    checks: ['PURG-002'],
    async run({ client, expect, topicName }) {
      await client.createTopic(topicName());
      const connection = await client.connect();
      await sendFetch(client, connection, { topic: topicName(), maxWaitMs: attempts++ === 0 ? 5_000 : 1 });
      const reply = await connection.receive(1_000);
      expect('PURG-002', reply.body?.responses.length, 'number of topics').equals(1);
    },
  });
  const { results } = await simRun(asReal(await openSimulated(allProfiles)), [definition]);
  expect(results).toMatchObject([{ verdict: 'pass', otherAttempts: [{ verdict: 'fail' }] }]);
});

test(
  'a SyncGroup that always fails is a failure, but not of the cases that need a stable group',
  limits,
  async () => {
    const bug = { apis: ['SyncGroup'], answer: () => ({ errorCode: REBALANCE_IN_PROGRESS }) };
    expect((await runWith([bug], 'groups/generations')).cases).toMatchObject([{ verdict: 'fail' }]);
    expect((await runWith([bug], 'groups/administration')).cases).toMatchObject([
      { verdict: 'inconclusive' },
    ]);
  },
);
