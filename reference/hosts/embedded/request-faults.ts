/**
 * Requests that fail because a test asked for it: with an error code, or with a cut connection.
 *
 * Shape   `intercept` replaces the handler of each API; a request without a planned fault reaches the
 *         original.
 * Errors  an API that this broker does not serve, or a count below 1, throws in the call that plans the
 *         fault.
 */

import { type ApiName, apiKeys } from '../../../spec/protocol/api-keys.ts';
import { type ErrorName, errorCodes, isErrorName } from '../../../spec/protocol/errors.ts';
import { didYouMean, unknownOption } from '../../../spec/protocol/similar-name.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { Api } from '../../network/requests/api-registry.ts';
import type { Handler, Request, Respond } from '../../network/requests/handler.ts';
import { refusing } from '../../network/requests/refusals/refuse.ts';
import { releaseRegions } from '../../network/requests/unsendable.ts';
import { type FailingApi, failing, failingProduceTo, type ProducedTopic } from './error-answers.ts';

/** Which requests of an API have the fault; by default the next one. */
export interface WhichRequests {
  /** 1 is the next request of this API, 2 the one after it. */
  readonly nth?: number;
  /** How many requests in a row, beginning with the nth. `Infinity` until `end` is called. */
  readonly times?: number;
  /** Only requests with this client id are counted. */
  readonly clientId?: string;
  /** For Produce: only requests with this topic are counted, and only this topic gets an error code. */
  readonly topic?: string;
}

/** A fault that waits for matching requests. It counts them, and can be ended. */
export interface PlannedFault {
  /** How many requests have had the fault. */
  readonly count: number;
  /** Ends the fault, so that no further request has it. */
  end(): void;
}

/** The reason in the log of the broker. */
const CUT = 'a test cuts the connection';

/** The client ids of brokers, and of their host. Faults are for the clients of a test. */
const OF_THE_CLUSTER = /^(broker-\d+-(fetcher-\d+|transactions)|kafka-tck-host)$/;

/** The requests that only the coordinator of a group answers. */
const COORDINATED = [
  'ConsumerGroupHeartbeat',
  'Heartbeat',
  'JoinGroup',
  'LeaveGroup',
  'OffsetCommit',
  'OffsetFetch',
  'SyncGroup',
] as const;

type Fault = (handler: Handler, nameOf: (topic: ProducedTopic) => string | undefined) => Handler;

class Plan implements PlannedFault {
  count = 0;
  readonly fault: Fault;
  readonly #clientId: string | undefined;
  readonly #topic: string | undefined;
  #before: number;
  #left: number;

  constructor(which: WhichRequests, fault: Fault) {
    const unknown = unknownOption('A fault', which, ['nth', 'times', 'clientId', 'topic']);
    if (unknown !== undefined) throw new RangeError(unknown);
    const { nth = 1, times = 1, clientId } = which;
    if (!(Number.isInteger(nth) && nth >= 1)) throw new RangeError(`nth must be 1 or more, not ${nth}`);
    if (!(times >= 1)) throw new RangeError(`times must be 1 or more, not ${times}`);
    this.fault = fault;
    this.#clientId = clientId;
    this.#topic = which.topic;
    this.#before = nth - 1;
    this.#left = times;
  }

  get isOver(): boolean {
    return this.#left <= 0;
  }

  end(): void {
    this.#left = 0;
  }

  /** Counts a request; true if it has the fault. */
  meets(clientId: string, topics: readonly (string | undefined)[]): boolean {
    if (this.isOver || (this.#clientId !== undefined && this.#clientId !== clientId)) return false;
    if (this.#topic !== undefined && !topics.includes(this.#topic)) return false;
    if (this.#before > 0) {
      this.#before--;
      return false;
    }
    this.#left--;
    this.count++;
    return true;
  }
}

/** Every connection that was open at the time is told once. */
class CoordinatorMove implements PlannedFault {
  readonly #groupId: string;
  readonly #lastConnection: number;
  readonly #told = new Set<number>();
  #isOver = false;

  constructor(groupId: string, lastConnection: number) {
    this.#groupId = groupId;
    this.#lastConnection = lastConnection;
  }

  get count(): number {
    return this.#told.size;
  }

  end(): void {
    this.#isOver = true;
  }

  meets({ connection, body }: Request<unknown>): boolean {
    const { groupId, groups = [] } = body as Partial<Messages['OffsetFetchRequest']>;
    const isMeant = groupId === this.#groupId || groups.some((group) => group.groupId === this.#groupId);
    if (this.#isOver || !isMeant || connection > this.#lastConnection || this.#told.has(connection))
      return false;
    this.#told.add(connection);
    return true;
  }
}

export class RequestFaults {
  readonly #plans = new Map<string, Plan[]>();
  readonly #served = new Set<string>();
  readonly #moves: CoordinatorMove[] = [];
  #lastConnection = 0;

  /** The handler of an API, with the planned faults before it. */
  intercept({ name, handler }: Api, topicNameOf: (id: string) => string | undefined): Handler {
    const nameOf = (topic: ProducedTopic): string | undefined => topic.name || topicNameOf(topic.topicId);
    this.#served.add(name);
    const isCoordinated = (COORDINATED as readonly string[]).includes(name);
    return (request, respond, now) => {
      if (OF_THE_CLUSTER.test(request.clientId)) return handler(request, respond, now);
      this.#lastConnection = Math.max(this.#lastConnection, request.connection);
      if (isCoordinated && this.#moves.some((move) => move.meets(request))) {
        refusing(name, errorCodes.NOT_COORDINATOR)(request, respond, now);
        return;
      }
      const plans = this.#plans.get(name) ?? [];
      const topics = name === 'Produce' ? (request.body as Messages['ProduceRequest']).topicData : [];
      // Every plan counts the request; the oldest of those that it meets decides.
      const [first] = plans.filter((plan) => plan.meets(request.clientId, topics.map(nameOf)));
      if (plans.some((plan) => plan.isOver))
        this.#plans.set(
          name,
          plans.filter((plan) => !plan.isOver),
        );
      (first === undefined ? handler : first.fault(handler, nameOf))(request, respond, now);
    };
  }

  fail(api: FailingApi, error: ErrorName, which: WhichRequests = {}): PlannedFault {
    if (!isErrorName(error))
      throw new RangeError(
        `Kafka has no error ${error}${didYouMean(String(error), Object.keys(errorCodes))}`,
      );
    return this.#plan(api, which, (handler, nameOf) =>
      which.topic === undefined
        ? failing(api, errorCodes[error], handler)
        : failingProduceTo((topic) => nameOf(topic) === which.topic, errorCodes[error], handler),
    );
  }

  moveCoordinator(groupId: string): PlannedFault {
    const move = new CoordinatorMove(groupId, this.#lastConnection);
    this.#moves.push(move);
    return move;
  }

  /** The connection is closed instead of answering. */
  cut(api: ApiName, which: WhichRequests = {}): PlannedFault {
    return this.#plan(api, which, () => (_, respond) => respond.close(CUT));
  }

  /** The request takes effect, and the connection is closed instead of answering. */
  lose(api: ApiName, which: WhichRequests = {}): PlannedFault {
    return this.#plan(api, which, (handler) => (request, respond, now) => {
      handler(request, withoutAnswer(respond), now);
    });
  }

  #plan(api: string, which: WhichRequests, fault: Fault): PlannedFault {
    if (!Object.hasOwn(apiKeys, api))
      throw new RangeError(`Kafka has no API ${api}${didYouMean(String(api), Object.keys(apiKeys))}`);
    if (!this.#served.has(api)) throw new RangeError(`This broker does not serve ${api}`);
    if (which.topic !== undefined && api !== 'Produce')
      throw new RangeError(`Only a fault of Produce can name a topic; select ${api} by clientId`);
    const plan = new Plan(which, fault);
    this.#plans.set(api, [...(this.#plans.get(api) ?? []), plan]);
    return plan;
  }
}

/** Closes the connection where the handler would answer. */
function withoutAnswer(respond: Respond<never>): Respond<never> {
  return {
    answer: (body) => {
      releaseRegions(body);
      respond.close(CUT);
    },
    answerParts: (parts) => {
      releaseRegions(parts);
      respond.close(CUT);
    },
    nothing: () => respond.close(CUT),
    close: (why) => respond.close(why),
  };
}
