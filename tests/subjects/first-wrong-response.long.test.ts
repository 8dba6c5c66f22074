/**
 * Runs cases on the reference with one fault in its responses, and checks that the report blames that
 * response.
 */
import { expect, test } from 'vitest';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { linesOf } from '../../conformance/reports/entry-text.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { briefly, runLimited } from '../../tools/mutants/limited/limited-run.ts';
import { drawFault, seenCases } from '../../tools/mutants/score/field-faults.ts';
import { entriesAfterRun, falseLossIn, flawsOf } from '../../tools/mutants/score/field-reports.ts';

const fetched = 'wrong:Fetch.responses.partitions';
const usingTheEnd = ['idempotence/no-producer-id', 'produce/acks-zero-silent', 'validation/control-batch'];

async function run(names, ids, { isWhole = false, brokers = 1 } = {}) {
  const cases = (await loadCases(ids)).map((each) => (isWhole ? each : briefly(each, names)));
  const results = await runLimited({ names, brokers }, cases);
  const failed = results.filter(({ verdict }) => verdict !== 'pass').map(({ caseId }) => caseId);
  return { results, failed, entries: entriesOf({ cases: results }) };
}

const lineOf = (entry, wanted) =>
  Object.values(linesOf(entry))
    .flat()
    .find(({ label }) => label === wanted)?.text;

test.each([
  [[`${fetched}.highWatermark:minus-one:empty`, `${fetched}.lastStableOffset:minus-one:empty`], 1],
  [[`${fetched}.highWatermark:lower`], 1],
  [[`${fetched}.highWatermark:higher`], 3],
])('%s is one entry, and the other cases keep their verdicts', async (names, brokers) => {
  const { entries, failed } = await run(names, ['fetch/ends-agree', ...usingTheEnd], { brokers });
  expect(failed).toEqual(['fetch/ends-agree']);
  expect(entries).toMatchObject([{ name: 'FET-009', exchange: { api: 'Fetch' } }]);
  expect(lineOf(entries[0], 'Received')).toMatch(/^\S+highWatermark: /);
});

test('kcat does not find the end of a partition without its offset', async () => {
  const name = `${fetched}.lastStableOffset:minus-one:empty`;
  const [entry] = await entriesAfterRun({ name, cases: [] }, 'kcat 1.7.1');
  expect(entry.name).toBe('FET-009');
  expect(entry.cells.map(({ feature }) => feature)).toContain('consume');
});

test('a wrong base offset is no loss, and its follow-ups stay in the result', async () => {
  const name = 'wrong:Produce.responses.partitionResponses.baseOffset:higher';
  const ids = ['produce/read-your-write', 'markers/aborted-list', 'guarantees/acknowledged-data'];
  const { entries, results } = await run([name], ids);
  expect(entries.map(({ name, found }) => `${name} ${found}`)).toEqual([
    expect.stringMatching(/^PRD-007 baseOffset of the Produce/),
  ]);
  expect(results.flatMap(({ checks }) => checks).some(({ followUpOf }) => followUpOf)).toBe(true);
});

test.each([
  ['wrong:EndTxn.producerEpoch:higher', 'transactions/returned-epoch'],
  ['wrong:EndTxn.producerId:minus-one', 'transactions/returned-epoch'],
  ['wrong:Metadata.clusterId:empty', 'metadata/describe-cluster'],
  ['wrong:Metadata.brokers.port:minus-one', 'idempotence/no-producer-id'],
  [`${fetched}.abortedTransactions:empty`, 'markers/aborted-list'],
  ['wrong:OffsetFetch.topics.partitions.committedOffset:higher', 'consumer-groups/empty-group'],
])('the report on %s names that field, and no loss', async (name, id) => {
  const entries = await entriesAfterRun({ name, cases: await loadCases([id]) }, 'librdkafka 2.16');
  expect(flawsOf(entries, name)).toEqual([]);
  expect(falseLossIn(entries, name)).toBeUndefined();
});

test('failures with the same wrong value in one field are one entry', async () => {
  const ids = ['fetch/ends-agree', 'transactions/abandoned'];
  const { entries, failed } = await run([`${fetched}.lastStableOffset:zero:empty`], ids);
  expect(failed.sort()).toEqual(ids);
  expect(entries).toHaveLength(1);
});

test('without topic ids, cases use the versions that name topics', async () => {
  const names = ['wrong:Metadata.topics.topicId:empty', 'wrong:CreateTopics.topics.topicId:empty'];
  const ids = ['fetch/outside-the-log', 'fetch/progress', 'metadata/by-topic-id'];
  const { entries, failed } = await run(names, ids, { isWhole: true });
  expect(new Set(failed)).toEqual(new Set(['metadata/by-topic-id']));
  expect(entries[0]).toMatchObject({ name: 'TOP-020', found: expect.stringMatching(/^topicId of the/) });
});

test('the entry shows a refused action, not its consequences', async () => {
  const { entries } = await run(
    ['rejects:DeleteRecords:UNKNOWN_TOPIC_OR_PARTITION'],
    ['retention/delete-records'],
  );
  expect(entries).toMatchObject([{ exchange: { api: 'DeleteRecords' }, consequence: 'error' }]);
});

test('a wrong header is named with its version and the unread bytes', async () => {
  const { entries } = await run(['header:CreateTopics', 'max:CreateTopics:4'], usingTheEnd);
  expect(entries.map(({ found }) => found)).toEqual([
    expect.stringMatching(
      /CreateTopics v4 .* bytes after the last field; it would fit with response header v1/,
    ),
  ]);
});

test('drawn faults begin their reports', { timeout: 120_000 }, async () => {
  const seen = await seenCases(
    await loadCases([
      ...[
        'protocol/fields-named-partitions',
        'protocol/fields-classic-member',
        'protocol/fields-coordinator',
      ],
      ...[
        'protocol/fields-committed-offset',
        'fetch/ends-agree',
        'produce/answer-fields',
        'offsets/both-ends',
      ],
      ...['groups/heartbeats', 'transactions/atomic', 'idempotence/no-producer-id'],
    ]),
  );
  for (let seed = 1; seed <= 12; seed++) {
    const draw = drawFault(seed, seen);
    const entries = await entriesAfterRun(draw, 'Java 4.3.1');
    const command = `ktck run builtin:limited/${draw.name} --profile protocol`;
    // These few cases do not notice every fault.
    expect(entries.length > 0 ? flawsOf(entries, draw.name) : [], command).toEqual([]);
    expect(falseLossIn(entries, draw.name), command).toBeUndefined();
  }
});
