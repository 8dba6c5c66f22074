/**
 * Chooses the tests of `npm start`: for each requirement of brokers, the cheapest test that one of its
 * mutants fails.
 *
 * Shape   `npm run update` writes them to `generated/tests.json`. A requirement without a mutant has the
 *         cases that decide it.
 * Errors  a requirement that a case checks, but for which no test can be chosen, throws.
 */
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { NpmStart } from '../../conformance/judging/report.ts';
import { decidingCases } from '../../conformance/judging/verdict/deciding-cases.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { valuesOf } from '../../conformance/runner/parameters.ts';
import { parsePattern } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { type KillingTests, readKillingTests } from '../mutants/killing-tests.ts';

export interface Sources {
  readonly cases: readonly CaseDefinition[];
  readonly mutants: readonly Mutant[];
  readonly recorded: KillingTests;
  readonly deciding: typeof decidingCases;
}

interface Candidate {
  readonly test: string;
  readonly cost: number;
  /** The time of its case on real processes, which decides between equal costs. */
  readonly realMs: number;
}

/** A recorded test is out of date if the parameters of its case have changed. */
export function isTestOf(test: string, { id, axes = {}, optionalAxes }: CaseDefinition): boolean {
  const named = parsePattern(test).axes;
  const isOffered = ([name, value]: [string, string]): boolean => {
    const axis = axes[name] ?? optionalAxes?.[name] ?? [];
    if (!('api' in axis)) return axis.map(String).includes(value);
    return Number(value) >= (axis.from ?? 0) && Number(value) <= (axis.to ?? Number.POSITIVE_INFINITY);
  };
  const namesAll = Object.keys(axes).every((name) => named.has(name));
  return test.startsWith(`${id}[`) && namesAll && [...named].every(isOffered);
}

/** The cost is a rough time in the simulator, where a test on one shared broker counts 1. */
function candidateOf(definition: CaseDefinition, recorded: string | undefined): Candidate {
  const { id, nodes = 1, controllers = 0, destructive, isDrawn, optionalAxes } = definition;
  const isHistory = isDrawn && optionalAxes !== undefined;
  const cost = (nodes + controllers) * (destructive ? 2 : 1) * (isHistory ? 30 : 1);
  const realMs = recordedDurations.of(id);
  if (recorded !== undefined && isTestOf(recorded, definition)) return { test: recorded, cost, realMs };
  return { test: id, cost: cost * valuesOf(definition, newestRelease), realMs };
}

/**
 * A case runs in the newest release and in KRaft mode if it can, where the mutant of another release or mode
 * shows nothing.
 */
function preferringNewest(mutants: readonly Mutant[]): readonly Mutant[] {
  const newest = mutants.filter(({ release, mode }) => release === undefined && mode === undefined);
  return newest.length > 0 ? newest : mutants;
}

export function chooseTests({ cases, mutants, recorded, deciding }: Sources): NpmStart['tests'] {
  const byId = new Map(cases.map((each) => [each.id, each]));
  const byRequirement = Map.groupBy(
    mutants.filter(({ requirement, killedBy }) =>
      byId.get(killedBy)?.checks.some((id) => id === requirement),
    ),
    ({ requirement }) => requirement,
  );
  const candidatesOf = ({ id, killedBy, secondCase }: Mutant): Candidate[] =>
    [killedBy, secondCase ?? []].flat().map((caseId) => candidateOf(byId.get(caseId)!, recorded[id]));
  // Requirements without a choice come first, so that the others can use their tests.
  const rows = [...new Set(cases.flatMap(({ checks }) => checks))]
    .sort()
    .map((id) => ({ id, candidates: preferringNewest(byRequirement.get(id) ?? []).flatMap(candidatesOf) }))
    .sort((a, b) => a.candidates.length - b.candidates.length);
  const taken = new Set<string>();
  const addedCost = ({ test, cost }: Candidate): number => (taken.has(test) ? 0 : cost);
  const chosen = rows.map(({ id, candidates }): [string, string[]] => {
    const [cheapest] = candidates.toSorted((a, b) => addedCost(a) - addedCost(b) || a.realMs - b.realMs);
    const tests = cheapest ? [cheapest.test] : (deciding[id] ?? []).flat().filter((each) => byId.has(each));
    if (tests.length === 0)
      throw new Error(`npm start has no test for ${id}: add a mutant that a case for brokers kills.`);
    for (const test of tests) taken.add(test);
    return [id, tests];
  });
  return Object.fromEntries(chosen.sort());
}

export async function startTestsFile(): Promise<ReadonlyMap<string, string>> {
  const tests = chooseTests({
    cases: await loadSuite(),
    mutants: await loadMutants(),
    recorded: readKillingTests(),
    deciding: decidingCases,
  });
  const lines = Object.entries(tests).map(([id, own]) => `  "${id}": ${JSON.stringify(own)}`);
  return new Map([['tools/start/generated/tests.json', `{\n${lines.join(',\n')}\n}\n`]]);
}
