/**
 * Creating, renewing and expiring delegation tokens.
 *
 * Shape   pure decisions for both modes: the answer, the token to store, and the ids of those to remove.
 *         OURS: Kafka removes expired tokens every `delegation.token.expiry.check.interval.ms`. Here a token
 *         counts as removed that long after its expiry, and leaves the store later: each creation examines
 *         the next 100 tokens.
 * Units   milliseconds since 1970, exact in 64 bits.
 * Errors  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_AUTHORIZATION_FAILED,
 *         INVALID_PRINCIPAL_TYPE, DELEGATION_TOKEN_AUTH_DISABLED, DELEGATION_TOKEN_NOT_FOUND,
 *         DELEGATION_TOKEN_OWNER_MISMATCH and DELEGATION_TOKEN_EXPIRED.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/DelegationTokenControlManager.java,
 *         core/src/main/scala/kafka/server/KafkaApis.scala#handleCreateTokenRequest; KIP-48, KIP-373
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { ANONYMOUS, type Principal, principalText, USER } from '../../../core/base/principal.ts';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import type { Draft, Messages } from '../../../core/protocol/codec.ts';
import { type Int64, int64, MAX_INT64 } from '../../../core/protocol/int64.ts';
import { bytesOf } from '../encodings.ts';
import type { DelegationToken } from '../mechanisms/mechanism.ts';
import type { TokenIndex } from './token-index.ts';
import type { TokenSecrets } from './token-secrets.ts';

export interface TokenStore {
  readonly config: BrokerConfig;
  /** `undefined` without `delegation.token.secret.key`. */
  readonly secrets: TokenSecrets | undefined;
  readonly tokens: TokenIndex;
  readonly wallMs: number;
}

export interface TokenDecision<Answer> {
  readonly answer: Answer;
  readonly stored?: DelegationToken;
  readonly removed?: readonly string[];
}

export type DecideOnTokens = (tokens: TokenIndex, wallMs: number) => TokenDecision<object>;

/** The place where tokens are stored: the metadata log, or ZooKeeper. */
export interface TokenChanges {
  /** Decides on the stored tokens, stores the decision, and answers. */
  change(decide: DecideOnTokens, reply: (answer: object) => void): void;
}

export interface Creation {
  readonly body: Messages['CreateDelegationTokenRequest'];
  readonly apiVersion: number;
  readonly requester: Principal;
  /** Whether the requester has the permission CreateTokens on this user. */
  readonly mayCreateFor: (owner: string) => boolean;
  readonly tokenId: string;
}

type Created = Draft<Messages['CreateDelegationTokenResponse']>;
type Changed = TokenDecision<{ readonly errorCode: number; readonly expiryTimestampMs: Int64 }>;

/**
 * OURS: of the owner and the renewers together, and of the requester, so that a token fits a record and a
 * znode.
 */
const LONGEST_PRINCIPALS_BYTES = 32_000;
/** With each new token. */
const EXAMINED_TOKENS = 100;

const least = (one: Int64, other: Int64): Int64 => (one < other ? one : other);
const after = (wallMs: number, ms: Int64): Int64 => least(int64(BigInt(wallMs) + BigInt(ms)), MAX_INT64);
const endOf = (token: DelegationToken): number =>
  Math.min(Number(token.expirationTimestamp), Number(token.maxTimestamp));

/** @requirement AUN-061 */
export const isRemoved = (
  token: DelegationToken,
  { config, wallMs }: Pick<TokenStore, 'config' | 'wallMs'>,
): boolean => endOf(token) + config.number('delegation.token.expiry.check.interval.ms') < wallMs;

/**
 * A token stands for a real login, so neither an anonymous client nor the holder of a token may manage
 * one. @requirement AUN-032
 */
export const mayManageTokens = (principal: Principal): boolean =>
  !principal.tokenAuthenticated && principalText(principal) !== principalText(ANONYMOUS);

/** Responses have them from version 3 on. @requirement AUN-064 */
export const requesterFields = ({ type, name }: Pick<Principal, 'type' | 'name'>, apiVersion: number) =>
  apiVersion < 3 ? {} : { tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name };

/** @requirement AUN-033 */
export function createToken(creation: Creation, store: TokenStore): TokenDecision<Created> {
  const { body, requester, tokenId } = creation;
  const { config, secrets, tokens, wallMs } = store;
  const owner = body.ownerPrincipalName
    ? { type: body.ownerPrincipalType ?? '', name: body.ownerPrincipalName }
    : requester;
  const principals = {
    principalType: owner.type,
    principalName: owner.name,
    ...requesterFields(requester, creation.apiVersion),
  };
  const renewers = body.renewers.map(
    ({ principalType, principalName }) => `${principalType}:${principalName}`,
  );
  const holders = { owner: principalText(owner), requester: principalText(requester), renewers };
  const errorCode = checkCreation(creation, holders, store);
  if (errorCode !== errorCodes.NONE)
    return {
      answer: { ...principals, errorCode, issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 },
    };
  tokens.computeHmacs(secrets!);
  const maxTimestamp = after(
    wallMs,
    atMost(body.maxLifetimeMs, config.int64('delegation.token.max.lifetime.ms')),
  );
  const expirationTimestamp = least(
    maxTimestamp,
    after(wallMs, config.int64('delegation.token.expiry.time.ms')),
  );
  const times = {
    issueTimestampMs: wallMs,
    expiryTimestampMs: expirationTimestamp,
    maxTimestampMs: maxTimestamp,
  };
  return {
    answer: { ...principals, ...times, errorCode, tokenId, hmac: secrets!.hmacOf(tokenId) },
    stored: { ...holders, tokenId, issueTimestamp: wallMs, maxTimestamp, expirationTimestamp },
    removed: tokens
      .next(EXAMINED_TOKENS)
      .filter((token) => isRemoved(token, store))
      .map((token) => token.tokenId),
  };
}

/** A client that asks for 0 or less gets the limit. @requirement AUN-054 */
const atMost = (askedMs: Int64, limitMs: Int64): Int64 => (askedMs > 0 ? least(askedMs, limitMs) : limitMs);

function checkCreation(
  { body, requester, mayCreateFor }: Creation,
  { owner, renewers }: Pick<DelegationToken, 'owner' | 'renewers'>,
  { secrets }: TokenStore,
): number {
  if (!mayManageTokens(requester)) return errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  if (owner !== principalText(requester) && !mayCreateFor(owner))
    return errorCodes.DELEGATION_TOKEN_AUTHORIZATION_FAILED; // AUN-040
  if (body.renewers.some(({ principalType }) => principalType !== USER))
    return errorCodes.INVALID_PRINCIPAL_TYPE;
  if (secrets === undefined) return errorCodes.DELEGATION_TOKEN_AUTH_DISABLED;
  // A login with the token gives the user of the owner's name, whatever its type is.
  if (!owner.startsWith(`${USER}:`) || body.ownerPrincipalType?.includes(':'))
    return errorCodes.INVALID_PRINCIPAL_TYPE;
  const isTooLong = [[owner, ...renewers].join(), principalText(requester)].some(
    (text) => bytesOf(text).length > LONGEST_PRINCIPALS_BYTES,
  );
  return isTooLong ? errorCodes.INVALID_REQUEST : errorCodes.NONE;
}

const refused = (errorCode: number): Changed => ({ answer: { errorCode, expiryTimestampMs: -1 } });

/** The token with this secret if the principal may change it, or else the error code. */
function ownToken(hmac: Uint8Array, principal: Principal, store: TokenStore): DelegationToken | number {
  const { secrets, tokens } = store;
  if (!mayManageTokens(principal)) return errorCodes.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
  if (secrets === undefined) return errorCodes.DELEGATION_TOKEN_AUTH_DISABLED;
  const token = tokens.withHmac(hmac, secrets);
  if (token === undefined || isRemoved(token, store)) return errorCodes.DELEGATION_TOKEN_NOT_FOUND; // AUN-057
  const mayChange = [token.owner, ...token.renewers].includes(principalText(principal)); // AUN-041
  return mayChange ? token : errorCodes.DELEGATION_TOKEN_OWNER_MISMATCH;
}

function expiringIn(token: DelegationToken, ms: Int64, { wallMs }: TokenStore): Changed {
  if (endOf(token) < wallMs) return refused(errorCodes.DELEGATION_TOKEN_EXPIRED); // AUN-038
  const expiryTimestampMs = least(token.maxTimestamp, after(wallMs, ms));
  return {
    answer: { errorCode: errorCodes.NONE, expiryTimestampMs },
    stored: { ...token, expirationTimestamp: expiryTimestampMs },
  };
}

/** @requirement AUN-035 */
export function renewToken(
  { hmac, renewPeriodMs }: Messages['RenewDelegationTokenRequest'],
  principal: Principal,
  store: TokenStore,
): Changed {
  const token = ownToken(hmac, principal, store);
  if (typeof token === 'number') return refused(token);
  return expiringIn(
    token,
    atMost(renewPeriodMs, store.config.int64('delegation.token.expiry.time.ms')),
    store,
  );
}

/** @requirement AUN-036 */
export function expireToken(
  { hmac, expiryTimePeriodMs }: Messages['ExpireDelegationTokenRequest'],
  principal: Principal,
  store: TokenStore,
): Changed {
  const token = ownToken(hmac, principal, store);
  if (typeof token === 'number') return refused(token);
  if (expiryTimePeriodMs >= 0) return expiringIn(token, expiryTimePeriodMs, store); // AUN-053
  return {
    answer: { errorCode: errorCodes.NONE, expiryTimestampMs: store.wallMs },
    removed: [token.tokenId],
  };
}
