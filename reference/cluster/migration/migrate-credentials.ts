/**
 * SCRAM credentials and delegation tokens during a migration: copied from ZooKeeper to the metadata log, and afterwards written back.
 *
 * Shape   steps. Writing compares all that ZooKeeper has with the image, and leaves the quotas of a user as they are.
 * Errors  those of `writeGuarded`. A malformed credential or token is not copied: nobody can log in with it.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/migration/ZkConfigMigrationClient.scala#iterateClientQuotas,
 *         ZkDelegationTokenMigrationClient.scala
 */

import { textOf } from '../../security/authentication/encodings.ts';
import { SCRAM_KINDS } from '../../security/authentication/mechanisms/scram-keys.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig, encodeConfig } from '../../zookeeper/znodes/config.ts';
import {
  encodeToken,
  TOKEN_CHANGES_PATH,
  TOKENS_PATH,
  tokenPath,
} from '../../zookeeper/znodes/credentials.ts';
import { desanitize, sanitize } from '../../zookeeper/znodes/entity-names.ts';
import { configPath } from '../../zookeeper/znodes/paths.ts';
import { credentialsIn, scramRecord, tokenRecord } from '../metadata/credentials.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { keptOfType } from '../metadata/kept-records.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import {
  credentialsOf,
  readTokens,
  tokenNotification,
  withCredentials,
} from '../zk-controller/credential-znodes.ts';
import { ask, askAll, type Steps } from '../zk-controller/steps.ts';
import { notifyOfSettings } from '../zk-controller/write-settings.ts';
import { type Guard, writeGuarded } from './guarded-writes.ts';

type Settings = ReadonlyMap<string, string>;

const USERS_PATH = '/config/users';

export const changesCredentials = ({ type }: MetadataRecord): boolean =>
  type.endsWith('UserScramCredentialRecord') || type.endsWith('DelegationTokenRecord');

/** The settings of all users that have a znode. */
function* readUsers(): Steps<Map<string, Settings>> {
  const listed = yield* ask({ op: 'getChildren', path: USERS_PATH });
  const names = isZkFailure(listed) ? [] : listed.children;
  const answers = yield* askAll(
    names.map((name) => ({ op: 'getData', path: configPath('users', name) }) as const),
  );
  const users = new Map<string, Settings>();
  for (const [at, answer] of answers.entries()) {
    const user = desanitize(names[at]!);
    if (typeof user === 'string' && !isZkFailure(answer))
      users.set(user, decodeConfig(answer.data) ?? new Map());
  }
  return users;
}

/** @requirement AUN-042 */
export function* readCredentialRecords(): Steps<MetadataRecord[]> {
  const ofUsers = [...(yield* readUsers())].flatMap(([user, settings]) =>
    credentialsOf(settings).flatMap((stored) =>
      stored.credential === undefined ? [] : [scramRecord(user, stored)],
    ),
  );
  return [...ofUsers, ...(yield* readTokens()).map(tokenRecord)];
}

/** @requirement AUN-042 */
export function* writeAllCredentials(guard: Guard, image: MetadataImage): Steps<void> {
  yield* writeUsers(guard, image);
  yield* writeTokens(guard, image);
}

const create = (path: string, data: Uint8Array | null) =>
  ({ op: 'create', path, data, mode: 'persistent' }) as const;
const setData = (path: string, data: Uint8Array) =>
  ({ op: 'setData', path, data, version: ANY_VERSION }) as const;

function* writeUsers(guard: Guard, image: MetadataImage): Steps<void> {
  const stored = yield* readUsers();
  const wanted = credentialsIn(() => image);
  const inImage = [...keptOfType(image.kept, 'UserScramCredentialRecord')].map(({ name }) => name);
  for (const user of new Set([...stored.keys(), ...inImage])) {
    const before = stored.get(user);
    const changes = SCRAM_KINDS.map((kind) => ({ kind, credential: wanted.scram(user, kind.type) }));
    const after = withCredentials(before ?? new Map(), changes);
    if (SCRAM_KINDS.every(({ name }) => before?.get(name) === after.get(name))) continue;
    const [path, data] = [configPath('users', sanitize(user)), encodeConfig(after)];
    yield* writeGuarded(
      guard,
      before === undefined ? [create(USERS_PATH, null), create(path, data)] : [setData(path, data)],
    );
    yield* notifyOfSettings('users', sanitize(user));
  }
}

function* writeTokens(guard: Guard, image: MetadataImage): Steps<void> {
  const stored = new Map((yield* readTokens()).map((token) => [token.tokenId, encodeToken(token)]));
  const wanted = new Map(
    [...keptOfType(image.kept, 'DelegationTokenRecord')].map((token) => [token.tokenId, encodeToken(token)]),
  );
  const parents = ['/delegation_token', TOKENS_PATH, TOKEN_CHANGES_PATH].map((path) => create(path, null));
  for (const tokenId of new Set([...stored.keys(), ...wanted.keys()])) {
    const [path, before, after] = [tokenPath(tokenId), stored.get(tokenId), wanted.get(tokenId)];
    if (after === undefined) yield* writeGuarded(guard, [{ op: 'delete', path, version: ANY_VERSION }]);
    else if (before === undefined) yield* writeGuarded(guard, [...parents, create(path, after)]);
    else if (textOf(before) !== textOf(after)) yield* writeGuarded(guard, [setData(path, after)]);
    else continue;
    yield* ask(tokenNotification(tokenId));
  }
}
