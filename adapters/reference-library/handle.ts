/**
 * Gives a request to a handler of the reference that answers at once. Request and response pass through their
 * codecs.
 */
import type { Now } from '../../reference/core/base/actor.ts';
import { codec, type Draft, type Messages } from '../../reference/core/protocol/codec.ts';
import type { ApiHandler } from '../../reference/network/requests/define-api.ts';

export function handle<Name extends 'Vote' | 'LeaderAndIsr' | 'UpdateMetadata'>(
  handler: ApiHandler<Name>,
  [name, apiVersion]: readonly [Name, number],
  draft: Draft<Messages[`${Name}Request`]>,
  now: Now,
): Messages[`${Name}Response`] {
  const decoded = (kind: 'Request' | 'Response', value: unknown): unknown => {
    const layout = codec(`${name}${kind}` as 'VoteRequest', apiVersion);
    return layout.decode(layout.encode(value as never)).value;
  };
  let response: unknown;
  const answer = (given: unknown): void => {
    response = decoded('Response', given);
  };
  handler({ apiVersion, body: decoded('Request', draft) } as never, { answer } as never, now);
  return response as Messages[`${Name}Response`];
}
