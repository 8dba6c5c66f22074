/** The rules for a round of the cleaner accept every round that Apache Kafka's cleaner has made. */
import { expect, test } from 'vitest';
import { comparisonsOf } from '../../conformance/faults/workload/comparisons.ts';
import { argsOf } from '../../conformance/other-subjects/library-cases/cases/compaction-cases.ts';
import { cleaningOf, expectCleaning } from '../../conformance/properties/library/cleaning-rules.ts';
import { comparing } from '../../conformance/properties/scenarios/failure.ts';
import { specJson } from '../../conformance/wire/fixtures.ts';

const rows = ['compaction', 'compaction-drawn'].flatMap(
  (file) => specJson(`vectors/storage/${file}.json`).rows,
);

function roundOfKafka(row) {
  const batches = Buffer.from(row.after.map(({ log }) => log).join(''), 'hex').toString('base64');
  return cleaningOf(argsOf(row), { batches, firstDirtyOffset: row.end });
}

function violationsOf(round): string[] {
  const found: string[] = [];
  const check = comparing(
    ({ requirement, message, actual }) => void found.push(`${requirement} ${message}: ${actual}`),
  );
  expectCleaning(comparisonsOf({ check, advise: check }), round);
  return found;
}

test('Apache Kafka violates no rule', () => {
  expect(rows.flatMap((row) => violationsOf(roundOfKafka(row)).map((text) => `${row.id}: ${text}`))).toEqual(
    [],
  );
});

test('the loss of any batch with records that Apache Kafka has kept in the clean part violates one', () => {
  const unnoticed = rows.flatMap((row) => {
    const round = roundOfKafka(row);
    if (round.deleteRetentionMs === 0n || round.cleanedOffset < round.uncleanableOffset) return [];
    return round.after
      .filter(({ records, baseOffset }) => records.length > 0 && baseOffset < round.cleanedOffset)
      .filter(
        (batch) =>
          violationsOf({ ...round, after: round.after.filter((each) => each !== batch) }).length === 0,
      )
      .map(({ baseOffset }) => `${row.id}: ${baseOffset}`);
  });
  expect(unnoticed).toEqual([]);
});
