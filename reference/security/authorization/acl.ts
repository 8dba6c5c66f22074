/**
 * One ACL, what makes it valid, and the filters of DescribeAcls and DeleteAcls.
 *
 * Shape   pure functions. The fields are those of an AccessControlEntryRecord, with the codes of the
 *         protocol.
 * Errors  an error is a message; handlers return it with INVALID_REQUEST.
 * Source  kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/acl,
 *         common/resource/ResourcePatternFilter.java,
 *         metadata/src/main/java/org/apache/kafka/controller/AclControlManager.java#validateNewAcl; KIP-140,
 *         KIP-290
 */
import { CLUSTER, operations, resourceTypes } from './operations.ts';

export const patternTypes = { LITERAL: 3, PREFIXED: 4 } as const;
export const permissionTypes = { Deny: 2, Allow: 3 } as const;

/** In a filter: every value of the field. */
export const ANY = 1;
/** As the pattern type of a filter: every pattern that applies to the name. */
export const MATCH = 2;
/** As a literal name or a host. */
export const WILDCARD = '*';

export interface ResourcePattern {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
}

export interface AclEntry {
  /** `User:ann` */
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

export type Acl = ResourcePattern & AclEntry;

/** Null matches every text. */
export type AclFilter = { readonly [Field in keyof Acl]: Acl[Field] extends string ? string | null : number };

export const patternKey = ({ resourceType, patternType, resourceName }: ResourcePattern): string =>
  `${resourceType}:${patternType}:${resourceName}`;

/** Equal for equal ACLs only. */
export const aclKey = (acl: Acl): string =>
  JSON.stringify([patternKey(acl), acl.principal, acl.host, acl.operation, acl.permissionType]);

/** The ACLs of each key, in the order in which the keys first appear. */
export function groupAcls<One extends Acl>(
  acls: Iterable<One>,
  keyOf: (acl: One) => string,
): Map<string, [One, ...One[]]> {
  const groups = new Map<string, [One, ...One[]]>();
  for (const acl of acls) {
    const group = groups.get(keyOf(acl));
    if (group === undefined) groups.set(keyOf(acl), [acl]);
    else group.push(acl);
  }
  return groups;
}

const CODES = {
  resourceType: Object.values<number>(resourceTypes),
  patternType: Object.values<number>(patternTypes),
  operation: Object.values<number>(operations),
  permissionType: Object.values<number>(permissionTypes),
};
const CODED_FIELDS = Object.keys(CODES) as (keyof typeof CODES)[];

/** The code 0 stands for "unknown", and makes a request malformed. */
export const hasZeroCode = (acl: AclFilter): boolean => CODED_FIELDS.some((field) => acl[field] === 0);

const isFilterCode = (acl: AclFilter, field: keyof typeof CODES): boolean =>
  acl[field] === ANY || (field === 'patternType' && acl[field] === MATCH);

export const hasFilterCode = (acl: Acl): boolean => CODED_FIELDS.some((field) => isFilterCode(acl, field));

/** Why the ACL cannot be created, or `undefined`. @requirement ACL-022 */
export function checkAcl(acl: Acl): string | undefined {
  const unknown = CODED_FIELDS.find((field) => !CODES[field].includes(acl[field]));
  if (unknown !== undefined) return `The ${unknown} ${acl[unknown]} does not exist.`;
  if (acl.resourceName === '') return 'The name of the resource is empty.';
  if (acl.resourceType === resourceTypes.Cluster && acl.resourceName !== CLUSTER)
    return `The name of a cluster resource must be ${CLUSTER}.`;
  return acl.principal.includes(':')
    ? undefined
    : 'A principal must have the form type:name, for example User:ann.';
}

/** Why nothing may be deleted with the filter, or `undefined`. @requirement ACL-034 */
export function checkFilter(filter: AclFilter): string | undefined {
  const unknown = CODED_FIELDS.find(
    (field) => !CODES[field].includes(filter[field]) && !isFilterCode(filter, field),
  );
  return unknown && `The ${unknown} ${filter[unknown]} does not exist.`;
}

/** Wildcards and implied operations do not count here. @requirement ACL-021 */
export const matches = (filter: AclFilter, acl: Acl): boolean =>
  (filter.resourceType === ANY || filter.resourceType === acl.resourceType) &&
  matchesPattern(filter, acl) &&
  (filter.principal === null || filter.principal === acl.principal) &&
  (filter.host === null || filter.host === acl.host) &&
  (filter.operation === ANY || filter.operation === acl.operation) &&
  (filter.permissionType === ANY || filter.permissionType === acl.permissionType);

function matchesPattern({ patternType, resourceName: name }: AclFilter, acl: Acl): boolean {
  if (patternType !== ANY && patternType !== MATCH && patternType !== acl.patternType) return false;
  if (name === null || name === acl.resourceName) return true;
  if (patternType !== MATCH) return false;
  return acl.patternType === patternTypes.PREFIXED
    ? name.startsWith(acl.resourceName)
    : acl.resourceName === WILDCARD;
}
