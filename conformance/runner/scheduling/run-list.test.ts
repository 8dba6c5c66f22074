/** Tests the list of a run on the real cases, and runs by it on a subject that only notes its operations. */
import { describe, expect, test } from 'vitest';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { caseName, idOf } from '../../judging/result.ts';
import { coreFaults, coreMechanisms } from '../../judging/verdict/core-faults.ts';
import { formFor } from '../case-needs.ts';
import { durationsIn } from '../durations.ts';
import { listedValuesOf } from '../parameters.ts';
import { selectCases } from '../selection.ts';
import { loadCases, outlineSuite } from '../suite.ts';
import { make, noting, runOutcomeOf } from '../testing/scheduled-cases.ts';
import { quickCases, quickPatterns } from './quick-tests.ts';
import { listOf } from './run-list.ts';

const suite = await outlineSuite();
const claims = { profiles: ['protocol', 'isr'], release: newestRelease };
const subject = { capabilities: new Set(['restart', 'config']), openAnother: () => undefined };

/** Returns the names of the tests of each group. Each API has the versions 1 and 2. */
function groupsOf(more, cases = suite) {
  const facts = { subject, claims, select: [], isConcurrent: true, leastNodes: 3, ...more };
  const withVersions = (axes = {}) =>
    Object.fromEntries(Object.entries(axes).map(([name, axis]) => [name, 'api' in axis ? [1, 2] : axis]));
  const values = new Map(cases.map(({ id, axes }) => [id, listedValuesOf({ axes: withVersions(axes) })]));
  return listOf(cases, facts).map(({ parts }) =>
    parts.flatMap(({ definition: { id }, pick }) => pick(values.get(id)).map((axis) => caseName(id, axis))),
  );
}

test('each core fault is a test, and the first three test every core mechanism', () => {
  for (const { caseId, situation } of coreFaults) {
    const { axes = {} } = suite.find(({ id }) => id === caseId);
    expect(axes).toEqual(situation ? { situation: expect.arrayContaining([situation]) } : {});
  }
  expect(coreFaults.slice(0, 3).flatMap(({ tests }) => tests)).toEqual(
    expect.arrayContaining(coreMechanisms),
  );
});

describe('the list of all cases', () => {
  const quick = groupsOf({ scope: 'quick' }).flat();
  const whole = groupsOf({ scope: 'whole' }).flat();

  test('has a case and a value for each pattern of the quick tests', () => {
    for (const pattern of quickPatterns(suite, claims).aimed)
      selectCases(suite, { select: [pattern], skip: [], reqs: [], levels: [] });
    const named = Object.values(quickPatterns(suite, claims)).flat().map(idOf);
    expect(new Set(quick.map(idOf))).toEqual(new Set(named));
    expect(new Set(quickCases(suite, claims).map(({ id }) => id))).toEqual(new Set(named));
  });

  // If the rule no longer chooses one of these, give it a pattern in `furtherTests`.
  test('keeps the tests of the rule that find listed bugs', () => {
    const ofIsr = [
      'one-of-two-partitions',
      'last-replica',
      'former-leader',
      'below-minimum',
      'unanswered-change',
    ];
    const ofReplication = ['alternating-leaders', 'behind-the-log-start', 'diverged-below-log-start'];
    const ofGuarantees = ['paused-leader', 'lone-leader', 'lost-with-controller', 'empty-disk'];
    const cases = [
      ...ofIsr.map((name) => `isr/${name}`),
      ...ofReplication.map((name) => `replication/${name}`),
      ...ofGuarantees.map((name) => `guarantees/${name}`),
      ...['reassignment/cancelled', 'offsets/across-restarts', 'isr/read-from-follower'],
      ...['retention/without-the-policy', 'retention/unusual-records', 'compaction/unusual-records'],
      ...['fetch/limits-in-pairs', 'markers/aborted-list', 'markers/wakes', 'transactions/timeout'],
    ];
    expect(cases.filter((id) => !quick.map(idOf).includes(id))).toEqual([]);
  });

  test('has each test once', () => {
    expect(whole.toSorted()).toEqual(groupsOf({}).flat().toSorted());
    expect(new Set(whole).size).toBe(whole.length);
    expect(new Set(whole.map(idOf)).size).toBe(suite.length);
  });

  test('begins with the quick tests, which have every core fault', () => {
    const inFull = [...new Set(quick.map((name) => name.replace(/\[of=.*|(?<=rounds)\[sequence=.*/, '')))];
    expect(whole.slice(0, inFull.length)).toEqual(inFull);
    const faults = coreFaults.map(({ caseId, situation }) =>
      caseName(caseId, situation ? { situation } : {}),
    );
    expect(quick).toEqual(expect.arrayContaining(faults));
  });

  const claiming = { scope: 'quick', claims: { ...claims, features: ['durability'] } };

  test('begins with a failover and the first tests of claimed features on a single cluster', () => {
    const groups = groupsOf({ ...claiming, isConcurrent: false });
    expect(groups.slice(0, 2)).toEqual([['guarantees/killed-leader'], ['log/restarted']]);
  });

  test('gives the first of several clusters to the short tests, and begins the long chains early', () => {
    const [short, failover, claimed, ...others] = groupsOf(claiming);
    expect(short.map(idOf)).toContain('produce/read-your-write');
    expect([failover, claimed]).toEqual([['guarantees/killed-leader'], ['log/restarted']]);
    expect(others.slice(0, 7).map(([first]) => idOf(first))).toEqual([
      ...['situations/links', 'situations/power', 'situations/pause'],
      ...Array(3).fill('properties/fault-rounds'),
      'properties/fault-rounds-on-one-broker',
    ]);
  });

  test('has the same quick tests with any number of jobs and clusters, and with any durations', () => {
    const oneCluster = { ...subject, openAnother: undefined };
    const other = { subject: oneCluster, isConcurrent: false, leastNodes: 1, durations: durationsIn({}) };
    expect(
      groupsOf({ scope: 'quick', ...other })
        .flat()
        .toSorted(),
    ).toEqual(quick.toSorted());
  });

  test('divides the first steps further if several clusters can run, and begins the power losses anew', () => {
    const clustersOn = (one) =>
      groupsOf({ scope: 'quick', subject: one }).filter(([name]) => name?.startsWith('situations/')).length;
    expect([subject, { ...subject, openAnother: undefined }].map(clustersOn)).toEqual([3, 2]);
    expect(groupsOf({ scope: 'quick' }).map(([first]) => first)).toContain(
      'situations/power[situation=lost-power]',
    );
  });

  test('has a kill and a clean restart among the quick tests of a single broker', async () => {
    const single = { capabilities: new Set(['restart', 'kill']), mostBrokers: 1, waits: {} };
    const cases = (await loadCases(['situations/kill', 'situations/stop'])).map((each) =>
      formFor(each, single),
    );
    expect(groupsOf({ scope: 'quick', subject: single, leastNodes: 1 }, cases).flat()).toEqual([
      'situations/stop[situation=restarted-cleanly]',
      'situations/kill[situation=restarted]',
    ]);
  });

  test('keeps the waits for compaction behind the faults, if the subject has only one cluster', () => {
    const names = groupsOf({ scope: 'quick', subject: { ...subject, openAnother: undefined } }).flat();
    expect(names.indexOf('compaction/tombstones')).toBeGreaterThan(names.indexOf('isr/last-replica'));
  });

  test('ends with the cases that may damage their cluster', () => {
    const isDamaging = (name) => suite.find(({ id }) => id === idOf(name)).mayDamage === true;
    const rest = whole.slice(quick.length).map(isDamaging);
    expect(rest.slice(rest.indexOf(true))).not.toContain(false);
  });
});

/** Returns the starts of clusters and the tests of a run in their order. */
async function logOf(more, failing?: string) {
  const log = [];
  const body = async ({ axis }) => {
    const name = axis.situation ?? `short-${axis.size}`;
    log.push(name);
    return name === failing ? 'wrong' : 'right';
  };
  const situations = (id, ...situation) => make('', body, { id, axes: { situation }, destructive: true });
  const cases = [
    make('', body, { id: 'produce/read-your-write', axes: { size: [1, 2] } }),
    situations('situations/stop', 'unlisted', 'stopped'),
    situations('situations/links', 'isolated'),
  ];
  await runOutcomeOf(noting(log), cases, { jobs: 1, skipsRestarts: true, ...more });
  return log.join(' ');
}

test('the steps stay on their cluster until one fails', async () => {
  expect(await logOf({ scope: 'quick' })).toBe('cluster isolated stopped cluster short-1');
  expect(await logOf({ scope: 'quick' }, 'isolated')).toMatch(/^cluster isolated cluster stopped /);
});

test('a whole run goes on after the quick tests, and a budget does not change its order', async () => {
  const whole = await logOf({ scope: 'whole' });
  expect(whole.replaceAll('cluster ', '')).toMatch(
    /^isolated stopped short-1 (short-2 unlisted|unlisted short-2)$/,
  );
  expect(await logOf({ scope: 'whole', endMs: performance.now() + 1_000 })).toBe(whole);
});

test('a selection runs each case on one cluster', async () => {
  expect(await logOf({})).toBe('cluster isolated cluster unlisted stopped cluster short-1 short-2');
});

test('a feature selects only its own faults', async () => {
  expect(await logOf({ select: ['fencing'] })).toMatch(/^cluster isolated( cluster)*$/);
});

test('a quick run tells the number of its tests before the first one begins', async () => {
  const events = [];
  const expanded = (_id, count) => events.push(count);
  const listener = { expanded, counted: () => events.push('total'), started: () => events.push('test') };
  await logOf({ scope: 'quick', listener });
  expect(events.slice(0, 4)).toEqual([1, 1, 1, 'total']);
  expect(events.filter((event) => event === 'test')).toHaveLength(3);
});

test('--fail-fast does not wait for a case under way', async () => {
  const cases = [make('endless', () => new Promise(() => undefined)), make('failing', async () => 'wrong')];
  const { results, stoppedEarly } = await runOutcomeOf(noting([]), cases, { failFast: true });
  expect(results.map(({ verdict }) => verdict)).toEqual(['fail']);
  expect(stoppedEarly).toContain('--fail-fast');
});
