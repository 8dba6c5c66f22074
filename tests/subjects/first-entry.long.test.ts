/**
 * Goal    of one serious fault and several harmless ones, the serious one is the first failure of the report,
 *         once, under its own rule. Nothing in the list depends on the words of labels and reasons.
 * Method  the simulated reference behind a proxy with the faults; `KTCK_SEED` chooses the harmless ones. The
 *         clients are emulated, and the cases run that check the serious rule, a rule that is known to fail
 *         with it, or one of the harmless ones. With `KTCK_ALL_CASES=1` all cases run that share a cluster.
 */

import { expect, test } from 'vitest';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { cellsOf } from '../../conformance/reports/client-cells.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { clientFeatureCase } from '../../conformance/testkit/emulated-clients/client-feature-case.ts';
import {
  clientFeatureOf,
  clientFeatures,
} from '../../conformance/testkit/emulated-clients/client-features.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { faultyBroker } from '../support/faulty-broker.ts';
import { decisionsOf, scrambled } from '../support/scrambled-report.ts';
import {
  briefSuite,
  everyNth,
  isCheap,
  isThorough,
  limits,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };
const withFewClients = (definition) => ({
  ...definition,
  axes: { client: definition.axes.client.filter((key) => key === 'java' || key === 'kcat') },
});
const code = (api, from, to) => ({
  api,
  response: ({ errorCode }) => errorCode === from && { errorCode: to },
});
const asks = (request) => request.topics[0].partitions[0];
const offsets = (change) => ({
  api: 'ListOffsets',
  response: (row, request) => 'offset' in row && row.errorCode === 0 && change(row, asks(request).timestamp),
});
const batches =
  (change) =>
  ({ records }) =>
    records?.length > 0 && {
      records: joinBytes(readBatches(records).batches.map((batch) => buildBatch(change(specOf(batch))))),
    };
const field = (api, side, name, change) => ({
  api,
  [side]: (row, request) => name in row && { [name]: change(row[name], row, request) },
});

const harmless = Object.entries({
  'LOF-021': offsets((_, asked) => asked === -2n && { timestamp: -2n }),
  'IDM-003': code('Produce', 47, 90),
  'PRD-002': code('Produce', 21, 42),
  'PRD-010': code('Produce', 2, 0),
  'TOP-001': code('CreateTopics', 17, 42),
  'GOF-008': code('OffsetCommit', 12, 0),
  'GRP-020': code('JoinGroup', 24, 42),
  'WIRE-021': field('Fetch', 'response', 'highWatermark', (value) => (value < 0n ? 0n : value)),
  'VAL-007': { api: 'Fetch', response: batches((batch) => ({ ...batch, partitionLeaderEpoch: -1 })) },
});

/** The rule, the fault, and the rules whose failures have to be listed under it. */
const serious = [
  [
    'PRD-007',
    field('Produce', 'response', 'baseOffset', (value) => (value > 0n ? 0n : value)),
    'IDM-017',
    'IDM-004',
    'PRD-009',
  ],
  ['PRD-001', field('Produce', 'request', 'acks', (acks) => acks || 1)],
  ['LOF-001', offsets(({ offset }, asked) => asked === -1n && offset > 0n && { offset: offset - 1n })],
  ['LOF-002', offsets(({ offset }, asked) => asked === -2n && { offset: offset + 1n })],
  ['LOF-003', offsets((_, asked) => asked >= 0n && { offset: -1n, timestamp: -1n }), 'MARK-005'],
  ['FET-001', code('Fetch', 1, 0)],
  [
    'FET-004',
    field('Fetch', 'response', 'records', (bytes, _, request) =>
      bytes.subarray(0, asks(request).partitionMaxBytes),
    ),
  ],
  ['PURG-002', field('Fetch', 'request', 'maxWaitMs', () => 0)],
  ['FET-015', { api: 'Fetch', response: batches((batch) => ({ ...batch, crc: 1 })) }],
  ['FET-042', field('Fetch', 'response', 'records', (bytes) => (bytes?.length > 0 ? bytes : null))],
  [
    'VAL-013',
    {
      api: 'Fetch',
      response: batches((batch) => ({
        ...batch,
        records: batch.records.map((each) => ({ ...each, headers: [] })),
      })),
    },
  ],
  ['MARK-003', field('Fetch', 'response', 'lastStableOffset', (_, row) => row.highWatermark)],
  ['MARK-007', field('Fetch', 'response', 'abortedTransactions', (listed) => listed && [])],
  ['TXN-005', field('EndTxn', 'request', 'committed', () => false)],
  [
    'TXN-010',
    field('InitProducerId', 'request', 'transactionTimeoutMs', (ms) =>
      ms > 0 && ms < 900_000 ? 900_000 : ms,
    ),
  ],
  [
    'TOP-024',
    field('InitProducerId', 'response', 'producerId', (id, _, request) =>
      request.transactionalId === null && id > 100n ? id % 100n : id,
    ),
  ],
  ['GOF-002', field('OffsetFetch', 'response', 'committedOffset', (offset) => (offset < 0n ? 0n : offset))],
  ['GOF-004', field('OffsetFetch', 'response', 'committedOffset', () => -1n)],
  ['GRP-004', field('JoinGroup', 'response', 'leader', (leader) => leader && 'nobody')],
  ['GRP-006', code('Heartbeat', 27, 0)],
  [
    'GRP-007',
    field('JoinGroup', 'request', 'sessionTimeoutMs', (ms) =>
      ms >= 6000 && ms < 1_800_000 ? 1_800_000 : ms,
    ),
  ],
  ['GRP-015', field('SyncGroup', 'response', 'assignment', () => new Uint8Array(0))],
  ['TOP-026', field('FindCoordinator', 'response', 'port', (port) => Math.min(port, 0))],
  ['META-013', field('Metadata', 'response', 'controllerId', () => 77)],
  [
    'META-028',
    field('ApiVersions', 'response', 'minVersion', (min, { apiKey }) => (apiKey === 1 ? 10 : min)),
  ],
];

const suite = (await briefSuite()).filter((definition) => isCheap(definition) && !definition.needs?.length);

test.each(everyNth(5, serious))(
  'a violation of %s comes first',
  limits,
  async (rule, fault, ...followers) => {
    const draw = chanceOf(seed, rule);
    // Without its error, the high watermark of such a response is no longer harmless.
    const others = harmless.filter(([id]) => id !== rule && !(id === 'WIRE-021' && rule === 'FET-001'));
    while (others.length > 4) others.splice(draw(others.length), 1);
    const wanted = [rule, ...followers, ...others.map(([id]) => id)];
    const cases = suite.filter(
      ({ checks, isDrawn }) => isThorough || (!isDrawn && checks.some((id) => wanted.includes(id))),
    );
    const broker = await faultyBroker([...others.map(([, each]) => each), fault]);
    const all = [
      ...clientFeatures.map(clientFeatureCase).map(withFewClients),
      ...cases.filter(({ id }) => !clientFeatureOf(id)),
    ];
    const { results } = await simRun(broker, all, {}, { claims });
    const report = { cases: results, summary: { clients: cellsOf(results) } };
    const entries = entriesOf(report);
    const order = entries.map(
      ({ requirement, title, found }) => `${requirement ?? title}: ${found.slice(0, 100)}`,
    );
    const context = `${order.join('\n')}\n${repeating('tests/subjects/first-entry.long.test.ts')}`;
    expect(entries.map(({ requirement }) => requirement).lastIndexOf(rule), context).toBe(0);
    expect(entries[0].followers, context).toEqual(expect.arrayContaining(followers));
    expect(entries.length, context).toBeGreaterThan(2);
    expect(decisionsOf(scrambled(report, seed)), context).toEqual(decisionsOf(report));
  },
);

const failuresOn = async (faults, ...ids) => {
  const { results } = await simRun(
    await faultyBroker(faults),
    (await loadSuite()).filter(({ id }) => ids.includes(id)),
    {},
    { claims },
  );
  return { checks: results.flatMap(({ checks }) => checks), entries: entriesOf({ cases: results }) };
};

test('each failure of a random history has its own request', async () => {
  const faults = serious.filter(([rule]) => ['PRD-007', 'LOF-002'].includes(rule)).map(([, fault]) => fault);
  const { checks } = await failuresOn(faults, 'properties/one-partition');
  const apis = Object.fromEntries(
    checks.filter(({ exchange }) => exchange).map(({ req, exchange }) => [req, exchange?.api]),
  );
  expect(apis).toMatchObject({ 'PRD-007': 'Produce', 'LOF-002': 'ListOffsets' });
});

test('an entry begins its response with the wrong field, also if it is null', async () => {
  const { entries } = await failuresOn(
    [field('CreateTopics', 'response', 'configs', () => null)],
    'controller/what-was-created',
  );
  expect(entries[0].exchange).toMatchObject({ api: 'CreateTopics', field: 'topics[0].configs: null' });
});

test('a rebalance that an unchanged JoinGroup starts is named', async () => {
  let count = 0;
  const changing = field('JoinGroup', 'request', 'metadata', (bytes) => Uint8Array.of(...bytes, count++));
  const { entries } = await failuresOn([changing], 'groups/join-again');
  expect(entries).toMatchObject([
    { requirement: 'GRP-005', found: expect.stringContaining('REBALANCE_IN_PROGRESS') },
  ]);
});
