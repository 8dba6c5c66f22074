/**
 * Checks the verdicts on one limited broker:
 *   no false failure      only a requirement fails that a limitation violates, as one entry, and no case is
 *                         inconclusive;
 *   no needless silence   a requirement keeps a verdict, from any case, unless it is listed;
 *   no lost power         a case that still passes a requirement fails on its mutant;
 *   no stale id           a limitation alone has each effect that expected-verdicts.json lists for it.
 */

import { digest } from '../../../conformance/driver/chance.ts';
import { SubjectUnavailable } from '../../../conformance/driver/subject/subject.ts';
import { hasRequiredGap } from '../../../conformance/judging/attempts.ts';
import { isEnforced } from '../../../conformance/judging/claims.ts';
import { isViolation } from '../../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { checkedState } from '../../../conformance/judging/verdict/case-outcomes.ts';
import { decidingCases } from '../../../conformance/judging/verdict/deciding-cases.ts';
import type { Mutant } from '../../../conformance/mutants/source/format.ts';
import { entriesOf } from '../../../conformance/reports/entries.ts';
import { ownCheckFor } from '../../../conformance/reports/same-cause.ts';
import { missingApi } from '../../../conformance/runner/parameters.ts';
import { featureCases } from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { isKill } from '../kill.ts';
import { touches, type UsingCase } from './case-uses.ts';
import { type Correction, expectedVerdicts, type List, rowNameOf } from './expected-verdicts.ts';
import { briefly, claimsOf, type LimitedBroker, runLimited, versionsOf } from './limited-run.ts';

export interface Sample {
  readonly seed: number;
  /** At most so many cases for each limitation, and so many mutants in all. */
  readonly cases: number;
  readonly mutants: number;
}

interface Problem {
  readonly text: string;
  readonly correction?: Correction;
}

export interface Checked {
  readonly problems: readonly string[];
  /** The changes of the lists that would accept them. */
  readonly corrections: readonly Correction[];
  readonly cases: number;
  /** Cases that a limitation touches, and that are not in the sample. */
  readonly leftOut: number;
  readonly mutants: number;
}

/** One limited broker, with the results of the cases that have run on it. */
interface Trial {
  readonly broker: LimitedBroker;
  readonly all: readonly UsingCase[];
  readonly results: CaseResult[];
  /** The cases that have run with all their axis values. */
  readonly whole: Set<UsingCase>;
  /** Whether each listed id must show. */
  readonly isExact: boolean;
  listed(list: List): string[];
}

const hasVerdict = (id: string, results: readonly CaseResult[]): boolean =>
  /^covered|^undecided/.test(checkedState(id, results));

const isViolated = (id: string, results: readonly CaseResult[]): boolean =>
  results.some(({ checks }) => checks.some((check) => isViolation(check) && check.req === id));

export async function checkLimited(
  broker: LimitedBroker,
  all: readonly UsingCase[],
  allMutants: readonly Mutant[],
  sample: Sample,
  expected = expectedVerdicts,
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
  const whole = new Set([...chosen].filter(({ definition }) => !definition.axes));
  const listed = (list: List): string[] =>
    broker.names.flatMap((name) => expected[rowNameOf(name, expected)]?.[list] ?? []);
  const isExact = showsAllEffects(broker) && broker.names[0]! in expected;
  const trial: Trial = { broker, all, results, whole, isExact, listed };

  const problems = isExact ? await staleIds(trial) : [];
  for (const id of new Set([...chosen, ...refused].flatMap(({ verdicts }) => verdicts)))
    problems.push(...(await needlessSilence(trial, id)));
  problems.push(...results.flatMap((result) => falseFailures(trial, result)), ...splitEntries(results));
  const mutants = allMutants
    .filter((mutant) => isTested(trial, mutant))
    .sort((a, b) => (lot(a.id) < lot(b.id) ? -1 : 1))
    .slice(0, sample.mutants);
  for (const mutant of mutants) problems.push(...(await lostPower(trial, mutant)));
  return {
    problems: [...new Set(problems.map(({ text }) => text))],
    corrections: problems.flatMap(({ correction }) => correction ?? []),
    cases: chosen.size,
    leftOut: new Set(touched.flat()).size - refused.size - chosen.size,
    mutants: mutants.length,
  };
}

/** A further limitation may hide an effect, and a single broker has nothing to place. */
const showsAllEffects = ({ names, brokers }: LimitedBroker): boolean =>
  names.length === 1 && (brokers >= 3 || names[0]!.includes(':'));

const isRefused = ({ names }: LimitedBroker, { definition }: UsingCase): boolean =>
  missingApi(definition.apis ?? {}, { common: (api) => versionsOf(names, api) }) !== undefined;

const isTouched = (broker: LimitedBroker, each: UsingCase): boolean =>
  broker.names.some((name) => touches(name, each, broker));

const casesOf = ({ all }: Trial, id: string): UsingCase[] =>
  all.filter(({ verdicts }) => verdicts.includes(id as RequirementId));

/** These apply only where the broker has the APIs and versions that a whole application needs. */
const isOfKnownClients = (id: RequirementId): boolean =>
  id !== featureCases.compression.requirement &&
  Object.values(featureCases).some(({ requirement }) => requirement === id);

const isOwed = ({ broker, listed }: Trial, id: RequirementId): boolean =>
  isEnforced(requirements[id], claimsOf(broker.names)) &&
  !isOfKnownClients(id) &&
  ![...listed('silent'), ...listed('violated')].includes(id);

function isTested(trial: Trial, { requirement, killedBy, release, mode }: Mutant): boolean {
  const own = trial.results.filter(({ caseId, verdict }) => caseId === killedBy && verdict === 'pass');
  return !release && !mode && hasVerdict(requirement, own) && isOwed(trial, requirement as RequirementId);
}

/** Runs further cases of the requirement, with all their axis values, until the results show this. */
async function shows(trial: Trial, id: string, isShown: typeof hasVerdict): Promise<boolean> {
  const { broker, results, whole } = trial;
  for (const each of casesOf(trial, id)) {
    if (isShown(id, results)) break;
    if (whole.has(each) || isRefused(broker, each) || !isTouched(broker, each)) continue;
    if (each.definition.axes)
      results.push(...(await runLimited(broker, briefly(each.definition, broker.names))));
    if (isShown(id, results)) break;
    whole.add(each);
    results.push(...(await runLimited(broker, each.definition)));
  }
  return isShown(id, results);
}

const keepsVerdict = async (trial: Trial, id: string): Promise<boolean> =>
  casesOf(trial, id).some((each) => !isTouched(trial.broker, each)) || (await shows(trial, id, hasVerdict));

const stale = (list: List, id: string): Problem => ({
  text: `stale id: ${id} does not belong under "${list}"`,
  correction: { list, id, isStale: true },
});

/** A case may also violate a requirement in its preparation, without ever passing it. */
async function isViolatedAnywhere(trial: Trial, id: string): Promise<boolean> {
  const { broker, all, results, whole } = trial;
  if (await shows(trial, id, isViolated)) return true;
  for (const each of all.filter((other) => !whole.has(other) && isTouched(broker, other))) {
    results.push(...(await runLimited(broker, briefly(each.definition, broker.names))));
    if (!each.definition.axes) whole.add(each);
    if (isViolated(id, results)) return true;
  }
  return false;
}

async function staleIds(trial: Trial): Promise<Problem[]> {
  const problems: Problem[] = [];
  for (const id of trial.listed('silent')) {
    // In other cases a check may hold although its situation has not occurred.
    const decides = (caseId: string): boolean => decidingCases[id]?.flat().includes(caseId) ?? true;
    const all = trial.all.filter(({ definition }) => decides(definition.id));
    const results = trial.results.filter(({ caseId }) => decides(caseId));
    if (await keepsVerdict({ ...trial, all, results, whole: new Set(trial.whole) }, id))
      problems.push(stale('silent', id));
  }
  for (const id of trial.listed('violated'))
    if (casesOf(trial, id).length > 0 && !(await isViolatedAnywhere(trial, id)))
      problems.push(stale('violated', id));
  return problems;
}

async function needlessSilence(trial: Trial, id: RequirementId): Promise<Problem[]> {
  if (!isOwed(trial, id) || (await keepsVerdict(trial, id)) || (await isSilencedInParts(trial, id)))
    return [];
  const caseId = casesOf(trial, id)[0]!.definition.id;
  const reason = trial.results.find((result) => result.caseId === caseId)?.reason ?? 'not checked';
  return [{ text: `needless silence: ${id} in ${caseId}: ${reason}`, correction: { list: 'silent', id } }];
}

/**
 * Whether one limitation silences some cases of the requirement and another the rest, so that no list has it.
 */
async function isSilencedInParts(trial: Trial, id: RequirementId): Promise<boolean> {
  const { names, brokers } = trial.broker;
  if (names.length === 1 || casesOf(trial, id).length === 1) return false;
  for (const name of names) {
    const alone: Trial = { ...trial, broker: { names: [name], brokers }, results: [], whole: new Set() };
    if (!(await keepsVerdict(alone, id))) return false;
  }
  return true;
}

function falseFailures({ listed }: Trial, result: CaseResult): Problem[] {
  const { caseId, verdict, checks, reason } = result;
  if (hasRequiredGap(result) || !['pass', 'fail', 'warn', 'inapplicable', 'untestable'].includes(verdict))
    return [{ text: `false failure: ${caseId} is ${verdict}: ${reason}` }];
  return checks
    .filter((check) => isViolation(check) && !ownCheckFor(check, result))
    .filter(({ req, followsFrom }) => !listed('violated').some((id) => id === req || id === followsFrom))
    .slice(0, 1)
    .map(({ req, message }) => ({
      text: `false failure: ${req} in ${caseId}: ${message}`,
      correction: { list: 'violated', id: req },
    }));
}

/** The report must list the failures that follow from a violated requirement under its entry. */
function splitEntries(cases: readonly CaseResult[]): Problem[] {
  const entries = entriesOf({ cases }).map(({ requirement }) => requirement);
  const countEntries = (...ids: string[]): number => entries.filter((id) => id && ids.includes(id)).length;
  return cases
    .flatMap(({ checks }) => checks.filter(isViolation))
    .filter(({ req, followsFrom = req }) => countEntries(req, followsFrom) > 1)
    .map(({ req, followsFrom = req }) => ({
      text: `false failure: ${followsFrom} has a second entry, for ${req}`,
    }));
}

/** Some mutants keep a cluster of three brokers from starting. */
function withoutCluster(error: unknown): CaseResult[] {
  if (error instanceof SubjectUnavailable) return [];
  throw error;
}

/**
 * A mutant counts if its case finds it without the limitations, on the same cluster and under the same
 * profiles.
 */
async function lostPower({ broker, all, isExact, listed }: Trial, mutant: Mutant): Promise<Problem[]> {
  const { definition } = all.find((each) => each.definition.id === mutant.killedBy)!;
  const isFound = async (on: LimitedBroker): Promise<boolean> =>
    (await runLimited(on, definition, { mutant }).catch(withoutCluster)).some((result) =>
      isKill(result, mutant.requirement),
    );
  if (listed('survivors').includes(mutant.id))
    return isExact && (await isFound(broker)) ? [stale('survivors', mutant.id)] : [];
  if ((await isFound(broker)) || !(await isFound({ ...broker, names: [] }))) return [];
  const text = `lost power: ${definition.id} does not find the mutant ${mutant.id}`;
  return [{ text, correction: { list: 'survivors', id: mutant.id } }];
}
