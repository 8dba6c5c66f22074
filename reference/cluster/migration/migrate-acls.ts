/**
 * ACLs during a migration: copied into the metadata log, and written back to ZooKeeper, where the brokers in
 * ZooKeeper mode read them.
 *
 * Shape   steps.
 * Errors  those of `writeGuarded`. ACLs that no znode can hold are refused when they are created
 *         (`checkMirrored`).
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkMigrationClient.scala#migrateAcls,
 *         metadata/src/main/java/org/apache/kafka/metadata/migration/KRaftMigrationZkWriter.java#handleAclsDelta
 */
import type { Random } from '../../core/ports/random.ts';
import { aclKey, patternKey, type ResourcePattern } from '../../security/authorization/acl.ts';
import type { AclIndex } from '../../security/authorization/acl-index.ts';
import type { ZkWrite } from '../../zookeeper/api/zookeeper.ts';
import { ACL_CHANGES_PATHS, ACL_FOLDERS, aclFolderPath, isZnodeName } from '../../zookeeper/znodes/acls.ts';
import { aclRecord } from '../controller/acls.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { keptOfType } from '../metadata/kept-records.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import {
  aclNotification,
  aclWrite,
  isTooLarge,
  readAclZnodes,
  readAllAcls,
  storedPatterns,
} from '../zk-controller/acl-znodes.ts';
import type { Steps } from '../zk-controller/steps.ts';
import { type Guard, writeGuarded } from './guarded-writes.ts';

/** @requirement ACL-028 */
export function* readAclRecords(random: Random): Steps<MetadataRecord[]> {
  const acls = new Map((yield* readAllAcls()).map((acl) => [aclKey(acl), acl]));
  return [...acls.values()].map((acl) => aclRecord(acl, random));
}

/** Lists the resource patterns that have ACLs in the image or in ZooKeeper. */
export function* allAclPatterns(image: MetadataImage): Steps<ResourcePattern[]> {
  const stored = yield* storedPatterns();
  return [...stored, ...keptOfType(image.kept, 'AccessControlEntryRecord')];
}

/** Brokers with an authorizer have created them; parents come first. */
const FOLDERS = [
  '/kafka-acl',
  '/kafka-acl-extended',
  '/kafka-acl-extended/prefixed',
  ...ACL_FOLDERS.map(aclFolderPath),
  ...ACL_CHANGES_PATHS,
].map((path): ZkWrite => ({ op: 'create', path, data: null, mode: 'persistent' }));

/** Gives the znode of each pattern the ACLs of the index. @requirement ACL-028 */
export function* writeAcls(guard: Guard, acls: AclIndex, changed: Iterable<ResourcePattern>): Steps<void> {
  const patterns = new Map([...changed].map((pattern) => [patternKey(pattern), pattern]));
  if (patterns.size === 0) return;
  const znodes = yield* readAclZnodes(
    [...patterns.values()].filter(({ resourceName }) => isZnodeName(resourceName)),
  );
  const writes = znodes.flatMap((znode) => aclWrite(znode, acls.ofPattern(znode.pattern)) ?? []);
  yield* writeGuarded(guard, [...FOLDERS, ...writes.filter((write) => !isTooLarge(write))]);
  // Also for a znode that was right already: an earlier controller may have ended before it notified.
  yield* writeGuarded(
    guard,
    znodes.map(({ pattern }) => aclNotification(pattern)),
  );
}
