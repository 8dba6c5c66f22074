/** Changes and descriptions of SCRAM credentials. */
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
  DescribeUserScramCredentialsResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { Client } from '../../driver/client/client.ts';
import { untestable } from '../../driver/endings.ts';
import { type Mechanism, utf8 } from '../../driver/sasl/mechanism.ts';
import { type ScramName, saltedPassword, scram, scramCodes } from '../../driver/sasl/scram.ts';
import { type Context, saslApis } from './logins.ts';

export const credentialApis = { ...saslApis, AlterUserScramCredentials: 0 } as const;

export type Upsertion = AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
type Deletion = AlterUserScramCredentialsRequest.ScramCredentialDeletion;

const salt = utf8('the salt of a ktck case');

/** A SCRAM mechanism that the subject offers; otherwise the case is untestable. */
export async function offeredScram({ security }: Context): Promise<ScramName> {
  const connection = await security.connect();
  const { mechanisms } = await connection.call('SaslHandshake', 1, { mechanism: 'SCRAM-SHA-256' });
  await connection.close();
  const name = mechanisms.includes('SCRAM-SHA-256') ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512';
  if (!mechanisms.includes(name)) untestable('declined', 'the subject offers no SCRAM mechanism');
  return name;
}

/** Builds the entry of AlterUserScramCredentials that sets a user's password. */
export const credentialUpsertion = (
  name: string,
  mechanism: ScramName,
  password: string,
  iterations = 4096,
): Upsertion => ({
  name,
  mechanism: scramCodes[mechanism],
  iterations,
  salt,
  saltedPassword: saltedPassword(mechanism, password, salt, iterations),
});

/** Builds the entry of AlterUserScramCredentials that deletes a user's credential. */
export const credentialDeletion = (name: string, mechanism: ScramName): Deletion => ({
  name,
  mechanism: scramCodes[mechanism],
});

/** Returns the SCRAM mechanism that logs in with this user and password. */
export const scramLogin = (user: string, name: ScramName, password: string): Mechanism =>
  scram({ name, user, password, nonce: 'ktckNonce' });

/** The error codes of the results of each user. */
export function codesByUser({ results }: AlterUserScramCredentialsResponse): Record<string, number[]> {
  const codes = new Map<string, number[]>();
  for (const { user, errorCode } of results) codes.set(user, [...(codes.get(user) ?? []), errorCode]);
  return Object.fromEntries(codes);
}

/** Sends AlterUserScramCredentials, and returns the error codes by user. */
export async function alterCredentials(
  client: Client,
  upsertions: readonly Upsertion[],
  deletions: readonly Deletion[] = [],
): Promise<Record<string, number[]>> {
  return codesByUser(await client.call('AlterUserScramCredentials', 0, { upsertions, deletions }));
}

/** Sends DescribeUserScramCredentials for these users, or with `null` for all. */
export const describeCredentials = (
  client: Client,
  names: readonly string[] | null,
): Promise<DescribeUserScramCredentialsResponse> =>
  client.call('DescribeUserScramCredentials', 0, { users: names?.map((name) => ({ name })) ?? null });
