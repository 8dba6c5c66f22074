/**
 * SASL/OAUTHBEARER: the client shows a token of an issuer. ^A stands for the byte 1:
 *
 *     n,,^Aauth=Bearer <token>^A[<extension>=<value>^A]^A
 *
 * Errors  a token that is refused takes two rounds: the broker replies with a status, the client sends ^A,
 *         and the login fails.
 * Source  RFC 7628;
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/OAuthBearerSaslServer.java;
 *         KIP-255, KIP-342
 */
import { userPrincipal } from '../../../core/base/principal.ts';
import { bytesOf, textOf } from '../encodings.ts';
import {
  authorizationIdIn,
  type ClientExchange,
  checkAuthorizationId,
  invalidCredentials,
  type Mechanism,
  NO_BYTES,
} from './mechanism.ts';
import type { TokenValidator } from './web-tokens.ts';

const SEPARATOR = '\u0001';
const PAIR = /^[A-Za-z]+=[ -~\t\r\n]+$/;
const BEARER = /^auth=bearer +([\w~+/.-]+=*)$/i;

function parseMessage(
  text: string,
): { readonly authorizationId: string; readonly token: string } | undefined {
  if (!text.endsWith(SEPARATOR + SEPARATOR)) return undefined;
  const [header = '', ...pairs] = text.slice(0, -2).split(SEPARATOR);
  const [binding, identity, ...rest] = header.split(',', 4);
  const authorizationId = authorizationIdIn(binding, identity);
  const token = BEARER.exec(pairs.findLast((pair) => pair.startsWith('auth=')) ?? '')?.[1];
  if (authorizationId === undefined || token === undefined) return undefined;
  return rest.length === 1 && rest[0] === '' && pairs.every((pair) => PAIR.test(pair))
    ? { authorizationId, token }
    : undefined;
}

/** @requirement AUN-022 */
export const oauthBearerMechanism =
  (validate: TokenValidator): Mechanism =>
  () => {
    let refusal: string | undefined;
    return (bytes, wallMs) => {
      const text = textOf(bytes);
      if (refusal !== undefined && text === SEPARATOR) return { failed: refusal }; // AUN-023
      const message = parseMessage(text);
      if (message === undefined) return invalidCredentials('OAUTHBEARER'); // AUN-049
      const token = validate(message.token, wallMs);
      if ('status' in token) {
        refusal = JSON.stringify(token);
        return { reply: bytesOf(refusal) }; // AUN-023
      }
      const { user, expiresAtWallMs } = token;
      const loggedIn = { reply: NO_BYTES, principal: userPrincipal(user), expiresAtWallMs };
      return checkAuthorizationId(message.authorizationId, user) ?? loggedIn;
    };
  };

export function* oauthBearerClient(token: string): ClientExchange {
  const reply = yield bytesOf(['n,,', `auth=Bearer ${token}`, '', ''].join(SEPARATOR));
  return reply.length === 0 ? undefined : { failed: textOf(reply) };
}
