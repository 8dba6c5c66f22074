/**
 * SCRAM credentials as settings in `/config/users/USER`, and delegation tokens in
 * `/delegation_token/tokens/ID`.
 *
 *     SCRAM-SHA-256: "salt=…,stored_key=…,server_key=…,iterations=4096"
 *
 * Errors  `undefined` for malformed data, with which nobody can log in.
 * Source  kafka@3.9:clients/src/main/java/org/apache/kafka/common/security/scram/internals/ScramCredentialUtils.java,
 *         core/src/main/scala/kafka/server/DelegationTokenManagerZk.scala#toJsonCompatibleMap
 */
import { type Int64, int64, MAX_INT64 } from '../../core/protocol/int64.ts';
import { fromBase64 } from '../../security/authentication/encodings.ts';
import type { DelegationToken, ScramCredential } from '../../security/authentication/mechanisms/mechanism.ts';
import { desanitize, sanitize } from './entity-names.ts';
import { asDigits, asInt, asList, asText, readJson, readText, writeText } from './json.ts';

export const TOKENS_PATH = '/delegation_token/tokens';
/** The data of a notification is the id of the token. */
export const TOKEN_CHANGES_PATH = '/delegation_token/token_changes';
export const NEXT_TOKEN_CHANGE_PATH = `${TOKEN_CHANGES_PATH}/token_change_`;
export const tokenPath = (tokenId: string): string => `${TOKENS_PATH}/${tokenId}`;

export const encodeCredential = ({ salt, storedKey, serverKey, iterations }: ScramCredential): string =>
  `salt=${salt.toBase64()},stored_key=${storedKey.toBase64()},server_key=${serverKey.toBase64()},iterations=${iterations}`;

export function decodeCredential(text: string | undefined): ScramCredential | undefined {
  const field = (name: string): string | undefined =>
    text
      ?.split(',')
      .find((part) => part.startsWith(`${name}=`))
      ?.slice(name.length + 1);
  const [salt, storedKey, serverKey] = ['salt', 'stored_key', 'server_key'].map((name) =>
    fromBase64(field(name) ?? '?'),
  );
  const iterations = asInt(asDigits(field('iterations')));
  if (salt === undefined || storedKey === undefined || serverKey === undefined || iterations === undefined)
    return undefined;
  return { salt, storedKey, serverKey, iterations };
}

/** Times have 64 bits, which the numbers of `JSON` lose. Here they pass through it as texts. */
const QUOTED_TIME = /("\w+Timestamp":)"(\d+)"/g;
const BARE_TIME = /("\w+Timestamp"\s*:\s*)(-?\d{1,19})(?=\s*[,}])/g;

export function encodeToken(token: DelegationToken): Uint8Array {
  const json = JSON.stringify({
    version: 3,
    owner: sanitize(token.owner),
    tokenRequester: sanitize(token.requester),
    renewers: token.renewers.map(sanitize),
    issueTimestamp: String(token.issueTimestamp),
    maxTimestamp: String(token.maxTimestamp),
    expiryTimestamp: String(token.expirationTimestamp),
    tokenId: token.tokenId,
  });
  return writeText(json.replace(QUOTED_TIME, '$1$2'));
}

const asPrincipal = (value: unknown): string | undefined =>
  typeof value === 'string' ? (desanitize(value) ?? undefined) : undefined;

function asTime(value: unknown): Int64 | undefined {
  if (typeof value !== 'string' || !/^-?\d{1,19}$/.test(value)) return undefined;
  const time = BigInt(value);
  return time < 0 ? 0 : int64(time < MAX_INT64 ? time : MAX_INT64);
}

/** Before version 3 the owner is the requester. */
export function decodeToken(data: Uint8Array | null): DelegationToken | undefined {
  const text = (data && readText(data)) ?? '';
  const json = readJson(writeText(text.replace(BARE_TIME, '$1"$2"'))) ?? {};
  const token = {
    tokenId: asText(json.tokenId),
    owner: asPrincipal(json.owner),
    requester: asPrincipal(json.tokenRequester ?? json.owner),
    renewers: asList(json.renewers, asPrincipal),
    issueTimestamp: asTime(json.issueTimestamp),
    maxTimestamp: asTime(json.maxTimestamp),
    expirationTimestamp: asTime(json.expiryTimestamp),
  };
  return Object.values(token).includes(undefined) ? undefined : (token as DelegationToken);
}
