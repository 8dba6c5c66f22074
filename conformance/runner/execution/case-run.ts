/**
 * Builds the context that the code of a case gets, with its client, its control of the cluster and `expect`,
 * and collects all that the case observes through it.
 *
 * An *observation* is one check by `expect`, and the *transcript* has the requests and responses. An *ending*
 * says why a case has stopped early. A *generated* case (`isDrawn`) draws its steps from a model.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { isOwnCase } from '../../case.ts';
import { chanceOf, digest } from '../../driver/chance.ts';
import { makeExpect, type Observation } from '../../driver/checks/expectations.ts';
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { MissingResponses } from '../../driver/client/missing-responses.ts';
import { CaseEnded, type Ending, type Unexpected, untestable } from '../../driver/endings.ts';
import { Gaps } from '../../driver/gaps.ts';
import { CheckedTranscript } from '../../driver/responses/response-checks.ts';
import { CaseSecurity } from '../../driver/security/security.ts';
import { currentNameOf } from '../../driver/subject/capabilities.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import { makeCluster } from '../../driver/subject/node-control.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Preconditions, UnmetSetting } from '../../driver/topics/preconditions.ts';
import { returnLeadership } from '../../driver/topics/returning-leader.ts';
import type { WaitWatcher } from '../../driver/waits.ts';
import { type Claims, isEnforced } from '../../judging/claims.ts';
import type { Trace } from '../../judging/verdict/attempt.ts';
import { failedRequest } from '../../judging/verdict/failed-request.ts';
import { type AxisValues, extentOf, missingApi } from '../parameters.ts';
import { stallRuleOf } from './case-stalls.ts';
import { CaseSubject } from './case-subject.ts';
import type { CutOff } from './cut-off.ts';
import { Examples } from './examples.ts';
import { mayEndNode } from './exits/exit-causes.ts';
import { withFailedSetup } from './failed-setup.ts';

/** A test, with the cluster and the limits under which its code runs. */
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
  /** The profiles and features that the subject claims. Without them every requirement counts. */
  readonly claims?: Claims;
  /** Returns an ending if the cluster is lost. The case then ends so at its next sleep. */
  readonly loss?: () => Ending | undefined;
  /** Is called after the last step, and returns the ending for a node that has ended by itself. */
  readonly exitAfterSteps?: () => Ending | undefined;
  readonly cutOff?: CutOff;
  readonly waitWatcher?: WaitWatcher;
  /** Is called after each failed check of a MUST, with all that the case has seen. */
  readonly onViolation?: ((trace: Trace) => void) | undefined;
  readonly debugging?: Debugging | undefined;
  /** Is called when the case has ended, before the topics in `names` are deleted. It may change that set. */
  readonly afterCase?: (trace: Trace, names: Set<string>, unmet: readonly UnmetSetting[]) => Promise<void>;
}

/** Shows the user the cluster as it is at a failure. */
export interface Debugging {
  /** Whether a failed check of this MUST ends the case. */
  haltsAt(requirement: string): boolean;
  /**
   * Holds the cluster for the user if this trace calls for that, and returns whether it is held. It is called
   * before the topics of the case are deleted; on a held cluster they stay.
   */
  isHeldAfter(execution: Pick<Execution, 'definition' | 'axis'>, trace: Trace): Promise<boolean>;
}

export class CaseRun {
  readonly execution: Execution;
  readonly caseSubject: CaseSubject;
  readonly session: Session;
  /** The session for the runner's own probes, which go on when the case is halted. */
  readonly watched: Session;
  readonly transcript: CheckedTranscript;
  readonly client: KafkaClient;
  readonly names: ReturnType<typeof topicNames>;
  readonly context: CaseContext;
  readonly examples: Examples;
  /** The position in the transcript of each observation. */
  readonly positions: number[] = [];
  readonly scenarios: { readonly model: string }[] = [];
  /**
   * The valid requests that have failed in a generated case, which goes on to its other checks. The key is
   * the message.
   */
  readonly failedRequests = new Map<string, Unexpected>();
  /** Makes the checks that the case has put off. */
  conclude = (): void => undefined;
  /** Gives the case its whole time limit again. `outcomeOf` sets it. */
  renewTimeLimit = (): void => undefined;
  readonly #observations: Observation[] = [];
  readonly #counters: Record<string, number> = {};
  readonly #gaps: Gaps;
  readonly #unchecked: RequirementId[] = [];

  constructor(execution: Execution, preconditions: Preconditions) {
    const { definition, session, loss } = execution;
    const { controllers = [], zookeeper, subject, overdue = {} } = session;
    this.execution = execution;
    this.#gaps = new Gaps(definition.checks);
    this.caseSubject = new CaseSubject(subject, {
      // In ZooKeeper mode a case starts the controllers.
      notStarted: zookeeper === undefined ? [] : controllers,
      controllers: mayEndNode(definition) ? [] : controllers,
      loss,
    });
    const { isStopped, mayBeCutOff } = this.caseSubject;
    this.watched = {
      ...session,
      isStopped,
      mayBeCutOff,
      ...(isOwnCase(definition.id) && { writesText: true }),
    };

    const missing = new MissingResponses();
    this.session = { ...this.watched, subject: this.caseSubject.subject, missing, addGap: this.#gaps.add };
    this.transcript = new CheckedTranscript(session.nodes, () => this.caseSubject.hasDisturbed);
    this.client = new KafkaClient(this.session, this.transcript);
    this.client.preconditions = preconditions;
    this.client.readsFiles = definition.needs?.includes('dataDir') ?? false;
    // A generated case makes its checks at its end, so they do not tell what it has waited for.
    if (!definition.isDrawn) this.client.waits.shorten(overdue, definition.checks);
    this.client.waits.watcher = execution.waitWatcher;

    this.names = topicNames(execution);
    this.context = this.#makeContext();
    this.client.waits.enforces = this.context.enforces;
    this.client.waits.stallRule = stallRuleOf(this);
    this.client.waits.report = this.context.expect.undeclared;
    this.examples = new Examples({
      ...this.context,
      definition,
      client: this.client,
      missing,
      observations: this.#observations,
      truncate: (count) => {
        this.#observations.length = count;
        this.positions.length = count;
      },
      withFailedSetup: (ending) => this.withFailedSetup(ending),
    });
  }

  /** Returns the failure of the setup that has just caused an ending, or else that ending. */
  withFailedSetup(ending: Ending): Ending {
    const { caseSubject, transcript } = this;
    return withFailedSetup(
      ending,
      transcript.recent(),
      caseSubject.hasStoppedNode() || caseSubject.mayBeCutOff(),
    );
  }

  /** All that the case has observed so far. */
  get trace(): Trace {
    const { definition, axis, session } = this.execution;
    return {
      extent: extentOf(definition, axis, session),
      contradictions: this.transcript.responses.contradictions,
      observations: [...this.#observations],
      wrongResponses: this.transcript.responses.found,
      refusals: this.transcript.responses.refusals,
      counters: this.#counters,
      gaps: this.#gaps.all,
      unchecked: this.#unchecked,
      reached: this.client.waits.reached,
      ...this.#moment,
    };
  }

  /**
   * The circumstances of a check that is made now: the last exchanges, and whether a fault or a retriable
   * error has preceded it.
   */
  get #moment(): Pick<Trace, 'after' | 'isAfterFault' | 'lastFault' | 'unsettledError'> {
    // A model allows for retriable errors itself.
    const unsettledError = this.execution.definition.isDrawn
      ? undefined
      : this.transcript.responses.unsettled?.error;
    const { hasDisturbed: isAfterFault, lastFault } = this.caseSubject;
    return { after: this.transcript.recent(), isAfterFault, lastFault, unsettledError };
  }

  #makeContext(): CaseContext {
    const { definition, axis, session, seed, claims } = this.execution;
    const isOwn = isOwnCase(definition.id);
    const recentExchanges: CaseContext['recentExchanges'] = () => this.transcript.recent();
    return {
      client: this.client,
      security: new CaseSecurity(this.session, this.client),
      cluster: this.#makeCluster(),
      expect: makeExpect(definition.checks, (each) => this.#record(each), {
        mayEqualUndefined: isOwn,
        recentExchanges,
      }),
      axis,
      config: session.config ?? {},
      eachExample: (examples, work) => this.examples.run(examples, work, false),
      eachRequiredExample: (examples, work) => this.examples.run(examples, work, true),
      evidence: (counter, amount = 1) => {
        this.#counters[counter] = (this.#counters[counter] ?? 0) + amount;
      },
      noteGap: this.#gaps.note,
      canCheck: (apis, ...ids) => {
        const missing = missingApi(apis, session);
        if (missing === undefined) return true;
        this.#gaps.note('not-offered', `the checks that need ${missing}`, ids);
        this.#unchecked.push(...ids);
        return false;
      },
      topicName: this.names.next,
      // A sequence of faults is the same whether or not it runs to its end (`length=whole`).
      random: chanceOf(
        seed,
        `${definition.id}${JSON.stringify(axis.length === 'whole' ? { ...axis, length: undefined } : axis)}`,
      ),
      offers: (capability) => session.subject.capabilities.has(currentNameOf(capability)),
      enforces: (id) => claims === undefined || isEnforced(requirements[id], claims),
      keepScenario: (scenario) => void this.scenarios.push(scenario),
      recentExchanges,
      atTimeLimit: (action) => {
        const outer = this.conclude;
        this.conclude = () => {
          action();
          outer();
        };
      },
      renewTimeLimit: () => this.renewTimeLimit(),
      untestable: (reason) => untestable('declined', isOwn ? withErrorNames(reason) : reason),
    };
  }

  /**
   * Builds the case's control of the nodes. After a restart it returns leadership to the node if the subject
   * has added replicas of its own.
   */
  #makeCluster(): Cluster {
    const { session, client, names } = this;
    const cluster = makeCluster(session, () => client.forgetConnections());
    const restart: Cluster['restart'] = async (node, ...rest) => {
      await cluster.restart(node, ...rest);
      if (
        client.restrictions.hasUnaskedReplicas &&
        !(await returnLeadership(session, client, node, names.given))
      )
        this.#gaps.note(
          'not-occurred',
          'the responses of the restarted broker, because another replica has taken over',
          [],
        );
    };
    return { ...cluster, restart };
  }

  /**
   * Adds a check to the trace, and tells the waits about it. A violated MUST is reported, and halts the
   * subject if debugging asks for that. The check is dropped if the subject is halted, or `canCheck` has
   * excluded its requirement. If a failed valid request has caused the failure, it throws `CaseEnded` with
   * that request instead, or only notes the request in a generated case.
   */
  #record(observation: Observation): void {
    const { passed, requirement } = observation;
    const { caseSubject, client, execution } = this;
    if (this.#unchecked.includes(requirement) || caseSubject.isHalted) return;
    const failed = passed ? undefined : this.failedRequestBehind(observation);
    if (failed && !execution.definition.isDrawn) throw new CaseEnded(failed);
    if (failed) return void this.failedRequests.set(failed.message, failed);

    const isViolation =
      !passed && this.context.enforces(requirement) && requirements[requirement].level === 'MUST';
    caseSubject.isHalted = isViolation && execution.debugging?.haltsAt(requirement) === true;
    client.waits.hasFailed ||= isViolation;
    if (!execution.definition.isDrawn) client.waits.noteCheck(requirement, passed);

    const stall = client.waits.takeStall() && ({ isStall: true } as const);
    this.#observations.push(passed ? observation : { ...this.#moment, ...observation, ...stall });
    this.positions.push(this.transcript.position);
    // A setting that is not in effect may excuse the check when the case has ended.
    if (isViolation && client.preconditions.unmetSettings.length === 0) execution.onViolation?.(this.trace);
  }

  /** Returns the ending for a valid request whose error has caused this failure, if there is one. */
  failedRequestBehind(failure: Parameters<typeof failedRequest>[1]): Unexpected | undefined {
    const state = { ...this.trace, definition: this.execution.definition, enforces: this.context.enforces };
    return failedRequest({ ...state, positions: this.positions }, failure);
  }
}

/**
 * Returns the part of a case's topic names after the run's prefix: a digest of its id and parameters, and its
 * name.
 */
export const topicStemOf = ({ id }: CaseDefinition, axis: AxisValues): string =>
  `${digest(id + JSON.stringify(axis)).slice(0, 6)}-${id.split('/').at(-1)!.slice(0, 120)}`;

/**
 * Returns a function that maps a suffix to the case's topic name, and the set of the names so far. A name has
 * the run's prefix, unless an existing topic of the user replaces it; the set omits that one.
 */
function topicNames({ definition, axis, prefix, session }: Execution): {
  next: (suffix?: string) => string;
  given: Set<string>;
} {
  const given = new Set<string>();
  const stem = `${prefix}${topicStemOf(definition, axis)}`;
  const next = (suffix?: string): string => {
    const name = suffix === undefined ? stem : `${stem}-${suffix}`;
    if (name === session.existingTopic?.inPlaceOf) return session.existingTopic.name;
    given.add(name);
    return name;
  };
  return { next, given };
}

/** Replaces `error 3` with `UNKNOWN_TOPIC_OR_PARTITION (3)`. An unknown code stays as it is. */
function withErrorNames(reason: string): string {
  return reason.replace(/\berror (-?\d+)\b/g, (whole, code: string) => {
    const name = errorName(Number(code));
    return name === undefined ? whole : `${name} (${code})`;
  });
}
