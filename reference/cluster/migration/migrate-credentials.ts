/**
 * SCRAM credentials and delegation tokens during a migration: copied from ZooKeeper to the metadata log, and
 * afterwards written back.
 *
 * Shape   steps. Writing compares what ZooKeeper has with the image, and leaves the quotas of a user as they
 *         are.
 * Errors  those of `writeGuarded`. A malformed credential or token is not copied: nobody can log in with it.
 *         A user whose name no znode can have, such as `..`, is not written back.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/migration/ZkConfigMigrationClient.scala#iterateClientQuotas,
 *         ZkDelegationTokenMigrationClient.scala
 */

import { textOf } from '../../security/authentication/encodings.ts';
import { SCRAM_KINDS } from '../../security/authentication/mechanisms/scram-keys.ts';
import { ANY_VERSION, isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { isZnodeName } from '../../zookeeper/znodes/acls.ts';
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
  listTokens,
  readTokens,
  tokenNotification,
  withCredentials,
} from '../zk-controller/credential-znodes.ts';
import { ask, askAll, type Steps } from '../zk-controller/steps.ts';
import { settingsNotification } from '../zk-controller/write-settings.ts';
import { type Guard, writeGuarded } from './guarded-writes.ts';

type Settings = ReadonlyMap<string, string>;

const USERS_PATH = '/config/users';

/** The names of their znodes. */
function* listUsers(): Steps<readonly string[]> {
  const listed = yield* ask({ op: 'getChildren', path: USERS_PATH });
  return isZkFailure(listed) ? [] : listed.children;
}

/** The settings in those of the znodes that exist, by user. */
function* readUsers(names: readonly string[]): Steps<Map<string, Settings>> {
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
  const ofUsers = [...(yield* readUsers(yield* listUsers()))].flatMap(([user, settings]) =>
    credentialsOf(settings).flatMap((stored) =>
      stored.credential === undefined ? [] : [scramRecord(user, stored)],
    ),
  );
  const znodes = yield* readTokens(yield* listTokens());
  return [...ofUsers, ...[...znodes.values()].map(({ token }) => tokenRecord(token))];
}

/** Lists the users that ZooKeeper or the image knows. */
export function* allUsers({ kept }: MetadataImage): Steps<Set<string>> {
  const stored = (yield* listUsers()).flatMap((name) => desanitize(name) ?? []);
  return new Set([...stored, ...[...keptOfType(kept, 'UserScramCredentialRecord')].map(({ name }) => name)]);
}

export function* allTokens({ kept }: MetadataImage): Steps<Set<string>> {
  const stored = yield* listTokens();
  return new Set([
    ...stored,
    ...[...keptOfType(kept, 'DelegationTokenRecord')].map(({ tokenId }) => tokenId),
  ]);
}

const create = (path: string, data: Uint8Array | null) =>
  ({ op: 'create', path, data, mode: 'persistent' }) as const;
const setData = (path: string, data: Uint8Array) =>
  ({ op: 'setData', path, data, version: ANY_VERSION }) as const;

/** @requirement AUN-042 */
export function* writeUsers(guard: Guard, image: MetadataImage, changed: Iterable<string>): Steps<void> {
  const users = [...changed].filter((user) => isZnodeName(sanitize(user)));
  const stored = yield* readUsers(users.map(sanitize));
  const wanted = credentialsIn(() => image);
  for (const user of users) {
    const before = stored.get(user);
    const changes = SCRAM_KINDS.map((kind) => ({ kind, credential: wanted.scram(user, kind.type) }));
    const after = withCredentials(before ?? new Map(), changes);
    if (SCRAM_KINDS.every(({ name }) => before?.get(name) === after.get(name))) continue;
    const [path, data] = [configPath('users', sanitize(user)), encodeConfig(after)];
    yield* writeGuarded(
      guard,
      before === undefined ? [create(USERS_PATH, null), create(path, data)] : [setData(path, data)],
    );
    yield* ask(settingsNotification('users', sanitize(user)));
  }
}

export function* writeTokens(guard: Guard, image: MetadataImage, changed: Iterable<string>): Steps<void> {
  const ids = [...changed];
  const stored = yield* readTokens(ids);
  const wanted = credentialsIn(() => image);
  const parents = ['/delegation_token', TOKENS_PATH, TOKEN_CHANGES_PATH].map((path) => create(path, null));
  for (const tokenId of ids) {
    const path = tokenPath(tokenId);
    const [before, after] = [stored.get(tokenId)?.token, wanted.token(tokenId)].map(
      (token) => token && encodeToken(token),
    );
    if (before === undefined && after === undefined) continue;
    if (after === undefined) yield* writeGuarded(guard, [{ op: 'delete', path, version: ANY_VERSION }]);
    else if (before === undefined) yield* writeGuarded(guard, [...parents, create(path, after)]);
    else if (textOf(before) !== textOf(after)) yield* writeGuarded(guard, [setData(path, after)]);
    else continue;
    yield* ask(tokenNotification(tokenId));
  }
}
