/**
 * Delegation tokens of the accounts of a case. They live for at most ten minutes, so that none stays usable
 * after a run.
 */

import { errorText } from '../../../spec/protocol/errors.ts';
import {
  DELEGATION_TOKEN_AUTH_DISABLED,
  DELEGATION_TOKEN_NOT_FOUND,
  NONE,
} from '../../../spec/protocol/generated/error-codes.ts';
import type {
  CreateDelegationTokenResponse,
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
  ExpireDelegationTokenResponse,
  RenewDelegationTokenResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { Connection, Requester } from '../../driver/client/client.ts';
import { CaseEnded, untestable } from '../../driver/endings.ts';
import type { Mechanism } from '../../driver/sasl/mechanism.ts';
import { type ScramName, scram } from '../../driver/sasl/scram.ts';
import type { Account } from '../../driver/subject/operations.ts';
import type { RequestOf } from '../../wire/messages.ts';
import { type Context, saslApis } from './logins.ts';

export const tokenApis = {
  ...saslApis,
  CreateDelegationToken: 1,
  RenewDelegationToken: 1,
  ExpireDelegationToken: 1,
  DescribeDelegationToken: 1,
} as const;

export const lifetimeMs = 600_000n;

export type Token = CreateDelegationTokenResponse;
type Changes = RequestOf<'CreateDelegationToken'>;
type Principal = DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;

/** Splits the principal of an account into the type and name that requests have. */
export const principalOf = ({ principal }: Account): Principal => ({
  principalType: 'User',
  principalName: principal.slice('User:'.length),
});

/**
 * Sends CreateDelegationToken, and returns the response. The case is untestable if the subject has tokens
 * switched off.
 */
export async function askForToken(requester: Requester, changes: Changes = {}, version = 1): Promise<Token> {
  const body = { renewers: [], maxLifetimeMs: lifetimeMs, ...changes };
  const response = await requester.call('CreateDelegationToken', version, body);
  if (response.errorCode === DELEGATION_TOKEN_AUTH_DISABLED)
    untestable('declined', 'the subject has delegation tokens switched off');
  return response;
}

/** Creates a delegation token for the owner, or ends the case as inconclusive. */
export async function createToken(
  { security }: Context,
  owner: Account,
  changes: Changes = {},
): Promise<Token> {
  const token = await askForToken(security.as(owner), changes);
  if (token.errorCode === NONE) return token;
  throw new CaseEnded({
    kind: 'inconclusive',
    cause: 'refused',
    reason: `CreateDelegationToken answered ${errorText(token.errorCode)}`,
  });
}

/** Returns the SCRAM mechanism that logs in with a delegation token. */
export const tokenLogin = (name: ScramName, { tokenId, hmac }: Pick<Token, 'tokenId' | 'hmac'>): Mechanism =>
  scram({
    name,
    user: tokenId,
    password: Buffer.from(hmac).toString('base64'),
    nonce: 'ktckNonce',
    extensions: { tokenauth: 'true' },
  });

/** Sends RenewDelegationToken. */
export const renewToken = (
  requester: Requester,
  { hmac }: Pick<Token, 'hmac'>,
  renewPeriodMs: bigint,
): Promise<RenewDelegationTokenResponse> =>
  requester.call('RenewDelegationToken', 1, { hmac, renewPeriodMs });

/** Sends ExpireDelegationToken. */
export const expireToken = (
  requester: Requester,
  { hmac }: Pick<Token, 'hmac'>,
  expiryTimePeriodMs: bigint,
): Promise<ExpireDelegationTokenResponse> =>
  requester.call('ExpireDelegationToken', 1, { hmac, expiryTimePeriodMs });

/**
 * Repeats a request while the token is not found. The node that decides may learn of a new token a moment
 * after its creation. The caller checks the error code.
 */
export const retryWhileTokenUnknown = <Response extends { readonly errorCode: number }>(
  { client }: Context,
  ask: () => Promise<Response>,
): Promise<Response> => client.eventually(ask, ({ errorCode }) => errorCode !== DELEGATION_TOKEN_NOT_FOUND);

/**
 * The entries of DescribeDelegationToken for these tokens, in their order. `undefined` for one that is not
 * listed.
 */
export async function describeTokens(
  requester: Requester,
  wanted: readonly Token[],
  owners: readonly Principal[] | null = null,
): Promise<(DescribeDelegationTokenResponse.DescribedDelegationToken | undefined)[]> {
  const { tokens } = await requester.call('DescribeDelegationToken', 1, { owners });
  return wanted.map(({ tokenId }) => tokens.find((entry) => entry.tokenId === tokenId));
}

/**
 * Finds the principal of a connection, which even a refused CreateDelegationToken names. A renewer that is no
 * user makes sure that no token is created.
 */
export async function principalOn(connection: Connection): Promise<string> {
  const renewers = [{ principalType: 'Group', principalName: 'ktck' }];
  const { principalType, principalName } = await connection.call('CreateDelegationToken', 1, {
    renewers,
    maxLifetimeMs: 1n,
  });
  if (principalName === '')
    untestable('declined', 'the subject does not name the client in a refused CreateDelegationToken');
  return `${principalType}:${principalName}`;
}
