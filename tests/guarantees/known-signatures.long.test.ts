/**
 * Goal    no mutant is excused as a known bug of Apache Kafka that has another cause.
 * Method  the case of each known bug runs on the mutants of its requirements, under the name of an affected
 *         release.
 */
import { describe, expect, test } from 'vitest';
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { knownFaults } from '../../conformance/judging/verdict/known-faults.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import { everyNth, repeating, seed, simRun } from '../support/sim-run.ts';

/** The mutants that put a known bug into the reference. The list is model-labelled. */
const sameCause = {
  'TIR-044-a': 'FAULT-1',
  'TIR-019-a': 'FAULT-2',
  'TIR-035-a': 'FAULT-3',
  'TIR-060-a': 'FAULT-5',
  'LOF-003-e': 'FAULT-8',
  'RET-012-a': 'FAULT-10',
  'GUA-064-n': 'FAULT-12',
  'TXN-020-a': 'FAULT-14',
  'DIR-031-a': 'FAULT-15',
  'TXN-029-a': 'FAULT-16',
  'FET-043-a': 'FAULT-17',
  'GUA-094-a': 'FAULT-19',
  'CMP-006-b': 'FAULT-21',
  'CMP-006-f': 'FAULT-21',
  'FET-035-a': 'FAULT-22',
  'ELE-035-a': 'FAULT-26',
  'ELE-036-a': 'FAULT-27',
  'GUA-064-o': 'FAULT-28',
  'GUA-022-a': 'FAULT-32',
};

const mutants = (await loadMutants()).filter(
  ({ release, mode, requirement }) => !release && !mode && !ofAcknowledgedData.includes(requirement),
);
const pairs = knownFaults.flatMap((fault) =>
  mutants
    .filter(
      ({ requirement, killedBy }) =>
        killedBy === fault.case || fault.failures.some(({ req }) => req === requirement),
    )
    .map((mutant) => ({ fault, mutant })),
);

async function resultsOf({ fault, mutant }, select = []) {
  const subject = await openMutant(mutant, `builtin:mutant/${mutant.id}`, seed);
  try {
    const named = { ...subject, knownAs: `apache-kafka@${fault.reproducedOn.at(-1)}` };
    return (await simRun(named, await loadCases([fault.case]), {}, { select, failFast: true })).results;
  } finally {
    await subject.stop();
  }
}

describe(repeating('tests/guarantees/known-signatures.long.test.ts'), () => {
  test('a cleaner that removes last values is not taken for a gap after a power loss', async () => {
    const pair = pairs.find(({ fault, mutant }) => fault.id === 'FAULT-25' && mutant.id === 'CMP-001-a');
    const results = await resultsOf(pair, ['situations/power[situation=lost-power-briefly]']);
    expect(results.map(({ verdict, knownFault }) => [verdict, knownFault?.id])).toEqual([
      ['fail', undefined],
    ]);
  });

  test.each(everyNth(20, pairs))('$mutant.id in the case of $fault.id', async (pair) => {
    const excuses = (await resultsOf(pair)).flatMap(({ knownFault }) => knownFault?.id ?? []);
    expect(excuses.filter((id) => id !== sameCause[pair.mutant.id])).toEqual([]);
  });
});
