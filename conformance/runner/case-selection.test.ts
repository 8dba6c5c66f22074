/**
 * Tests the selection of cases with properties over random lists of patterns and with examples, and the
 * grouping by configuration.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type CaseDefinition, defineCase } from '../case.ts';
import type { Subject } from '../driver/subject/subject.ts';
import { groupCases } from './case-groups.ts';
import { refusalOf } from './case-needs.ts';
import { BadSelection, mayLackValues, parsePattern, selectCases, wantsAxis } from './selection.ts';

const make = (id: string, extra: Partial<CaseDefinition> = {}): CaseDefinition =>
  defineCase({
    id,
    why: 'for this test',
    checks: ['PRD-002'],
    minEvidence: {},
    run: async () => undefined,
    ...extra,
  });
const all = ['fetch/a', 'fetch/b', 'produce/a', 'produce/a-b', 'produce/b', 'log/c'].map((id) => make(id));
const none = { select: [], skip: [], reqs: [], levels: [] };
const ids = (cases: readonly CaseDefinition[]): string[] => cases.map((definition) => definition.id);
const pattern = fc.constantFrom('fetch/*', 'produce/*', '*/a', 'log/c', 'produce', '*');

describe('selection', () => {
  test('the order of patterns does not matter', async () => {
    const property = fc.property(
      fc.array(pattern, { minLength: 1 }),
      fc.array(pattern, { minLength: 1 }),
      (a, b) => {
        const one = ids(selectCases(all, { ...none, select: [...a, ...b] }));
        const other = ids(selectCases(all, { ...none, select: [...b, ...a].reverse() }));
        const apart = [
          ...ids(selectCases(all, { ...none, select: a })),
          ...ids(selectCases(all, { ...none, select: b })),
        ];
        expect(one).toEqual(other);
        expect(one).toEqual([...new Set(apart)].sort());
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  test('a pattern or id without a match is an error', () => {
    expect(() => selectCases(all, { ...none, select: ['fetch/*', 'nothing/*'] })).toThrow(BadSelection);
    expect(() => selectCases(all, { ...none, skip: ['nothing'] })).toThrow(BadSelection);
    expect(() => selectCases(all, { ...none, reqs: ['PRD-999'] })).toThrow(BadSelection);
    expect(() => selectCases(all, { ...none, skip: ['*'] })).toThrow(BadSelection);
  });

  test.each([
    { select: ['fetch/a[codec=gzip]', 'fetch/b'], skip: [] },
    { select: [], skip: ['fetch/a[codec=gzip]'] },
  ])('an unknown parameter is an error in %j', (patterns) => {
    expect(() => selectCases(all, { ...none, ...patterns })).toThrow('fetch/a has no parameter "codec"');
  });

  test('patterns are not regular expressions', () => {
    expect(ids(selectCases(all, { ...none, select: ['produce/a'] }))).toEqual(['produce/a']);
    expect(() => selectCases(all, { ...none, select: ['fetch/.'] })).toThrow(BadSelection);
  });

  test('axis values in brackets restrict a case', () => {
    const patterns = [parsePattern('fetch/a[version=4,codec=gzip]')];
    expect(wantsAxis(patterns, 'fetch/a', { version: 4, codec: 'gzip' })).toBe(true);
    expect(wantsAxis(patterns, 'fetch/a', { version: 5, codec: 'gzip' })).toBe(false);
    expect(() => parsePattern('fetch/a[version]')).toThrow(BadSelection);
  });
});

test('runs cases with the default configuration first and destructive cases later, each alone, and several nodes last', () => {
  const cases = [
    make('a/kill', { destructive: true }),
    make('a/x', { config: { k: 'v' } }),
    make('a/y'),
    make('a/z', { config: { k: 'v' } }),
    make('a/three', { nodes: 3 }),
    make('a/quorum', { controllers: 3 }),
  ];
  expect(groupCases(cases).map((group) => [ids(group.cases), group.shared])).toEqual([
    [['a/y'], true],
    [['a/x', 'a/z'], true],
    [['a/kill'], false],
    [['a/three'], true],
    [['a/quorum'], true],
  ]);
  expect(groupCases(cases).map(({ nodes }) => nodes)).toEqual([1, 1, 1, 3, 1]);
});

test('cases that may damage a cluster come last, each alone', () => {
  const damaging = ['a/a', 'a/b'].map((id) => make(id, { mayDamage: true }));
  const groups = groupCases([...damaging, make('a/one'), make('a/three', { nodes: 3 })]);
  expect(groups.map((group) => ids(group.cases))).toEqual([['a/one'], ['a/three'], ['a/a'], ['a/b']]);
});

test('a case with its own number of controllers needs a subject that can start them', () => {
  const reasonOn = (...capabilities: string[]): string | undefined => {
    const subject = { capabilities: new Set(capabilities) } as unknown as Subject;
    return refusalOf(make('a/quorum', { controllers: 3 }), subject, { release: '4.3.1', allowCrash: true })
      ?.reason;
  };
  expect(reasonOn('nodes')).toContain('needs 3 controllers');
  expect(reasonOn('nodes', 'controllers')).toBeUndefined();
});

test('a case without a requirement of the mode of the subject is inapplicable', () => {
  const subject = (...capabilities: string[]): Subject =>
    ({ capabilities: new Set(capabilities) }) as unknown as Subject;
  const refused = (definition: CaseDefinition, on: Subject): string | undefined =>
    refusalOf(definition, on, { release: '3.9.2', allowCrash: true })?.reason;
  const ofKraft = make('config/of-kraft', { checks: ['CFG-026'] });
  expect(refused(ofKraft, subject('zookeeper'))).toBe('the case applies to KRaft mode');
  expect(refused(ofKraft, subject())).toBeUndefined();
  const ofBoth = make('config/of-both', { checks: ['CFG-026', 'PRD-002'] });
  expect(refused(ofBoth, subject('zookeeper'))).toBeUndefined();
  const ofZooKeeper = make('config/of-zookeeper', { needs: ['zookeeper'] });
  expect(refused(ofZooKeeper, subject())).toBe('the case applies to ZooKeeper mode');
});

describe('a case that waits for background work', () => {
  const waiting = make('a/waiting', { waitsFor: ['retention'], optionalConfig: { k: 'v' } });
  const offering = (capabilities: string[], waits = {}): Subject =>
    ({ capabilities: new Set(capabilities), waits }) as unknown as Subject;
  const reasonOn = (subject: Subject) =>
    refusalOf(waiting, subject, { release: '4.3.1', allowCrash: true })?.reason;
  const configOn = (subject: Subject) => groupCases([waiting], subject)[0]!.config;

  test('gets broker settings that make the work frequent', () => {
    expect(reasonOn(offering(['config']))).toBeUndefined();
    expect(configOn(offering(['config']))).toMatchObject({
      'log.retention.check.interval.ms': '200',
      k: 'v',
    });
  });

  test('runs without these settings where the subject states its time', () => {
    expect(reasonOn(offering([], { retentionMs: 1_000 }))).toBeUndefined();
    expect(configOn(offering([], { retentionMs: 1_000 }))).toEqual({});
    expect(configOn(offering(['config'], { retentionMs: 1_000 }))).toEqual({ k: 'v' });
  });

  test('gets only the settings that the subject has, and cannot do without those that it needs', () => {
    const configFault = (name: string) => (name === 'k' ? undefined : `no ${name}`);
    const subject = { ...offering(['config']), configFault };
    expect(configOn(subject)).toEqual({ k: 'v' });
    expect(reasonOn(subject)).toContain('add waits.retentionMs');
    const needing = make('a/needing', { config: { other: 'v' } });
    expect(refusalOf(needing, subject, { release: '4.3.1', allowCrash: true })?.reason).toBe('no other');
  });

  test('names the key of the subject file where the subject offers neither', () => {
    expect(reasonOn(offering([], { compactionMs: 1_000 }))).toContain('add waits.retentionMs');
  });
});

test('a case without a requirement of a claimed profile is inapplicable, whatever it needs', () => {
  const subject = { capabilities: new Set() } as unknown as Subject;
  const verdictOf = (checks: CaseDefinition['checks']) =>
    refusalOf(make('a/files', { checks, needs: ['dataDir'] }), subject, {
      release: '4.3.1',
      allowCrash: true,
      profiles: ['protocol'],
    })?.verdict;
  expect(verdictOf(['RCV-007'])).toBe('inapplicable');
  expect(verdictOf(['RCV-007', 'RCV-001'])).toBe('untestable');
});

test('a subject that stops all brokers at once gets only the destructive cases for one broker', () => {
  const subject = {
    capabilities: new Set(['restart', 'nodes']),
    stopsAllNodes: true,
  } as unknown as Subject;
  const verdictWith = (nodes: number) =>
    refusalOf(make('a/kill', { destructive: true, nodes }), subject, { release: '4.3.1', allowCrash: true })
      ?.verdict;
  expect([verdictWith(1), verdictWith(3)]).toEqual([undefined, 'untestable']);
});

describe('what a case needs', () => {
  const reasonOn = (definition: CaseDefinition, offered: string, facts: Partial<Subject> = {}) => {
    const subject = { capabilities: new Set(offered.split(' ')), ...facts } as Subject;
    return refusalOf(definition, subject, { release: '4.3.1', allowCrash: true })?.reason;
  };

  test('brokers that are their own controllers must keep a majority', () => {
    const definition = make('a/two-down', { nodes: 3, down: 2, destructive: true });
    const on = (facts: Partial<Subject>) => reasonOn(definition, 'restart nodes', facts);
    expect(on({ linksCarryMetadata: true, mostBrokers: 3 })).toContain('add 5 to topology.nodes');
    expect(on({ linksCarryMetadata: true, mostBrokers: 5 })).toBeUndefined();
    expect(on({ linksCarryMetadata: false, mostBrokers: 3 })).toBeUndefined();
    const sizes = [true, false].map(
      (linksCarryMetadata) =>
        groupCases([definition], { capabilities: new Set(), linksCarryMetadata })[0]!.nodes,
    );
    expect(sizes).toEqual([5, 3]);
  });

  test('external metadata takes the place of a controller that the case does not use', () => {
    const definition = make('a/apart', { needs: ['controllers'] });
    expect(reasonOn(definition, 'restart', { linksCarryMetadata: false })).toBeUndefined();
    expect(reasonOn(definition, 'restart', { linksCarryMetadata: true })).toContain(
      'does not support controllers',
    );
  });

  test('a cluster in ZooKeeper mode is not told to add a controller, except for a migration', () => {
    const on = (extra: Partial<CaseDefinition>) =>
      reasonOn(make('a/b', { controllers: 1, ...extra }), 'restart zookeeper');
    expect(on({})).toContain('in ZooKeeper mode a broker is the controller');
    expect(on({ needs: ['migration'] })).toContain('add 1 to topology.controllers');
  });

  test('a running broker gets the reason that starting it would not remove', () => {
    const killing = { needs: ['kill'], destructive: true } as const;
    const on = (extra: Partial<CaseDefinition>) => reasonOn(make('a/b', extra), 'nodes', { mostBrokers: 1 });
    expect(on({ ...killing, nodes: 3 })).toBe('the case needs 3 brokers; the cluster has 1');
    expect(on({ ...killing, config: { a: '1' } })).toBe('the subject does not support config');
    expect(on(killing)).toContain('stops only brokers that it has started');
  });
});

test.each([
  [['situations/pause[situation=paused]'], [], true],
  [[], ['situations/pause[situation=paused]'], true],
  [['situations/*'], [], false],
])('after --select %j and --skip %j, a whole run lacks values of a case: %s', (select, skip, lacks) => {
  expect(mayLackValues('situations/pause', { select, skip }, { select: [], skip: [] })).toBe(lacks);
  expect(mayLackValues('situations/pause', { select, skip }, { select, skip })).toBe(false);
});
