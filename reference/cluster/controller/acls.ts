/**
 * ACLs in KRaft mode: each is an AccessControlEntryRecord with an id of its own.
 *
 * Shape   two decisions, each of which reads the stored ACLs once.
 * Errors  44 for too many new ACLs, 18 if their records exceed a batch, 42 if a migration could not write them to ZooKeeper; those of `deletionsOf`.
 * Source  kafka@1eb7644:metadata/src/main/java/org/apache/kafka/controller/AclControlManager.java; KIP-801
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Random } from '../../core/ports/random.ts';
import { type Acl, type AclFilter, aclKey, groupAcls, patternKey } from '../../security/authorization/acl.ts';
import {
  type AclResult,
  type AclStore,
  type Deletion,
  deletionsOf,
  MAX_ACLS_PER_REQUEST,
  SUCCESS,
} from '../../security/authorization/acl-store.ts';
import { encodeAcls, isZnodeName } from '../../zookeeper/znodes/acls.ts';
import { MAX_ZNODE_BYTES } from '../../zookeeper/znodes/json.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { keptOfType } from '../metadata/kept-records.ts';
import { migrationStateOf, migrationStates } from '../metadata/migration-state.ts';
import { randomUuid } from '../metadata/random-uuid.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { Controller } from './controller.ts';
import type { Decision } from './decision.ts';
import { batchFault } from './record-bounds.ts';
import { type TopicFault, topicFault } from './topic-fault.ts';

export const aclsInLog = (controller: Controller, random: Random): AclStore => ({
  create: (acls, reply) => controller.submit(({ image }) => decideCreateAcls(acls, image, random), reply),
  delete: (filters, reply) => controller.submit(({ image }) => decideDeleteAcls(filters, image), reply),
});

/** @requirement ACL-025 */
export const aclRecord = (acl: Acl, random: Random): MetadataRecord => ({
  type: 'AccessControlEntryRecord',
  version: 0,
  value: { ...acl, id: randomUuid(random, 'acl-ids') },
});

function decideCreateAcls(acls: readonly Acl[], image: MetadataImage, random: Random): Decision<AclResult[]> {
  const fresh = new Map(acls.map((acl) => [aclKey(acl), acl]));
  const names = new Set(acls.map(({ resourceName }) => resourceName));
  for (const stored of keptOfType(image.kept, 'AccessControlEntryRecord'))
    if (names.has(stored.resourceName)) fresh.delete(aclKey(stored)); // ACL-020
  const records = [...fresh.values()].map((acl) => aclRecord(acl, random));
  const fault =
    records.length > MAX_ACLS_PER_REQUEST
      ? topicFault(errorCodes.POLICY_VIOLATION, `One request creates at most ${MAX_ACLS_PER_REQUEST} ACLs.`)
      : (batchFault(records) ?? unmirroredFault([...fresh.values()], image));
  return { result: acls.map(() => fault ?? SUCCESS), records: fault === undefined ? records : [] };
}

/** OURS: during a migration the brokers in ZooKeeper mode would never enforce an ACL that no znode can hold. */
function unmirroredFault(fresh: readonly Acl[], image: MetadataImage): TopicFault | undefined {
  if (migrationStateOf(image) !== migrationStates.migration) return undefined;
  const all = groupAcls<Acl>([...keptOfType(image.kept, 'AccessControlEntryRecord'), ...fresh], patternKey);
  const fits = [...groupAcls(fresh, patternKey)].every(
    ([key, [{ resourceName }]]) =>
      isZnodeName(resourceName) && encodeAcls(all.get(key)!).length <= MAX_ZNODE_BYTES,
  );
  const reason = `During a migration the name of a resource must be that of a znode, and its ACLs take at most ${MAX_ZNODE_BYTES} bytes.`;
  return fits ? undefined : topicFault(errorCodes.INVALID_REQUEST, reason);
}

function decideDeleteAcls(filters: readonly AclFilter[], image: MetadataImage): Decision<Deletion[]> {
  const result = deletionsOf(filters, [...keptOfType(image.kept, 'AccessControlEntryRecord')]);
  const ids = new Set(result.flatMap(({ acls }) => acls.map(({ id }) => id)));
  const records = [...ids].map(
    (id): MetadataRecord => ({ type: 'RemoveAccessControlEntryRecord', version: 0, value: { id } }),
  );
  return { result, records };
}
