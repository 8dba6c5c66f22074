/**
 * Each model must find known bugs within a few seeds, shrink them to a few steps, and save a scenario that
 * fails again.
 *
 * Shape   An argument is a regular expression that selects cases or mutants.
 */
import { loadMutants, openMutant } from '../../adapters/reference/mutant-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Scenario } from '../../conformance/properties/scenarios/model.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models } from '../../conformance/properties/scenarios/models.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { say } from '../support/external-session.ts';
import { simRun } from '../support/sim-run.ts';

/** By the name of the case. */
const bugs: Readonly<Record<string, readonly string[]>> = {
  topics: ['CFG-010-a'],
  'topics-with-faults': ['GUA-010-a'],
  'one-partition': ['LOF-003-a'],
  idempotence: ['IDM-001-a'],
  'idempotence-with-faults': ['IDM-007-a'],
  transactions: ['MARK-007-a', 'TXN-012-a'],
  'transactions-with-faults': ['MARK-019-a'],
  compaction: ['CMP-001-a'],
  'compacted-transactions': ['CMP-006-c'],
  'compacted-transactions-with-faults': ['CMP-006-c'],
  'classic-groups': ['GRP-009-a'],
  'classic-groups-with-faults': ['GRP-017-a'],
  'one-group': ['no-assignments'],
  'consumer-groups': ['CGP-002-c'],
  'consumer-groups-with-faults': ['CGP-014-a'],
  'committed-offsets': ['GOF-004-a'],
  'committed-offsets-with-faults': ['GOF-001-a'],
  'fetch-sessions': ['FSN-005-a', 'FET-021-b'],
  'replicated-partition': ['GUA-020-a'],
  'replicated-partition-with-faults': ['GUA-017-a'],
  'replicated-coordinators-with-faults': ['GUA-036-a'],
  'tiered-partition': ['TIR-020-a', 'TIR-026-a'],
  'tiered-partition-with-faults': ['TIR-039-a'],
  'tiered-replicas': ['TIR-028-a'],
  requests: ['CFG-010-a'],
  'mixed-with-faults': ['GUA-016-m'],
  'mixed-on-one-broker-with-faults': ['MARK-019-m'],
};
const mostSeeds = 6;
const mostSteps = 12;

const [suite, mutants] = [await loadSuite(), await loadMutants()];
// The consumers of `one-group` behave well, and no mutant of the project breaks their usual path.
mutants.push({ ...mutants.find(({ id }) => id === 'GRP-015-a')!, id: 'no-assignments', to: 'NO_ASSIGNMENT' });

/** The requirement that fails first, and the scenario that is saved for it. */
async function failureOf(id: string, definition: CaseDefinition, seed: number) {
  const subject = await openMutant(mutants.find((each) => each.id === id)!, `builtin:mutant/${id}`, seed);
  let scenario: Scenario | undefined;
  const keepEvidence = ({ executed }: { executed: { scenarios?: readonly unknown[] } }): never[] => {
    scenario ??= executed.scenarios?.[0] as Scenario | undefined;
    return [];
  };
  const { results } = await simRun(subject, [definition], { keepEvidence }, { seed, failFast: true });
  await subject.stop();
  return {
    requirement: results.flatMap(({ checks }) => checks).find(({ verdict }) => verdict === 'fail')?.req,
    scenario,
  };
}

async function isFound(name: string, id: string): Promise<boolean> {
  const definition = suite.find((each) => each.id === `properties/${name}`)!;
  for (let seed = 1; seed <= mostSeeds; seed++) {
    const { requirement, scenario } = await failureOf(id, definition, seed);
    if (requirement === undefined || scenario === undefined) continue;
    const saved = savedCase(
      'own/saved',
      models.find((model) => model.name === scenario.model)!,
      scenario.steps,
    );
    // A seed also decides how long messages take, and a race need not end alike with each.
    let again: string | undefined;
    for (let other = 1; other <= mostSeeds; other++)
      again ??= (await failureOf(id, saved, other)).requirement;
    say(
      `${name} finds ${id} with seed ${seed}: ${requirement} after ${scenario.steps.length} steps, and ${again ?? 'nothing'} in their replay`,
    );
    if (again === undefined) say(JSON.stringify(scenario));
    return scenario.steps.length <= mostSteps && again !== undefined;
  }
  say(`${name} does not find ${id}: node tests/external/models.external.ts ${id}`);
  return false;
}

const selected = Object.entries(bugs)
  .flatMap(([name, ids]) => ids.map((id) => [name, id] as const))
  .filter((pair) => new RegExp(process.argv[2] ?? '').test(pair.join(' ')));
let found = 0;
for (const [name, id] of selected) if (await isFound(name, id)) found++;
say(`${found} of ${selected.length} bugs were found, shrunk and replayed`);
process.exitCode = found === selected.length && found > 0 ? 0 : 1;
