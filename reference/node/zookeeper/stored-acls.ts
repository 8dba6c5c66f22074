/**
 * The ACLs of a broker in ZooKeeper mode: it reads all of them before it opens its listener, and then follows the notifications.
 *
 * Shape   an actor that does one job at a time, so that what it has read is never applied after something newer. A change is answered when
 *         this broker enforces it.
 * Units   a notification is kept for 15 minutes.
 * Errors  −1 if the session with ZooKeeper expires during a change; those of `changeAcls` and `deletionsOf`.
 * Source  kafka@3.9:core/src/main/scala/kafka/security/authorizer/AclAuthorizer.scala, kafka/common/ZkNodeChangeNotificationListener.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { changeAcls, readAclZnodes, readAllAcls } from '../../cluster/zk-controller/acl-znodes.ts';
import { ask, askAll, StepRunner, type Steps } from '../../cluster/zk-controller/steps.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';
import {
  type Acl,
  type AclFilter,
  groupAcls,
  patternKey,
  type ResourcePattern,
} from '../../security/authorization/acl.ts';
import { AclIndex } from '../../security/authorization/acl-index.ts';
import {
  type AclResult,
  type AclStore,
  type Deletion,
  deletionsOf,
} from '../../security/authorization/acl-store.ts';
import {
  ANY_VERSION,
  isZkFailure,
  type ZkConnection,
  type ZkEvent,
  type ZkSessionListener,
} from '../../zookeeper/api/zookeeper.ts';
import {
  ACL_CHANGES_PATHS,
  ACL_FOLDERS,
  aclFolderPath,
  decodeAclChange,
} from '../../zookeeper/znodes/acls.ts';
import { createPersistent } from './persistent-znodes.ts';

const CHANGES_KEPT_MS = 15 * 60_000;
const LOST = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'The session with ZooKeeper has expired.',
};

/** @requirement ACL-026 */
export function* loadAcls(): Steps<AclIndex> {
  for (const path of [...ACL_FOLDERS.map(aclFolderPath), ...ACL_CHANGES_PATHS]) yield* createPersistent(path);
  return new AclIndex(yield* readAllAcls());
}

export class StoredAcls implements Actor, AclStore, ZkSessionListener {
  readonly name = 'stored-acls';
  #index: AclIndex;
  readonly #steps: StepRunner;
  readonly #jobs: (() => void)[] = [];
  /** The notifications that were read, by path, with the time of their creation. */
  #seen = new Map<string, number>();
  #wallMs = 0;
  #isBusy = false;
  #isOutdated = true;
  /** Notifications may have been deleted while this broker had no connection. */
  #mustReload = false;

  constructor(zookeeper: ZkConnection, loaded: AclIndex) {
    this.#index = loaded;
    this.#steps = new StepRunner(zookeeper);
    zookeeper.listen(this);
  }

  get index(): AclIndex {
    return this.#index;
  }

  create(acls: readonly Acl[], reply: (results: readonly AclResult[]) => void): void {
    this.#jobs.push(() => this.#run(this.#create(acls), reply, () => reply(acls.map(() => LOST))));
  }

  delete(filters: readonly AclFilter[], reply: (results: readonly Deletion[]) => void): void {
    const lost = (): void => reply(filters.map(() => ({ ...LOST, acls: [] })));
    this.#jobs.push(() => this.#run(this.#delete(filters), reply, lost));
  }

  connected(): void {
    this.#isOutdated = true;
    this.#mustReload = true;
  }

  disconnected(): void {}

  expired(): void {}

  watched({ path }: ZkEvent): void {
    if (ACL_CHANGES_PATHS.some((changes) => changes === path)) this.#isOutdated = true; // ACL-008
  }

  hasMail(): boolean {
    return this.#steps.hasMail() || (!this.#isBusy && (this.#isOutdated || this.#jobs.length > 0));
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  turn(now: Now): void {
    this.#wallMs = now.wallMs;
    if (!this.#isBusy && this.#jobs.length > 0) this.#jobs.shift()!();
    else if (!this.#isBusy && this.#isOutdated)
      this.#run(
        this.#follow(),
        () => {},
        () => {},
      );
    this.#steps.turn(now);
  }

  /** After a session that has expired, `connected` makes the broker read everything again. */
  #run<Result>(steps: Steps<Result>, done: (result: Result) => void, lost: () => void): void {
    this.#isBusy = true;
    const finished = (result: Result): void => {
      this.#isBusy = false;
      done(result);
    };
    this.#steps.run(steps, finished, () => {
      this.#isBusy = false;
      lost();
    });
  }

  *#create(acls: readonly Acl[]): Steps<AclResult[]> {
    const results = new Map<string, AclResult>();
    for (const [key, added] of groupAcls(acls, patternKey))
      results.set(key, yield* changeAcls(added[0], { added }));
    yield* this.#follow();
    return acls.map((acl) => results.get(patternKey(acl))!);
  }

  *#delete(filters: readonly AclFilter[]): Steps<Deletion[]> {
    yield* this.#follow(); // Another broker may have created ACLs a moment ago.
    const deletions = deletionsOf(filters, [...this.#index.all()]);
    const matched = deletions.flatMap(({ acls }) => acls);
    const faults = new Map<string, AclResult>();
    for (const [key, removed] of groupAcls(matched, patternKey)) {
      const result = yield* changeAcls(removed[0], { removed });
      if (result.errorCode !== errorCodes.NONE) faults.set(key, result);
    }
    yield* this.#follow();
    return deletions.map((deletion) => {
      const [fault] = deletion.acls.flatMap((acl) => faults.get(patternKey(acl)) ?? []);
      return fault === undefined ? deletion : { ...fault, acls: [] };
    });
  }

  /** Reads the patterns that new notifications name. */
  *#follow(): Steps<void> {
    const mustReload = this.#mustReload;
    this.#isOutdated = false;
    this.#mustReload = false;
    const seen = new Map<string, number>();
    const changed = new Map<string, ResourcePattern>();
    for (const folder of ACL_CHANGES_PATHS)
      for (const pattern of yield* this.#readChanges(folder, seen)) changed.set(patternKey(pattern), pattern);
    if (mustReload) this.#index = yield* loadAcls();
    for (const { pattern, acls } of yield* readAclZnodes([...changed.values()])) {
      for (const old of this.#index.ofPattern(pattern)) this.#index.remove(old);
      for (const acl of acls) this.#index.add(acl);
    }
    this.#seen = seen;
    const old = [...seen].filter(([, createdMs]) => this.#wallMs - createdMs > CHANGES_KEPT_MS);
    yield* askAll(old.map(([path]) => ({ op: 'delete', path, version: ANY_VERSION }) as const));
  }

  /** Puts every notification of the folder into `seen`, and returns the patterns of the new ones. */
  *#readChanges(folder: string, seen: Map<string, number>): Steps<ResourcePattern[]> {
    const listed = yield* ask({ op: 'getChildren', path: folder, watch: true });
    const fresh: string[] = [];
    for (const name of isZkFailure(listed) ? [] : listed.children) {
      const path = `${folder}/${name}`;
      const createdMs = this.#seen.get(path);
      if (createdMs === undefined) fresh.push(path);
      else seen.set(path, createdMs);
    }
    const answers = yield* askAll(fresh.map((path) => ({ op: 'getData', path }) as const));
    return answers.flatMap((answer, at) => {
      if (isZkFailure(answer)) return [];
      seen.set(fresh[at]!, answer.stat.ctimeMs);
      return decodeAclChange(folder, answer.data) ?? [];
    });
  }
}
