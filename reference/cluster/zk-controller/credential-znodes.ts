/**
 * Reads and writes SCRAM credentials and delegation tokens in ZooKeeper, and notifies all brokers of a change.
 *
 * Shape   steps. The other settings of a user, its quotas, stay as they are.
 * Errors  those of `writeSettings`; `false` for a token that ZooKeeper has not taken.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/KafkaZkClient.scala#setOrCreateDelegationToken, #createTokenChangeNotification
 */
import type { DelegationToken } from '../../security/authentication/mechanisms/mechanism.ts';
import { SCRAM_KINDS } from '../../security/authentication/mechanisms/scram-keys.ts';
import type { ScramChange } from '../../security/authentication/stored/scram-changes.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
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
import type { TopicFault } from '../controller/topic-fault.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { notifyOfSettings, readSettings, writeSettings } from './write-settings.ts';

type Settings = ReadonlyMap<string, string>;

/** What the settings of a user say about each mechanism. */
export const credentialsOf = (settings: Settings): ScramChange[] =>
  SCRAM_KINDS.map((kind) => ({ kind, credential: decodeCredential(settings.get(kind.name)) }));

export function withCredentials(settings: Settings, changes: readonly ScramChange[]): Settings {
  const changed = new Map(settings);
  for (const { kind, credential } of changes) {
    if (credential === undefined) changed.delete(kind.name);
    else changed.set(kind.name, encodeCredential(credential));
  }
  return changed;
}

export function* writeCredentials(
  user: string,
  changes: readonly ScramChange[],
): Steps<TopicFault | undefined> {
  const name = sanitize(user);
  const fault = yield* writeSettings(
    'users',
    name,
    withCredentials(yield* readSettings('users', name), changes),
  );
  if (fault === undefined) yield* notifyOfSettings('users', name);
  return fault;
}

export function* readTokens(): Steps<DelegationToken[]> {
  const listed = yield* ask({ op: 'getChildren', path: TOKENS_PATH });
  const ids = isZkFailure(listed) ? [] : listed.children;
  const answers = yield* askAll(ids.map((id) => ({ op: 'getData', path: tokenPath(id) }) as const));
  return answers.flatMap((answer) => (isZkFailure(answer) ? [] : (decodeToken(answer.data) ?? [])));
}

export const tokenNotification = (tokenId: string) =>
  ({
    op: 'create',
    path: NEXT_TOKEN_CHANGE_PATH,
    data: writeText(tokenId),
    mode: 'persistent-sequential',
  }) as const;

/** A token that another broker has removed meanwhile is not created again. */
export function* writeToken(token: DelegationToken, isNew: boolean): Steps<boolean> {
  const znode = { path: tokenPath(token.tokenId), data: encodeToken(token) };
  const write = isNew
    ? ({ ...znode, op: 'create', mode: 'persistent' } as const)
    : ({ ...znode, op: 'setData', version: ANY_VERSION } as const);
  return !isZkFailure(yield* ask({ op: 'multi', operations: [write, tokenNotification(token.tokenId)] }));
}

export function* removeToken(tokenId: string): Steps<void> {
  const remove = { op: 'delete', path: tokenPath(tokenId), version: ANY_VERSION } as const;
  yield* ask({ op: 'multi', operations: [remove, tokenNotification(tokenId)] });
}
