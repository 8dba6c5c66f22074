/**
 * AlterUserScramCredentials: which of its changes are made, and what each user gets as its result.
 *
 * Shape   a pure decision for both modes. The changes of one user are made together or not at all.
 * Errors  per user: UNACCEPTABLE_CREDENTIAL, UNSUPPORTED_SASL_MECHANISM, DUPLICATE_RESOURCE and
 *         RESOURCE_NOT_FOUND; UNKNOWN_SERVER_ERROR for an empty salted password, as in Kafka.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ScramControlManager.java#alterCredentials;
 *         kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala#alterUserScramCredentials; KIP-554
 */

import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { Cryptography } from '../../../core/ports/cryptography.ts';
import { type ApiError, apiError } from '../../../core/protocol/api-error.ts';
import type { Messages } from '../../../core/protocol/codec.ts';
import type { Credentials, ScramCredential } from '../mechanisms/mechanism.ts';
import {
  FEWEST_ITERATIONS,
  MOST_ITERATIONS,
  SCRAM_KINDS,
  type ScramKind,
  scramKeys,
} from '../mechanisms/scram-keys.ts';

type Request = Messages['AlterUserScramCredentialsRequest'];
type Asked = Request['deletions'][number] | Request['upsertions'][number];

export interface ScramChange {
  readonly kind: ScramKind;
  /** `undefined` deletes it. */
  readonly credential: ScramCredential | undefined;
}

export interface UserChanges extends ApiError {
  readonly user: string;
  /** Empty after an error. */
  readonly changes: readonly ScramChange[];
}

export interface ScramRules {
  readonly cryptography: Cryptography;
  readonly stored: Pick<Credentials, 'scram'>;
  /** ZooKeeper mode: one request may change both mechanisms of a user. */
  readonly allowsBothMechanisms: boolean;
}

/** OURS: Kafka's clients send fewer than 100 bytes. */
const LONGEST_SALT_BYTES = 4096;

const unacceptable = (message: string): ApiError => apiError(errorCodes.UNACCEPTABLE_CREDENTIAL, message);
const kindOf = ({ mechanism }: Asked): ScramKind | undefined =>
  SCRAM_KINDS.find(({ type }) => type === mechanism);

/** @requirement AUN-017 */
export function decideScramChanges({ deletions, upsertions }: Request, rules: ScramRules): UserChanges[] {
  const byUser = new Map<string, Asked[]>();
  for (const asked of [...deletions, ...upsertions]) {
    if (!byUser.has(asked.name)) byUser.set(asked.name, []);
    byUser.get(asked.name)!.push(asked);
  }
  return [...byUser].map(([user, asked]) => {
    const refused = checkUser(asked, rules);
    if (refused !== undefined) return { user, ...refused, changes: [] }; // AUN-047
    const changes = asked.map((one) => changeOf(one, rules.cryptography));
    return { user, errorCode: errorCodes.NONE, errorMessage: null, changes };
  });
}

/** @requirement AUN-018 */
function checkUser(
  asked: readonly Asked[],
  { stored, allowsBothMechanisms }: ScramRules,
): ApiError | undefined {
  const invalid = asked.map(checkValue).find((found) => found !== undefined);
  if (invalid !== undefined) return invalid;
  const different = allowsBothMechanisms ? new Set(asked.map(({ mechanism }) => mechanism)).size : 1;
  if (asked.length > different)
    return apiError(errorCodes.DUPLICATE_RESOURCE, 'The request changes the credentials of this user twice');
  if (asked.some((one) => !('salt' in one) && stored.scram(one.name, one.mechanism) === undefined))
    return apiError(errorCodes.RESOURCE_NOT_FOUND, 'The user has no such credential');
  return undefined;
}

function checkValue(asked: Asked): ApiError | undefined {
  if (asked.name === '') return unacceptable('The name of the user is empty');
  if (kindOf(asked) === undefined)
    return apiError(errorCodes.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
  if (!('salt' in asked)) return undefined;
  if (asked.iterations < FEWEST_ITERATIONS || asked.iterations > MOST_ITERATIONS)
    return unacceptable(`The iterations must be from ${FEWEST_ITERATIONS} to ${MOST_ITERATIONS}`);
  if (asked.salt.length > LONGEST_SALT_BYTES)
    return unacceptable(`The salt has more than ${LONGEST_SALT_BYTES} bytes`);
  if (asked.saltedPassword.length === 0)
    return apiError(errorCodes.UNKNOWN_SERVER_ERROR, 'The salted password is empty');
  return undefined;
}

function changeOf(asked: Asked, cryptography: Cryptography): ScramChange {
  const kind = kindOf(asked)!;
  if (!('salt' in asked)) return { kind, credential: undefined };
  const { storedKey, serverKey } = scramKeys(asked.saltedPassword, kind, cryptography);
  return { kind, credential: { salt: asked.salt, storedKey, serverKey, iterations: asked.iterations } };
}

/** A request that is decided in a later turn, with bytes of its own. */
export const keptRequest = ({ deletions, upsertions }: Request): Request => ({
  deletions,
  upsertions: upsertions.map((upsertion) => ({
    ...upsertion,
    salt: new Uint8Array(upsertion.salt),
    saltedPassword: new Uint8Array(upsertion.saltedPassword),
  })),
});
