/**
 * Property: the database answers, reports changes and remembers like a simple model, and a copy made of a
 * snapshot and the transactions after it is
 *           equal.
 * Method:   random writes, multis and closed sessions on few paths. The model copies all of its state before
 *           each step.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isZkFailure } from '../api/zookeeper.ts';
import { nameOf, parentOf } from './paths.ts';
import { ZkDatabase } from './zk-database.ts';

const paths = ['/a', '/b', '/a/a', '/a/b', '/a/b/a'];
const path = fc.constantFrom(...paths);
const version = fc.integer({ min: -1, max: 2 });
const data = fc.option(fc.uint8Array({ maxLength: 2 }), { nil: null });
const mode = fc.constantFrom(
  'persistent',
  'persistent',
  'ephemeral',
  'persistent-sequential',
  'ephemeral-sequential',
);
const operation = fc.oneof(
  fc.record({ op: fc.constant('create'), path, data, mode }),
  fc.record({ op: fc.constant('create'), path, data, mode }),
  fc.record({ op: fc.constant('setData'), path, data, version }),
  fc.record({ op: fc.constant('delete'), path, version }),
  fc.record({ op: fc.constant('check'), path, version }),
);
const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      session: fc.nat(1),
      operations: fc.array(operation, { minLength: 1, maxLength: 4 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ close: fc.nat(1) }) },
);

/** Znodes as plain objects in a Map, without an order of checks that matters. */
class Model {
  znodes = new Map([['/', { data: null, version: 0, created: 0, owner: 0n }]]);
  events = new Map();

  children = (of) => [...this.znodes.keys()].filter((one) => one !== '/' && parentOf(one) === of);

  /** True if it could be done. */
  apply(one, session) {
    const znode = this.znodes.get(one.path);
    if (one.op !== 'create') {
      if (znode === undefined || (one.version !== -1 && one.version !== znode.version)) return false;
      if (one.op === 'delete' && this.children(one.path).length > 0) return false;
      if (one.op === 'delete') this.remove(one.path);
      if (one.op === 'setData') {
        this.znodes.set(one.path, { ...znode, data: one.data, version: znode.version + 1 });
        this.report(one.path, 'data-changed');
      }
      return true;
    }
    const parent = this.znodes.get(parentOf(one.path));
    if (parent === undefined || parent.owner !== 0n) return false;
    const name =
      one.mode.endsWith('l') && one.mode.includes('-')
        ? `${one.path}${`${parent.created}`.padStart(10, '0')}`
        : one.path;
    if (this.znodes.has(name)) return false;
    this.znodes.set(parentOf(name), { ...parent, created: parent.created + 1 });
    this.znodes.set(name, {
      data: one.data,
      version: 0,
      created: 0,
      owner: one.mode.startsWith('e') ? session : 0n,
    });
    this.report(name, 'created');
    return true;
  }

  remove(gone) {
    this.znodes.delete(gone);
    this.report(gone, 'deleted');
  }

  report(changed, type) {
    if (paths.includes(changed) && !this.events.has(changed)) this.events.set(changed, type);
  }
}

const listed = (database) =>
  [...database.znodes.entries()]
    .filter(([one]) => !one.startsWith('/zookeeper'))
    .map(([one, { data: content, version: number, childrenCreated, ephemeralOwner, children }]) => ({
      path: one,
      data: content,
      version: number,
      owner: ephemeralOwner,
      // The root has a child of its own, which was never created.
      created: childrenCreated,
      children: [...children].filter((name) => name !== 'zookeeper').sort(),
    }))
    .sort((a, b) => (a.path < b.path ? -1 : 1));

test('writes, multis and sessions agree with a simple model, also after a restart', async () => {
  const property = fc.property(fc.array(step, { maxLength: 40 }), fc.nat(), (steps, drawn) => {
    const transactions = [];
    const database = new ZkDatabase((transaction) => transactions.push(transaction));
    const model = new Model();
    const open = () => database.openSession(1, new Uint8Array(16), 0).id;
    const sessions = [open(), open()];
    const copy = new ZkDatabase();
    const copiedAt = drawn % (steps.length + 1);
    for (const [at, { session, operations, close }] of [...steps, { operations: [] }].entries()) {
      if (at === copiedAt) {
        // As from a disk: the copy shares nothing with the original.
        copy.restore(
          structuredClone({
            ...database.snapshot(),
            znodes: [...database.znodes.entries()].map(([one, znode]) => [
              one,
              { ...znode, children: new Set() },
            ]),
            sessions: [...database.sessions.values()],
          }),
        );
        transactions.length = 0;
      }
      const events = new Map();
      const watcher = ({ path: changed, type }) => {
        expect(events.has(changed)).toBe(false);
        events.set(changed, type);
      };
      for (const one of paths) database.read({ op: 'exists', path: one }, watcher);
      model.events.clear();
      if (close === undefined) {
        const before = structuredClone(model.znodes);
        const succeeds = operations.every((one) => model.apply(one, sessions[session]));
        if (!succeeds) {
          model.znodes = before;
          model.events.clear();
        }
        const answer = database.writeAll(operations, sessions[session] ?? sessions[0], 0);
        expect(isZkFailure(answer)).toBe(!succeeds);
      } else {
        for (const [one, { owner }] of [...model.znodes]) if (owner === sessions[close]) model.remove(one);
        database.closeSession(sessions[close], 0);
        sessions[close] = open();
      }
      expect(events).toEqual(model.events);
      database.removeWatches(watcher);
      const expected = [...model.znodes].map(([one, znode]) => ({
        path: one,
        ...znode,
        children: model.children(one).map(nameOf).sort(),
      }));
      expect(listed(database)).toEqual(
        expected
          .map((one) => (one.path === '/' ? { ...one, data: new Uint8Array(0) } : one))
          .sort((a, b) => (a.path < b.path ? -1 : 1)),
      );
    }
    for (const transaction of transactions) copy.replay(transaction);
    expect(listed(copy)).toEqual(listed(database));
    expect([...copy.sessions.keys()]).toEqual([...database.sessions.keys()]);
    expect(copy.lastZxid).toBe(database.lastZxid);
  });
  await fc.assert(property, { numRuns: 300 });
});
