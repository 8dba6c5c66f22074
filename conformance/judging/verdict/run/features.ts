/**
 * Says for each feature whether the subject conforms, fails, lacks it, or was tested only in part, and why.
 * The counts are of requirements, and a crash counts as one failure.
 *
 * The *first test* of a feature is a basic case that shows whether the subject has the feature at all. A
 * *gap* is a part of a test that did not run. `npm start` is this project's short run on its own broker.
 */

import { type Feature, featureOf, features } from '../../../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../../../spec/requirements/index.ts';
import { failedChecks, isGone } from '../../attempts.ts';
import type { ApiVersions } from '../../baseline.ts';
import { isEnforced } from '../../claims.ts';
import type { RequirementState, Summary } from '../../report.ts';
import { type CaseOutcomes, hasOnly } from '../case-outcomes.ts';
import { coreFaults } from '../core-faults.ts';
import { casesOfFeature, decidingCases } from '../deciding-cases.ts';
import { featureOfResult, firstResultsOf, isSkipped } from '../first-tests.ts';
import { gapRules } from '../gap-rules.ts';
import { failsAsExpected } from '../problems/problems.ts';
import type { CoreFaultResult } from './core-fault-results.ts';
import { type NpmStartOutcome, npmStartText } from './npm-start.ts';
import { cutsOf, hasMutants, type RunFacts, stopOf } from './run-facts.ts';

export interface FeatureResult {
  /** Absent for the requirements of `--cases`. */
  readonly feature: Feature | undefined;
  readonly title: string;
  readonly state: 'conforming' | 'partial' | 'failing' | 'not offered' | 'not tested' | 'not claimed';
  /** Why it is not conforming, unless ordinary failures say so; or that it conforms only in `npm start`. */
  readonly reason?: string | undefined;
  readonly met: number;
  /** Violated MUSTs and crashes, and how many of them the baseline or a known bug has. */
  readonly failed: number;
  readonly known: number;
  readonly crashes: number;
  /** Violated SHOULDs. */
  readonly warned: number;
  /** The MUSTs and SHOULDs that apply to the subject, and are neither met nor violated. */
  readonly untested: number;
  /** The faults that test it. Only a run on a broker has them, and `npm start` has none. */
  readonly faults: readonly CoreFaultResult[];
  /** Whether one of its cases has a result. */
  readonly isSelected: boolean;
  /** The subject may have it, and the budget has left out some of its cases. */
  readonly isLeftOut: boolean;
  /** The subject does not claim it, does not offer it, or lacks what its first test needs. */
  readonly isAbsent: boolean;
  /**
   * Its first test was selected, and the subject claims the feature, but does not offer it or cannot be
   * tested for it.
   */
  readonly isUnmetClaim: boolean;
}

type Standing = Pick<FeatureResult, 'state' | 'reason'>;
type Run = RunFacts &
  Pick<Summary, 'requirements'> & {
    readonly outcomes: CaseOutcomes;
    readonly ofNpmStart: NpmStartOutcome | undefined;
    readonly coreFaults: readonly CoreFaultResult[];
  };

export const ownTitle = 'Own requirements';

/**
 * Returns the API versions that the subject advertises, or `undefined` if there are none, as for a library.
 */
export function advertisedBy({ header }: RunFacts): ApiVersions | undefined {
  const { apiVersions = {} } = header?.subject.identity ?? {};
  return Object.keys(apiVersions).length > 0 ? apiVersions : undefined;
}

/**
 * Returns the state and the counts of requirements of each feature, in the order of the features. Libraries,
 * clients and directories have only those with a selected case.
 */
export function featureResults(run: Run): FeatureResult[] {
  const { header, cases, outcomes } = run;
  const selected = new Map(cases.map((result) => [result.caseId, featureOfResult(result)]));
  const byFeature = Map.groupBy(run.requirements, ({ id }) => featureOf(id)?.id ?? '');
  const newlyFailed = cases.filter((result) => !failsAsExpected(result)).flatMap(failedChecks);

  const all = [...features, undefined].map((feature): FeatureResult => {
    const own = byFeature.get(feature?.id ?? '') ?? [];
    const having = (state: RequirementState) => own.filter((each) => each.state === state);
    const crashes = cases.filter((result) => isGone(result) && featureOf(result.reqs[0] ?? '') === feature);
    const known = having('covered-fail').filter(({ id }) => !newlyFailed.some(({ req }) => req === id));
    const failed = having('covered-fail').length + crashes.length;

    const [first] = feature ? firstResultsOf(feature, cases) : [];
    const absence = feature && absenceOf(feature, run);
    const isOfIt = (id: string): boolean =>
      feature ? selected.get(id) === feature : own.some((each) => each.id in outcomes.get(id)!.states);
    const ran = [...selected.keys()].filter(isOfIt);
    const isBroken = first && outcomes.get(first.caseId)!.breaksFeature;
    const reason = isBroken ? `its first test, ${first.caseId}, fails` : undefined;

    return {
      feature,
      title: feature?.title ?? ownTitle,
      ...(failed > 0
        ? { state: 'failing', reason }
        : (absence ?? progressOf(feature, ran, { ...run, requirements: own }))),
      met: having('covered-pass').length,
      failed,
      known: known.length + crashes.filter(failsAsExpected).length,
      crashes: crashes.length,
      warned: having('covered-warn').length,
      untested: own.filter(({ id, state }) => !state.startsWith('covered') && isDemanded(id, run)).length,
      faults: faultsOf(feature, run),
      isSelected: ran.length > 0,
      isLeftOut: !absence && whyLeftOut(feature, run) !== undefined,
      isAbsent: !!absence && (absence.state !== 'not tested' || first?.ending?.cause === 'capability'),
      isUnmetClaim: !!first && !!absence && !!header?.subject.claims.features?.includes(feature!.id),
    };
  });

  const hasResult = ({ isSelected, state, met, warned }: FeatureResult): boolean =>
    isSelected || state !== 'not tested' || met + warned > 0;
  return all.filter((each) => (advertisedBy(run) && each.feature?.firstTest) || hasResult(each));
}

const faultsOf = (feature: Feature | undefined, run: Run): CoreFaultResult[] =>
  run.coreFaults.filter(({ tests }) => feature !== undefined && tests.includes(feature.id));

/** Whether the requirement is a MUST or SHOULD that is enforced under the subject's claims. */
function isDemanded(id: string, { header }: RunFacts): boolean {
  const requirement = requirements[id as RequirementId];
  const isBinding = requirement.level !== 'MAY' && !requirement.status;
  return isBinding && header !== undefined && isEnforced(requirement, header.subject.claims);
}

/**
 * Decides whether a feature that exists and has no failure is conforming, partial or not tested. `run` has
 * only its requirements.
 */
function progressOf(feature: Feature | undefined, ran: readonly string[], run: Run): Standing {
  const { outcomes, ofNpmStart } = run;
  if (ofNpmStart) return progressInNpmStart(feature, ofNpmStart);

  const begun =
    run.summary?.leftOut?.unfinished?.filter((id) => casesOfFeature(feature?.id ?? '').includes(id)) ?? [];
  if (begun.length === 0 && ran.every((id) => hasOnly(outcomes.get(id)!, 'inapplicable', 'untestable')))
    return { state: 'not tested', reason: whyLeftOut(feature, run) };

  const needed = [...new Set([...(feature && hasMutants(run) ? neededCases(feature, run) : []), ...ran])];
  const unfinished = needed.filter((id) => outcomes.get(id)?.isPartial ?? true);
  const undecided = needed.filter(
    (id) =>
      !unfinished.includes(id) && !hasOnly(outcomes.get(id)!, 'pass', 'warn', 'inapplicable', 'untestable'),
  );
  const advertised = advertisedBy(run);
  const lacking = feature && advertised ? lackingVersions([feature], advertised) : [];

  const own = [...new Set([...(feature && hasMutants(run) ? casesOfFeature(feature.id) : []), ...ran])];
  const fault = faultsOf(feature, run).find(({ state }) => state !== 'passed' && state !== 'skipped');
  const gap = gapAgainstConforming(run);
  const reason = [
    unfinished[0] && extentText(own, begun, unfinished, run),
    undecided[0] && `${undecided[0]}${undecided[1] ? ` and ${undecided.length - 1} more` : ''} did not pass`,
    fault &&
      !unfinished[0] &&
      `the fault "${fault.name}" ${fault.state === 'not shown' ? 'was' : 'has'} ${fault.state}`,
    gap && !unfinished[0] && `a test has left out ${gap}`,
    lacking[0] && `the broker lacks ${lacking.join(', ')}`,
    !hasMutants(run) && !unfinished[0] && stopOf(run) && 'the run was cut short',
  ]
    .filter(Boolean)
    .join('; ');
  return reason ? { state: 'partial', reason } : { state: 'conforming' };
}

/**
 * Returns the text of a gap that has kept one of these requirements from being met, so that the feature
 * cannot count as conforming.
 */
function gapAgainstConforming(run: Run): string | undefined {
  const open = run.requirements.filter(
    ({ id, state }) => !state.startsWith('covered') && isDemanded(id, run),
  );
  return run.cases
    .flatMap(({ gaps = [] }) => gaps)
    .find(
      ({ cause, requirements: ids, isRequired }) =>
        !isRequired && !gapRules[cause].allowsConforming && open.some(({ id }) => ids.includes(id)),
    )?.text;
}

/** Names the budget if it has left out cases of the feature. */
function whyLeftOut(feature: Feature | undefined, { summary }: Run): string | undefined {
  const own = casesOfFeature(feature?.id ?? '');
  const { cases = [], reason } = summary?.leftOut ?? {};
  return cases.some((id) => own.includes(id)) ? `${reason} ended before its cases` : undefined;
}

/**
 * Says how many of a feature's own cases ran, for example `5 of 114 cases ran (2 in part), 70 skipped`. Those
 * that were found not to apply are not counted. It names an unfinished case if these counts and the flags of
 * the run do not explain what is missing.
 */
function extentText(
  all: readonly string[],
  begun: readonly string[],
  unfinished: readonly string[],
  run: Run,
): string {
  const { outcomes } = run;
  const wasSkipped = (id: string): boolean =>
    outcomes.has(id) && !begun.includes(id) && hasOnly(outcomes.get(id)!, 'inapplicable', 'untestable');
  const own = all.filter((id) => !(wasSkipped(id) && hasOnly(outcomes.get(id)!, 'inapplicable')));
  const skipped = own.filter(wasSkipped);
  const ran = own.filter((id) => (outcomes.has(id) || begun.includes(id)) && !wasSkipped(id));
  const inPart = ran.filter((id) => unfinished.includes(id));
  const isExplained = cutsOf(run).length > 0 && unfinished.some((id) => own.includes(id));

  return [
    `${ran.length} of ${own.length} cases ran`,
    inPart.length > 0 ? ` (${inPart.length} in part)` : '',
    skipped.length > 0 ? `, ${skipped.length} skipped` : '',
    isExplained ? '' : `; ${unfinished[0]} did not run in full`,
  ].join('');
}

/**
 * Decides the state of a feature under `npm start`: not tested if none of its requirements is met, partial if
 * one is undecided, and otherwise conforming.
 */
function progressInNpmStart(feature: Feature | undefined, ofNpmStart: NpmStartOutcome): Standing {
  const isOwn = (id: string): boolean => featureOf(id) === feature;
  if (![...ofNpmStart.met].some(isOwn)) return { state: 'not tested' };
  const [open, ...more] = [...ofNpmStart.open].filter(isOwn);
  if (open === undefined) return { state: 'conforming', reason: npmStartText };
  return {
    state: 'partial',
    reason: `${open}${more[0] ? ` and ${more.length} more` : ''} remained undecided`,
  };
}

/**
 * Returns the cases that a feature needs to conform: its own, and those of other features that decide one of
 * its open requirements. `--select FEATURE` asks only for the former.
 */
function neededCases(feature: Feature, run: Run): string[] {
  const isAskedFor = run.header?.invocation?.select?.includes(feature.id) && stopOf(run) === undefined;
  const deciding = run.requirements.flatMap(({ id, state }) =>
    state !== 'covered-pass' && state !== 'excluded' ? (decidingCases[id] ?? []).flat() : [],
  );
  // A feature selects only single tests of the cases that have its faults.
  const wasSelected = (id: string): boolean =>
    run.outcomes.has(id) && !coreFaults.some(({ caseId }) => caseId === id);
  return [...casesOfFeature(feature.id), ...deciding.filter((id) => !isAskedFor || wasSelected(id))];
}

/**
 * Returns the state of a feature that is not offered, is not claimed, or whose first test was skipped. It is
 * `undefined` for any other feature, and for a subject without advertised APIs.
 */
function absenceOf(feature: Feature, run: Run): Standing | undefined {
  const advertised = advertisedBy(run);
  if (advertised === undefined || feature.firstTest === undefined) return undefined;
  const lacking = lackingApis(feature, advertised);
  if (lacking.length > 0) return { state: 'not offered', reason: `the broker lacks ${lacking.join(', ')}` };
  if (run.header?.subject.claims.features?.includes(feature.id) === false) return { state: 'not claimed' };
  const first = firstResultsOf(feature, run.cases);
  return first[0] && first.every(isSkipped) ? { state: 'not tested', reason: first[0].reason } : undefined;
}

/** Returns the essential APIs of the feature that the broker lacks, or else those of its prerequisites. */
function lackingApis({ apis = {}, needs }: Feature, advertised: ApiVersions): string[] {
  const own = Object.keys(apis).filter((api) => !(api in advertised));
  const needed = features.filter(({ id }) => needs.includes(id));
  return own.length > 0 ? own : needed.flatMap((feature) => lackingApis(feature, advertised));
}

/**
 * Returns the APIs of these features that the broker lacks in the version that clients need, such as `Fetch
 * v7`.
 */
export function lackingVersions(some: readonly Feature[], advertised: ApiVersions): string[] {
  const needed = some.flatMap(({ apis, furtherApis }) => Object.entries({ ...apis, ...furtherApis }));
  const highest = (api: string): number => Number(/^\d+-(\d+)$/.exec(advertised[api] ?? '')?.[1] ?? -1);
  return [
    ...new Set(needed.filter(([api, version]) => highest(api) < version).map((each) => each.join(' v'))),
  ];
}
