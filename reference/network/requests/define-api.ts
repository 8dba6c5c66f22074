/**
 * Defines an API: its name, the permissions that it needs, and its handler.
 *
 *     export const groupApis = (context: GroupContext) => [
 *       defineApi('JoinGroup', onGroup('Read'), joinGroupHandler(context)),
 *     ];
 *
 * Units   versions. Which ones a release advertises is data of `spec/protocol`.
 */

import type { ApiName } from '../../../spec/protocol/api-keys.ts';
import type { Now } from '../../core/base/actor.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { AccessRule } from '../../security/authorization/access-rule.ts';
import type { Handler, Request, Respond } from './handler.ts';

type RequestName<Message> = Message extends `${infer Name}Request` ? Name : never;
type KnownApi = ApiName & RequestName<keyof Messages>;

/** `ApiHandler<'Fetch'>` gets a FetchRequest and returns a FetchResponse. */
export type ApiHandler<Name extends KnownApi> = (
  request: Request<Messages[`${Name}Request`]>,
  respond: Respond<Draft<Messages[`${Name}Response`]>>,
  now: Now,
) => void;

interface Exceptions {
  /** The first version that is answered, where a release advertises older ones. */
  readonly firstServed?: number | undefined;
  /** Answers versions that are not served; without it they close the connection. */
  readonly unsupported?: Handler;
}

export interface ApiDefinition extends Exceptions {
  readonly name: KnownApi;
  readonly rule: AccessRule<never>;
  readonly handler: Handler;
}

export const defineApi = <Name extends KnownApi>(
  name: Name,
  rule: AccessRule<Messages[`${NoInfer<Name>}Request`]>,
  handler: ApiHandler<Name>,
  exceptions: Exceptions = {},
): ApiDefinition => ({ name, rule, handler, ...exceptions });
