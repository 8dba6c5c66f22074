/**
 * The client's side of SCRAM, for a node that logs in at another one.
 *
 * Errors  a failure if the other node does not know the password, too.
 * Source  RFC 5802
 */
import { bytesOf, fromBase64, textOf } from '../encodings.ts';
import type { ClientExchange, LoginPorts } from './mechanism.ts';
import { newNonce } from './scram.ts';
import { FEWEST_ITERATIONS, MOST_ITERATIONS, type ScramKind, scramKeys, xor } from './scram-keys.ts';

const HEADER = 'n,,';
const CHALLENGE = /^r=([^,]+),s=([^,]*),i=(\d{1,9})(?:,|$)/;

export function* scramClient(
  kind: ScramKind,
  user: string,
  password: string,
  ports: LoginPorts,
): ClientExchange {
  const { cryptography } = ports;
  const ownNonce = newNonce(ports);
  const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${ownNonce}`;
  const challenge = textOf(yield bytesOf(HEADER + first));

  const [, nonce = '', saltText = '', count] = CHALLENGE.exec(challenge) ?? [];
  const salt = fromBase64(saltText);
  const iterations = Number(count);
  const isInRange = iterations >= FEWEST_ITERATIONS && iterations <= MOST_ITERATIONS;
  if (salt === undefined || !nonce.startsWith(ownNonce) || !isInRange)
    return { failed: 'its SCRAM challenge is invalid' };
  const keys = scramKeys(
    cryptography.stretch(kind.hash, bytesOf(password), salt, iterations),
    kind,
    cryptography,
  );
  const final = `c=${bytesOf(HEADER).toBase64()},r=${nonce}`;
  const signed = bytesOf(`${first},${challenge},${final}`);
  const proof = xor(keys.clientKey, cryptography.hmac(kind.hash, keys.storedKey, signed));
  const answer = yield bytesOf(`${final},p=${proof.toBase64()}`);

  const expected = bytesOf(`v=${cryptography.hmac(kind.hash, keys.serverKey, signed).toBase64()}`);
  return cryptography.areEqual(expected, answer) ? undefined : { failed: 'its SCRAM signature is wrong' };
}
