/** Reads the first answer of a broker in an OAUTHBEARER login. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { textOf } from '../../driver/sasl/mechanism.ts';
import { afterHandshake, type Context } from '../../testkit/security/logins.ts';

/**
 * Sends one message on a new connection. Returns `accepted`, an error such as `error 58`, `closed`, or the
 * status in the JSON with which the broker refuses a token, such as `invalid_token`.
 */
export async function bearerReply(context: Context, authBytes: Uint8Array): Promise<string> {
  const connection = await afterHandshake(context, 'OAUTHBEARER');
  const reply = await connection.tryRequest('SaslAuthenticate', 1, { authBytes });
  await connection.close();
  if (reply.kind !== 'answer') return reply.kind;
  if (reply.body.errorCode !== NONE) return `error ${reply.body.errorCode}`;
  const text = textOf(reply.body.authBytes as Uint8Array);
  return text === '' ? 'accepted' : (/"status"\s*:\s*"(\w+)"/.exec(text)?.[1] ?? text);
}
