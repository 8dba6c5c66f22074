/**
 * Goal:   the index decides as a search through all ACLs would, and its work does not grow with their number.
 * Method: a property against that search, over few names so that patterns overlap.
 */
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { THIS_NODE, userPrincipal } from '../../core/base/principal.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { UNRESTRICTED } from './access.ts';
import { type Acl, aclKey, matches } from './acl.ts';
import { AclIndex } from './acl-index.ts';
import { deletionsOf, MAX_ACLS_PER_REQUEST } from './acl-store.ts';
import { Authorizer } from './authorizer.ts';
import { operations } from './operations.ts';

const ann = { principal: userPrincipal('ann'), clientAddress: '10.0.0.1' };
const authorizerOver = (index: AclIndex, allowsWithoutAcls = false) =>
  new Authorizer({ superUsers: new Set(['User:root']), allowsWithoutAcls }, () => index);

const anAcl: fc.Arbitrary<Acl> = fc.record({
  resourceType: fc.constantFrom(2, 2, 3),
  resourceName: fc.constantFrom('a', 'ab', 'abc', 'b', '*'),
  patternType: fc.constantFrom(3, 4),
  principal: fc.constantFrom('User:ann', 'User:bob', 'User:*'),
  host: fc.constantFrom('*', '10.0.0.1', '10.0.0.2'),
  operation: fc.constantFrom(operations.All, operations.Read, operations.Write, operations.Describe),
  permissionType: fc.constantFrom(2, 3, 3),
});

const EVERY_ACL = {
  resourceType: 1,
  resourceName: null,
  patternType: 1,
  principal: null,
  host: null,
  operation: 1,
  permissionType: 1,
};

function isAllowed(acls: readonly Acl[], operation: number, name: string, withoutAcls: boolean): boolean {
  const applying = acls.filter(
    ({ resourceType, resourceName, patternType }) =>
      resourceType === 2 &&
      (patternType === 4 ? name.startsWith(resourceName) : [name, '*'].includes(resourceName)),
  );
  if (applying.length === 0) return withoutAcls;
  const own = applying.filter(({ principal, host }) => principal !== 'User:bob' && host !== '10.0.0.2');
  const naming = own.filter((acl) => acl.operation === operation || acl.operation === operations.All);
  if (naming.some(({ permissionType }) => permissionType === 2)) return false;
  return (operation === operations.Describe ? own : naming).some(
    ({ permissionType }) => permissionType === 3,
  );
}

/** One name for each way in which the patterns can apply. */
const names = ['a', 'ab', 'abc', 'b', '*', 'c'].flatMap((name) => [name, `${name}x`]);

test('decides as a search through all ACLs, after any additions and removals', async () => {
  const changes = fc.array(fc.tuple(anAcl, fc.option(fc.nat(), { freq: 2 })), { maxLength: 25, size: 'max' });
  const property = fc.property(changes, fc.boolean(), (steps, withoutAcls) => {
    const [index, stored] = [new AclIndex(), new Map<string, Acl>()];
    for (const [acl, removal] of steps) {
      const removed = removal === null ? undefined : [...stored.values(), acl][removal % (stored.size + 1)];
      if (removed === undefined) {
        index.add(acl);
        stored.set(aclKey(acl), acl);
      } else {
        index.remove({ ...removed });
        stored.delete(aclKey(removed));
      }
    }
    expect([...index.candidatesOf(EVERY_ACL)].map(aclKey).sort()).toEqual([...stored.keys()].sort());
    const access = authorizerOver(index, withoutAcls).accessOf(ann);
    for (const operation of ['Read', 'Write', 'Describe'] as const) {
      const expected = names.map((name) =>
        isAllowed([...stored.values()], operations[operation], name, withoutAcls),
      );
      expect(names.map((name) => access.allows(operation, 'Topic', name))).toEqual(expected);
      if (operation === 'Write') expect(access.allowsAny(operation, 'Topic')).toBe(expected.includes(true));
    }
  });
  await fc.assert(property, { numRuns: 300 });
});

const read = {
  resourceType: 2,
  patternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
};

test.each([
  ['topics', (at: string) => ({ resourceName: `topic-${at}` })],
  ['prefixes', (at: string) => ({ resourceName: `t${at}`, patternType: 4 })],
  ['principals', (at: string) => ({ principal: `User:${at}` })],
  ['hosts', (at: string) => ({ host: at })],
])('a decision reads as much with 10,000 ACLs as with 10, if they differ in their %s', (_, change) => {
  const lookups = (length: number): number => {
    const others = Array.from({ length }, (_, at) => ({
      ...read,
      resourceName: 'topic-a',
      ...change(String(10_000 + at)),
    }));
    const access = authorizerOver(new AclIndex([...others, { ...read, resourceName: 'topic-a' }])).accessOf(
      ann,
    );
    const get = vi.spyOn(Map.prototype, 'get');
    const isAllowed = access.allows('Read', 'Topic', 'topic-a');
    const { length: count } = get.mock.calls;
    get.mockRestore();
    expect(isAllowed).toBe(true);
    return count;
  };
  expect(lookups(10_000)).toBe(lookups(10));
});

test.each([
  ['::1', '0:0:0:0:0:0:0:1'],
  ['::ffff:10.0.0.1', '10.0.0.1'],
  ['fe80::a:b', 'fe80:0:0:0:0:0:a:b'],
])('the client %s has the host %s in ACLs', (clientAddress, host) => {
  const authorizer = authorizerOver(new AclIndex([{ ...read, resourceName: 'a', host }]));
  expect(authorizer.accessOf({ ...ann, clientAddress }).allows('Read', 'Topic', 'a')).toBe(true);
});

test('an Envelope cannot pose as the node itself', () => {
  const authorizer = authorizerOver(new AclIndex());
  expect(authorizer.accessOf({ principal: THIS_NODE })).toBe(UNRESTRICTED);
  expect(authorizer.accessOf({ principal: { ...THIS_NODE } }).allows('Read', 'Topic', 'a')).toBe(false);
});

test('the filters of one request match a limited number of ACLs', () => {
  const stored = Array.from({ length: MAX_ACLS_PER_REQUEST / 2 }, (_, at) => ({
    ...read,
    resourceName: String(at),
  }));
  const all = { ...read, resourceName: null };
  const deletions = deletionsOf([all, all, all], new AclIndex(stored));
  expect(deletions.map(({ errorCode, acls }) => [errorCode, acls.length])).toEqual([
    [0, stored.length],
    [0, stored.length],
    [42, 0],
  ]);
});

test('a filter deletes what a search through all ACLs finds', async () => {
  const aFilter = fc
    .tuple(anAcl, fc.subarray(Object.entries(EVERY_ACL)), fc.constantFrom({}, { patternType: 2 }))
    .map(([acl, open, pattern]) => ({ ...acl, ...Object.fromEntries(open), ...pattern }));
  const acls = fc.uniqueArray(anAcl, { selector: aclKey, maxLength: 60, size: 'max' });
  const property = fc.property(acls, aFilter, (stored, filter) => {
    const found = deletionsOf([filter], new AclIndex(stored))[0]!.acls;
    expect(found.map(aclKey).sort()).toEqual(
      stored
        .filter((acl) => matches(filter, acl))
        .map(aclKey)
        .sort(),
    );
  });
  await fc.assert(property, { numRuns: 300 });
});

test('filters that are compared with too many ACLs are refused', () => {
  const stored = new AclIndex(
    Array.from({ length: 10_000 }, (_, at) => ({ ...read, resourceName: String(at) })),
  );
  const filters = new Array(1_000).fill({ ...EVERY_ACL, operation: operations.Write });
  const codes = deletionsOf(filters, stored).map(({ errorCode }) => errorCode);
  expect([codes.lastIndexOf(0), codes.indexOf(42)]).toEqual([200, 201]);
});

test('a super user without a type stops the start', () => {
  const config = parseBrokerConfig({
    'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
    'super.users': 'User:CN=a,O=b; admin',
  });
  expect(config).toMatchObject({ message: expect.stringContaining('Write User:admin') });
});
