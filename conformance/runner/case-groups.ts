/**
 * Divides cases into groups that each run on one cluster.
 *
 * Cases share clusters, because a start takes longer than most cases, and most cases spend their time
 * waiting. They can share one if they need the same broker settings, number of nodes and security. A
 * *destructive* case injects faults, which would disturb the others. It gets its own cluster, unless it can
 * share its faults.
 */
import type { CaseDefinition, CaseOutline } from '../case.ts';
import { securityCapabilities } from '../driver/subject/capabilities.ts';
import type { Subject } from '../driver/subject/subject.ts';
import { acceptsSetting, configOf } from './background-work.ts';
import { brokersFor } from './case-needs.ts';
import { kindOf } from './cluster-kinds.ts';

/** What a cluster is started with. */
export interface ClusterSpec {
  readonly config: Readonly<Record<string, string>>;
  /** The number of brokers. */
  readonly nodes: number;
  /** The number of nodes that are only controllers, if the cases ask for one. */
  readonly controllers?: number | undefined;
  /**
   * Its tests run one at a time, because they share accounts, and some ACLs and quotas apply to all of them.
   */
  readonly secured?: boolean | undefined;
}

/** Cases that run on the same cluster. */
export interface CaseGroup extends ClusterSpec {
  readonly cases: readonly CaseDefinition[];
  /** Whether the cases may run at the same time. */
  readonly shared: boolean;
  /** Its cases are destructive, and wait for each other at each fault (scheduling/shared-faults.ts). */
  readonly sharesFaults?: true;
}

/** Whether the case needs a cluster with a security feature. */
export const isSecured = ({ needs = [] }: CaseOutline): boolean =>
  needs.some((need) => securityCapabilities.includes(need));

type Offers = Parameters<typeof configOf>[1] &
  Parameters<typeof brokersFor>[1] &
  Partial<Pick<Subject, 'clock'>>;

/**
 * Returns the settings of the case's *kind* of cluster, as far as a real subject accepts them. A kind joins
 * settings that concern different features, so that one start serves all their cases.
 */
function settingsOfKind(definition: CaseDefinition, subject: Offers): CaseGroup['config'] {
  const kind = subject.clock === 'real' ? kindOf(definition) : undefined;
  return Object.fromEntries(Object.entries(kind ?? {}).filter(([name]) => acceptsSetting(subject, name)));
}

/** Returns the settings, size and security of the cluster that the case needs. */
function clusterOf(definition: CaseDefinition, subject: Offers): ClusterSpec {
  const { controllers } = definition;
  return {
    config: { ...settingsOfKind(definition, subject), ...configOf(definition, subject) },
    nodes: brokersFor(definition, subject),
    ...(controllers === undefined ? {} : { controllers }),
    ...(isSecured(definition) && { secured: true }),
  };
}

/** Whether the cluster of the group has a setting for which one of its cases has not asked. */
export const hasSettingsOfKind = ({ shared, cases, config }: CaseGroup, subject: Offers): boolean =>
  shared && cases.some((each) => Object.keys(configOf(each, subject)).length < Object.keys(config).length);

/** Whether the cluster has no settings, separate controllers or security. */
export const isOrdinary = ({ config, controllers, secured }: ClusterSpec): boolean =>
  Object.keys(config).length === 0 && controllers === undefined && !secured;

/** Counts the brokers and controllers of a cluster. */
export const sizeOf = ({ nodes, controllers = 0 }: ClusterSpec): number => nodes + controllers;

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
): CaseGroup[] {
  const byCluster = (some: readonly CaseDefinition[]): Omit<CaseGroup, 'shared'>[] =>
    [...Map.groupBy(some, (definition) => clusterKeyOf(definition, subject))]
      .sort(([a], [b]) => a.length - b.length || (a < b ? -1 : 1))
      .map(([, members]) => ({ ...clusterOf(members[0]!, subject), cases: members }));

  const isHarmless = ({ destructive, mayCrash }: CaseDefinition): boolean => !destructive && !mayCrash;
  const sharesFaults = (each: CaseDefinition): boolean =>
    mayShareFaults && each.sharesFaults === true && !isHarmless(each) && !each.mayCrash && !isSecured(each);
  const alone = cases
    .filter((each) => !isHarmless(each) && !sharesFaults(each))
    .sort((a, b) => Number(a.mayCrash ?? false) - Number(b.mayCrash ?? false));
  const sharing = (some: readonly CaseDefinition[]): CaseGroup[] =>
    byCluster(some.filter(isHarmless)).map((group) => ({ ...group, shared: true }));
  const damaging = cases.filter(({ mayDamage }) => mayDamage).flatMap((each) => sharing([each]));

  const groups: CaseGroup[] = [
    ...sharing(cases.filter(({ mayDamage }) => !mayDamage)),
    ...byCluster(cases.filter(sharesFaults)).map(
      (group): CaseGroup => ({ ...group, shared: false, sharesFaults: true }),
    ),
    ...alone.map((definition) => ({ ...clusterOf(definition, subject), cases: [definition], shared: false })),
  ];
  return [...groups.sort((a, b) => sizeOf(a) - sizeOf(b)), ...damaging];
}
