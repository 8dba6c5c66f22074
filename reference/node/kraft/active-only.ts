/**
 * Returns NOT_CONTROLLER for requests that only the active controller handles, while another node is active.
 *
 * Shape   wraps the handlers of the controller listener. A request that is pending when leadership is lost
 *         gets the same error; the next controller may still commit its records.
 * Errors  NOT_CONTROLLER in every error field of the response.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/QuorumController.java,
 *         metadata/src/main/java/org/apache/kafka/controller/errors/ControllerExceptions.java
 */
import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import type { Handler, Request, Respond } from '../../network/requests/handler.ts';
import { administrativeRefusals } from '../../network/requests/refusals/administration.ts';
import type { RequestError } from '../../network/requests/refusals/refusal.ts';

type Refusal = (body: never, error: RequestError, version: number) => object;

const atTop: Refusal = (_body, { errorCode }) => ({ errorCode });

/** These are handled by the quorum leader, or by every controller. */
const notOfController: ReadonlySet<ApiName> = new Set([
  'ListPartitionReassignments',
  'DescribeQuorum',
  'AddRaftVoter',
  'RemoveRaftVoter',
]);
const refusalOf: Partial<Record<ApiName, Refusal>> = {
  ...administrativeRefusals,
  BrokerRegistration: atTop,
  BrokerHeartbeat: atTop,
  ControllerRegistration: atTop, // REG-036
  AlterPartition: atTop,
  AllocateProducerIds: atTop,
  AssignReplicasToDirs: atTop,
};

export class ActiveOnly {
  readonly #isActive: (api: ApiName) => boolean;
  /** Fails the requests that wait for the controller. */
  readonly #waiting = new Set<() => void>();
  readonly #refused = new WeakSet<object>();

  /** Whether this controller currently handles requests of the API. */
  constructor(isActive: (api: ApiName) => boolean) {
    this.#isActive = isActive;
  }

  readonly guard = (definition: ApiDefinition): ApiDefinition => {
    const refusal = refusalOf[definition.name];
    if (refusal === undefined || notOfController.has(definition.name)) return definition;
    return { ...definition, handler: this.#guarded(definition, refusal) };
  };

  /** Whether the response says that this controller is not active. A broker then retries with another one. */
  readonly isRefusal = (response: object): boolean => this.#refused.has(response);

  /** Fails all pending requests, because leadership was lost. @requirement QUO-063 */
  deposed(): void {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const refuse of waiting) refuse();
  }

  #guarded({ name, handler }: ApiDefinition, refusal: Refusal): Handler {
    return (request: Request<never>, respond: Respond<never>, now) => {
      const refuse = (): void => {
        const error = { errorCode: errorCodes.NOT_CONTROLLER, errorMessage: null };
        const response = refusal(request.body, error, request.apiVersion);
        this.#refused.add(response);
        respond.answer(response as never);
      };
      if (!this.#isActive(name)) {
        refuse(); // QUO-061
        return;
      }
      this.#waiting.add(refuse);
      const settled = () => this.#waiting.delete(refuse);
      const once: Respond<never> = {
        answer: (body) => void (settled() && respond.answer(body)),
        answerParts: (parts) => void (settled() && respond.answerParts(parts)),
        nothing: () => void (settled() && respond.nothing()),
        close: (reason) => void (settled() && respond.close(reason)),
      };
      handler(request, once, now);
    };
  }
}
