/**
 * The ACLs of a broker in ZooKeeper mode: it reads all of them before it opens its listener, and then follows
 * the notifications.
 *
 * Shape   an actor. A change is answered when this broker enforces it.
 * Errors  UNKNOWN_SERVER_ERROR if the ZooKeeper session expires during a change; those of `changeAcls` and
 *         `deletionsOf`.
 * Source  kafka@3.9:core/src/main/scala/kafka/security/authorizer/AclAuthorizer.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { changeAcls, readAclZnodes, readAllAcls } from '../../cluster/zk-controller/acl-znodes.ts';
import type { Steps } from '../../cluster/zk-controller/steps.ts';
import { type Acl, type AclFilter, groupAcls, patternKey } from '../../security/authorization/acl.ts';
import { AclIndex } from '../../security/authorization/acl-index.ts';
import {
  type AclResult,
  type AclStore,
  type Deletion,
  deletionsOf,
} from '../../security/authorization/acl-store.ts';
import type { ZkConnection } from '../../zookeeper/api/zookeeper.ts';
import {
  ACL_CHANGES_PATHS,
  ACL_FOLDERS,
  aclFolderPath,
  decodeAclChange,
} from '../../zookeeper/znodes/acls.ts';
import { type Notification, NotifiedStore } from './notified-store.ts';
import { createPersistent } from './persistent-znodes.ts';

const LOST = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'The session with ZooKeeper has expired.',
};

/** @requirement ACL-026 */
export function* loadAcls(): Steps<AclIndex> {
  for (const path of [...ACL_FOLDERS.map(aclFolderPath), ...ACL_CHANGES_PATHS]) yield* createPersistent(path);
  return new AclIndex(yield* readAllAcls());
}

export class StoredAcls extends NotifiedStore implements AclStore {
  readonly name = 'stored-acls';
  #index: AclIndex;

  constructor(zookeeper: ZkConnection, loaded: AclIndex) {
    super(zookeeper, ACL_CHANGES_PATHS, true);
    this.#index = loaded;
  }

  get index(): AclIndex {
    return this.#index;
  }

  create(acls: readonly Acl[], reply: (results: readonly AclResult[]) => void): void {
    this.submit(this.#create(acls), reply, () => reply(acls.map(() => LOST)));
  }

  delete(filters: readonly AclFilter[], reply: (results: readonly Deletion[]) => void): void {
    this.submit(this.#delete(filters), reply, () => reply(filters.map(() => ({ ...LOST, acls: [] }))));
  }

  *#create(acls: readonly Acl[]): Steps<AclResult[]> {
    const results = new Map<string, AclResult>();
    for (const [key, added] of groupAcls(acls, patternKey))
      results.set(key, yield* changeAcls(added[0], { added }));
    yield* this.follow();
    return acls.map((acl) => results.get(patternKey(acl))!);
  }

  *#delete(filters: readonly AclFilter[]): Steps<Deletion[]> {
    yield* this.follow(); // Another broker may have created ACLs a moment ago.
    const deletions = deletionsOf(filters, this.#index);
    const matched = deletions.flatMap(({ acls }) => acls);
    const errors = new Map<string, AclResult>();
    for (const [key, removed] of groupAcls(matched, patternKey)) {
      const result = yield* changeAcls(removed[0], { removed });
      if (result.errorCode !== errorCodes.NONE) errors.set(key, result);
    }
    yield* this.follow();
    return deletions.map((deletion) => {
      const [error] = deletion.acls.flatMap((acl) => errors.get(patternKey(acl)) ?? []);
      return error === undefined ? deletion : { ...error, acls: [] };
    });
  }

  protected *reload(): Steps<void> {
    this.#index = yield* loadAcls();
  }

  protected *apply(notifications: readonly Notification[]): Steps<void> {
    const patterns = notifications.flatMap(({ folder, data }) => decodeAclChange(folder, data) ?? []);
    const changed = new Map(patterns.map((pattern) => [patternKey(pattern), pattern]));
    for (const { pattern, acls } of yield* readAclZnodes([...changed.values()])) {
      for (const old of this.#index.ofPattern(pattern)) this.#index.remove(old);
      for (const acl of acls) this.#index.add(acl);
    }
  }
}
