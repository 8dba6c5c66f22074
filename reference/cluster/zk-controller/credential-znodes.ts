/**
 * Reads and writes SCRAM credentials and delegation tokens in ZooKeeper, and notifies all brokers of a
 * change.
 *
 * Shape   steps. The other settings of a user, its quotas, stay as they are.
 * Errors  those of `changeSettings`; that of ZooKeeper for a token.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#setOrCreateDelegationToken,
 *         #createTokenChangeNotification
 */

import type { ApiError } from '../../core/protocol/api-error.ts';
import type { DelegationToken } from '../../security/authentication/mechanisms/mechanism.ts';
import { SCRAM_KINDS } from '../../security/authentication/mechanisms/scram-keys.ts';
import type { ScramChange } from '../../security/authentication/stored/scram-changes.ts';
import { ANY_VERSION, isZkFailure, type ZkErrorName, type ZkWrite } from '../../zookeeper/api/zookeeper.ts';
import {
  decodeCredential,
  decodeToken,
  encodeCredential,
  encodeToken,
  NEXT_TOKEN_CHANGE_PATH,
  TOKENS_PATH,
  tokenPath,
} from '../../zookeeper/znodes/credentials.ts';
import { sanitize } from '../../zookeeper/znodes/entity-names.ts';
import { writeText } from '../../zookeeper/znodes/json.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { changeSettings } from './write-settings.ts';

type Settings = ReadonlyMap<string, string>;

/**
 * Decodes the credential for each SCRAM mechanism from the settings of a user; `undefined` where it has none.
 */
export const credentialsOf = (settings: Settings): ScramChange[] =>
  SCRAM_KINDS.map((kind) => ({ kind, credential: decodeCredential(settings.get(kind.name)) }));

/** Returns a copy of a user's settings with these credentials set or removed. */
export function withCredentials(settings: Settings, changes: readonly ScramChange[]): Settings {
  const changed = new Map(settings);
  for (const { kind, credential } of changes) {
    if (credential === undefined) changed.delete(kind.name);
    else changed.set(kind.name, encodeCredential(credential));
  }
  return changed;
}

export const writeCredentials = (
  user: string,
  changes: readonly ScramChange[],
): Steps<ApiError | undefined> =>
  changeSettings('users', sanitize(user), (settings) => withCredentials(settings, changes));

export function* listTokens(): Steps<readonly string[]> {
  const listed = yield* ask({ op: 'getChildren', path: TOKENS_PATH });
  return isZkFailure(listed) ? [] : listed.children;
}

export interface TokenZnode {
  readonly token: DelegationToken;
  readonly version: number;
}

/** Reads the znodes of delegation tokens into a map by id. Missing and malformed ones are left out. */
export function* readTokens(ids: readonly string[]): Steps<Map<string, TokenZnode>> {
  const answers = yield* askAll(ids.map((id) => ({ op: 'getData', path: tokenPath(id) }) as const));
  const znodes = new Map<string, TokenZnode>();
  for (const [at, answer] of answers.entries()) {
    if (isZkFailure(answer)) continue;
    const token = decodeToken(answer.data);
    if (token?.tokenId === ids[at]!) znodes.set(token.tokenId, { token, version: answer.stat.version });
  }
  return znodes;
}

/** The write that notifies all brokers of a change of a delegation token. */
export const tokenNotification = (tokenId: string) =>
  ({
    op: 'create',
    path: NEXT_TOKEN_CHANGE_PATH,
    data: writeText(tokenId),
    mode: 'persistent-sequential',
  }) as const;

/**
 * Stores the token, or removes it, if its znode still has the version; without a version it must be new.
 * Returns any failure. The same transaction notifies all brokers.
 */
export function* writeToken(
  tokenId: string,
  token: DelegationToken | undefined,
  version: number | undefined,
): Steps<ZkErrorName | undefined> {
  const path = tokenPath(tokenId);
  let write: ZkWrite;
  if (token === undefined) write = { op: 'delete', path, version: version ?? ANY_VERSION };
  else if (version === undefined)
    write = { op: 'create', path, data: encodeToken(token), mode: 'persistent' };
  else write = { op: 'setData', path, data: encodeToken(token), version };
  const answer = yield* ask({ op: 'multi', operations: [write, tokenNotification(tokenId)] });
  return isZkFailure(answer) ? answer.failed : undefined;
}
