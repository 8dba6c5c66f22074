/**
 * Runs a case once, with one combination of axis values and a time limit, and returns its observations.
 *
 * Units   the time limit is real milliseconds, without the time in which nodes stop and start or the case is throttled.
 * Errors  an unexpected exception is a fault of the kit until unusable-answers.ts finds otherwise;
 *         an operation that failed although the subject is running is a `harness-fault`.
 */

import { errorName } from '../../spec/protocol/errors.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../case.ts';
import { chanceOf, digest } from '../driver/chance.ts';
import { deleteTopics } from '../driver/delete-topics.ts';
import { CaseEnded, type Ending, OperationFailed, untestable } from '../driver/endings.ts';
import { makeExpect, type Observation } from '../driver/expectations.ts';
import { KafkaClient } from '../driver/kafka-client.ts';
import { describeTopics } from '../driver/leaders.ts';
import { AdapterFault } from '../driver/library/subject.ts';
import { makeCluster } from '../driver/node-control.ts';
import { SubjectUnavailable } from '../driver/operations.ts';
import { type Learnt, Preconditions } from '../driver/preconditions.ts';
import { removeSecurityChanges } from '../driver/remove-security-changes.ts';
import type { Restrictions } from '../driver/restrictions.ts';
import { returnLeadership } from '../driver/returning-leader.ts';
import { CaseSecurity } from '../driver/security.ts';
import { absence, goneEnding, outage, probeAll, type Session } from '../driver/session.ts';
import { stallOf } from '../driver/stalls.ts';
import { Transcript, type TranscriptFrame } from '../driver/transcript.ts';
import type { EndedWait } from '../driver/waits.ts';
import { WireError } from '../wire/wire-error.ts';
import { excusedObservations } from './attempts.ts';
import { CaseSubject } from './case-subject.ts';
import { type AxisValues, missingApi } from './plan.ts';
import { isOwnCase } from './suite.ts';
import { untilShortenedWait, withoutSetting, withoutWork } from './unmet-preconditions.ts';
import { type Claims, isEnforced, type Trace } from './verdicts.ts';

/** The input of one execution. */
export interface Execution {
  readonly definition: CaseDefinition;
  readonly axis: AxisValues;
  readonly session: Session;
  readonly seed: number;
  /** `ktck-<token>-`, the prefix of all topic names of this run. */
  readonly prefix: string;
  /** Whether to delete the topics of the case, because the cluster continues to run. */
  readonly tidy: boolean;
  readonly limitMs: number;
  /** Without them every requirement counts. */
  readonly claims?: Claims;
  /** If it returns an ending, the case ends so at its next pause. */
  readonly loss?: () => Ending | undefined;
  readonly debugging?: Debugging | undefined;
}

/** Shows the user the cluster as it is at a failure. */
export interface Debugging {
  /** Whether a failed check of this MUST ends the case. */
  haltsAt(requirement: string): boolean;
  /** Called before the topics of the case are deleted. On a held cluster they stay. */
  isHeldAfter(execution: Execution, trace: Trace): Promise<boolean>;
}

/** The observations and the transcript of one execution. */
export interface Executed {
  readonly trace: Trace;
  /** The position in the transcript at which each observation was made, in the order of `trace.observations`. */
  readonly positions: readonly number[];
  /** The position at which the case ended; later frames delete its topics. */
  readonly endPosition: number;
  readonly frames: readonly TranscriptFrame[];
  readonly transcript: Transcript;
  readonly leftovers: readonly string[];
  readonly waits?: readonly EndedWait[];
  /** A wait was shortened, and the case must run again. */
  readonly needsFullWaits?: boolean;
  /** For each failure the steps that lead to it. */
  readonly scenarios?: readonly { readonly model: string }[];
}

/** Runs the case, and again if it has found another way to set up its topics (driver/preconditions.ts). Never throws. */
export async function execute(execution: Execution): Promise<Executed> {
  const { session } = execution;
  const leftovers: string[] = [];
  let next = execution;
  let known: Learnt | undefined;
  // Each new start has learnt something or has its roles, so there are few.
  for (;;) {
    const preconditions = new Preconditions(session.learnt, known);
    const executed = await executeOnce(next, preconditions);
    leftovers.push(...executed.leftovers);
    if (!preconditions.again) return { ...executed, leftovers };
    const { roles } = preconditions.again;
    const nodes = roles?.nodes.map((id) => session.nodes.find((node) => node.id === id)!) ?? session.nodes;
    next = {
      ...next,
      session: { ...session, nodes, roles },
      prefix: roles ? next.prefix : `${next.prefix}b-`,
    };
    known = preconditions.learnt;
  }
}

async function executeOnce(execution: Execution, preconditions: Preconditions): Promise<Executed> {
  const { definition, axis } = execution;
  const { controllers = [], zookeeper, subject } = execution.session;
  // In ZooKeeper mode a case starts the controllers.
  const caseSubject = new CaseSubject(subject, zookeeper === undefined ? [] : controllers, execution.loss);
  const watched = { ...execution.session, isStopped: caseSubject.isStopped };
  const session = { ...watched, subject: caseSubject.subject };
  const transcript = new Transcript();
  const client = new KafkaClient(session, transcript);
  client.preconditions = preconditions;
  client.readsFiles = definition.needs?.includes('disk') ?? false;
  // A drawn case makes its checks at its end, so they do not tell what it has waited for.
  if (!definition.isDrawn) client.waits.shorten(session.overdue ?? {}, definition.checks);
  const observations: Observation[] = [];
  const positions = new Map<Observation, number>();
  const counters: Record<string, number> = {};
  const leftOut = new Set<string>();
  const unchecked: RequirementId[] = [];
  const names = topicNames(execution);
  const scenarios: { readonly model: string }[] = [];
  let conclude = (): void => undefined;
  const enforces: CaseContext['enforces'] = (id) =>
    execution.claims === undefined || isEnforced(requirements[id], execution.claims);
  const record = (observation: Observation): void => {
    const { passed, requirement } = observation;
    if (unchecked.includes(requirement)) return;
    const isViolation = !passed && enforces(requirement) && requirements[requirement].level === 'MUST';
    if (caseSubject.isHalted) return;
    caseSubject.isHalted = isViolation && execution.debugging?.haltsAt(requirement) === true;
    client.waits.hasFailed ||= isViolation;
    if (!definition.isDrawn) client.waits.noteCheck(requirement, passed);
    observations.push(
      passed
        ? observation
        : { after: transcript.recent(), isAfterFault: caseSubject.hasDisturbed, ...observation },
    );
    positions.set(observations.at(-1)!, transcript.position);
  };
  const cluster = makeCluster(session, () => client.forgetConnections());
  const restart: typeof cluster.restart = async (node, ...rest) => {
    await cluster.restart(node, ...rest);
    if (
      client.restrictions.hasUnaskedReplicas &&
      !(await returnLeadership(session, client, node, names.given))
    )
      leftOut.add('the responses of the restarted broker, because another replica has taken over');
  };
  const context: CaseContext = {
    client,
    security: new CaseSecurity(session, client),
    cluster: { ...cluster, restart },
    expect: makeExpect(definition.checks, record, { mayEqualUndefined: isOwnCase(definition.id) }),
    axis,
    config: execution.session.config ?? {},
    violated: execution.session.violated ?? [],
    evidence: (counter, amount = 1) => {
      counters[counter] = (counters[counter] ?? 0) + amount;
    },
    leaveOut: (part) => void leftOut.add(part),
    canCheck: (apis, ...ids) => {
      const missing = missingApi(apis, session);
      if (missing === undefined) return true;
      leftOut.add(`the checks that need ${missing}`);
      unchecked.push(...ids);
      return false;
    },
    topicName: names.next,
    random: chanceOf(execution.seed, `${definition.id}${JSON.stringify(axis)}`),
    offers: (capability) => subject.capabilities.has(capability),
    enforces,
    keepScenario: (scenario) => void scenarios.push(scenario),
    recentExchanges: () => transcript.recent(),
    atTimeLimit: (action) => {
      conclude = action;
    },
    untestable: (reason) =>
      untestable('declined', isOwnCase(definition.id) ? withErrorNames(reason) : reason),
  };
  client.waits.report = context.expect.undeclared;
  const probed = { session: watched, caseSubject, restrictions: client.restrictions };
  const outcome = await bounded(started(definition, context), execution.limitMs, probed, () => conclude());
  if (outcome.ending?.kind === 'unexpected' && outcome.ending.requirement)
    client.waits.noteCheck(outcome.ending.requirement, false);
  const endPosition = transcript.position;
  const atEnd = { after: transcript.recent(), isAfterFault: caseSubject.hasDisturbed };
  // If the broker has ended, perhaps because of a case that ran at the same time, a failed check is reported as a crash.
  const ranThrough = outcome.fault === undefined && (outcome.ending?.kind ?? 'stopped') === 'stopped';
  const hasFailed = observations.some(({ passed }) => !passed);
  const crash = ranThrough && hasFailed && !definition.destructive ? await crashEnding(probed) : undefined;
  const ending = crash ?? (ranThrough && !hasFailed ? client.waits.unchecked : undefined);
  const undone = await caseSubject.undoneStop();
  const seen = undone
    ? { observations: allExcused(observations), counters, ending: undone }
    : { observations, counters, ...outcome, ...(ending && { ending }) };
  const mayBeOutage = !definition.destructive && lacksResponse(seen, transcript);
  const stall = async (): Promise<Ending | undefined> =>
    execution.loss?.() ?? (await stallOf(watched, transcript.frames, () => names.next('probe')));
  const ofOutage = mayBeOutage ? await outageTrace(seen, probed, stall) : undefined;
  const shortened = client.waits.ended.find(({ outcome }) => outcome === 'shortened');
  const ofShortened = untilShortenedWait(seen, shortened?.checksBefore, session.overdue);
  const own = excused(ofShortened ?? ofOutage ?? seen, client.restrictions);
  const isDiscarded = ofOutage !== undefined && subject.capabilities.has('lifecycle');
  const proven = caseSubject.hasStoppedNode()
    ? own
    : await withoutWork(
        own,
        definition,
        context,
        async (proof) => (await bounded(proof, execution.limitMs, probed, () => undefined)).ending,
      );
  const trace = preconditions.unmetSettings.reduce<Trace>(withoutSetting, {
    ...proven,
    leftOut: [...leftOut],
    unchecked,
  });
  // A new start must hide no failure, and needs a whole cluster.
  const mayBeCut = caseSubject.hasDisturbed && session.nodes.length > 1;
  if (caseSubject.hasStoppedNode() || mayBeCut || trace.observations.some(({ passed }) => !passed))
    preconditions.again = undefined;
  if (preconditions.again?.roles) names.given.delete(preconditions.again.roles.topic);
  if (!preconditions.again)
    caseSubject.isHalted = (await execution.debugging?.isHeldAfter(execution, trace)) ?? false;
  await removeSecurityChanges(session, client).catch(() => undefined);
  const leftovers =
    execution.tidy && !caseSubject.isHalted && !isDiscarded ? await tidyUp(session, client, names.given) : [];
  await client.dispose().catch(() => undefined);
  caseSubject.close();
  return {
    trace: { ...trace, ...atEnd, reached: client.waits.reached },
    positions: trace.observations.map((observation) => positions.get(observation) ?? endPosition),
    endPosition,
    frames: transcript.frames,
    transcript,
    leftovers,
    scenarios,
    waits: client.waits.ended,
    needsFullWaits: ofShortened !== undefined,
  };
}

/** The case has judged a situation that did not exist. */
const allExcused = (observations: readonly Observation[]): Observation[] =>
  observations.filter(({ passed }) => !passed).map((each) => ({ ...each, isExcused: true }));

/** Whether the case went wrong, and a response timed out or a connection was closed. */
function lacksResponse({ observations, ending }: Trace, { frames }: Transcript): boolean {
  const hasFailed = ending?.kind !== 'gone' && observations.some(({ passed }) => !passed);
  const wentWrong = hasFailed || ending?.kind === 'unexpected' || ending?.kind === 'inconclusive';
  return wentWrong && frames.some(({ what }) => what === 'timeout' || what === 'closed');
}

/** If the cluster has stopped serving, most checks of the case say nothing about their requirements. */
async function outageTrace(
  { observations }: Trace,
  { session, caseSubject, restrictions }: Probed,
  stall: () => Promise<Ending | undefined>,
): Promise<Trace | undefined> {
  if (caseSubject.hasDisturbed || restrictions.throttledMs > 0) return undefined;
  const message = await outage(session);
  const ending: Ending | undefined =
    message === undefined
      ? await stall()
      : { kind: 'gone', how: 'timeout', cause: 'stopped-serving', message };
  return ending && { observations: excusedObservations(observations), counters: {}, ending };
}

/** A case that has not passed gets no verdict where a restriction of its account may be the cause. A broker that has ended still counts. */
function excused(trace: Trace, { excuse, isAheadOfReplicas }: Restrictions): Trace {
  const { observations, counters, ending, fault } = trace;
  const isUnclear = ending?.kind === 'unexpected' || ending?.kind === 'inconclusive' || fault?.of === 'kit';
  const hasFailed = observations.some(({ passed }) => !passed);
  if (excuse === undefined || ending?.kind === 'gone' || !(isUnclear || hasFailed)) return trace;
  const isLoss = ending?.kind === 'unexpected' && ending.consequence === 'lost';
  return {
    observations: excusedObservations(observations, isAheadOfReplicas),
    counters,
    ending: isLoss ? ending : excuse,
  };
}

/** A case that is not an async function may throw at once. */
const started = async (definition: CaseDefinition, context: CaseContext): Promise<void> =>
  await definition.run(context);

type Outcome = Pick<Trace, 'ending' | 'fault'>;

/** Used to find out whether all nodes run that the runner did not stop. */
interface Probed {
  readonly session: Session;
  readonly caseSubject: CaseSubject;
  readonly restrictions: Restrictions;
}

async function bounded(
  running: Promise<void>,
  limitMs: number,
  probed: Probed,
  conclude: () => void,
): Promise<Outcome> {
  let timer: NodeJS.Timeout | undefined;
  const beganMs = performance.now();
  const late = new Promise<'late'>((resolve) => {
    const check = (): void => {
      const throttledMs = Math.min(probed.restrictions.throttledMs, 2 * limitMs);
      const leftMs = beganMs + limitMs + probed.caseSubject.restartMs + throttledMs - performance.now();
      if (leftMs <= 0) resolve('late');
      else timer = setTimeout(check, leftMs);
    };
    check();
  });
  try {
    if ((await Promise.race([running, late])) === undefined) return {};
    running.catch(() => undefined);
    conclude();
    return { ending: await afterTheLimit(probed, limitMs) };
  } catch (error) {
    return await explained(error, probed);
  } finally {
    clearTimeout(timer);
  }
}

async function afterTheLimit(probed: Probed, limitMs: number): Promise<Ending> {
  const late = `the case did not end within ${limitMs / 1000} s`;
  const how = probed.caseSubject.hasStoppedNode()
    ? '; the runner was stopping or starting a node'
    : ', although the subject answers';
  return (
    (await silenceEnding(probed)) ?? { kind: 'inconclusive', cause: 'time-limit', reason: `${late}${how}` }
  );
}

/** The ending `gone` if a node does not answer that the runner did not stop. */
async function silenceEnding({ session }: Probed, before?: string): Promise<Ending | undefined> {
  const liveness = await probeAll(session).catch(() => undefined);
  if (!liveness || liveness.alive) return undefined;
  const message = before === undefined ? liveness.message : `${before}; ${liveness.message}`;
  return goneEnding(liveness, message);
}

/** The ending `crash` if a process has ended, or no longer listens, that the runner did not stop. */
async function crashEnding({ session }: Probed): Promise<Ending | undefined> {
  const gone = await absence(session);
  return gone && goneEnding(gone, gone.message);
}

async function explained(error: unknown, probed: Probed): Promise<Outcome> {
  if (error instanceof AdapterFault) return { fault: { of: 'harness', message: error.message } };
  if (error instanceof CaseEnded) {
    const { ending } = error;
    if (ending.kind === 'gone' && ending.node !== undefined && probed.caseSubject.isStopped(ending.node)) {
      const reason = `${ending.message}; the runner had stopped a node`;
      return { ending: { kind: 'inconclusive', cause: 'not-reached', reason } };
    }
    // A failure counts against a requirement only if the subject still answers.
    const doubtful = ending.kind === 'unexpected' || ending.kind === 'inconclusive';
    return { ending: (doubtful ? await silenceEnding(probed, error.message) : undefined) ?? ending };
  }
  if (error instanceof OperationFailed) return await operationFailed(error, probed);
  if (error instanceof SubjectUnavailable) {
    return {
      ending: {
        kind: 'inconclusive',
        cause: 'not-started',
        reason: `a node did not start again: ${error.message}`,
      },
    };
  }
  // An error with a byte offset comes from decoding the subject's bytes; one without comes from encoding in the case.
  if (error instanceof WireError && error.offset >= 0) {
    const message = `bytes cannot be read: ${error.message}`;
    return { ending: { kind: 'unexpected', diagnosis: 'undecodable', message } };
  }
  const why = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { fault: { of: 'kit', message: `the case threw: ${why.split('\n').slice(0, 4).join(' | ')}` } };
}

async function operationFailed(error: OperationFailed, probed: Probed): Promise<Outcome> {
  if (error.error.code === 'HUNG')
    return { ending: { kind: 'gone', how: 'timeout', message: error.message } };
  if (error.error.code === 'OTHER_BROKER_ID')
    return {
      ending: {
        kind: 'unexpected',
        diagnosis: 'missing',
        message: error.error.message,
        requirement: 'GUA-008',
      },
    };
  if (error.error.code === 'START_REFUSED') {
    const message = `a node did not start again: ${error.error.message}`;
    return { ending: { kind: 'gone', how: 'crash', message } };
  }
  const ending = await silenceEnding(probed, error.message);
  return ending ? { ending } : { fault: { of: 'harness', message: error.message } };
}

/** Topic names with the run's prefix. They stay below Kafka's limit of 249 characters and avoid `.` and `_`, which collide. */
function topicNames({ definition, axis, prefix, session }: Execution): {
  next: (suffix?: string) => string;
  given: Set<string>;
} {
  const given = new Set<string>();
  const mark = digest(definition.id + JSON.stringify(axis)).slice(0, 6);
  const stem = definition.id.split('/').at(-1)!.slice(0, 120);
  const next = (suffix?: string): string => {
    const name = suffix === undefined ? `${prefix}${mark}-${stem}` : `${prefix}${mark}-${stem}-${suffix}`;
    if (name === session.existingTopic?.inPlaceOf) return session.existingTopic.name;
    given.add(name);
    return name;
  };
  return { next, given };
}

/**
 * Deletes the topics of the case over new connections, and returns those that are still there. Some of the names are those of groups, or of
 * topics that were refused. Where Metadata does not tell, the topics count that the client has created.
 */
async function tidyUp(session: Session, client: KafkaClient, names: ReadonlySet<string>): Promise<string[]> {
  if (names.size === 0) return [];
  let left = [...names];
  try {
    client.forgetConnections();
    left = await deleteTopics(session, client, left);
    if (left.length === 0) return [];
    const listed = new Set((await describeTopics(session, client, null)).map(({ name }) => name));
    return left.filter((name) => listed.has(name));
  } catch {
    return left.filter((name) => client.hasCreated(name));
  }
}

/** Replaces `error 3` with `UNKNOWN_TOPIC_OR_PARTITION (3)`. An unknown code stays as it is. */
function withErrorNames(reason: string): string {
  return reason.replace(/\berror (-?\d+)\b/g, (whole, code: string) => {
    const name = errorName(Number(code));
    return name === undefined ? whole : `${name} (${code})`;
  });
}
