/**
 * Tests the table of clients on the simulated reference with missing APIs and wrong answers, and its way
 * through the commands.
 */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readReport } from '../../cli/io/read-report.ts';
import { endingText } from '../../cli/run/run-ending.ts';
import { writeReport } from '../../cli/run/run-report.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { renderMarkdown } from '../../conformance/reports/formats/markdown.ts';
import { renderHtml } from '../../conformance/reports/html/html.ts';
import { merged } from '../../conformance/reports/merge/merge.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { buildBatch, parseBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { runClientFeatures } from '../support/run-client-features.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-test-');

const screen = { write: () => undefined, isTTY: false, colour: false, columns: 100 };
const options = { claims: { profiles: ['protocol'], release: newestRelease } };
const limits = { timeout: 120_000 };

/** Returns the state of one feature for each client, by the first word of the client. */
async function statesOfFeature(wanted, ...faults) {
  const clients = await runClientFeatures(await faultyBroker(faults), { ...options, features: [wanted] });
  return Object.fromEntries(clients.map(({ client, state }) => [client.split(' ')[0], state]));
}

const noProducerIds = {
  api: 'ApiVersions',
  response: ({ apiKeys }) => apiKeys && { apiKeys: apiKeys.filter(({ apiKey }) => apiKey !== 22) },
};

test('transaction.version 2 without Produce v12 is reported as the missing version', limits, async () => {
  const older = (row) => (row.apiKey === 0 ? { ...row, maxVersion: 11 } : row);
  const fault = { api: 'ApiVersions', response: ({ apiKeys }) => apiKeys && { apiKeys: apiKeys.map(older) } };
  const cells = await runClientFeatures(await faultyBroker([fault]), {
    ...options,
    features: ['transactions'],
  });
  expect(cells.filter(({ state }) => state !== 'works')).toMatchObject([
    { client: 'Java 4.3.1', state: 'breaks', lacks: ['Produce v12'] },
    { client: 'franz-go 1.22', state: 'breaks', lacks: ['Produce v12'] },
  ]);
});

test('without InitProducerId only the producers break that cannot do without an id', limits, async () => {
  expect(await statesOfFeature('produce', noProducerIds)).toMatchObject({
    Java: 'breaks',
    'kafka-python': 'breaks',
    'franz-go': 'works',
    kcat: 'works',
  });
});

test.each([
  ['CreatePartitions', 'admin', true],
  ['DeleteTopics', 'admin', undefined],
  ['OffsetCommit', 'groups', undefined],
])('if %s is refused, whether %s works in part is %s', limits, async (api, feature, worksInPart) => {
  const refuses = { api, response: (row) => 'errorCode' in row && { errorCode: 42 } };
  const [java] = await runClientFeatures(await faultyBroker([refuses]), { ...options, features: [feature] });
  expect([java.state, java.worksInPart]).toEqual(['breaks', worksInPart]);
});

test('a coordinator that never becomes ready breaks each client', limits, async () => {
  const starting = { api: 'FindCoordinator', response: (row) => 'errorCode' in row && { errorCode: 15 } };
  expect(new Set(Object.values(await statesOfFeature('groups', starting)))).toEqual(new Set(['breaks']));
});

test.each([
  ['once', 'works'],
  ['always', 'breaks'],
])('if the coordinator %s forgets a new member id, each client %s', limits, async (when, state) => {
  const seen = new Set();
  const forgets = {
    api: 'JoinGroup',
    request: ({ groupId, memberId }) =>
      memberId && (when === 'always' || !seen.has(groupId)) && seen.add(groupId) && { memberId: 'forgotten' },
  };
  expect(await statesOfFeature('transactions', forgets)).toMatchObject({ Java: state, librdkafka: state });
  expect(seen.size).toBeGreaterThan(0);
});

test('kcat cannot consume without Fetch v4, although it has newer versions', limits, async () => {
  const newer = { api: 'ApiVersions', response: ({ apiKey }) => apiKey === 1 && { minVersion: 7 } };
  expect(await statesOfFeature('consume', newer)).toMatchObject({ kcat: 'breaks', librdkafka: 'works' });
});

test('a fetch session that loses its partitions breaks the clients that use sessions', limits, async () => {
  const forgets = {
    api: 'Fetch',
    response: ({ responses }, { topics }) => responses && topics.length === 0 && { responses: [] },
  };
  expect(await statesOfFeature('consume', forgets)).toMatchObject({ Java: 'breaks', sarama: 'works' });
});

test('franz-go sends ApiVersions v5 with the cluster id even after a refusal', limits, async () => {
  const inner = await faultyBroker([]);
  const closed = new Set();
  const call = async (operation, args) => {
    const frame = operation === 'wire.send' && Buffer.from(args.bytes, 'base64');
    const isVersion5 = frame && frame.readInt16BE(4) === 18 && frame.readInt16BE(6) === 5;
    if (isVersion5 && frame.readInt32BE(frame.length - 5) >= 0) closed.add(args.connection);
    return operation === 'wire.receive' && closed.has(args.connection)
      ? { ok: { closed: true } }
      : await inner.call(operation, args);
  };
  const clients = await runClientFeatures({ ...inner, call }, { ...options, features: ['produce'] });
  expect(clients.filter(({ state }) => state !== 'works')).toMatchObject([
    { client: 'franz-go 1.22', requirement: 'META-001' },
  ]);
});

/** The cells that do not work, as `client feature state`. */
async function exceptions(features, ...faults) {
  const cells = await runClientFeatures(await faultyBroker(faults), { ...options, features });
  return cells
    .filter(({ state }) => state !== 'works')
    .map(
      ({ client, feature, lacks, consequence }) =>
        `${client.split(' ')[0]} ${feature} ${lacks ?? consequence}`,
    );
}

const upTo = (api, maxVersion) => ({
  api: 'ApiVersions',
  response: ({ apiKey }) => apiKey === apiKeys[api] && { maxVersion },
});

test.each([
  ['TxnOffsetCommit', 2, 'Java transactions TxnOffsetCommit v3'],
  ['OffsetFetch', 5, 'Java transactions OffsetFetch v7'],
])('with %s up to v%i the cell names the version that exactly-once needs', limits, async (api, max, cell) => {
  expect(await exceptions(['transactions'], upTo(api, max))).toContain(cell);
});

test('records without their headers break only the feature consume', limits, async () => {
  const stripped = (batch) =>
    buildBatch({
      ...specOf(batch),
      records: specOf(batch).records.map((each) => ({ ...each, headers: [] })),
    });
  const drops = {
    api: 'Fetch',
    response: ({ records }) => records && { records: joinBytes(parseBatches(records).map(stripped)) },
  };
  const broken = await exceptions(['consume', 'groups', 'transactions'], drops);
  expect(new Set(broken.map((cell) => cell.split(' ')[1]))).toEqual(new Set(['consume']));
});

test(
  'a broker that stores only the first entry loses records of the clients that join partitions',
  limits,
  async () => {
    const drops = {
      api: 'Produce',
      request: ({ partitionData }) =>
        partitionData?.length > 1 && { partitionData: partitionData.slice(0, 1) },
      response: ({ partitionResponses }, { topicData }) =>
        partitionResponses && {
          partitionResponses: topicData[0].partitionData.map(({ index }) => ({
            ...partitionResponses[0],
            index,
          })),
        },
    };
    expect(await exceptions(['idempotence'], drops)).toEqual(
      ['Java', 'franz-go', 'kafka-python', 'aiokafka', 'kafkajs'].map(
        (client) => `${client} idempotence lost`,
      ),
    );
  },
);

async function run(faults, caseId) {
  return await runSubject({
    address: 'faulty:',
    adapter: { open: async () => await faultyBroker(faults) },
    few: [caseId],
    selection: { select: [], skip: [], reqs: [], levels: [] },
    out: join(folder, caseId),
    progress: new Progress(screen),
    argv: [],
  });
}

test('a cell that breaks is a failure with the bytes of its request', limits, async () => {
  const refuses = {
    api: 'InitProducerId',
    response: (_, { transactionTimeoutMs }) => transactionTimeoutMs === -1 && { errorCode: 50 },
  };
  const { exitCode, report } = await run([refuses], 'idempotence/known-clients');
  expect(exitCode).toBe(1);
  const broken = report.summary.clients.filter(({ state }) => state === 'breaks');
  expect(broken.map(({ client }) => client)).toEqual(['librdkafka 2.16', 'kcat 1.7.1']);
  const failed = report.cases.filter(({ verdict }) => verdict === 'fail');
  expect(failed.map(({ axes }) => axes.client)).toEqual(['librdkafka', 'kcat']);
  expect(failed[0].evidence).toContainEqual(
    expect.objectContaining({ direction: 'sent', label: expect.stringContaining('InitProducerId') }),
  );
  expect(entriesOf(report)).toMatchObject([{ requirement: 'IDM-022', cells: broken }]);
});

test('a missing API is named in each summary, fails nothing, and survives a merge', limits, async () => {
  const outcome = await run([noProducerIds], 'produce/known-clients');
  const report = readReport(outcome.folder);
  expect(outcome.exitCode).toBe(0);
  for (const text of [
    endingText(outcome, screen, { verbose: true }),
    renderMarkdown(report),
    renderHtml(report, new Map()),
  ])
    for (const part of [/What works for which client.*needs \(1\)/s, /Advertise and serve/])
      expect(text).toMatch(part);
  const { clients: _, ...summary } = report.summary;
  const parts = [{ report: { ...report, cases: [], summary } }, { report }];
  const joined = writeReport(join(folder, 'merged'), merged(parts), { frames: new Map(), strict: false });
  expect(joined.summary.clients).toEqual(report.summary.clients);
});
