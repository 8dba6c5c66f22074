/**
 * Keeps one case within what the operator of a cluster allows, so that permissions, policies and quotas cause
 * no false failure.
 *
 * Shape   all connections of a case show it their requests and responses. Only those with the login of the
 *         run are judged: a case about security expects refusals on the others.
 * Errors  a refusal, and a change to something that the run has not created, end the case as untestable.
 */
import type { Tree } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';
import { CaseEnded, type Ending, untestable } from '../endings.ts';
import { firstErrorOf } from '../responses/wrong-response.ts';
import { isScram, scramCodes } from '../sasl/scram.ts';
import type { Account } from '../subject/operations.ts';
import type { Session } from '../subject/session.ts';
import { prefixOf } from '../subject/subject.ts';
import { zeroTopicId } from '../topics/topics.ts';
import { foreignChangeIn, type Ownership } from './foreign-changes.ts';
import { permissionsOf, refusalIn, type Sent } from './refusals.ts';
import { SecurityChanges } from './security-changes.ts';

const throttled = 'the account was throttled';

const longestThrottleMs = 120_000;
/** A Produce with a shorter timeout may not see its records replicated. */
const replicationMs = 1_000;
const topicAuthorizationFailed = 29;

export class Restrictions {
  readonly changes = new SecurityChanges();
  /** How long the case has had to wait. */
  throttledMs = 0;
  /** A topic has got several replicas, although the case asked for one. */
  hasUnaskedReplicas = false;
  readonly #session: Session;
  readonly #users: { readonly account: Account; readonly isScramSettable: boolean }[] = [];
  /**
   * The permissions that successful requests have used. A later refusal cannot be blamed on their absence.
   */
  readonly #used = new Set<string>();
  /** The names of the topics that responses have described, by topic id. */
  readonly #topicNames = new Map<unknown, string>();
  #hidesConfigs = false;
  #isAheadOfReplicas = false;

  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Whether the client waits out throttling on behalf of the case. A simulated broker has no operator, and a
   * case that has set a quota wants to see the throttling.
   */
  get hidesThrottling(): boolean {
    return this.#hasOperator && !this.changes.hasQuotas;
  }

  /** Whether the case may read before its records are replicated, so that missing ones are not lost. */
  get isAheadOfReplicas(): boolean {
    return this.#isAheadOfReplicas;
  }

  /**
   * How the case ends if it has not passed, where a restriction may be the cause. A throttle explains only
   * late responses.
   */
  excuse(wasOnlyLate: () => boolean): Ending | undefined {
    if (this.throttledMs > 0 && wasOnlyLate()) {
      const reason = `${throttled} for ${this.throttledMs} ms, and the case did not pass: raise its quotas, or run the case alone`;
      return { kind: 'untestable', cause: 'throttled', reason };
    }
    if (this.#isAheadOfReplicas) {
      const reason =
        'the case does not wait for other replicas, and needs a replication factor of 1 (limits.replicationFactor)';
      return { kind: 'untestable', cause: 'declined', reason };
    }
    if (!this.#hidesConfigs) return undefined;
    const reason =
      'the account lacks the permission DescribeConfigs on its topics, which shows their settings, and the case did not pass';
    return { kind: 'untestable', cause: 'permission', reason };
  }

  /** Allows the case to change the ACLs and quotas of this account. */
  addUser(account: Account, isScramSettable: boolean): void {
    this.#users.push({ account, isScramSettable });
  }

  /**
   * Notes the effects of a request, and returns the request to send, in which the subject's only replication
   * factor replaces a factor of 1. On a cluster that ktck has not started, a change to something foreign ends
   * the case.
   */
  beforeSend(api: string, body: Tree): Tree {
    const { subject, limits: { replicationFactor } = {} } = this.#session;
    const foreign = subject.capabilities.has('restart')
      ? undefined
      : foreignChangeIn(api, body, this.#ownership);
    if (foreign !== undefined)
      untestable(
        'declined',
        `the case would change ${foreign}, and ktck does that only on a cluster that it has started`,
      );

    this.changes.note(api, body);
    if (api === 'CreateAcls' || api === 'DeleteAcls') this.#used.clear();
    if (api === 'Produce' && (this.hasUnaskedReplicas || (replicationFactor ?? 1) > 1))
      this.#isAheadOfReplicas ||=
        body.acks === 0 || body.acks === 1 || Number(body.timeoutMs) < replicationMs;

    if (api !== 'CreateTopics' || replicationFactor === undefined) return body;
    const isAny = (topic: Tree): boolean =>
      topic.replicationFactor === 1 && asList(topic.assignments).length === 0;
    return {
      ...body,
      topics: asList(body.topics).map((topic) => (isAny(topic) ? { ...topic, replicationFactor } : topic)),
    };
  }

  /** Remembers the topics of a response, so that a later request cannot change a foreign one by its id. */
  noteTopics(response: Tree): void {
    for (const { name, topicId = zeroTopicId } of asList(response.topics))
      if (typeof name === 'string' && topicId !== zeroTopicId) this.#topicNames.set(topicId, name);
  }

  /**
   * Ends the case if a permission or a policy has refused the request, and returns how many milliseconds of
   * throttling the connection must wait out. Throttling for more than two minutes ends the case too. A
   * simulated subject always gets 0.
   */
  afterResponse(sent: Sent, response: Tree): number {
    const { api } = sent;
    if (!this.#hasOperator) return 0;
    if (!firstErrorOf(response)) for (const each of permissionsOf(sent)) this.#used.add(each);
    const refusal = refusalIn(sent, response, this.#used);
    if (refusal !== undefined) throw new CaseEnded(refusal);
    this.#hidesConfigs ||=
      api === 'CreateTopics' &&
      asList(response.topics).some((row) => row.topicConfigErrorCode === topicAuthorizationFailed);
    const throttleMs = this.hidesThrottling ? Math.max(0, Number(response.throttleTimeMs ?? 0)) : 0;
    if (throttleMs > longestThrottleMs)
      untestable('throttled', `${throttled} for ${throttleMs} ms after one ${api}: raise its quotas`);
    this.throttledMs += throttleMs;
    return throttleMs;
  }

  /** Whether the subject is real and not simulated, so that an operator may have restricted it. */
  get #hasOperator(): boolean {
    return this.#session.subject.clock === 'real';
  }

  /** The predicates that say which names and accounts the case may change. */
  get #ownership(): Ownership {
    const { limits, existingTopic, nodes } = this.#session;
    const userOf = (name: string) =>
      this.#users.find(({ account }) => name === account.name || name === account.principal);
    return {
      isOwnName: (name) => name.startsWith(prefixOf(limits)) || name === existingTopic?.name,
      topicNameOf: (id) => this.#topicNames.get(id),
      isBroker: (name) => name === '' || nodes.some(({ id }) => String(id) === name),
      isOwnUser: (name) => userOf(name) !== undefined,
      maySetScram: (name, code) => {
        const user = userOf(name);
        return (
          user?.isScramSettable === true &&
          !user.account.mechanisms.some((each) => isScram(each) && scramCodes[each] === code)
        );
      },
    };
  }
}
