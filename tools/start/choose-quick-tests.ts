/**
 * Chooses the tests of `ktck run --quick` for requirements. In each of its modes, a MUST gets the cheapest
 * test that one of its mutants fails, if `limitOf` allows a test of that cost for its harm.
 *
 * Shape   `npm run update` writes them to `required-tests.json`. A requirement without a mutant has the cases
 *         that decide it. One that no case for brokers checks has none, and the ledger has the reason.
 * Units   milliseconds on real processes.
 * Errors  a requirement that may have a test of any cost, but whose cases kill no mutant, throws.
 */
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import { coreMechanisms } from '../../conformance/judging/verdict/core-faults.ts';
import { decidingCases } from '../../conformance/judging/verdict/deciding-cases.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { valuesOf } from '../../conformance/runner/parameters.ts';
import { cheapMs, sharesOrdinaryCluster } from '../../conformance/runner/scheduling/quick-tests.ts';
import { parsePattern } from '../../conformance/runner/selection.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { featureOf } from '../../spec/features/index.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { Mode } from '../../spec/requirements/define.ts';
import { type RequirementId, requirementIds, requirements } from '../../spec/requirements/index.ts';
import { readKillingTests } from '../mutants/killing-tests.ts';
import { isTestOf, type Sources } from './choose-tests.ts';

const releaseOfMode: Readonly<Record<Mode, string>> = { kraft: newestRelease, zk: '3.9' };

/** What the subject files of `ktck init cluster` and `ktck init zookeeper` offer. */
const ofEveryCluster = ['time', 'nodes', 'restart', 'kill', 'pause', 'wipe', 'powerLoss', 'isolate'];
const usualMeans: Readonly<Record<Mode, readonly string[]>> = {
  kraft: ofEveryCluster,
  zk: [...ofEveryCluster, 'zookeeper', 'partition', 'listen', 'config'],
};

/** What a node adds to a test that needs a cluster of its own. */
const nodeMs = 1_000;

interface Candidate {
  readonly test: string;
  /** The number of its needs that a usual subject file does not offer. */
  readonly unusualNeeds: number;
  readonly ms: number;
  /** Whether it runs on the shared cluster, and ends within `cheapMs`. */
  readonly isCheap: boolean;
}

/**
 * Returns which tests a requirement may have in a quick run. A cheap one is for a loss of data that correct
 * clients can meet, and for any harm in ordinary traffic. Only the core mechanisms and the controllers also
 * get long tests, or a cluster of their own. No client depends on the profile `apache`.
 */
function limitOf(id: RequirementId): 'none' | 'cheap' | 'any' {
  const { level, harm, trigger, profile, status } = requirements[id];
  if (level !== 'MUST' || harm === 'other' || profile === 'apache' || status !== undefined) return 'none';
  if ([...coreMechanisms, 'controllers'].some((feature) => feature === featureOf(id)?.id)) return 'any';
  return trigger === 'ordinary' || (harm === 'data' && trigger !== 'invalid') ? 'cheap' : 'none';
}

function runsIn(mode: Mode, { needs = [], controllers, since, until }: CaseDefinition): boolean {
  const needsKraft = controllers !== undefined || needs.includes('controllers');
  const isOfOtherMode = mode === 'zk' ? needsKraft : needs.includes('zookeeper');
  return !isOfOtherMode && appliesTo(releaseOfMode[mode], since, until);
}

/**
 * Returns the pattern for a recorded test. It names no version of an API, which a subject need not offer, and
 * no part of a situation, which runs as a step.
 */
function patternOf(test: string, { id, axes = {} }: CaseDefinition): string {
  const kept = [...parsePattern(test).axes].filter(([name]) =>
    axes.situation ? name === 'situation' : !('api' in (axes[name] ?? [])),
  );
  return kept.length === 0 ? id : `${id}[${kept.map((pair) => pair.join('=')).join(',')}]`;
}

function candidateOf(definition: CaseDefinition, recorded: string | undefined, mode: Mode): Candidate {
  const { id, nodes = 1, controllers = 0, destructive, fallback } = definition;
  const { needs = [], config, controllers: leastControllers } = fallback ?? definition;
  const means = [...needs, ...(config ? ['config'] : []), ...(leastControllers ? ['controllers'] : [])];
  const startMs = destructive || definition.config ? nodeMs * (nodes + controllers) : 0;
  const ms = startMs + recordedDurations.of(id) / valuesOf(definition, releaseOfMode[mode]);
  return {
    test: recorded && isTestOf(recorded, definition) ? patternOf(recorded, definition) : id,
    unusualNeeds: means.filter((need) => !usualMeans[mode].includes(need)).length,
    ms,
    isCheap: sharesOrdinaryCluster(definition) && ms < cheapMs,
  };
}

/** Lists the tests that a mutant of the requirement fails, or else those that decide it, with their cases. */
function testsOf(id: RequirementId, sources: Sources): [CaseDefinition, string | undefined][] {
  const { cases, mutants, recorded, deciding } = sources;
  const checking = cases.filter(({ checks }) => checks.includes(id));
  const killing = mutants
    .filter(({ requirement }) => requirement === id)
    .flatMap(({ id: mutant, killedBy, secondCase }) =>
      checking
        .filter((each) => each.id === killedBy || each.id === secondCase)
        .map((each): [CaseDefinition, string | undefined] => [each, recorded[mutant]]),
    );
  const decisive = checking.filter((each) => deciding[id]?.flat().includes(each.id));
  if (limitOf(id) === 'any' && checking.length > 0 && killing.length + decisive.length === 0)
    throw new Error(`--quick has no test for ${id}: add a mutant that a case for brokers kills.`);
  return killing.length > 0 ? killing : decisive.map((each) => [each, undefined]);
}

/**
 * Returns the chosen tests, each with its requirements. A test that a usual subject can run comes before a
 * cheaper one, and a test that is chosen already costs nothing.
 */
export function chooseQuickTests(sources: Sources): Record<string, RequirementId[]> {
  const rows = requirementIds.flatMap((id) => {
    const limit = limitOf(id);
    if (limit === 'none') return [];
    const tests = testsOf(id, sources);
    return requirements[id].applies.modes.map((mode) => ({
      id,
      candidates: tests
        .filter(([each]) => runsIn(mode, each))
        .map((test) => candidateOf(...test, mode))
        .filter(({ isCheap }) => isCheap || limit === 'any'),
    }));
  });

  const chosen: { id: RequirementId; test: string }[] = [];
  const addedMs = ({ test, ms }: Candidate): number => (chosen.some((each) => each.test === test) ? 0 : ms);
  // Requirements without a choice come first, so that the others can use their tests.
  for (const { id, candidates } of rows.toSorted((a, b) => a.candidates.length - b.candidates.length)) {
    const [best] = candidates.toSorted((a, b) => a.unusualNeeds - b.unusualNeeds || addedMs(a) - addedMs(b));
    if (best) chosen.push({ id, test: best.test });
  }

  const byTest = [...Map.groupBy(chosen, ({ test }) => test)].sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(
    byTest.map(([test, own]) => [test, [...new Set(own.map(({ id }) => id))].sort()]),
  );
}

export async function quickTestsFile(): Promise<ReadonlyMap<string, string>> {
  const tests = chooseQuickTests({
    cases: await loadSuite(),
    mutants: await loadMutants(),
    recorded: readKillingTests(),
    deciding: decidingCases,
  });
  const lines = Object.entries(tests).map(
    ([test, ids]) => `  ${JSON.stringify(test)}: ${JSON.stringify(ids)}`,
  );
  return new Map([['conformance/runner/scheduling/required-tests.json', `{\n${lines.join(',\n')}\n}\n`]]);
}
