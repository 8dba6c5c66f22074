/**
 * A correct broker may return a retriable error at any time. A case that goes on without the result of that
 * request may then fail although the broker has no bug. This file finds such errors.
 *
 * Shape   an error is settled if the same request is sent again at once, and gets no such error. Only the
 *         search for the right broker may come in between.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { sameValue } from '../../wire/tree.ts';
import { hasError } from '../client/destinations.ts';
import type { Exchange } from './wrong-response.ts';

/** A correct broker may return these at any time, because its roles can move without a fault. */
const names = [
  'REQUEST_TIMED_OUT',
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'OFFSET_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'NOT_CONTROLLER',
] as const;
const codes: ReadonlySet<unknown> = new Set(names.map((name) => errorCodes[name]));
const routingApis: readonly string[] = ['Metadata', 'FindCoordinator'];

type FailedRequest = Pick<Exchange, 'api' | 'body' | 'sent'> & { readonly error: string };

export class UnsettledErrors {
  /** The requests that can still be repeated. */
  #open: FailedRequest[] = [];
  #final: FailedRequest | undefined;

  /** The first request whose retriable error no repetition has settled. */
  get first(): FailedRequest | undefined {
    return this.#final ?? this.#open[0];
  }

  /**
   * Settles the error of a request that this one repeats, and remembers a retriable error in this response.
   * Any other request except Metadata and FindCoordinator makes an open error final, and REQUEST_TIMED_OUT is
   * final at once. Nothing is noted after that.
   */
  note({ api, body, sent, response }: Exchange): void {
    if (this.#final) return;
    this.#open = this.#open.filter((each) => each.api !== api || !sameValue(each.body, body));
    if (!routingApis.includes(api)) this.#final = this.#open[0];
    if (!hasError(response, codes)) return;

    const error = names.find((name) => hasError(response, new Set([errorCodes[name]])))!;
    // A request that has timed out may have taken effect, so its repetition can have another result.
    if (error === 'REQUEST_TIMED_OUT') this.#final ??= { api, body, sent, error };
    else this.#open.push({ api, body, sent, error });
  }
}
