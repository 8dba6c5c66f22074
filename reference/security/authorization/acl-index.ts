/**
 * The ACLs that a node enforces, arranged so that a lookup reads only those that apply.
 *
 * Shape   resource type → pattern → principal → host → ACLs. A lookup costs one step for each length that a
 *         prefix has, and does not depend on the number of ACLs.
 * Errors  none: adding an ACL twice, or removing one that is not there, changes nothing.
 * Source  OURS
 */
import { type Acl, type AclFilter, ANY, MATCH, patternTypes, type ResourcePattern, WILDCARD } from './acl.ts';

/** The ACLs of one pattern, by principal and host. */
export type PatternAcls<One = Acl> = ReadonlyMap<string, ReadonlyMap<string, readonly One[]>>;

type Patterns<One> = Map<string, Map<string, Map<string, readonly One[]>>>;

class AclsOfType<One> {
  readonly literal: Patterns<One> = new Map();
  readonly prefixed: Patterns<One> = new Map();
  /** How many ACLs have a prefix of each length. */
  readonly prefixLengths = new Map<number, number>();
  readonly byPrincipal = new Map<string, Set<One>>();
  readonly byHost = new Map<string, Set<One>>();

  patterns({ patternType }: ResourcePattern): Patterns<One> {
    return patternType === patternTypes.PREFIXED ? this.prefixed : this.literal;
  }

  count({ patternType, resourceName: { length } }: Acl, by: number): void {
    if (patternType !== patternTypes.PREFIXED) return;
    const count = (this.prefixLengths.get(length) ?? 0) + by;
    if (count === 0) this.prefixLengths.delete(length);
    else this.prefixLengths.set(length, count);
  }
}

export class AclIndex<One extends Acl = Acl> {
  readonly #types = new Map<number, AclsOfType<One>>();

  constructor(acls: Iterable<One> = []) {
    for (const acl of acls) this.add(acl);
  }

  add(acl: One): void {
    const type = entryOf(this.#types, acl.resourceType, () => new AclsOfType());
    const principals = entryOf(type.patterns(acl), acl.resourceName, () => new Map());
    const hosts = entryOf(principals, acl.principal, () => new Map());
    const others: readonly One[] = hosts.get(acl.host) ?? [];
    if (others.some((other) => isSameGrant(other, acl))) return;
    hosts.set(acl.host, [...others, acl]);
    entryOf(type.byPrincipal, acl.principal, () => new Set()).add(acl);
    entryOf(type.byHost, acl.host, () => new Set()).add(acl);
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
    removeFrom(type.byPrincipal, acl.principal, stored);
    removeFrom(type.byHost, acl.host, stored);
    type.count(acl, -1);
  }

  has(acl: Acl): boolean {
    const principals = this.#types.get(acl.resourceType)?.patterns(acl).get(acl.resourceName);
    const grants = principals?.get(acl.principal)?.get(acl.host) ?? [];
    return grants.some((other) => isSameGrant(other, acl));
  }

  /** The patterns that apply to a resource: its name, the wildcard, and every prefix of the name. */
  applyingTo(resourceType: number, name: string): PatternAcls<One>[] {
    const found = this.covering(resourceType, name);
    const literal = this.#types.get(resourceType)?.literal.get(name); // ACL-002
    if (literal !== undefined) found.push(literal);
    return found;
  }

  /** The patterns that apply to every name that begins with the prefix. */
  covering(resourceType: number, prefix: string): PatternAcls<One>[] {
    const type = this.#types.get(resourceType);
    if (type === undefined) return [];
    const wildcard = type.literal.get(WILDCARD); // ACL-002
    const found: PatternAcls<One>[] = wildcard === undefined ? [] : [wildcard];
    for (const length of type.prefixLengths.keys()) {
      // ACL-002
      const prefixed = length <= prefix.length ? type.prefixed.get(prefix.slice(0, length)) : undefined;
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

  /**
   * All ACLs that the filter matches, and others. Each step of the search yields one, so their number is its
   * cost.
   */
  *candidatesOf(filter: AclFilter): Generator<One> {
    const { resourceName: name, principal, host } = filter;
    for (const [resourceType, type] of this.#types) {
      if (filter.resourceType !== ANY && filter.resourceType !== resourceType) continue;
      if (name === null) {
        const isHostRarer =
          principal === null || sizeOf(type.byHost, host) < sizeOf(type.byPrincipal, principal);
        for (const acls of isHostRarer
          ? valuesFor(type.byHost, host)
          : valuesFor(type.byPrincipal, principal))
          yield* acls;
        continue;
      }
      const patterns =
        filter.patternType === MATCH
          ? new Set(this.applyingTo(resourceType, name))
          : [...valuesFor(type.literal, name), ...valuesFor(type.prefixed, name)];
      for (const principals of patterns)
        for (const hosts of valuesFor(principals, principal))
          for (const acls of valuesFor(hosts, principal === null ? null : host)) yield* acls;
    }
  }
}

/** The value of the key, or all values for null. */
function valuesFor<Value>(map: ReadonlyMap<string, Value>, key: string | null): Iterable<Value> {
  if (key === null) return map.values();
  return map.has(key) ? [map.get(key)!] : [];
}

const sizeOf = (sets: ReadonlyMap<string, ReadonlySet<unknown>>, key: string | null): number =>
  key === null ? Number.POSITIVE_INFINITY : (sets.get(key)?.size ?? 0);

function removeFrom<One>(sets: Map<string, Set<One>>, key: string, acl: One): void {
  const set = sets.get(key)!;
  set.delete(acl);
  if (set.size === 0) sets.delete(key);
}

const isSameGrant = (one: Acl, other: Acl): boolean =>
  one.operation === other.operation && one.permissionType === other.permissionType;

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}
