/**
 * Expands a case into its tests. A case declares its parameters under `axes`, and has one test for each
 * combination of their values. A parameter is a list of values, or the versions of an API. Those depend on
 * what the broker advertises, so they are known only once a cluster runs.
 *
 * The parameters under `optionalAxes` have a value only if a pattern or an option asks for it.
 */
import type { Axis, CaseDefinition, CaseFacts, CaseOutline } from '../case.ts';
import { onlyRemovedVersions, specifiedRange, zstdApis } from '../driver/subject/ranges.ts';
import type { Session } from '../driver/subject/session.ts';
import type { CaseResult } from '../judging/result.ts';
import type { Refusal } from './case-needs.ts';

/** One value for each parameter of a case. */
export type AxisValues = Readonly<Record<string, string | number | boolean>>;

export interface Test {
  readonly definition: CaseDefinition;
  readonly axis: AxisValues;
}

/** Names the first API that the subject lacks in this version and all later ones, such as `Fetch v7`. */
export const missingApi = (
  apis: Readonly<Record<string, number>>,
  { common }: Pick<Session, 'common'>,
): string | undefined =>
  Object.entries(apis)
    .find(([api, lowest]) => (common(api)?.max ?? -1) < lowest)
    ?.join(' v');

/** Returns the values of each test of the case on this cluster, or the reason why it has no test. */
export function valuesOnCluster(definition: CaseDefinition, session: Session): AxisValues[] | Refusal {
  const nodes = definition.nodes ?? 1;
  if (session.nodes.length < nodes) {
    const reason = `the case needs ${nodes} brokers; the cluster has ${session.nodes.length}`;
    return { verdict: 'untestable', cause: 'capability', reason };
  }
  return valuesOnSubject(definition, session);
}

/** Returns the values of each test by the APIs of the subject, whatever the size of this cluster. */
export function valuesOnSubject(definition: CaseDefinition, session: Session): AxisValues[] | Refusal {
  const missing = missingApi(definition.apis ?? {}, session);
  if (missing !== undefined) {
    const [removed] = Object.keys(definition.apis!).flatMap((api) => onlyRemovedVersions(session, api) ?? []);
    return { verdict: 'inapplicable', reason: removed ?? `the subject does not offer ${missing}` };
  }

  const tests = combinationsOf(definition.axes, (axis) => axisValues(axis, session));
  const reason = 'the subject offers none of the API versions that the case tests';
  return tests.length > 0 ? tests : { verdict: 'inapplicable', reason };
}

/** Returns every combination of one value for each parameter. */
export function combinationsOf<Parameter, Value>(
  parameters: Readonly<Record<string, Parameter>> | undefined,
  valuesOfOne: (parameter: Parameter) => readonly Value[],
): Record<string, Value>[] {
  let product: Record<string, Value>[] = [{}];
  for (const [name, parameter] of Object.entries(parameters ?? {}))
    product = product.flatMap((point) =>
      valuesOfOne(parameter).map((value) => ({ ...point, [name]: value })),
    );
  return product;
}

/** Returns the values of each test of a case, or `undefined` if they depend on the versions of an API. */
export function listedValuesOf({ axes = {} }: CaseOutline): AxisValues[] | undefined {
  if (Object.values(axes).some((axis) => 'api' in axis)) return undefined;
  return combinationsOf(axes, (axis) => ('api' in axis ? [] : axis));
}

/** Counts the tests of the case on a broker with all versions. */
export const valuesOf = ({ axes = {} }: CaseOutline, release: string): number =>
  Object.values(axes).reduce((product, axis) => product * Math.max(1, lengthOf(axis, release)), 1);

/** Counts the values of a parameter on a broker with all versions of this release. */
function lengthOf(axis: Axis, release: string): number {
  if (!('api' in axis)) return axis.length;
  const range = specifiedRange(axis.api, release);
  if (range === undefined) return 0;
  if (hasOnlyLowest(axis)) return 1;
  return Math.min(range.max, axis.to ?? range.max) - Math.max(range.min, axis.from ?? range.min) + 1;
}

/**
 * Returns the values of a parameter that the subject supports: the listed ones, or the common versions of an
 * API.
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

/** Returns the short form of a long case, which `[form=short]` also selects. Other cases stay as they are. */
export function shortFormOf(definition: CaseDefinition): CaseDefinition {
  const form = definition.optionalAxes?.form;
  return form ? { ...definition, axes: { ...definition.axes, form } } : definition;
}

/**
 * Returns the form of a case with random faults that runs all its rounds, however long that takes. Other
 * cases stay as they are.
 */
export function wholeFormOf(definition: CaseDefinition): CaseDefinition {
  const length = definition.optionalAxes?.length;
  return length ? { ...definition, axes: { ...definition.axes, length } } : definition;
}

/** Returns the case with only the first value of each parameter, for short runs over many cases. */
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
