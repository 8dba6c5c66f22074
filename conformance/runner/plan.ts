/**
 * Plans a run: groups the cases that can share a cluster, and expands their axes. Cases that cannot run
 * get a verdict and a reason.
 *
 * Shape   `expandAxes` needs a session, because an axis can be the common versions of an API.
 */

import { type FeatureId, featureOfCase } from '../../spec/features/index.ts';
import type { Profile } from '../../spec/requirements/define.ts';
import { requirements } from '../../spec/requirements/index.ts';
import type { Axis, CaseDefinition, CaseFacts, CaseOutline } from '../case.ts';
import type { UntestableCause } from '../driver/endings.ts';
import { type Subject, securityCapabilities } from '../driver/subject/operations.ts';
import { onlyRemovedVersions, specifiedRange, zstdApis } from '../driver/subject/ranges.ts';
import { appliesTo } from '../driver/subject/releases.ts';
import type { Session } from '../driver/subject/session.ts';
import { isClaimed } from '../judging/claims.ts';
import type { CaseResult } from '../judging/result.ts';
import { acceptsSetting, configOf } from './background-work.ts';
import { brokersFor, lackOfEveryForm, originalOf } from './case-needs.ts';
import { kindOf } from './cluster-kinds.ts';

export type AxisValues = Readonly<Record<string, string | number | boolean>>;

/** The verdict and reason of a case that cannot run on this subject. */
export interface Refusal {
  readonly verdict: 'inapplicable' | 'untestable';
  readonly cause?: UntestableCause;
  readonly reason: string;
}

/** The release, profiles and features to test against, and whether cases may end the process. */
export interface Permission {
  readonly release: string;
  /** By default all. */
  readonly profiles?: readonly Profile[];
  readonly features?: readonly FeatureId[];
  readonly allowCrash: boolean;
}

/** Why the case is not for this release, mode or profiles; otherwise `undefined`. */
export function whyInapplicable(
  definition: CaseOutline,
  { release, profiles }: Pick<Permission, 'release' | 'profiles'>,
  hasZooKeeper: boolean,
): string | undefined {
  if (!appliesTo(release, definition.since, definition.until)) {
    const span = [
      definition.since && `since ${definition.since}`,
      definition.until && `before ${definition.until}`,
    ];
    return `the case applies to releases ${span.filter(Boolean).join(' and ')}; the subject is tested as ${release}`;
  }

  if (definition.needs?.includes('zookeeper') && !hasZooKeeper) return 'the case applies to ZooKeeper mode';
  const isOfKraft = definition.checks.every((id) => !requirements[id].applies.modes.includes('zk'));
  if (isOfKraft && hasZooKeeper) return 'the case applies to KRaft mode';

  const needed = [...new Set(definition.checks.map((id) => requirements[id].profile))];
  if (profiles === undefined || needed.some((profile) => isClaimed(profile, { profiles }))) return undefined;
  return `the case applies to the profile ${needed.join(' or ')}, which the subject does not claim`;
}

/** Why the case cannot run, as far as this can be decided without a connection; otherwise `undefined`. */
export function refusalOf(
  definition: CaseOutline,
  subject: Subject,
  permission: Permission,
): Refusal | undefined {
  const why = whyInapplicable(definition, permission, subject.capabilities.has('zookeeper'));
  if (why !== undefined) return { verdict: 'inapplicable', reason: why };

  const feature = featureOfCase(originalOf(definition).checks);
  if (feature !== undefined && permission.features?.includes(feature.id) === false)
    return { verdict: 'inapplicable', reason: `the subject does not claim the feature ${feature.id}` };

  const lack = lackOfEveryForm(definition, subject);
  if (lack !== undefined) return { verdict: 'untestable', cause: 'capability', reason: lack };
  if (!definition.mayCrash || permission.allowCrash) return undefined;
  const reason = 'the case may crash the broker; it needs --allow-crash';
  return { verdict: 'untestable', cause: 'permission', reason };
}

/** Cases that run on the same cluster. */
export interface Group {
  readonly config: Readonly<Record<string, string>>;
  /** The number of brokers. */
  readonly nodes: number;
  readonly controllers?: number;
  /**
   * Its cases run one at a time, because they share accounts, and some ACLs and quotas apply to all of them.
   */
  readonly secured?: true;
  readonly cases: readonly CaseDefinition[];
  /** Whether the cases may run at the same time. */
  readonly shared: boolean;
  /** Its cases are destructive, and meet at each fault (shared-faults.ts). */
  readonly sharesFaults?: true;
}

type GroupCluster = Pick<Group, 'config' | 'nodes' | 'controllers' | 'secured'>;

/** Whether the case needs a cluster with a security feature. */
export const isSecured = ({ needs = [] }: CaseOutline): boolean =>
  needs.some((need) => securityCapabilities.includes(need));

type Offers = Parameters<typeof configOf>[1] &
  Parameters<typeof brokersFor>[1] &
  Partial<Pick<Subject, 'clock'>>;

/** Returns the settings of the case's kind of cluster, as far as a real subject accepts them. */
function settingsOfKind(definition: CaseDefinition, subject: Offers): Group['config'] {
  const kind = subject.clock === 'real' ? kindOf(definition) : undefined;
  return Object.fromEntries(Object.entries(kind ?? {}).filter(([name]) => acceptsSetting(subject, name)));
}

/** Returns the settings, size and security of the cluster that the case needs. */
function clusterOf(definition: CaseDefinition, subject: Offers): GroupCluster {
  const { controllers } = definition;
  return {
    config: { ...settingsOfKind(definition, subject), ...configOf(definition, subject) },
    nodes: brokersFor(definition, subject),
    ...(controllers === undefined ? {} : { controllers }),
    ...(isSecured(definition) && { secured: true }),
  };
}

/** Whether the cluster of the group has a setting for which one of its cases has not asked. */
export const hasSettingsOfKind = ({ shared, cases, config }: Group, subject: Offers): boolean =>
  shared && cases.some((each) => Object.keys(configOf(each, subject)).length < Object.keys(config).length);

/** Whether the cluster has no settings, separate controllers or security. */
export const isOrdinary = ({ config, controllers, secured }: GroupCluster): boolean =>
  Object.keys(config).length === 0 && controllers === undefined && !secured;

/** Counts the brokers and controllers of a cluster. */
export const sizeOf = ({ nodes, controllers = 0 }: GroupCluster): number => nodes + controllers;

const takesAnyConfig: Offers = { capabilities: new Set(['config']) };

/** Returns a key that is equal for cases that need the same kind of cluster. */
export function clusterKeyOf(definition: CaseDefinition, subject = takesAnyConfig): string {
  const { config, nodes, controllers = 0 } = clusterOf(definition, subject);
  const size = nodes + controllers > 1 ? `${nodes} brokers, ${controllers} controllers` : '';
  return `${JSON.stringify(Object.entries(config).sort())}${size}${isSecured(definition) ? 'secured' : ''}`;
}

/**
 * Divides the cases into groups that each run on one cluster. Cases with the default configuration come
 * first, then those with other configurations, then destructive ones, each on its own cluster unless they
 * share faults. This order holds among clusters of one size, and smaller clusters come first. Groups whose
 * only risk is `mayDamage` come last.
 */
export function groupCases(
  cases: readonly CaseDefinition[],
  subject = takesAnyConfig,
  mayShareFaults = false,
): Group[] {
  const byCluster = (some: readonly CaseDefinition[]): Omit<Group, 'shared'>[] =>
    [...Map.groupBy(some, (definition) => clusterKeyOf(definition, subject))]
      .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1))
      .map(([, members]) => ({ ...clusterOf(members[0]!, subject), cases: members }));

  const isHarmless = ({ destructive, mayCrash }: CaseDefinition): boolean => !destructive && !mayCrash;
  const meets = (each: CaseDefinition): boolean =>
    mayShareFaults && each.sharesFaults === true && !isHarmless(each) && !each.mayCrash && !isSecured(each);
  const alone = cases
    .filter((each) => !isHarmless(each) && !meets(each))
    .sort((a, b) => Number(a.mayCrash ?? false) - Number(b.mayCrash ?? false));
  const sharing = (some: readonly CaseDefinition[]): Group[] =>
    byCluster(some.filter(isHarmless)).map((group) => ({ ...group, shared: true }));
  const damaging = cases.filter(({ mayDamage }) => mayDamage).flatMap((each) => sharing([each]));

  const groups: Group[] = [
    ...sharing(cases.filter(({ mayDamage }) => !mayDamage)),
    ...byCluster(cases.filter(meets)).map(
      (group): Group => ({ ...group, shared: false, sharesFaults: true }),
    ),
    ...alone.map((definition) => ({ ...clusterOf(definition, subject), cases: [definition], shared: false })),
  ];
  return [...groups.sort((a, b) => sizeOf(a) - sizeOf(b)), ...damaging];
}

/** The first of these APIs that the subject lacks in this version and all later ones, such as `Fetch v7`. */
export const missingApi = (
  apis: Readonly<Record<string, number>>,
  { common }: Pick<Session, 'common'>,
): string | undefined =>
  Object.entries(apis)
    .find(([api, lowest]) => (common(api)?.max ?? -1) < lowest)
    ?.join(' v');

/** All combinations of the axis values, or the reason why there is none. */
export function expandAxes(definition: CaseDefinition, session: Session): AxisValues[] | Refusal {
  const nodes = definition.nodes ?? 1;
  if (session.nodes.length < nodes) {
    const reason = `the case needs ${nodes} brokers; the cluster has ${session.nodes.length}`;
    return { verdict: 'untestable', cause: 'capability', reason };
  }
  return valuesOnSubject(definition, session);
}

/** Like `expandAxes`, for a session of any size. */
export function valuesOnSubject(definition: CaseDefinition, session: Session): AxisValues[] | Refusal {
  const missing = missingApi(definition.apis ?? {}, session);
  if (missing !== undefined) {
    const [removed] = Object.keys(definition.apis!).flatMap((api) => onlyRemovedVersions(session, api) ?? []);
    return { verdict: 'inapplicable', reason: removed ?? `the subject does not offer ${missing}` };
  }

  let product: AxisValues[] = [{}];
  for (const [name, axis] of Object.entries(definition.axes ?? {})) {
    const values = axisValues(axis, session);
    if (values.length === 0) {
      return {
        verdict: 'inapplicable',
        reason: `the subject offers none of the API versions that the case tests`,
      };
    }
    product = product.flatMap((point) => values.map((value) => ({ ...point, [name]: value })));
  }
  return product;
}

/** All combinations of the axis values of a case, or `undefined` if they depend on the versions of an API. */
export function listedValuesOf({ axes = {} }: CaseOutline): AxisValues[] | undefined {
  let product: AxisValues[] = [{}];
  for (const [name, axis] of Object.entries(axes)) {
    if ('api' in axis) return undefined;
    product = product.flatMap((point) => axis.map((value) => ({ ...point, [name]: value })));
  }
  return product;
}

/** How often the case runs on a broker with all versions. */
export const valuesOf = ({ axes = {} }: CaseOutline, release: string): number =>
  Object.values(axes).reduce((product, axis) => product * Math.max(1, lengthOf(axis, release)), 1);

/** Counts the values of an axis on a broker with all versions of this release. */
function lengthOf(axis: Axis, release: string): number {
  if (!('api' in axis)) return axis.length;
  const range = specifiedRange(axis.api, release);
  if (range === undefined) return 0;
  if (hasOnlyLowest(axis)) return 1;
  return Math.min(range.max, axis.to ?? range.max) - Math.max(range.min, axis.from ?? range.min) + 1;
}

/**
 * Returns the values of an axis that the subject supports: the listed ones, or the common versions of an API.
 */
function axisValues(axis: Axis, session: Session): readonly (string | number | boolean)[] {
  if (!('api' in axis)) return axis.filter((value) => value !== 'zstd' || !missingApi(zstdApis, session));
  const range = session.common(axis.api);
  if (!range) return [];
  const from = Math.max(range.min, axis.from ?? range.min);
  const to = Math.min(range.max, axis.to ?? range.max, hasOnlyLowest(axis) ? from : range.max);
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => from + i);
}

/** Whether `firstOfEachAxis` has left only the lowest version that the subject offers. */
const hasOnlyLowest = (axis: Axis): boolean => 'onlyLowest' in axis;

/** The short form of a long case, which `[form=short]` also selects. Other cases stay as they are. */
export function shortFormOf(definition: CaseDefinition): CaseDefinition {
  const form = definition.optionalAxes?.form;
  return form ? { ...definition, axes: { ...definition.axes, form } } : definition;
}

/**
 * Returns the form of a drawn case that plays its sequence to the end, however long that takes. Other cases
 * stay as they are.
 */
export function wholeFormOf(definition: CaseDefinition): CaseDefinition {
  const length = definition.optionalAxes?.length;
  return length ? { ...definition, axes: { ...definition.axes, length } } : definition;
}

/** The case with only the first value of each axis, for short runs over many cases. */
export function firstOfEachAxis(definition: CaseDefinition, release: string): CaseDefinition {
  const axes = Object.entries(definition.axes ?? {}).map(([name, axis]): [string, Axis] => {
    if (!('api' in axis)) return [name, axis.slice(0, 1)];
    const lowest = Math.max(axis.from ?? 0, specifiedRange(axis.api, release)?.min ?? 0);
    const brief = { ...axis, from: lowest, onlyLowest: true };
    return [name, brief];
  });
  const brief = { wholeAxes: definition.axes, ...definition, axes: Object.fromEntries(axes) };
  return brief;
}

type WithAxes = CaseFacts &
  Pick<CaseDefinition, 'axes' | 'optionalAxes'> & { wholeAxes?: CaseDefinition['axes'] };

/**
 * Returns how many sets of parameters the whole case has, and whether these values select a short form. Only
 * a broker has a session.
 */
export function extentOf(
  { axes = {}, wholeAxes = axes, optionalAxes = {} }: WithAxes,
  values: AxisValues,
  session?: Session,
): Pick<CaseResult, 'parameterSets' | 'isShortened'> {
  const names = Object.keys(values);
  const sizes = Object.values(wholeAxes).map((axis) =>
    session ? axisValues(axis, session).length : 'api' in axis ? 1 : axis.length,
  );
  return {
    ...(names.length > 0 && { parameterSets: sizes.reduce((product, size) => product * size, 1) }),
    ...(names.some((name) => name in optionalAxes && values[name] !== 'whole') && { isShortened: true }),
  };
}
