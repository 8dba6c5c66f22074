/**
 * Reads and changes the ACLs in ZooKeeper. Any broker may change them.
 *
 * Shape   steps. A write is conditional on the version that was read, and is retried after a conflict with
 *         another broker.
 * Errors  INVALID_REQUEST for a name that no znode can have and for too many ACLs on one pattern;
 *         NOT_CONTROLLER once a migration has taken over; UNKNOWN_SERVER_ERROR if ZooKeeper refuses the
 *         write.
 * Source  kafka@3.9:core/src/main/scala/kafka/security/authorizer/AclAuthorizer.scala#updateResourceAcls,
 *         #loadAllAcls
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { apiError } from '../../core/protocol/api-error.ts';
import { type Acl, aclKey, type ResourcePattern } from '../../security/authorization/acl.ts';
import { type AclResult, SUCCESS } from '../../security/authorization/acl-store.ts';
import { isZkFailure, type ZkCheck, type ZkErrorName, type ZkWrite } from '../../zookeeper/api/zookeeper.ts';
import {
  ACL_FOLDERS,
  aclChange,
  aclFolderPath,
  aclPath,
  decodeAcls,
  encodeAcls,
  isZnodeName,
} from '../../zookeeper/znodes/acls.ts';
import { decodeController } from '../../zookeeper/znodes/controller.ts';
import { CONTROLLER_EPOCH_PATH, CONTROLLER_PATH } from '../../zookeeper/znodes/paths.ts';
import { ask, askAll, type Steps } from './steps.ts';
import { MAX_ZNODE_BYTES } from './znode-bounds.ts';

export interface AclZnode {
  readonly pattern: ResourcePattern;
  readonly acls: readonly Acl[];
  /** `undefined` if the pattern has no znode. */
  readonly version: number | undefined;
}

/** Lists the resource patterns that have an ACL znode. */
export function* storedPatterns(): Steps<ResourcePattern[]> {
  const answers = yield* askAll(
    ACL_FOLDERS.map((folder) => ({ op: 'getChildren', path: aclFolderPath(folder) }) as const),
  );
  return answers.flatMap((answer, at) =>
    isZkFailure(answer) ? [] : answer.children.map((resourceName) => ({ ...ACL_FOLDERS[at]!, resourceName })),
  );
}

/** Reads the ACLs and the znode version of each pattern. A pattern without a znode has no ACLs. */
export function* readAclZnodes(patterns: readonly ResourcePattern[]): Steps<AclZnode[]> {
  const answers = yield* askAll(
    patterns.map((pattern) => ({ op: 'getData', path: aclPath(pattern) }) as const),
  );
  return answers.map((answer, at) => {
    const pattern = patterns[at]!;
    if (isZkFailure(answer)) return { pattern, acls: [], version: undefined };
    return { pattern, acls: decodeAcls(pattern, answer.data), version: answer.stat.version };
  });
}

export function* readAllAcls(): Steps<Acl[]> {
  return (yield* readAclZnodes(yield* storedPatterns())).flatMap(({ acls }) => acls);
}

/**
 * The write that gives the znode these ACLs; `undefined` if it has them. A pattern without ACLs has no znode.
 */
export function aclWrite(
  { pattern, acls: stored, version }: AclZnode,
  acls: readonly Acl[],
): ZkWrite | undefined {
  const keys = new Set(stored.map(aclKey));
  if (keys.size === acls.length && acls.every((acl) => keys.has(aclKey(acl)))) return undefined;
  const path = aclPath(pattern);
  if (version === undefined) return { op: 'create', path, data: encodeAcls(acls), mode: 'persistent' };
  return acls.length === 0
    ? { op: 'delete', path, version }
    : { op: 'setData', path, data: encodeAcls(acls), version };
}

/** Whether the data of a write exceeds the size limit of a znode. */
export const isTooLarge = (write: ZkWrite): boolean =>
  write.op !== 'delete' && (write.data?.length ?? 0) > MAX_ZNODE_BYTES;

/** Another broker has changed the znode, or the answer to this broker's write was lost. */
const CONFLICTS: ReadonlySet<ZkErrorName> = new Set(['bad-version', 'node-exists', 'no-node']);
const MOST_ATTEMPTS = 10;

/**
 * The check that fences ACL writes: a migration raises the controller epoch, and its copy would lack an ACL
 * that is written later. `undefined` if a migration has already taken over.
 */
function* migrationFence(): Steps<readonly ZkCheck[] | undefined> {
  const epoch = yield* ask({ op: 'getData', path: CONTROLLER_EPOCH_PATH });
  const controller = yield* ask({ op: 'getData', path: CONTROLLER_PATH });
  if (!isZkFailure(controller) && (decodeController(controller.data)?.kraftEpoch ?? 0) > 0) return undefined;
  return isZkFailure(epoch)
    ? []
    : [{ op: 'check', path: CONTROLLER_EPOCH_PATH, version: epoch.stat.version }];
}

/**
 * Adds and removes ACLs of one pattern, and notifies all brokers. It retries after a conflict with another
 * writer. It writes nothing if the ACLs stay the same, and returns NOT_CONTROLLER once a migration has taken
 * over.
 */
export function* changeAcls(
  pattern: ResourcePattern,
  { added = [], removed = [] }: { readonly added?: readonly Acl[]; readonly removed?: readonly Acl[] },
): Steps<AclResult> {
  if (!isZnodeName(pattern.resourceName))
    return apiError(errorCodes.INVALID_REQUEST, 'ZooKeeper cannot store a resource with this name.');

  for (let attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
    const fence = yield* migrationFence();
    if (fence === undefined)
      return apiError(errorCodes.NOT_CONTROLLER, 'ACLs are now managed by the KRaft controllers.');

    const [znode] = yield* readAclZnodes([pattern]);
    const acls = new Map([...znode!.acls, ...added].map((acl) => [aclKey(acl), acl]));
    for (const acl of removed) acls.delete(aclKey(acl));
    const write = aclWrite(znode!, [...acls.values()]);
    if (write !== undefined && isTooLarge(write))
      return apiError(
        errorCodes.INVALID_REQUEST,
        `The ACLs of a resource must not exceed ${MAX_ZNODE_BYTES} bytes.`,
      );

    // The notification is written with the change, so that no broker misses a change whose writer has
    // crashed.
    const answer =
      write && (yield* ask({ op: 'multi', operations: [...fence, write, aclNotification(pattern)] }));
    if (answer === undefined || !isZkFailure(answer)) return SUCCESS;
    if (!CONFLICTS.has(answer.failed)) break;
  }
  return apiError(errorCodes.UNKNOWN_SERVER_ERROR, `The ACLs cannot be written to ${aclPath(pattern)}.`);
}

/** The write that notifies all brokers of a change in the ACLs of a pattern. */
export const aclNotification = (pattern: ResourcePattern): ZkWrite => ({
  op: 'create',
  ...aclChange(pattern),
  mode: 'persistent-sequential',
});
