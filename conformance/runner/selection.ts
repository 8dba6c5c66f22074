/**
 * Selects cases and tests by `--select`, `--skip`, `--req` and `--level`. A pattern is a case id with `*`,
 * and may name values of parameters, as in `produce/*[version=9]`. A pattern that matches no case throws
 * `BadSelection`, so that a typing error does not look like a run that has passed.
 */
import { type Feature, featureNamed, featureOf, featureOfCase } from '../../spec/features/index.ts';
import type { Level } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseDefinition, CaseFacts, CaseOutline } from '../case.ts';
import { type CoreFault, faultsOfFeature, injectsFault } from '../judging/verdict/core-faults.ts';
import { originalOf } from './case-needs.ts';
import type { AxisValues } from './parameters.ts';

/** A selection with a pattern or requirement that does not exist, or without any case. */
export class BadSelection extends Error {
  override readonly name = 'BadSelection';
}

/** The selection options. `select` and `skip` are patterns, and `select` also takes features. */
export interface Selection {
  readonly select: readonly string[];
  readonly skip: readonly string[];
  readonly reqs: readonly string[];
  readonly levels: readonly Level[];
}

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

  // Unlike in a glob, `*` also matches `/`.
  const escaped = RegExp.escape(match[1]!).replaceAll('\\*', '.*').replaceAll('\\?', '.');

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

export const parsePatterns = (texts: readonly string[]): Pattern[] => texts.map(parsePattern);

const matchesId = (patterns: readonly Pattern[], id: string): boolean =>
  patterns.some((pattern) => pattern.id.test(id));

/** Whether a pattern selects the case with these parameter values. */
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

/** Returns the faults that test the features which the patterns name. */
const wantedFaults = (patterns: readonly Pattern[]): CoreFault[] =>
  patterns.flatMap(({ feature }) => faultsOfFeature(feature?.id));

/**
 * Returns the values that the patterns select, each with the optional parameters that its pattern names.
 * Without patterns, or with one for the case's feature, all values are selected.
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
      const isOfFeature = wantedFaults([pattern]).some((fault) =>
        injectsFault({ caseId: id, axes: axis }, fault),
      );
      return isOfFeature || wantsAxis([pattern], id, narrowed) ? [narrowed] : [];
    }),
  );
  return [...new Map(selected.map((axis) => [JSON.stringify(axis), axis])).values()];
}

type Patterns = Pick<Selection, 'select' | 'skip'>;

/**
 * Whether an earlier selection has restricted the parameters of a case, and the present one differs from it.
 */
export function mayLackValues(caseId: string, earlier: Patterns, present: Patterns): boolean {
  const textOf = ({ select, skip }: Patterns): string => JSON.stringify([select, skip]);
  const restricting = parsePatterns([...earlier.select, ...earlier.skip]).filter(({ axes }) => axes.size > 0);
  return matchesId(restricting, caseId) && textOf(earlier) !== textOf(present);
}

/** Returns the level of a case, which is the strictest level of its requirements. */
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
    requireKnownAxes(patterns, all);
  }

  const casesOfFaults = wantedFaults(select).map(({ caseId }) => caseId);
  const isNamed = (definition: Case): boolean =>
    matchesId(select, definition.id) ||
    wantsFeature(select, definition) ||
    casesOfFaults.includes(definition.id);
  const chosen = all.filter(
    (definition) =>
      (select.length === 0 || isNamed(definition)) &&
      !skip.some((pattern) => pattern.axes.size === 0 && pattern.id.test(definition.id)) &&
      (reqs.length === 0 || definition.checks.some((id) => reqs.includes(id))) &&
      (selection.levels.length === 0 || selection.levels.includes(levelOf(definition))),
  );
  if (chosen.length === 0) throw new BadSelection('The selection contains no case to run.');

  requireKnownAxes(select, chosen);
  return chosen.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/**
 * Throws `BadSelection` if the patterns match some of the cases, but the parameters of none. A wrong value
 * is named before a case that lacks the parameter.
 */
function requireKnownAxes(patterns: readonly Pattern[], cases: readonly CaseOutline[]): void {
  const mistakes = patterns.flatMap((pattern) => {
    const matching = cases.filter(({ id }) => pattern.id.test(id));
    const withParameters = matching.filter(({ axes, optionalAxes }) =>
      [...pattern.axes.keys()].every((name) => name in { ...axes, ...optionalAxes }),
    );
    return [...withParameters, ...matching].map((definition) => unknownAxis(pattern, definition));
  });
  if (mistakes.length > 0 && !mistakes.includes(undefined)) throw new BadSelection(mistakes[0]);
}

/** Returns why the pattern can select no test of the case. Versions depend on the subject. */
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
