/**
 * The znodes of ACLs: one for each resource pattern, and notifications that name a pattern.
 *
 *     /kafka-acl/Topic/orders                        {"version":1,"acls":[{"principal":"User:ann","permissionType":"Allow",…}]}
 *     /kafka-acl-extended/prefixed/Group/team-       the same
 *     /kafka-acl-changes/acl_changes_0000000007      TOPIC:orders
 *
 * Errors  a malformed znode has no ACLs, and a malformed entry or notification is skipped, as in Kafka.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala#ZkAclStore,
 *         server/src/main/java/org/apache/kafka/security/authorizer/AclEntry.java
 */
import {
  type Acl,
  patternTypes,
  permissionTypes,
  type ResourcePattern,
} from '../../security/authorization/acl.ts';
import { operations, resourceTypes } from '../../security/authorization/operations.ts';
import { asObject, asText, readJson, readText, writeJson, writeText } from './json.ts';

type Codes = Readonly<Record<string, number>>;

const nameIn = (codes: Codes, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code)!;

/** Reads `TransactionalId` and `TRANSACTIONAL_ID` alike. */
function codeIn(codes: Codes, text: unknown): number | undefined {
  const wanted = asText(text)?.replaceAll('_', '').toUpperCase();
  return Object.entries(codes).find(([name]) => name.toUpperCase() === wanted)?.[1];
}

const LITERAL_CHANGES_PATH = '/kafka-acl-changes';
const PREFIXED_CHANGES_PATH = '/kafka-acl-extended-changes';
export const ACL_CHANGES_PATHS = [LITERAL_CHANGES_PATH, PREFIXED_CHANGES_PATH] as const;

export type AclFolder = Omit<ResourcePattern, 'resourceName'>;

export const ACL_FOLDERS: readonly AclFolder[] = Object.values(patternTypes).flatMap((patternType) =>
  Object.values(resourceTypes).map((resourceType) => ({ patternType, resourceType })),
);

/** @requirement ACL-027 */
export function aclFolderPath({ patternType, resourceType }: AclFolder): string {
  const root = patternType === patternTypes.LITERAL ? '/kafka-acl' : '/kafka-acl-extended/prefixed';
  return `${root}/${nameIn(resourceTypes, resourceType)}`;
}

export const aclPath = (pattern: ResourcePattern): string =>
  `${aclFolderPath(pattern)}/${pattern.resourceName}`;

/** ZooKeeper allows only some characters in a name. */
export const isZnodeName = (name: string): boolean =>
  name !== '.' && name !== '..' && /^[\u0020-\u002e\u0030-\u007e\u00a0-\ud7ff\uf900-\uffef]+$/.test(name);

export const encodeAcls = (acls: readonly Acl[]): Uint8Array =>
  writeJson({
    version: 1,
    acls: acls.map(({ principal, permissionType, operation, host }) => ({
      principal,
      permissionType: nameIn(permissionTypes, permissionType),
      operation: nameIn(operations, operation),
      host,
    })),
  });

export function decodeAcls(
  { resourceType, resourceName, patternType }: ResourcePattern,
  data: Uint8Array,
): Acl[] {
  const entries = readJson(data)?.acls;
  return (Array.isArray(entries) ? entries : []).flatMap((value) => {
    const entry = asObject(value);
    const [principal, host] = [asText(entry?.principal), asText(entry?.host)];
    const operation = codeIn(operations, entry?.operation);
    const permissionType = codeIn(permissionTypes, entry?.permissionType);
    if (principal === undefined || host === undefined) return [];
    if (operation === undefined || permissionType === undefined) return [];
    return { resourceType, resourceName, patternType, principal, host, operation, permissionType };
  });
}

/** The sequential znode that makes all brokers read the pattern again. */
export function aclChange({ resourceType, resourceName: name, patternType }: ResourcePattern): {
  readonly path: string;
  readonly data: Uint8Array;
} {
  const type = nameIn(resourceTypes, resourceType)
    .replace(/\B[A-Z]/g, '_$&')
    .toUpperCase();
  if (patternType === patternTypes.LITERAL)
    return { path: `${LITERAL_CHANGES_PATH}/acl_changes_`, data: writeText(`${type}:${name}`) };
  const data = writeJson({ version: 1, resourceType: type, name, patternType: 'PREFIXED' });
  return { path: `${PREFIXED_CHANGES_PATH}/acl_changes_`, data };
}

/** `folder` is one of `ACL_CHANGES_PATHS`. */
export function decodeAclChange(folder: string, data: Uint8Array): ResourcePattern | undefined {
  const [, type, name] = /^([^:]*):(.*)$/s.exec(readText(data) ?? '') ?? [];
  const change =
    folder === LITERAL_CHANGES_PATH ? { resourceType: type, name, patternType: 'LITERAL' } : readJson(data);
  const resourceType = codeIn(resourceTypes, change?.resourceType);
  const patternType = codeIn(patternTypes, change?.patternType);
  const resourceName = asText(change?.name) ?? '';
  if (resourceType === undefined || patternType === undefined || !isZnodeName(resourceName)) return undefined;
  return { resourceType, resourceName, patternType };
}
