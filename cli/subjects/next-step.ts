/**
 * The next step of a broker that is being built. `ktck doctor` and `ktck run` print the same one.
 *
 * Shape   pure functions. It is the first stage for which the broker lacks an API or a version. A stage without APIs counts if its first
 *         tests cannot run, unless the broker has gone on to a later stage. Features that the claims pass over are left out.
 */
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Claims } from '../../conformance/claims.ts';
import type { Subject } from '../../conformance/driver/subject/operations.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import { formFor, lackOf } from '../../conformance/runner/case-needs.ts';
import { type Feature, features } from '../../spec/features/index.ts';
import { nextStageText, type Stage, stages } from '../../spec/features/stages.ts';

export interface Broker {
  readonly subject: Subject;
  readonly advertised: Session['advertised'];
  readonly claims: Claims;
}

/** One or two sentences; `undefined` for a broker that has all stages. */
export function nextStep(suite: readonly CaseDefinition[], broker: Broker): string | undefined {
  const open = stages.map((stage) => featuresOf(stage, broker.claims));
  for (const [at, own] of open.entries()) {
    const later = open.slice(at + 1).flat();
    const begun = later.filter((feature) => isBegun(feature, broker));
    const apis = lackingApis(own, broker);
    const setUp = begun.length === 0 ? setUpOf(own, suite, broker) : undefined;
    const unclaimed = own.filter(({ id }) => broker.claims.features?.includes(id) === false);
    const tasks = [
      ...(apis.length > 0 ? [`implement ${apis.join(', ')}`] : []),
      ...(setUp === undefined ? [] : [setUp]),
      ...(unclaimed.length > 0 ? [`add ${unclaimed.map(({ id }) => id).join(', ')} to claims.features`] : []),
    ];
    if (tasks.length === 0) continue;
    const further = lackingApis(begun, broker).filter((api) => !apis.includes(api));
    const rest = further.length > 0 ? ` Later stages also lack ${further.join(', ')}.` : '';
    return `${nextStageText(stages[at]!, tasks)}${rest}`;
  }
  return undefined;
}

/** A feature before the last claimed one that is not claimed itself is left out on purpose. */
function featuresOf(stage: Stage, { features: claimed }: Claims): Feature[] {
  const last = stages.findLastIndex((each) => each.features.some((id) => claimed?.includes(id)));
  const isLeftOut = ({ id }: Feature): boolean => stages.indexOf(stage) < last && !claimed?.includes(id);
  return features.filter((feature) => stage.features.includes(feature.id) && !isLeftOut(feature));
}

const isBegun = ({ apis = {} }: Feature, { advertised }: Broker): boolean =>
  Object.keys(apis).length > 0 && Object.keys(apis).every((api) => advertised.has(api));

/** Each with the version that its range must reach. */
function lackingApis(some: readonly Feature[], { advertised }: Broker): string[] {
  const needed = some.flatMap(({ apis, furtherApis }) => Object.entries({ ...apis, ...furtherApis }));
  const lacking = needed.filter(([api, version]) => (advertised.get(api)?.max ?? -1) < version);
  return [...new Set(lacking.map(([api, version]) => `${api} v${version}`))];
}

/** What the subject file lacks for the first of these first tests that cannot run. */
function setUpOf(
  own: readonly Feature[],
  suite: readonly CaseDefinition[],
  { subject }: Broker,
): string | undefined {
  return own.flatMap(({ id, firstTest }) => {
    const definition = suite.find((each) => each.id === firstTest?.case);
    const lack = definition && lackOf(formFor(definition, subject), subject);
    return lack === undefined ? [] : [`${id} cannot be tested yet, because ${lack}`];
  })[0];
}
