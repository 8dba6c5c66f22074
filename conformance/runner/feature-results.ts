/**
 * The result of each feature in a report.
 *
 * Shape   pure functions. The counts are of requirements, and a crash counts as one failure.
 */
import { type Feature, featureOf, features } from '../../spec/features/index.ts';
import { isGone } from '../attempts.ts';
import type { Claims } from '../claims.ts';
import type { CaseResult, Header, RequirementState, Summary } from '../result.ts';
import { isKnownFailure } from '../verdict/exit-code.ts';
import {
  afterFirstTests,
  brokenFeatures,
  featureOfResult,
  firstResultsOf,
  isSkipped,
} from './first-tests.ts';

export type FeatureState = 'conforming' | 'failing' | 'not offered' | 'not tested' | 'not claimed';

export interface FeatureResult {
  /** Absent for the requirements of `--cases`. */
  readonly feature: Feature | undefined;
  readonly title: string;
  readonly state: FeatureState;
  readonly met: number;
  /** Violated MUSTs and crashes, and how many of them the baseline or a known bug has. */
  readonly failed: number;
  readonly known: number;
  /** Violated SHOULDs. */
  readonly warned: number;
  /** Whether one of its cases was selected. */
  readonly isSelected: boolean;
  /** The subject does not claim it, does not offer it, or lacks what its first test needs. */
  readonly isAbsent: boolean;
  /** Its first test was selected, and the subject claims the feature, but does not offer it or cannot be tested for it. */
  readonly isUnmetClaim: boolean;
  /** Why none of its requirements counts as met. */
  readonly reason: string | undefined;
}

export interface Results {
  readonly header: Pick<Header, 'subject'>;
  readonly cases: readonly CaseResult[];
  readonly summary: Pick<Summary, 'requirements'>;
}

export const ownTitle = 'Own requirements';

/** In the order of the features. Libraries, clients and directories have only those with a selected case. */
export function featureResults({ header, cases, summary }: Results): FeatureResult[] {
  const states = afterFirstTests(summary.requirements, cases);
  const broken = brokenFeatures(cases);
  const selected = new Set(cases.map(featureOfResult));
  const unknown = cases.filter((result) => !isKnownFailure(result));
  const newlyViolated = new Set(
    unknown.flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req)),
  );
  const claims: Claims = header.subject.claims;
  const advertised = Object.keys(header.subject.identity.apiVersions);
  const all = [...features, undefined].map((feature): FeatureResult => {
    const idsOf = (state: RequirementState): string[] =>
      states.filter((each) => each.state === state && featureOf(each.id) === feature).map(({ id }) => id);
    const crashes = cases.filter((result) => isGone(result) && featureOf(result.reqs[0] ?? '') === feature);
    const [met, violated, warned] = [idsOf('covered-pass'), idsOf('covered-fail'), idsOf('covered-warn')];
    const failed = violated.length + crashes.length;
    const first = feature ? firstResultsOf(feature, cases) : [];
    const absence = feature && absenceOf(feature, first, claims, advertised);
    const isBroken = feature !== undefined && broken.includes(feature);
    const isSelected = feature !== undefined && selected.has(feature);
    // The cases of other features check some of its requirements too.
    const ofVerdicts =
      (isSelected || !feature) && met.length + warned.length > 0 ? 'conforming' : 'not tested';
    return {
      feature,
      title: feature?.title ?? ownTitle,
      state: failed > 0 ? 'failing' : (absence?.state ?? ofVerdicts),
      met: met.length,
      failed,
      known: violated.filter((id) => !newlyViolated.has(id)).length + crashes.filter(isKnownFailure).length,
      warned: warned.length,
      isSelected,
      isAbsent:
        absence !== undefined && (absence.state !== 'not tested' || first[0]?.ending?.cause === 'capability'),
      isUnmetClaim: first.length > 0 && absence !== undefined && !!claims.features?.includes(feature!.id),
      reason: isBroken
        ? `its first test, ${feature.firstTest?.case}, fails`
        : failed > 0
          ? undefined
          : absence?.reason,
    };
  });
  const isOfBrokers = ({ feature }: FeatureResult): boolean => advertised.length > 0 && !!feature?.firstTest;
  return all.filter((each) => isOfBrokers(each) || each.isSelected || each.state !== 'not tested');
}

/** Why the run cannot show that the feature exists. Only a broker advertises APIs. */
function absenceOf(
  feature: Feature,
  first: readonly CaseResult[],
  claims: Claims,
  advertised: readonly string[],
): Pick<FeatureResult, 'state' | 'reason'> | undefined {
  if (advertised.length === 0 || feature.firstTest === undefined) return undefined;
  const lacking = lackingApis(feature, advertised);
  if (lacking.length > 0) return { state: 'not offered', reason: `the broker lacks ${lacking.join(', ')}` };
  if (claims.features?.includes(feature.id) === false) return { state: 'not claimed', reason: undefined };
  return first.length > 0 && first.every(isSkipped)
    ? { state: 'not tested', reason: first[0]!.reason }
    : undefined;
}

/** Those of the feature, or else those of its prerequisites. */
function lackingApis({ apis = {}, needs }: Feature, advertised: readonly string[]): string[] {
  const own = Object.keys(apis).filter((api) => !advertised.includes(api));
  const needed = features.filter(({ id }) => needs.includes(id));
  return own.length > 0 ? own : needed.flatMap((feature) => lackingApis(feature, advertised));
}

/** For example `2 failed (1 known)` or `not offered: the broker lacks EndTxn`. */
export function resultText({ state, failed, known, reason, isUnmetClaim }: FeatureResult): string {
  const count = `${failed} failed${known > 0 ? ` (${known} known)` : ''}`;
  const head = state === 'failing' ? count : `${isUnmetClaim ? 'claimed, but ' : ''}${state}`;
  return reason === undefined ? head : `${head}: ${reason}`;
}
