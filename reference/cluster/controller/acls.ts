/**
 * ACLs in KRaft mode: each is an AccessControlEntryRecord with an id of its own.
 *
 * Shape   two decisions, which look the stored ACLs up in an index.
 * Errors  POLICY_VIOLATION for too many new ACLs, RECORD_LIST_TOO_LARGE if their records exceed a batch,
 *         INVALID_REQUEST if a migration could not write them to ZooKeeper; those of `deletionsOf`.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/AclControlManager.java; KIP-801
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Random } from '../../core/ports/random.ts';
import { type ApiError, apiError } from '../../core/protocol/api-error.ts';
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
import type { MetadataLoader } from '../metadata/loader.ts';
import { migrationStateOf, migrationStates } from '../metadata/migration-state.ts';
import { randomUuid } from '../metadata/random-uuid.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { Controller } from './controller.ts';
import type { Decision } from './decision.ts';
import { checkBatchSize } from './record-bounds.ts';

/** An `AclStore` that writes its changes to the metadata log through the controller. */
export const aclsInLog = (controller: Controller, random: Random): AclStore => ({
  create: (acls, reply) => controller.submit(() => decideCreateAcls(acls, controller.decided, random), reply),
  delete: (filters, reply) => controller.submit(() => decideDeleteAcls(filters, controller.decided), reply),
});

/** The record that creates an ACL, with a new random id. @requirement ACL-025 */
export const aclRecord = (acl: Acl, random: Random): MetadataRecord => ({
  type: 'AccessControlEntryRecord',
  version: 0,
  value: { ...acl, id: randomUuid(random, 'acl-ids') },
});

/** Returns a record for each ACL that does not exist yet. A request that exceeds a limit fails as a whole. */
function decideCreateAcls(
  acls: readonly Acl[],
  metadata: MetadataLoader,
  random: Random,
): Decision<AclResult[]> {
  // ACL-020
  const fresh = new Map(acls.filter((acl) => !metadata.acls.has(acl)).map((acl) => [aclKey(acl), acl]));
  const records = [...fresh.values()].map((acl) => aclRecord(acl, random));
  const error =
    records.length > MAX_ACLS_PER_REQUEST
      ? apiError(errorCodes.POLICY_VIOLATION, `A request can create at most ${MAX_ACLS_PER_REQUEST} ACLs.`)
      : (checkBatchSize(records) ?? checkMirrored([...fresh.values()], metadata));
  return { result: acls.map(() => error ?? SUCCESS), records: error === undefined ? records : [] };
}

/**
 * During a migration, returns an error if the new ACLs cannot be written to znodes. OURS: the brokers in
 * ZooKeeper mode would never enforce such an ACL.
 */
function checkMirrored(fresh: readonly Acl[], { image, acls }: MetadataLoader): ApiError | undefined {
  if (migrationStateOf(image) !== migrationStates.migration) return undefined;
  const fits = [...groupAcls(fresh, patternKey).values()].every(
    (added) =>
      isZnodeName(added[0].resourceName) &&
      encodeAcls([...acls.ofPattern(added[0]), ...added]).length <= MAX_ZNODE_BYTES,
  );
  const reason = `During a migration a resource name must be a valid znode name, and its ACLs must not exceed ${MAX_ZNODE_BYTES} bytes.`;
  return fits ? undefined : apiError(errorCodes.INVALID_REQUEST, reason);
}

/** Returns the ACLs that each filter matches, and one removal record for each of these ACLs. */
function decideDeleteAcls(filters: readonly AclFilter[], metadata: MetadataLoader): Decision<Deletion[]> {
  const result = deletionsOf(filters, metadata.acls);
  const ids = new Set(result.flatMap(({ acls }) => acls.map(({ id }) => id)));
  const records = [...ids].map(
    (id): MetadataRecord => ({ type: 'RemoveAccessControlEntryRecord', version: 0, value: { id } }),
  );
  return { result, records };
}
