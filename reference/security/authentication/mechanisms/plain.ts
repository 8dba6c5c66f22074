/**
 * SASL/PLAIN: one token with authorization id, user and password, divided by NUL.
 *
 * Errors  a failure is a value.
 * Source  RFC 4616;
 *         kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/plain/internals/PlainSaslServer.java
 */
import { userPrincipal } from '../../../core/base/principal.ts';
import type { Cryptography } from '../../../core/ports/cryptography.ts';
import { bytesOf, textOf } from '../encodings.ts';
import { type ClientExchange, checkAuthorizationId, type Mechanism, NO_BYTES } from './mechanism.ts';

/** Applications look for Kafka's words. */
const REFUSED = { failed: 'Authentication failed: Invalid username or password' };

/** @requirement AUN-004 */
export const plainMechanism =
  (passwords: ReadonlyMap<string, string>, cryptography: Cryptography): Mechanism =>
  () =>
  (token) => {
    const parts = textOf(token).split('\0', 4);
    const [authorizationId = '', user = '', password = ''] = parts;
    if (parts.length !== 3 || user === '' || password === '')
      // AUN-006
      return { failed: 'Authentication failed: a PLAIN token needs three parts, with a user and a password' };
    // An unknown user takes as long as a wrong password. No token has the empty password.
    const isRight = cryptography.areEqual(bytesOf(passwords.get(user) ?? ''), bytesOf(password));
    if (!isRight) return REFUSED; // AUN-005
    return checkAuthorizationId(authorizationId, user) ?? { reply: NO_BYTES, principal: userPrincipal(user) };
  };

export function* plainClient(user: string, password: string): ClientExchange {
  yield bytesOf(`\0${user}\0${password}`);
  return undefined;
}
