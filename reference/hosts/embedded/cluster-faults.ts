/**
 * Faults on demand of an embedded cluster, for tests of clients and of the programs that use them:
 *
 *     const fault = cluster.faults.failRequest('Produce', 'NOT_LEADER_OR_FOLLOWER');
 *     await producer.send(…);       // the client tries again
 *     fault.count;                  // 1: the fault has happened
 *
 * Shape   every method returns at once; a planned fault waits for its request.
 * Errors  a wrong argument throws `RangeError` in the call.
 */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { ErrorName } from '../../../spec/protocol/errors.ts';
import type { Api } from '../../network/requests/api-registry.ts';
import type { Handler } from '../../network/requests/handler.ts';
import type { FailingApi } from './error-answers.ts';
import { type PlannedFault, RequestFaults, type WhichRequests } from './request-faults.ts';

/** What the faults need from the host of the cluster. */
export interface FaultHost {
  advance(ms: number): void;
  /** False if the group has no members. */
  rebalance(groupId: string): boolean;
}

/** Injects faults into a started cluster, to test how a client handles them. */
export class ClusterFaults {
  readonly #requests = new RequestFaults();
  readonly #host: FaultHost;

  /** @internal */
  constructor(host: FaultHost) {
    this.#host = host;
  }

  /** @internal */
  intercept(api: Api, topicNameOf: (id: string) => string | undefined): Handler {
    return this.#requests.intercept(api, topicNameOf);
  }

  /**
   * Answers the next request of this API, or the nth, with an error code. The request has no other effect.
   */
  failRequest(api: FailingApi, error: ErrorName, which?: WhichRequests): PlannedFault {
    return this.#requests.fail(api, error, which);
  }

  /**
   * Closes the connection instead of answering the next request of this API, or the nth. The request has no
   * effect.
   */
  cutConnection(api: ApiName, which?: WhichRequests): PlannedFault {
    return this.#requests.cut(api, which);
  }

  /** As `cutConnection`, but the request takes effect first: only its response is lost. */
  loseResponse(api: ApiName, which?: WhichRequests): PlannedFault {
    return this.#requests.lose(api, which);
  }

  /** Makes all members of a group join again, as if one had left. */
  rebalance(groupId: string): void {
    if (!this.#host.rebalance(groupId)) throw new RangeError(`The group ${groupId} has no members`);
  }

  /**
   * Lets the members of a group look for their coordinator again: the next request on each connection that is
   * open now gets NOT_COORDINATOR. Members and offsets stay, as after the election of another broker.
   */
  moveCoordinator(groupId: string): PlannedFault {
    return this.#requests.moveCoordinator(groupId);
  }

  /**
   * Puts the clocks of the brokers forward; their sessions at the controller go on, so leaders stay. What is
   * due by then happens at once, for example timeouts, retention, and the end of connections that were idle
   * for `connections.max.idle.ms`.
   */
  advanceTime(ms: number): void {
    this.#host.advance(ms);
  }
}
