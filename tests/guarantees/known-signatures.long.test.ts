/**
 * Goal    no mutant is excused as a known bug of Apache Kafka that has another cause.
 * Method  the case of each known bug runs on all mutants of its requirements, under the name of an affected
 *         release. Signatures in generated cases are tried in the same way, on a release that avoids nothing.
 */
import { describe, expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { knownBugs, withKnownBugs } from '../../conformance/judging/verdict/known-bugs.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { openInSharedThread } from '../support/shared-thread.ts';
import { repeating, seed, simRun } from '../support/sim-run.ts';

/** The mutants that put a known bug into the reference. The list is model-labelled. */
const sameCause = {
  'TIR-044-a': 'FAULT-1',
  'TIR-044-b': 'FAULT-1',
  'TIR-019-a': 'FAULT-2',
  'TIR-035-a': 'FAULT-3',
  'TIR-060-a': 'FAULT-5',
  'LOF-003-e': 'FAULT-8',
  'RET-012-a': 'FAULT-10',
  'GUA-064-n': 'FAULT-12',
  'REP-030-a': 'FAULT-12',
  'REP-014-b': 'FAULT-13',
  'TXN-020-a': 'FAULT-14',
  'DIR-031-a': 'FAULT-15',
  'TXN-029-a': 'FAULT-16',
  'FET-043-a': 'FAULT-17',
  'CMP-009-b': 'FAULT-18',
  'GUA-094-a': 'FAULT-19',
  'CMP-006-b': 'FAULT-21',
  'CMP-006-f': 'FAULT-21',
  'FET-035-a': 'FAULT-22',
  'ELE-035-a': 'FAULT-26',
  'ELE-035-b': 'FAULT-26',
  'ELE-036-a': 'FAULT-27',
  'GUA-064-o': 'FAULT-28',
  'FEN-005-a': 'FAULT-34',
  'ELE-040-b': 'FAULT-38',
  'CMP-038-d': 'FAULT-39',
};

const mutants = (await loadMutants()).filter(
  ({ release, mode, requirement }) => !release && !mode && !ofAcknowledgedData.includes(requirement),
);
const pairs = knownBugs.flatMap((fault) =>
  mutants
    .filter(
      ({ requirement, killedBy }) =>
        killedBy === fault.case || fault.failures.some(({ req }) => req === requirement),
    )
    .map((mutant) => ({ fault, mutant })),
);

/** For the bugs that a recognised release meets without a fault, a generated test in which it does. */
const generatedTests = {
  'FAULT-4': 'properties/tiered-partition[history=1]',
  'FAULT-8': 'situations/admin[situation=moved-leader]',
  'FAULT-9': 'situations/admin[situation=added-replica]',
};

/** A new leader returns 0 until it knows its high watermark. */
const zeroAfterElection = {
  id: 'zero-after-election',
  file: 'reference/partitions/offsets/list-offsets.ts',
  from: 'return notAvailable(query); // GUA-022',
  to: 'return { ...NOTHING, offset: 0, leaderEpoch: partition.leaderEpoch };',
};

const addressOf = (fault) => `apache-kafka@${fault.reproducedOn.at(-1)}`;

async function resultsOf(mutant, pattern, facts = {}) {
  const subject = await openInSharedThread(mutant, `builtin:mutant/${mutant.id}`, seed);
  try {
    const cases = await loadCases([pattern.split('[')[0]]);
    const select = pattern.includes('[') ? [pattern] : [];
    return (await simRun({ ...subject, ...facts }, cases, {}, { select, failFast: true })).results;
  } finally {
    await subject.stop();
  }
}

const falseExcuses = (mutant, results) =>
  results.flatMap(({ knownFault }) => knownFault?.id ?? []).filter((id) => id !== sameCause[mutant.id]);

describe(repeating('tests/guarantees/known-signatures.long.test.ts'), () => {
  test.each([
    [
      'a cleaner that removes last values is not taken for a gap after a power loss',
      mutants.find(({ id }) => id === 'CMP-001-a'),
      'situations/power[situation=lost-power-briefly]',
    ],
    ['a latest offset of 0 is not taken for a race', zeroAfterElection, 'properties/fault-rounds'],
  ])('%s', async (_, mutant, pattern) => {
    const results = await resultsOf(mutant, pattern, { knownAs: 'apache-kafka@4.3.1' });
    expect(results.map(({ verdict, knownFault }) => [verdict, knownFault?.id])).toEqual([
      ['fail', undefined],
    ]);
  });

  test.each(pairs)('$mutant.id in the case of $fault.id', async ({ fault, mutant }) => {
    const results = await resultsOf(mutant, fault.case, { knownAs: addressOf(fault) });
    expect(falseExcuses(mutant, results)).toEqual([]);
  });

  test.each(pairs.filter(({ fault }) => fault.id in generatedTests))(
    '$mutant.id in a generated test of $fault.id',
    async ({ fault, mutant }) => {
      const results = await resultsOf(mutant, generatedTests[fault.id]);
      const recognised = results.map((result) => withKnownBugs(result, addressOf(fault)));
      expect(falseExcuses(mutant, recognised)).toEqual([]);
    },
  );
});
