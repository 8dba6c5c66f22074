/**
 * Goal    a difference on which no client depends fails no MUST of `protocol`, and a harmful value of the
 *         same field does.
 * Method  one field of the reference's responses is changed. Most rows follow the handlers of Redpanda.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { briefly } from '../../tools/mutants/limited/limited-run.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

/** Returns a limitation that gives a field this value in the rows for which `applies` holds. */
const changing = (api, path, field, applies) => (value) => ({
  apis: [api],
  response: (body) =>
    withRows(body, path, (row) => (field in row && applies(row) ? { ...row, [field]: value } : row)),
});
const partitions = 'topics.partitions';
const produced = 'responses.partitionResponses';
const error = (api, path, code) => changing(api, path, 'errorCode', (row) => row.errorCode === code);
const stableOffset = changing(
  'Fetch',
  'responses.partitions',
  'lastStableOffset',
  (row) => row.logStartOffset === 1n,
);
const newEpoch = changing('Metadata', partitions, 'leaderEpoch', (row) => row.partitionIndex > 0);
const ofProduce = (field) => changing('Produce', produced, field, () => true);
const ofUnknownEpoch = (field) =>
  changing('OffsetForLeaderEpoch', partitions, field, (row) => row.endOffset === -1n);
const firstEpoch = (producerEpoch) => ({
  apis: ['InitProducerId'],
  response: (body) => ({ ...body, producerEpoch }),
});

async function violatedIn(caseId, limitation) {
  const claims = { ...allProfiles, ...(caseId.startsWith('legacy/') && { release: '3.9.2' }) };
  const subject = withLimitations(await openSimulated(claims), [limitation], 1);
  const cases = (await loadCases([caseId])).map((each) => briefly(each, []));
  const { results } = await simRun(subject, cases, {}, { claims, skipsRestarts: true });
  const checks = results
    .flatMap((result) => result.checks)
    .filter(({ verdict }) => verdict === 'fail' || verdict === 'warn');
  return [...new Set(checks.map(({ req }) => req))];
}

const failsEveryBroker = (id) => requirements[id].level === 'MUST' && requirements[id].profile === 'protocol';

test.each([
  ['markers/batch-partly-deleted', 'MARK-031', stableOffset(0n)],
  ['controller/more-partitions', 'TOP-065', newEpoch(1)],
  ['controller/producer-ids', 'TOP-066', firstEpoch(1)],
  ['produce/answer-fields', 'PRD-037', ofProduce('logStartOffset')(-1n)],
  ['produce/internal-topic', 'PRD-015', error('Produce', produced, 17)(87)],
  ['retention/delete-records-refused', 'DRC-011', error('DeleteRecords', partitions, 44)(42)],
  ['retention/delete-records-internal', 'DRC-011', error('DeleteRecords', partitions, 17)(42)],
  ['legacy/checksums', 'OLD-032', error('Produce', produced, 2)(87)],
  ['offsets/end-of-an-epoch', 'OLE-008', ofUnknownEpoch('leaderEpoch')(1)],
  ['offsets/names-by-version', 'LOF-006', error('ListOffsets', partitions, 35)(42)],
])('a harmless difference in %s violates only %s', async (caseId, id, limitation) => {
  expect(await violatedIn(caseId, limitation)).toEqual([id]);
  expect(failsEveryBroker(id)).toBe(false);
});

test.each([
  ['markers/batch-partly-deleted', 'MARK-003', stableOffset(2n)],
  ['controller/producer-ids', 'TOP-024', firstEpoch(-1)],
  ['produce/answer-fields', 'PRD-020', ofProduce('logAppendTimeMs')(0n)],
  ['retention/delete-records-refused', 'DRC-005', error('DeleteRecords', partitions, 44)(0)],
  ['retention/delete-records-internal', 'DRC-005', error('DeleteRecords', partitions, 17)(0)],
  ['legacy/checksums', 'OLD-005', error('Produce', produced, 2)(0)],
  ['offsets/end-of-an-epoch', 'OLE-004', ofUnknownEpoch('endOffset')(0n)],
  ['transactions/epochs', 'TXN-056', firstEpoch(1)],
])('a harmful difference in %s violates %s', async (caseId, id, limitation) => {
  expect(await violatedIn(caseId, limitation)).toContain(id);
  expect(failsEveryBroker(id)).toBe(true);
});

// Apache Kafka 3.9.2 deletes its empty groups whenever another case deletes a topic.
test('an emulated client joins although the coordinator forgets an unused member id in each pause', async () => {
  const unused = new Set();
  const forgotten = new Set();
  const forgetting = {
    apis: ['JoinGroup'],
    answer: ({ body }) => {
      unused.delete(body.memberId);
      return forgotten.has(body.memberId) ? { errorCode: 25 } : undefined;
    },
    response: (body) => {
      if (body.errorCode === 79) unused.add(body.memberId);
      return body;
    },
  };
  const subject = withLimitations(await openSimulated(allProfiles), [forgetting], 1);
  const call = (operation, args) => {
    if (operation === 'time.advance') for (const id of unused) forgotten.add(id);
    return subject.call(operation, args);
  };

  const cases = await loadCases(['groups/recorded-requests']);
  const select = ['groups/recorded-requests[request=OffsetCommit v3]'];
  const { results } = await simRun({ ...subject, call }, cases, {}, { select, skipsRestarts: true });
  expect(results.map(({ verdict }) => verdict)).toEqual(['pass']);
});
