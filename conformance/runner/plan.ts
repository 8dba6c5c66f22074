/**
 * Plans a run: selects cases, groups those that can share a cluster, and expands their axes. Cases that
 * cannot run get a verdict and a reason.
 *
 * Shape   `expandAxes` needs a session, because an axis can be the common versions of an API.
 * Errors  a pattern that matches no case throws `BadSelection` (exit code 64).
 */

import {
  type Feature,
  type FeatureId,
  featureNamed,
  featureOf,
  featureOfCase,
} from '../../spec/features/index.ts';
import type { Level, Profile } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { Axis, CaseDefinition, CaseFacts, CaseOutline } from '../case.ts';
import { isClaimed } from '../claims.ts';
import type { UntestableCause } from '../driver/endings.ts';
import { grouped } from '../driver/grouped.ts';
import { type Subject, securityCapabilities } from '../driver/subject/operations.ts';
import { onlyRemovedVersions, specifiedRange, zstdApis } from '../driver/subject/ranges.ts';
import { appliesTo } from '../driver/subject/releases.ts';
import type { Session } from '../driver/subject/session.ts';
import type { CaseResult } from '../result.ts';
import { configOf } from './background-work.ts';
import { brokersFor, formFor, lackOf, originalOf } from './case-needs.ts';
import { formerAxes, replacedCases } from './replaced-cases.ts';

export type AxisValues = Readonly<Record<string, string | number | boolean>>;

/** A selection with a pattern or requirement that does not exist, or without any case. */
export class BadSelection extends Error {
  override readonly name = 'BadSelection';
}

/**
 * The selection options. Patterns are case ids with `*`, optionally followed by `[axis=value,…]`. `select`
 * also takes features.
 */
export interface Selection {
  readonly select: readonly string[];
  readonly skip: readonly string[];
  readonly reqs: readonly string[];
  readonly levels: readonly Level[];
}

/** A parsed pattern. */
export interface Pattern {
  readonly id: RegExp;
  readonly axes: ReadonlyMap<string, string>;
  /** The feature with this name. A suite may have the same name. */
  readonly feature?: Feature | undefined;
}

/**
 * Parses a pattern such as `produce/*[version=9,codec=gzip]`. It throws `BadSelection` for a malformed one.
 */
export function parsePattern(text: string): Pattern {
  const match = /^([^[\]]+)(?:\[([^\]]*)\])?$/.exec(text.trim());
  if (!match)
    throw new BadSelection(
      `The pattern "${text}" cannot be read; write it like "produce/*" or "fetch/one[version=12]".`,
    );

  const escaped = match[1]!
    .replace(/[.+^${}()|\\]/g, '\\$&')
    .replaceAll('*', '.*')
    .replaceAll('?', '.');

  const axes = new Map<string, string>();
  // A value may have commas.
  for (const part of (match[2] ?? '').split(/,(?=[^,=]+=)/).filter((piece) => piece !== '')) {
    const [, name, value] = /^([^=]*)=(.*)$/.exec(part) ?? [];
    if (name === undefined || value === undefined)
      throw new BadSelection(`The pattern "${text}" has a parameter without a value.`);
    axes.set(name.trim(), value.trim());
  }
  return { id: new RegExp(`^${escaped}(?:/.*)?$`), axes, feature: featureNamed(text.trim()) };
}

/**
 * Parses several patterns. A pattern that matches the id of a replaced case also stands for its cell, or for
 * the result that has the cell.
 */
export const parsePatterns = (texts: readonly string[], as: 'cell' | 'result' = 'cell'): Pattern[] =>
  texts.map(parsePattern).flatMap((pattern) => [
    pattern,
    ...[...replacedCases]
      .filter(([id, { caseId }]) => pattern.id.test(id) && !pattern.id.test(caseId))
      .filter(() => [...pattern.axes.keys()].every((name) => formerAxes.includes(name)))
      .map(([, replacement]) => parsePattern(replacement[as])),
  ]);

const matchesId = (patterns: readonly Pattern[], id: string): boolean =>
  patterns.some((pattern) => pattern.id.test(id));

/** Whether a pattern selects the case with these axis values. */
export function wantsAxis(patterns: readonly Pattern[], id: string, axis: AxisValues): boolean {
  return patterns.some(
    (pattern) =>
      pattern.id.test(id) && [...pattern.axes].every(([name, value]) => String(axis[name]) === value),
  );
}

/**
 * Whether a pattern names the feature of the case. Replication also has the cases on a cluster that mix it
 * with other features.
 */
export function wantsFeature(
  patterns: readonly Pattern[],
  { checks, nodes = 1 }: Pick<CaseDefinition, 'checks' | 'nodes'>,
): boolean {
  const isAbout = (feature: Feature): boolean =>
    feature === featureOfCase(checks) ||
    (feature.id === 'replication' && nodes > 1 && checks.some((id) => featureOf(id) === feature));
  return patterns.some(({ feature }) => feature !== undefined && isAbout(feature));
}

/**
 * The values that the patterns select, each with the optional axes that its pattern names. Without patterns,
 * or with one for the case's feature, all values are selected.
 */
export function selectedAxes(
  patterns: readonly Pattern[],
  definition: CaseDefinition,
  values: readonly AxisValues[],
): AxisValues[] {
  const { id, optionalAxes = {} } = definition;
  if (patterns.length === 0 || wantsFeature(patterns, originalOf(definition))) return [...values];
  const selected = values.flatMap((axis) =>
    patterns.flatMap((pattern) => {
      const named = Object.entries(optionalAxes).flatMap(([name, known]) =>
        known.filter((value) => value === pattern.axes.get(name)).map((value) => [name, value]),
      );
      const narrowed: AxisValues = { ...axis, ...Object.fromEntries(named) };
      return wantsAxis([pattern], id, narrowed) ? [narrowed] : [];
    }),
  );
  return [...new Map(selected.map((axis) => [JSON.stringify(axis), axis])).values()];
}

type Patterns = Pick<Selection, 'select' | 'skip'>;

/**
 * Whether an earlier selection has restricted the axis values of a case, and the present one differs from it.
 */
export function mayLackValues(caseId: string, earlier: Patterns, present: Patterns): boolean {
  const textOf = ({ select, skip }: Patterns): string => JSON.stringify([select, skip]);
  const restricting = parsePatterns([...earlier.select, ...earlier.skip]).filter(({ axes }) => axes.size > 0);
  return matchesId(restricting, caseId) && textOf(earlier) !== textOf(present);
}

/** The level of a case: the strictest level of its requirements. */
export function levelOf(definition: Pick<CaseFacts, 'checks'>): Level {
  const levels = definition.checks.map((id) => requirements[id]?.level);
  return levels.includes('MUST') ? 'MUST' : levels.includes('SHOULD') ? 'SHOULD' : 'MAY';
}

/**
 * Returns the selected cases, in the order of their ids. It throws `BadSelection` for an unknown pattern,
 * requirement or parameter, and if no case remains.
 */
export function selectCases<Case extends CaseOutline>(all: readonly Case[], selection: Selection): Case[] {
  const select = parsePatterns(selection.select);
  const skip = parsePatterns(selection.skip);
  const reqs = selection.reqs.map(knownRequirement).flatMap((id) => [id, requirements[id].exceptionTo ?? id]);

  for (const text of [...selection.select, ...selection.skip]) {
    const patterns = parsePatterns([text]);
    const isFeature = selection.select.includes(text) && featureNamed(text) !== undefined;
    if (!isFeature && !all.some(({ id }) => matchesId(patterns, id)))
      throw new BadSelection(`The pattern "${text}" matches no case.`);
  }

  const chosen = all.filter(
    (definition) =>
      (select.length === 0 || matchesId(select, definition.id) || wantsFeature(select, definition)) &&
      !skip.some((pattern) => pattern.axes.size === 0 && pattern.id.test(definition.id)) &&
      (reqs.length === 0 || definition.checks.some((id) => reqs.includes(id))) &&
      (selection.levels.length === 0 || selection.levels.includes(levelOf(definition))),
  );
  if (chosen.length === 0) throw new BadSelection('The selection contains no case to run.');

  const mistakes = select.flatMap((pattern) =>
    chosen.filter(({ id }) => pattern.id.test(id)).map((definition) => unknownAxis(pattern, definition)),
  );
  if (mistakes.length > 0 && !mistakes.includes(undefined)) throw new BadSelection(mistakes[0]);
  return chosen.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Why the pattern can select no value of the case. Versions depend on the subject. */
function unknownAxis(pattern: Pattern, facts: CaseOutline): string | undefined {
  const { axes, optionalAxes } = facts;
  const all = new Map(Object.entries({ ...axes, ...optionalAxes }));
  for (const [name, value] of pattern.axes) {
    const axis = all.get(name);
    if (axis === undefined)
      return `${facts.id} has no parameter "${name}"; it has ${[...all.keys()].join(', ') || 'none'}.`;
    if (Array.isArray(axis) && !axis.map(String).includes(value))
      return `The parameter ${name} of ${facts.id} has no value "${value}"; it has ${axis.join(', ')}.`;
  }
  return undefined;
}

/** Returns the id, or throws `BadSelection` if there is no such requirement. */
function knownRequirement(id: string): RequirementId {
  if (!(id in requirements)) throw new BadSelection(`There is no requirement ${id}.`);
  return id as RequirementId;
}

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

/** Why the case cannot run, as far as this can be decided without a connection; otherwise `undefined`. */
export function refusalOf(
  definition: CaseDefinition,
  subject: Subject,
  permission: Permission,
): Refusal | undefined {
  if (!appliesTo(permission.release, definition.since, definition.until)) {
    const span = [
      definition.since && `since ${definition.since}`,
      definition.until && `before ${definition.until}`,
    ];
    const reason = `the case applies to releases ${span.filter(Boolean).join(' and ')}; the subject is tested as ${permission.release}`;
    return { verdict: 'inapplicable', reason };
  }

  if (definition.needs?.includes('zookeeper') && !subject.capabilities.has('zookeeper'))
    return { verdict: 'inapplicable', reason: 'the case applies to ZooKeeper mode' };
  const isOfKraft = definition.checks.every((id) => !requirements[id].applies.modes.includes('zk'));
  if (isOfKraft && subject.capabilities.has('zookeeper'))
    return { verdict: 'inapplicable', reason: 'the case applies to KRaft mode' };

  const { profiles } = permission;
  const needed = [...new Set(definition.checks.map((id) => requirements[id].profile))];
  if (profiles !== undefined && !needed.some((profile) => isClaimed(profile, { profiles }))) {
    const reason = `the case applies to the profile ${needed.join(' or ')}, which the subject does not claim`;
    return { verdict: 'inapplicable', reason };
  }
  const feature = featureOfCase(originalOf(definition).checks);
  if (feature !== undefined && permission.features?.includes(feature.id) === false)
    return { verdict: 'inapplicable', reason: `the subject does not claim the feature ${feature.id}` };

  const lack = lackOf(formFor(definition, subject), subject);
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
export const isSecured = ({ needs = [] }: CaseDefinition): boolean =>
  needs.some((need) => securityCapabilities.includes(need));

type Offers = Parameters<typeof configOf>[1] & Parameters<typeof brokersFor>[1];

/** Returns the settings, size and security of the cluster that the case needs. */
function clusterOf(definition: CaseDefinition, subject: Offers): GroupCluster {
  const { controllers } = definition;
  return {
    config: configOf(definition, subject),
    nodes: brokersFor(definition, subject),
    ...(controllers === undefined ? {} : { controllers }),
    ...(isSecured(definition) && { secured: true }),
  };
}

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
    [...grouped(some, (definition) => clusterKeyOf(definition, subject))]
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
export const hasOnlyLowest = (axis: Axis): boolean => 'onlyLowest' in axis;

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
