/**
 * Checks the verdicts on one limited broker:
 *   no false failure      only a requirement fails that a limitation violates, as one entry, and no case is inconclusive;
 *   no needless silence   a requirement keeps a verdict, from any case, unless it needs what is missing;
 *   no lost power         a case that still passes a requirement fails on its mutant.
 */
import type { Mutant } from '../../../adapters/reference/mutant-adapter.ts';
import { digest } from '../../../conformance/driver/chance.ts';
import { SubjectUnavailable } from '../../../conformance/driver/operations.ts';
import { findingsOf } from '../../../conformance/reports/findings.ts';
import { isViolation } from '../../../conformance/runner/checks.ts';
import { missingApi } from '../../../conformance/runner/plan.ts';
import type { CaseResult } from '../../../conformance/runner/result.ts';
import { stateOf } from '../../../conformance/runner/summary.ts';
import { isEnforced } from '../../../conformance/runner/verdicts.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { isKill } from '../kill.ts';
import { touches, type UsingCase } from './case-uses.ts';
import { disables, needsMissing, violates } from './expected-verdicts.ts';
import { isKnownSilence } from './known-silences.ts';
import { briefly, claimsOf, type LimitedBroker, runLimited, versionsOf } from './limited-run.ts';

export interface Sample {
  readonly seed: number;
  /** At most so many cases for each limitation, and so many mutants in all. */
  readonly cases: number;
  readonly mutants: number;
}

export interface Checked {
  readonly problems: readonly string[];
  readonly cases: number;
  /** Cases that a limitation touches, and that are not in the sample. */
  readonly leftOut: number;
  /** Requirements without a verdict in the sample that known-silences.ts lists. */
  readonly exceptions: number;
  readonly mutants: number;
}

const hasVerdict = (id: string, results: readonly CaseResult[]): boolean =>
  stateOf(id, results).startsWith('covered');

export async function checkLimited(
  broker: LimitedBroker,
  all: readonly UsingCase[],
  allMutants: readonly Mutant[],
  sample: Sample,
): Promise<Checked> {
  const lot = (id: string): string => digest(`${sample.seed} ${broker.names} ${id}`);
  const shuffled = all.toSorted((a, b) => (lot(a.definition.id) < lot(b.definition.id) ? -1 : 1));
  const touched = broker.names.map((name) => shuffled.filter((each) => touches(name, each, broker)));
  // Cases that the planner refuses cost nothing, so all of them count.
  const refused = new Set(touched.flat().filter((each) => isRefused(broker, each)));
  const chosen = new Set(
    touched.flatMap((some) => some.filter((each) => !refused.has(each)).slice(0, sample.cases)),
  );
  const results: CaseResult[] = [];
  for (const { definition } of chosen)
    results.push(...(await runLimited(broker, briefly(definition, broker.names))));

  const problems: string[] = [];
  let exceptions = 0;
  for (const id of new Set([...chosen, ...refused].flatMap(({ verdicts }) => verdicts))) {
    if (hasVerdict(id, results) || !isOwed(broker, id)) continue;
    const cases = all.filter(({ verdicts }) => verdicts.includes(id));
    if (cases.some((each) => !broker.names.some((name) => touches(name, each, broker)))) continue;
    if (broker.names.some((name) => isKnownSilence(name, id))) exceptions++;
    else problems.push(...(await silenceOf(broker, id, cases, results)));
  }
  problems.push(...results.flatMap((result) => falseFailures(broker, result)), ...splitEntries(results));

  const mutants = allMutants
    .filter(({ requirement, killedBy, release, mode }) => {
      const own = results.filter(({ caseId, verdict }) => caseId === killedBy && verdict === 'pass');
      return (
        !release && !mode && hasVerdict(requirement, own) && isOwed(broker, requirement as RequirementId)
      );
    })
    .filter(({ id }) => !broker.names.some((name) => disables(name, id)))
    .sort((a, b) => (lot(a.id) < lot(b.id) ? -1 : 1))
    .slice(0, sample.mutants);
  for (const mutant of mutants) problems.push(...(await lostPower(broker, mutant, all)));
  const leftOut = new Set(touched.flat()).size - refused.size - chosen.size;
  return {
    problems: [...new Set(problems)],
    cases: chosen.size,
    leftOut,
    exceptions,
    mutants: mutants.length,
  };
}

const isRefused = ({ names }: LimitedBroker, { definition }: UsingCase): boolean =>
  missingApi(definition.apis ?? {}, { common: (api) => versionsOf(names, api) }) !== undefined;

const isOwed = ({ names }: LimitedBroker, id: RequirementId): boolean =>
  isEnforced(requirements[id], claimsOf(names)) && !names.some((name) => needsMissing(name, id));

function falseFailures({ names }: LimitedBroker, result: CaseResult): string[] {
  const { caseId, verdict, checks, reason, claimedNotExercised } = result;
  if (claimedNotExercised || !['pass', 'fail', 'warn', 'inapplicable', 'untestable'].includes(verdict))
    return [`false failure: ${caseId} is ${verdict}: ${reason}`];
  return checks
    .filter(isViolation)
    .filter(
      ({ req, followsFrom = req }) =>
        !names.some((name) => violates(name, req) || violates(name, followsFrom)),
    )
    .slice(0, 1)
    .map(({ req, message }) => `false failure: ${req} in ${caseId}: ${message}`);
}

/** The report must list the failures that follow from a violated requirement under its entry. */
function splitEntries(cases: readonly CaseResult[]): string[] {
  const entries = findingsOf({ cases }).map(({ requirement }) => requirement);
  const entriesOf = (...ids: string[]): number => entries.filter((id) => id && ids.includes(id)).length;
  return cases
    .flatMap(({ checks }) => checks.filter(isViolation))
    .filter(({ req, followsFrom = req }) => entriesOf(req, followsFrom) > 1)
    .map(({ req, followsFrom = req }) => `false failure: ${followsFrom} has a second entry, for ${req}`);
}

/** Runs further cases of the requirement, with all their axis values, until one gives a verdict. Adds their results. */
async function silenceOf(
  broker: LimitedBroker,
  id: RequirementId,
  cases: readonly UsingCase[],
  results: CaseResult[],
): Promise<string[]> {
  for (const { definition } of cases.filter((each) => !isRefused(broker, each))) {
    if (definition.axes || !results.some(({ caseId }) => caseId === definition.id))
      results.push(...(await runLimited(broker, definition)));
    if (hasVerdict(id, results)) return [];
  }
  const caseId = cases[0]!.definition.id;
  const reason = results.find((result) => result.caseId === caseId)?.reason ?? 'not checked';
  return [`needless silence: ${id} in ${caseId}: ${reason}`];
}

/** Some mutants keep a cluster of three brokers from starting. */
function withoutCluster(error: unknown): CaseResult[] {
  if (error instanceof SubjectUnavailable) return [];
  throw error;
}

/** A mutant counts if its case finds it without the limitations, on the same cluster and under the same profiles. */
async function lostPower(
  broker: LimitedBroker,
  mutant: Mutant,
  all: readonly UsingCase[],
): Promise<string[]> {
  const { definition } = all.find((each) => each.definition.id === mutant.killedBy)!;
  const isFound = async (on: LimitedBroker): Promise<boolean> =>
    (await runLimited(on, definition, { mutant }).catch(withoutCluster)).some((result) =>
      isKill(result, mutant.requirement),
    );
  if ((await isFound(broker)) || !(await isFound({ ...broker, names: [] }))) return [];
  return [`lost power: ${definition.id} does not find the mutant ${mutant.id}`];
}
