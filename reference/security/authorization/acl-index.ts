/**
 * The ACLs that a node enforces, arranged so that a lookup reads only those that apply.
 *
 * Shape   resource type → pattern → principal → host → ACLs. A lookup costs one step for each length that a prefix has, and does not
 *         depend on the number of ACLs.
 * Errors  none: adding an ACL twice, or removing one that is not there, changes nothing.
 * Source  OURS
 */
import { type Acl, patternTypes, type ResourcePattern, WILDCARD } from './acl.ts';

/** The ACLs of one pattern, by principal and host. */
export type PatternAcls = ReadonlyMap<string, ReadonlyMap<string, readonly Acl[]>>;

type Patterns = Map<string, Map<string, Map<string, readonly Acl[]>>>;

class AclsOfType {
  readonly literal: Patterns = new Map();
  readonly prefixed: Patterns = new Map();
  /** How many ACLs have a prefix of each length. */
  readonly prefixLengths = new Map<number, number>();
  readonly byPrincipal = new Map<string, Set<Acl>>();

  patterns({ patternType }: ResourcePattern): Patterns {
    return patternType === patternTypes.PREFIXED ? this.prefixed : this.literal;
  }

  count({ patternType, resourceName: { length } }: Acl, by: number): void {
    if (patternType !== patternTypes.PREFIXED) return;
    const count = (this.prefixLengths.get(length) ?? 0) + by;
    if (count === 0) this.prefixLengths.delete(length);
    else this.prefixLengths.set(length, count);
  }
}

export class AclIndex {
  readonly #types = new Map<number, AclsOfType>();

  constructor(acls: Iterable<Acl> = []) {
    for (const acl of acls) this.add(acl);
  }

  add(acl: Acl): void {
    const type = entryOf(this.#types, acl.resourceType, () => new AclsOfType());
    const principals = entryOf(type.patterns(acl), acl.resourceName, () => new Map());
    const hosts = entryOf(principals, acl.principal, () => new Map());
    const others: readonly Acl[] = hosts.get(acl.host) ?? [];
    if (others.some((other) => isSameGrant(other, acl))) return;
    hosts.set(acl.host, [...others, acl]);
    entryOf(type.byPrincipal, acl.principal, () => new Set()).add(acl);
    type.count(acl, 1);
  }

  remove(acl: Acl): void {
    const type = this.#types.get(acl.resourceType);
    const principals = type?.patterns(acl).get(acl.resourceName);
    const hosts = principals?.get(acl.principal);
    const stored = hosts?.get(acl.host)?.find((other) => isSameGrant(other, acl));
    if (type === undefined || principals === undefined || hosts === undefined || stored === undefined) return;
    const left = hosts.get(acl.host)!.filter((other) => other !== stored);
    if (left.length > 0) hosts.set(acl.host, left);
    else hosts.delete(acl.host);
    if (hosts.size === 0) principals.delete(acl.principal);
    if (principals.size === 0) type.patterns(acl).delete(acl.resourceName);
    const own = type.byPrincipal.get(acl.principal)!;
    own.delete(stored);
    if (own.size === 0) type.byPrincipal.delete(acl.principal);
    type.count(acl, -1);
  }

  /** The patterns that apply to a resource: its name, the wildcard, and every prefix of the name. */
  applyingTo(resourceType: number, name: string): PatternAcls[] {
    const found = this.covering(resourceType, name);
    const literal = this.#types.get(resourceType)?.literal.get(name); // ACL-002
    if (literal !== undefined) found.push(literal);
    return found;
  }

  /** The patterns that apply to every name that begins with the prefix. */
  covering(resourceType: number, prefix: string): PatternAcls[] {
    const type = this.#types.get(resourceType);
    if (type === undefined) return [];
    const wildcard = type.literal.get(WILDCARD); // ACL-002
    const found: PatternAcls[] = wildcard === undefined ? [] : [wildcard];
    for (const length of type.prefixLengths.keys()) {
      const prefixed = length <= prefix.length ? type.prefixed.get(prefix.slice(0, length)) : undefined; // ACL-002
      if (prefixed !== undefined) found.push(prefixed);
    }
    return found;
  }

  ofPrincipal(resourceType: number, principal: string): Iterable<Acl> {
    return this.#types.get(resourceType)?.byPrincipal.get(principal) ?? [];
  }

  ofPattern(pattern: ResourcePattern): Acl[] {
    const principals = this.#types.get(pattern.resourceType)?.patterns(pattern).get(pattern.resourceName);
    return [...(principals?.values() ?? [])].flatMap((hosts) => [...hosts.values()].flat());
  }

  *all(): Generator<Acl> {
    for (const { byPrincipal } of this.#types.values()) for (const acls of byPrincipal.values()) yield* acls;
  }
}

const isSameGrant = (one: Acl, other: Acl): boolean =>
  one.operation === other.operation && one.permissionType === other.permissionType;

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}
