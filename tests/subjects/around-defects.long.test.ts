/**
 * Goal    one defect is one entry of the report, under its own requirement, and hides no other.
 * Method  the simulated reference behind a layer with defects that were seen in products.
 */

import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import {
  baseOffsetZero,
  changesRecords,
  dropsTombstones,
  fromCreateTopicsV5,
  oneOffsetForEachBatch,
  onlyFlexibleApiVersions,
  ownAssignment,
  renumbersSequences,
} from '../../conformance/mutants/messages/defects.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { cellsOf } from '../../conformance/reports/client-cells.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { IdempotentProducer } from '../../conformance/testkit/producers/idempotent-producer.ts';
import { parseBatches } from '../../conformance/wire/batch.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import {
  GROUP_ID_NOT_FOUND,
  INVALID_RECORD,
  UNSUPPORTED_VERSION,
} from '../../spec/protocol/generated/error-codes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { withFaults } from '../support/faulty-broker.ts';
import { limits, simRun } from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };
const brokerWith = async (...defects) => withLimitations(await openSimulated(claims), defects);

async function reportOf(subject, ids, options = {}) {
  const briefs = (await loadCases(ids)).map((each) => firstOfEachAxis(each, claims.release));
  const { results: cases } = await simRun(await subject, briefs, {}, { claims, ...options });
  const clients = cellsOf(cases) ?? [];
  const entries = entriesOf({ cases, summary: { clients } });
  return {
    cases,
    clients,
    entries,
    headings: entries.map(({ requirement, title }) => requirement ?? title),
    verdicts: ids.map((id) => cases.find(({ caseId }) => caseId === id).verdict),
  };
}

/** Closes the connection at each request that `isRefused` accepts. */
function closing(inner, isRefused) {
  const call = async (name, args) => {
    const frame = name === 'wire.send' && Buffer.from(args.bytes, 'base64');
    if (!frame || !isRefused(decodeRequest(frame.subarray(4)))) return await inner.call(name, args);
    frame.writeInt16BE(32_000, 4);
    return await inner.call(name, { ...args, bytes: frame.toString('base64') });
  };
  return { ...inner, call };
}

const asText = {
  'UTF-8': (bytes) => Buffer.from(bytes).toString(),
  'Latin-1': (bytes) => Buffer.from(bytes).toString('latin1'),
  'a string of C': (bytes) => (bytes.includes(0) ? bytes.subarray(0, bytes.indexOf(0)) : bytes),
};
const parts = {
  key: ({ key }, change) => ({ key: key && change(key) }),
  value: ({ value }, change) => ({ value: value && change(value) }),
  'header value': ({ headers }, change) => ({
    headers: headers.map(({ key, value }) => ({ key, value: value && change(value) })),
  }),
};

test.each(Object.keys(parts).flatMap((part) => Object.keys(asText).map((form) => [part, form])))(
  'keeping a %s as %s fails the first test of records, and is one entry',
  limits,
  async (part, form) => {
    const defect = changesRecords((record) => ({ ...record, ...parts[part](record, asText[form]) }));
    const { verdicts, headings, entries } = await reportOf(brokerWith(defect), [
      'produce/read-your-write',
      'produce/offsets-in-order',
      'log/restarted',
    ]);
    expect([verdicts[0], headings]).toEqual(['fail', ['BAT-001']]);
    expect(entries[0].found).toContain(`a ${part} is bytes, not text`);
  },
);

test("the producers of a user's own case write plain text", limits, async () => {
  const own = defineCase({
    id: 'own/text',
    why: 'The case decodes the value itself.',
    checks: ['PRD-009'],
    async run({ client, expect, topicName }) {
      await client.createTopic(topicName());
      await (await IdempotentProducer.open(client, topicName())).write(1, 'order');
      const [{ records }] = await client.fetchAll(topicName(), 0);
      expect('PRD-009', Buffer.from(records[0].value).toString(), 'value').equals('order0');
    },
  });
  expect((await simRun(await brokerWith(), [own])).results).toMatchObject([{ verdict: 'pass' }]);
});

const hasOldRecord = ({ api, body }) =>
  api === 'Produce' && parseBatches(body.topicData[0].partitionData[0].records)[0].baseTimestamp === 0n;
const refusal = ({ body: { topicData } }) => ({
  responses: [{ name: topicData[0].name, partitionResponses: [{ index: 0, errorCode: INVALID_RECORD }] }],
});

test.each([
  [
    'an error',
    (broker) =>
      withLimitations(broker, [
        { apis: ['Produce'], answer: (sent) => (hasOldRecord(sent) ? refusal(sent) : undefined) },
      ]),
  ],
  ['a closed connection', (broker) => closing(broker, hasOldRecord)],
])('an example that gets %s does not hide a later one', limits, async (_, refusing) => {
  const dropsHeaders = changesRecords((record) => ({ ...record, headers: [] }));
  const both = await reportOf(refusing(await brokerWith(dropsHeaders)), ['records/extreme-values']);
  expect(both.cases[0].checks.map(({ path }) => path)).toContain('records with headers');
  const alone = await reportOf(refusing(await brokerWith()), ['records/extreme-values']);
  expect(alone.entries.map(({ exchange }) => exchange.api)).toEqual(['Produce']);
});

test('an error for the offsets of an unknown group violates only GOF-002', limits, async () => {
  const isEmpty = ({ partitions }) => partitions.every(({ committedOffset }) => committedOffset === -1n);
  const unknown = {
    api: 'OffsetFetch',
    response: ({ errorCode, topics }) =>
      errorCode === 0 && topics?.every(isEmpty) && { errorCode: GROUP_ID_NOT_FOUND, topics: [] },
  };
  const ids = [
    'committed-offsets/what-is-fetched',
    'committed-offsets/after-a-kill',
    'consumer-groups/deleted-group',
  ];
  const { results } = await simRun(
    withFaults(await brokerWith(), [unknown]),
    await loadCases(ids),
    {},
    { claims },
  );
  const failed = results.flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail'));
  expect([...new Set(failed.map(({ req }) => req))]).toEqual(['GOF-002']);
});

test.each(['before', 'after'])(
  "a wrong assignment %s the leader's SyncGroup fails groups",
  limits,
  async (moment) => {
    const { verdicts, headings } = await reportOf(brokerWith(ownAssignment(moment)), [
      'groups/generations',
      'groups/known-clients',
    ]);
    expect([verdicts, headings]).toEqual([['fail', 'fail'], ['GRP-015']]);
  },
);

test.each([
  ['CreateTopics v5 names another topic', () => brokerWith(fromCreateTopicsV5({ name: '' })), 'RSP-001'],
  [
    'CreateTopics v5 is refused',
    () => brokerWith(fromCreateTopicsV5({ errorCode: UNSUPPORTED_VERSION })),
    'META-002',
  ],
  ['ApiVersions has only the format of v3', () => brokerWith(onlyFlexibleApiVersions), 'META-002'],
])('if %s, that is one entry, and other cases pass', limits, async (_, open, entry) => {
  const ids = ['produce/read-your-write', 'fetch/known-clients'];
  const { verdicts, headings } = await reportOf(open(), ids, { probe: new VersionProbe() });
  expect([verdicts, headings]).toEqual([['pass', 'pass'], [entry]]);
});

test('if client ids must be ASCII, that is one entry, and other cases pass', limits, async () => {
  const broker = closing(await brokerWith(), ({ header }) => /[^ -~]/.test(header.clientId));
  const ids = ['produce/read-your-write', 'groups/generations', 'protocol/client-id-of-a-member'];
  const { verdicts, headings } = await reportOf(broker, ids, { probe: new VersionProbe() });
  expect([verdicts, headings]).toEqual([['pass', 'pass', 'fail'], ['WIRE-010']]);
});

test('a request of the runner breaks no client', limits, async () => {
  const { clients } = await reportOf(brokerWith(fromCreateTopicsV5({ name: '' })), ['fetch/known-clients']);
  expect(clients).toMatchObject([{ state: 'not tested' }]);
});

test('a cell names all versions that its application lacks', limits, async () => {
  const versions = { OffsetFetch: { min: 0, max: 5 }, TxnOffsetCommit: { min: 0, max: 2 } };
  const { clients } = await reportOf(brokerWith({ apis: [], versions }), ['transactions/known-clients']);
  expect(clients[0].lacks).toEqual(['OffsetFetch v7', 'TxnOffsetCommit v3']);
});

test('a base offset that is always 0 is one entry, and breaks no consumer', limits, async () => {
  const ids = ['fetch/known-clients', 'produce/offsets-in-order', 'index/above-the-log-start'];
  const { headings, clients } = await reportOf(brokerWith(baseOffsetZero), ids);
  expect([headings, clients[0].state]).toEqual([['PRD-007'], 'works']);
});

test('one offset for each batch is not blamed on a codec, a kill or a restart', limits, async () => {
  const ids = ['records/codecs', 'log/killed', 'log/restarted', 'offsets/several-lookups'];
  const { entries } = await reportOf(brokerWith(...oneOffsetForEachBatch), ids);
  expect(entries).toMatchObject([{ requirement: 'PRD-007', trigger: 'ordinary' }]);
});

test('tombstones that go too early are one entry, and no loss', limits, async () => {
  const { entries } = await reportOf(brokerWith(dropsTombstones), [
    'compaction/last-value-stays',
    'compaction/tombstones',
  ]);
  expect(entries).toMatchObject([{ requirement: 'CMP-004', consequence: 'records' }]);
});

test('a commit that includes the transaction of an earlier process violates TXN-004', limits, async () => {
  let first = null;
  const leavesOpen = {
    apis: ['InitProducerId'],
    answer: () => first ?? undefined,
    response(body) {
      if (body.errorCode === 0) first = body;
    },
  };
  const broker = withLimitations(await openSimulated({ ...claims, release: '3.9.2' }), [
    leavesOpen,
    renumbersSequences(),
  ]);
  const { clients } = await reportOf(broker, ['transactions/known-clients'], { skipsRestarts: true });
  expect(clients[0].requirement).toBe('TXN-004');
});

test(
  'a node that closes connections after a panic is replaced, and the panic is quoted',
  limits,
  async () => {
    let hasPanicked = false;
    const inner = closing(asReal(await brokerWith()), ({ api, body }) => {
      hasPanicked ||= api === 'DeleteRecords';
      return hasPanicked && api !== 'ApiVersions' && body.topics?.length !== 0;
    });
    const lines = ["thread 'io' panicked at log.rs:7:", 'index out of bounds', 'PoisonError'].map((text) => ({
      atMs: 0,
      text,
    }));
    const subject = {
      ...inner,
      outputs: () => [{ node: 1, lines: hasPanicked ? lines : [] }],
      call(name, args) {
        if (name === 'cluster.start') hasPanicked = false;
        return inner.call(name, args);
      },
    };
    const { verdicts, entries } = await reportOf(subject, [
      'offsets/nothing-that-late',
      'produce/read-your-write',
    ]);
    expect(verdicts).toEqual(['crash', 'pass']);
    expect(entries).toMatchObject([{ found: expect.stringContaining('log.rs:7: index out of bounds') }]);
  },
);
