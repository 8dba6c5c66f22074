/**
 * Decides whether a case can run on a subject. A case may need three brokers, a kill or a broker setting, and
 * the subject may not offer that. The case then runs in a less demanding form, its `fallback`, or is
 * *refused*: it gets the verdict `inapplicable` or `untestable` without running.
 *
 * A reason names the key of the subject file that removes it. That ktck has not started the broker is the
 * reason only if nothing else is lacking.
 */
import { type FeatureId, featureOfCase, features } from '../../spec/features/index.ts';
import type { Profile } from '../../spec/requirements/define.ts';
import { requirements } from '../../spec/requirements/index.ts';
import type { CaseDefinition, CaseFacts, CaseOutline } from '../case.ts';
import type { UntestableCause } from '../driver/endings.ts';
import type { Capability } from '../driver/subject/capabilities.ts';
import { appliesTo } from '../driver/subject/releases.ts';
import type { Subject } from '../driver/subject/subject.ts';
import { isClaimed } from '../judging/claims.ts';
import { missingWaits, neededMaxWait, workOf } from './background-work.ts';

/** Returns why the subject cannot run the case in one respect, or `undefined` if it can. */
type Lack = (definition: CaseOutline, subject: Subject) => string | undefined;

/** The capabilities that a broker has as soon as ktck starts it. */
const capabilitiesWhenStarted: readonly Capability[] = ['restart', 'kill', 'pause'];
const outsideMetadata = 'add topology.controllers or topology.externalMetadata to the subject file';

/**
 * Returns how many brokers the case runs on. If they also keep the metadata, a majority must remain while
 * some are down.
 */
export function brokersFor(
  { nodes = 1, down = 0 }: CaseOutline,
  { linksCarryMetadata }: Pick<Subject, 'linksCarryMetadata'>,
): number {
  return linksCarryMetadata ? Math.max(nodes, 2 * down + 1) : nodes;
}

const lackOfRemoteTier: Lack = ({ needs = [] }, { capabilities }) =>
  needs.includes('remote') && !capabilities.has('remote')
    ? 'the case needs tiered storage; if the broker has it, add remoteTier to the subject file'
    : undefined;

const lackOfBrokers: Lack = (definition, subject) => {
  const { nodes = 1, down, destructive } = definition;
  const { capabilities, stopsAllNodes, mostBrokers = Number.POSITIVE_INFINITY } = subject;
  if (nodes > 1 && !capabilities.has('nodes'))
    return `the case needs ${nodes} brokers, and ktck can start only one of this subject`;
  if (nodes > 1 && destructive && stopsAllNodes)
    return 'the case disturbs one of several brokers, and one command runs all brokers of this subject';
  if (nodes > mostBrokers) return `the case needs ${nodes} brokers; the cluster has ${mostBrokers}`;
  const needed = brokersFor(definition, subject);
  if (needed <= mostBrokers) return undefined;
  return `the case needs a majority while ${down} brokers are down; add ${needed} to topology.nodes, or ${outsideMetadata}`;
};

const lackOfControllers: Lack = ({ controllers: count, needs = [] }, subject) => {
  const { capabilities, controllerCounts, hasOwnControllers } = subject;
  if (count === undefined) return undefined;
  if (capabilities.has('zookeeper') && !capabilities.has('controllers') && !needs.includes('migration'))
    return 'the case needs a node that is only a controller, and in ZooKeeper mode a broker is the controller';
  if (hasOwnControllers && !needs.includes('controllers'))
    return 'the case sends requests to a controller; if the controllers serve the APIs of KRaft, add topology.kraft: true to the subject file';
  const isOffered = capabilities.has(needs.includes('migration') ? 'migration' : 'controllers');
  if (isOffered && (controllerCounts?.includes(count) ?? true)) return undefined;
  const nodes = count === 1 ? 'a node that is only a controller' : `${count} controllers`;
  return `the case needs ${nodes}; if the broker has such nodes, add ${count} to topology.controllers in the subject file`;
};

/** Whether the subject has the capability or an equivalent, or would have it if ktck had started it. */
function offers({ capabilities, linksCarryMetadata }: Subject, need: Capability): boolean {
  if (capabilities.has(need)) return true;
  if (need === 'isolate') return capabilities.has('partition');
  // Under `needs`, `controllers` only asks that no broker is the controller.
  if (need === 'controllers') return linksCarryMetadata === false && !capabilities.has('zookeeper');
  return !capabilities.has('restart') && capabilitiesWhenStarted.includes(need);
}

const lackOfCapabilities: Lack = ({ needs = [], config = {} }, subject) => {
  const wanted = new Set<Capability>(Object.keys(config).length > 0 ? [...needs, 'config'] : needs);
  const lacking = [...wanted].filter((need) => !offers(subject, need));
  // A subject with `partition` does not need `isolate`, so the message asks for `partition` in both cases.
  const named = lacking.map((need) => (need === 'isolate' ? 'partition' : need));
  const hint = named.includes('partition') ? ' (under control, partition cuts the network)' : '';
  return lacking.length > 0 ? `the subject does not support ${named.join(', ')}${hint}` : undefined;
};

/** Refuses a case that cuts replication links if the subject's links also carry its metadata. */
const lackOfLinks: Lack = ({ needs = [] }, { linksCarryMetadata }) =>
  needs.includes('partition') && linksCarryMetadata
    ? `the case cuts a link that must carry only replication; if the metadata is kept outside the brokers, ${outsideMetadata}`
    : undefined;

const lackOfSettings: Lack = ({ config = {} }, { configFault }) =>
  Object.keys(config).flatMap((name) => configFault?.(name) ?? [])[0];

/** Names the waiting times that the case needs, and that are unknown or longer than the run allows. */
const lackOfWaits: Lack = (definition, subject) => {
  const unstated = missingWaits(definition, subject);
  if (unstated.length === 0) return undefined;

  const waiting = `the case waits for ${workOf(definition).join(' and ')}`;
  const maxWait = neededMaxWait(definition, subject);
  if (maxWait)
    return `${waiting}, which takes up to ${maxWait} by the broker's settings; add --max-wait ${maxWait}`;
  const file = subject.capabilities.has('restart') ? 'the subject file' : 'a subject file (--subject FILE)';
  return `${waiting}; add ${unstated.join(' and ')} to ${file}`;
};

/** Refuses a case that may stop nodes if ktck has not started the subject. */
const lackOfRestart: Lack = ({ destructive, mayCrash, needs = [] }, { capabilities }) => {
  const mayStopNodes =
    destructive ||
    mayCrash ||
    needs.some((need) => capabilitiesWhenStarted.includes(need) && !capabilities.has(need));
  return mayStopNodes && !capabilities.has('restart')
    ? 'the case may stop nodes, and ktck stops only brokers that it has started'
    : undefined;
};

const originals = new WeakMap<object, CaseFacts>();

/** Returns the case as its file defines it, given its fallback or the case itself. */
export const originalOf = <Form extends object>(form: Form): Form | CaseFacts => originals.get(form) ?? form;

/**
 * Returns the case as it runs on the subject: its fallback if it has one and the subject lacks something, and
 * otherwise the case itself.
 */
export function formFor(definition: CaseDefinition, subject: Subject): CaseDefinition {
  const { id, why, since, until, checks, fallback } = definition;
  const lack = fallback && lackOf(definition, subject);
  if (fallback === undefined || lack === undefined) return definition;
  const run: CaseDefinition['run'] = async (context) => {
    if (fallback.run || fallback.cannotMeet)
      context.noteGap('not-offered', `the stricter variant of the case: ${lack}`, fallback.cannotMeet ?? []);
    await (fallback.run ?? definition.run)(context);
  };
  const form = { id, why, ...(since && { since }), ...(until && { until }), checks, ...fallback, run };
  originals.set(form, definition);
  return form;
}

/** Returns what the subject lacks for the case, or `undefined`. */
export function lackOf(definition: CaseOutline, subject: Subject): string | undefined {
  for (const lack of [
    lackOfRemoteTier,
    lackOfBrokers,
    lackOfControllers,
    lackOfCapabilities,
    lackOfLinks,
    lackOfSettings,
    lackOfWaits,
    lackOfRestart,
  ]) {
    const reason = lack(definition, subject);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** Returns the case or its fallback as `formFor` does, for a case without its code. */
export function outlineFor(outline: CaseOutline, subject: Subject): CaseOutline {
  const { id, why, checks, fallback } = outline;
  return fallback && lackOf(outline, subject) ? { id, why, checks, ...fallback } : outline;
}

/** Returns what the subject lacks even for the fallback of the case. */
export const lackOfEveryForm = (outline: CaseOutline, subject: Subject): string | undefined =>
  lackOf(outlineFor(outline, subject), subject);

/** Returns, for each feature whose first test cannot run, what the subject lacks. */
export function untestableFeaturesOf(
  suite: readonly CaseOutline[],
  subject: Subject,
): Record<string, string> {
  const lacks = features.flatMap(({ id, firstTest }) => {
    const definition = suite.find((each) => each.id === firstTest?.case);
    const lack = definition && lackOfEveryForm(definition, subject);
    return lack === undefined ? [] : [[id, lack]];
  });
  return Object.fromEntries(lacks);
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

/** Returns why the case is not for this release, mode or profiles; otherwise `undefined`. */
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
  const needsKraft = definition.checks.every((id) => !requirements[id].applies.modes.includes('zk'));
  if (needsKraft && hasZooKeeper) return 'the case applies to KRaft mode';

  const needed = [...new Set(definition.checks.map((id) => requirements[id].profile))];
  if (profiles === undefined || needed.some((profile) => isClaimed(profile, { profiles }))) return undefined;
  return `the case applies to the profile ${needed.join(' or ')}, which the subject does not claim`;
}

/** Returns why the case cannot run, as far as this can be decided without a connection. */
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
