/**
 * Goal    failures with the same first contradiction share one entry, and different bugs keep their own.
 * Method  the simulated reference behind layers that change its records, alone and in pairs.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { changesRecords } from '../../conformance/mutants/messages/defects.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { buildBatch, readBatches, specOf } from '../../conformance/wire/batch.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { limits, simRun } from '../support/sim-run.ts';

const claims = { profiles: ['protocol'], release: newestRelease };
const ids = [
  'records/codecs',
  'records/deltas',
  'records/extreme-values',
  'validation/headers',
  'fetch/several-topics',
  'produce/offsets-in-order',
  'offsets/both-ends',
  'log/restarted',
];

async function reportOf(defects, chosen = ids) {
  const briefs = (await loadCases(chosen)).map((each) => firstOfEachAxis(each, claims.release));
  const { results: cases } = await simRun(
    withLimitations(await openSimulated(claims), defects),
    briefs,
    {},
    { claims },
  );
  const entries = entriesOf({ cases });
  return {
    entries,
    headings: entries.map(({ requirement, trigger }) => `${requirement} ${trigger}`).sort(),
    contradictions: [...new Set(cases.flatMap(({ contradictions = [] }) => contradictions))],
  };
}

const changing = (change) => changesRecords((record) => ({ ...record, ...change(record) }));
const defects = {
  'drops keys': changing(({ key }) => ({ key: key?.length ? null : key })),
  'reverses values': changing(({ value }) => ({ value: value && Uint8Array.from(value).reverse() })),
  'keeps values as text': changing(({ value }) => ({ value: value && Buffer.from(value).toString() })),
  'has no null keys': changing(({ key }) => ({ key: key ?? new Uint8Array() })),
  'drops headers': changing(() => ({ headers: [] })),
  'drops timestamp deltas': changing(() => ({ timestampDelta: 0n })),
  'lists a wrong latest offset': {
    apis: ['ListOffsets'],
    response: (body) =>
      withRows(body, 'topics.partitions', (row) =>
        row.timestamp === -1n && row.offset > 0n ? { ...row, offset: row.offset + 1n } : row,
      ),
  },
};

test('a correct broker has no contradiction', limits, async () => {
  expect(await reportOf([])).toMatchObject({ headings: [], contradictions: [] });
});

test.each([
  ['drops keys', 'bytes', 'BAT-001'],
  ['reverses values', 'bytes', 'BAT-001'],
  ['has no null keys', 'nulls', 'VAL-013'],
  ['drops headers', 'headers', 'VAL-013'],
  ['drops timestamp deltas', 'timestamps', 'BAT-003'],
])('a broker that %s has one entry, without a fault', limits, async (name, contradiction, requirement) => {
  const { headings, contradictions, entries } = await reportOf([defects[name]]);
  expect([headings, contradictions]).toEqual([[`${requirement} ordinary`], [contradiction]]);
  expect(entries[0].cases.length).toBeGreaterThan(2);
});

test('a broker that skips offsets has one entry', limits, async () => {
  const doubled = (batch) => buildBatch({ ...specOf(batch), baseOffset: 2n * batch.baseOffset });
  const change = (row) => ({
    ...row,
    ...Object.fromEntries(
      ['baseOffset', 'offset', 'highWatermark', 'lastStableOffset']
        .filter((field) => row[field] > 0n)
        .map((field) => [field, 2n * row[field]]),
    ),
    ...(row.records && { records: Buffer.concat(readBatches(row.records).batches.map(doubled)) }),
  });
  const paths = {
    Produce: 'responses.partitionResponses',
    Fetch: 'responses.partitions',
    ListOffsets: 'topics.partitions',
  };
  const skips = { apis: Object.keys(paths), response: (body, { api }) => withRows(body, paths[api], change) };
  const { headings, contradictions } = await reportOf(
    [skips],
    ['offsets/both-ends', 'offsets/by-time', 'fetch/ends-agree'],
  );
  expect([headings.length, contradictions], headings.join()).toEqual([1, ['gap']]);
});

test.each([
  ['drops headers', 'drops timestamp deltas', ['BAT-003', 'VAL-013']],
  ['has no null keys', 'drops timestamp deltas', ['BAT-003', 'VAL-013']],
  ['reverses values', 'lists a wrong latest offset', ['BAT-001', 'LOF-001']],
])('a broker that %s and %s has two entries', limits, async (one, other, requirements) => {
  const { headings } = await reportOf([defects[one], defects[other]]);
  expect(headings).toEqual(requirements.map((id) => `${id} ordinary`));
});

test.each(['drops headers', 'reverses values', 'keeps values as text'])(
  'a broker that %s has another entry for a loss in the same test',
  limits,
  async (name) => {
    let hasRestarted = false;
    const withoutFirst = (row) => ({
      ...row,
      records: Buffer.concat(
        readBatches(row.records)
          .batches.filter(({ baseOffset }) => baseOffset > 0n)
          .map(({ bytes }) => bytes),
      ),
    });
    const loses = {
      apis: ['Fetch'],
      response: (body) => (hasRestarted ? withRows(body, 'responses.partitions', withoutFirst) : body),
    };
    const inner = withLimitations(await openSimulated(claims), [defects[name], loses]);
    const call = (operation, args) => {
      if (operation === 'node.stop' || operation === 'cluster.start')
        hasRestarted = operation === 'node.stop';
      return inner.call(operation, args);
    };
    const cases = await loadCases(['records/golden-batch', 'validation/headers', 'log/restarted']);
    const { results } = await simRun({ ...inner, call }, cases, {}, { claims, skipsRestarts: true });
    expect(
      entriesOf({ cases: results }).map(({ consequence, trigger }) => `${consequence} ${trigger}`),
    ).toEqual(['lost node-loss', 'records ordinary']);
  },
);
