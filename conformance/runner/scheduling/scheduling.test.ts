/**
 * Goal    waits overlap, and several clusters run at once, without a change of any verdict.
 * Method  a subject that notes its operations, and cases that can only end if they run at the same time.
 */

import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import type { CaseContext, CaseDefinition } from '../../case.ts';
import { OperationFailed, unexpected } from '../../driver/endings.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { judge } from '../../judging/verdict/attempt.ts';
import { startCluster } from '../execution/cluster-host.ts';
import { execute } from '../execution/execute.ts';
import { timeIsUp } from '../execution/run-stop.ts';
import { VersionProbe } from '../execution/version-probe.ts';
import { claims, make, noting, verdictsOf, withSkippedSleeps } from '../testing/scheduled-cases.ts';

/** Ends the subject. */
async function ends({ client }: CaseContext): Promise<void> {
  const connection = await client.connect();
  await connection.sendFrame(Uint8Array.of(127, 127, 0, 0, 0, 0, 0, 1, 255, 255));
  await connection.receiveFrame();
  await client.expectAlive();
}

test('a connection that takes too long is no error of the adapter, and a new cluster follows', async () => {
  const log: string[] = [];
  const slow = new OperationFailed('wire.open', {
    code: 'CONNECTION_SLOW',
    definite: true,
    message: 'no connection',
  });
  const cases = [make('a', () => Promise.reject(slow)), make('b', async () => String(log.push('b')))];
  expect(await verdictsOf(noting(log), cases, { jobs: 1 })).toEqual(['a inconclusive', 'b pass']);
  expect(log.slice(0, 3)).toEqual(['cluster', 'cluster', 'b']);
});

/** Cases that end only when all of them have begun. */
function meeting(count: number, more = {}): { cases: CaseDefinition[]; gate: Promise<void> } {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  let arrived = 0;
  const body = async ({ client }: CaseContext): Promise<string> => {
    if (++arrived === count) resolve();
    await client.sleep(1);
    return 'right';
  };
  return { gate, cases: Array.from({ length: count }, (_, at) => make(`${at}`, body, more)) };
}

test('a failure that a case has put off counts when the case reaches its time limit', async () => {
  const definition = make('a', async ({ atTimeLimit, expect: check }) => {
    atTimeLimit(() => void check('META-001', 'wrong', 'the result').notEquals('wrong'));
    await new Promise(() => undefined);
  });
  const session = await startCluster(noting([]), { config: {}, brokers: 1, release: claims.release });
  const { trace } = await execute({
    definition,
    axis: {},
    session,
    seed: 1,
    prefix: '',
    tidy: false,
    limitMs: 1,
  });
  expect(judge(definition, trace, claims).verdict).toBe('fail');
});

test('cases that only wait hold no job', async () => {
  const { cases, gate } = meeting(4);
  const verdicts = await verdictsOf(noting([], gate), cases, { hasRoom: () => true });
  expect(verdicts).toEqual(['0 pass', '1 pass', '2 pass', '3 pass']);
});

test('a case that ends the subject is found among cases that wait', async () => {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const waits = async ({ client }: CaseContext) => {
    await client.sleep(1);
    await client.call('Metadata', 12, { topics: [] });
    return 'right';
  };
  const cases = [make('a', waits), make('b', waits), make('c', (context) => ends(context).finally(resolve))];
  const verdicts = await verdictsOf(noting([], gate), cases, { hasRoom: () => true });
  expect(verdicts).toEqual(['a pass', 'b pass', 'c crash']);
});

test('a case that keeps retrying ends as soon as another one has found the subject gone', async () => {
  let runs = 0;
  const retries = async ({ client }: CaseContext) => {
    const isFirst = ++runs === 1;
    while (isFirst) await Promise.all([client.sleep(1), setImmediate()]);
    return 'right';
  };
  expect(await verdictsOf(noting([]), [make('a', retries), make('b', ends)])).toEqual(['a pass', 'b crash']);
});

test('more clusters than jobs run while the machine has room', async () => {
  const { cases, gate } = meeting(3, { destructive: true });
  const open = (): Subject => ({ ...noting([], gate), openAnother: async () => open() });
  expect(await verdictsOf(open(), cases, { hasRoom: () => true })).toEqual(['0 pass', '1 pass', '2 pass']);
});

test('the values of a destructive case are spread over clusters when nothing else is left', async () => {
  const { cases, gate } = meeting(4, { destructive: true, axes: { value: [1, 2, 3, 4] } });
  const open = (): Subject => ({ ...noting([], gate), openAnother: async () => open() });
  expect(await verdictsOf(open(), [cases[0]], { hasRoom: () => true })).toEqual(Array(4).fill('0 pass'));
});

test('no cluster is started that no case uses', async () => {
  const log: string[] = [];
  const capabilities = new Set([...noting([]).capabilities, 'config']);
  const open = (): Subject => ({ ...noting(log), capabilities, openAnother: async () => open() });
  const tuned = { id: 'guarantees/whole-restart', destructive: true, optionalConfig: { a: '1' } };
  const cases = [make('a', async () => 'right', tuned), make('b', async () => 'right')];
  await verdictsOf(open(), cases);
  expect(log.splice(0)).toEqual(['cluster', 'cluster']);
  const probe = Object.assign(new VersionProbe(), { runOn: async () => undefined });
  await verdictsOf(open(), cases.slice(0, 1), { probe });
  expect(log).toEqual(['cluster']);
});

test('starts overlap while the machine has room', async () => {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  let starts = 0;
  const open = (): Subject => {
    const inner = noting([]);
    const call = async (operation, args) => {
      if (operation === 'cluster.start' && ++starts > 1) await (starts === 3 ? resolve() : gate);
      return await inner.call(operation, args);
    };
    return { ...inner, call, openAnother: async () => open() };
  };
  const cases = ['a', 'b', 'c'].map((id) => make(id, () => gate.then(() => 'right'), { destructive: true }));
  expect(await verdictsOf(open(), cases, { hasRoom: () => true })).toEqual(['a pass', 'b pass', 'c pass']);
});

test('without room no cluster is added while another one starts', async () => {
  const starts = { now: 0, most: 0 };
  const open = (): Subject => {
    const inner = noting([]);
    const call = async (operation, args) => {
      if (operation !== 'cluster.start') return await inner.call(operation, args);
      starts.most = Math.max(starts.most, ++starts.now);
      await setImmediate();
      starts.now--;
      return await inner.call(operation, args);
    };
    return { ...inner, call, openAnother: async () => open() };
  };
  const { cases, gate } = meeting(4, { destructive: true });
  const waiting = cases.map((each) => ({ ...each, run: (context) => each.run(context).then(() => gate) }));
  expect(await verdictsOf(open(), waiting, { jobs: 8 })).toHaveLength(4);
  expect(starts.most).toBe(1);
});

test('on a busy machine the clusters have as many nodes as there are jobs', async () => {
  let opened = 0;
  const open = (): Subject => {
    opened++;
    return { ...noting([]), openAnother: async () => open() };
  };
  const cases = ['a', 'b', 'c', 'd'].map((id) => make(id, async () => 'right', { destructive: true }));
  await verdictsOf(open(), cases, { hasRoom: () => false });
  expect(opened).toBe(2);
});

test('an inconclusive case runs again', async () => {
  const open = (): Subject => ({ ...noting([]), openAnother: async () => open() });
  let runs = 0;
  const prepares = async ({ client }: CaseContext) =>
    await client.waitFor(
      preparation('a replica'),
      async () => (++runs > 1 ? 'right' : undefined),
      undefined,
      { timeoutMs: 0, spentMs: () => runs * 1e6 },
    );
  expect(await verdictsOf(open(), [make('a', prepares, { destructive: true })])).toEqual(['a pass']);
});

test.each([
  ['a late state', 'timed-out', ['cluster']],
  ['a request that has hung', 'no-answer', ['cluster', 'cluster']],
])('the retry after %s begins while another case still waits', async (_, diagnosis, clusters) => {
  const log = [];
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const open = (): Subject => ({ ...noting(log, gate), openAnother: async () => open() });
  let attempts = 0;
  const cases = [
    make('waits', ({ client }) => client.sleep(1).then(() => 'right')),
    make('retried', async () => (++attempts === 1 ? unexpected(diagnosis, 'late') : (resolve() ?? 'right'))),
  ];
  expect(await verdictsOf(open(), cases, { skipsRestarts: true })).toEqual(['retried pass', 'waits pass']);
  expect(log).toEqual(clusters);
});

test.each([{}, { 'num.partitions': '2' }])(
  'if a second cluster does not start, the first one runs its cases with %j',
  async (config) => {
    const refused = { error: { code: 'START_REFUSED', definite: true, message: 'the port is in use' } };
    const first = noting([]);
    const subject = {
      ...first,
      capabilities: new Set([...first.capabilities, 'config']),
      openAnother: async () => ({ ...noting([]), call: async () => refused }),
    };
    const cases = ['a', 'b', 'c'].map((id) => make(id, async () => 'right', { destructive: true, config }));
    expect(await verdictsOf(subject, cases)).toEqual(['a pass', 'b pass', 'c pass']);
  },
);

describe('when the time is up before a repetition', () => {
  /** The time is up when a case starts for the second time. */
  function untilRepetition() {
    const limit = new AbortController();
    const begun = new Set();
    const started = ({ id }) => (begun.has(id) ? limit.abort(timeIsUp) : begun.add(id));
    return { signal: limit.signal, listener: { started } };
  }

  test('a missed deadline is inconclusive', async () => {
    // A longer wait among prompt nodes would be a stall, which needs no repetition.
    const late = make('a', ({ client }) =>
      client.waitFor(promised('META-001', 'it'), async () => undefined, Boolean, { timeoutMs: 20_000 }),
    );
    expect(await verdictsOf(withSkippedSleeps().subject, [late], untilRepetition())).toEqual([
      'a inconclusive',
    ]);
  });

  test('a crash counts once', async () => {
    const asks = make('a', ({ client }) => client.call('Metadata', 12, { topics: [] }));
    expect(await verdictsOf(noting([]), [asks, make('b', ends)], untilRepetition())).toEqual([
      expect.stringContaining('crash'),
    ]);
  });
});

test('a case that only waits does not keep a fault from its cluster on a busy machine', async () => {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const cases = [
    make('waits', ({ client }) => client.sleep(1).then(() => 'right'), { nodes: 2 }),
    make('fault', async () => resolve() ?? 'right', { nodes: 2, destructive: true }),
  ];
  const wide = (): Subject => {
    const inner = noting([], gate);
    const call = async (operation, args) => {
      const answer = await inner.call(operation, args);
      if (operation !== 'cluster.start') return answer;
      return { ok: { nodes: [1, 2].map((id) => ({ ...answer.ok.nodes[0], id })) } };
    };
    return {
      ...inner,
      call,
      capabilities: new Set([...inner.capabilities, 'nodes']),
      openAnother: async () => wide(),
    };
  };
  expect(await verdictsOf(wide(), cases, { hasRoom: () => false })).toEqual(['fault pass', 'waits pass']);
});

test.each(['hasOwnControllers', 'linksCarryMetadata'] as const)(
  'a case sees %s of its subject',
  async (fact) => {
    const seen: unknown[] = [];
    const cases = [make('looks', async ({ cluster }) => seen.push(cluster[fact]))];
    await verdictsOf({ ...noting([]), [fact]: true }, cases);
    await verdictsOf(noting([]), cases);
    expect(seen).toEqual([true, undefined]);
  },
);

test('a later entry leaves out what an earlier one is still running on another cluster', async () => {
  const { cases, gate } = meeting(2, { axes: { value: [1, 2] } });
  const open = (): Subject => ({ ...noting([], gate), openAnother: async () => open() });
  const short = { ...cases[0], id: 'fetch/long-poll' };
  expect(await verdictsOf(open(), [short], { scope: 'whole' })).toEqual(
    Array(2).fill('fetch/long-poll pass'),
  );
});

test('after a crash the remaining cases do not wait for the search for its cause', async () => {
  const { promise: gate, resolve } = Promise.withResolvers<void>();
  const open = (): Subject => ({ ...noting([]), openAnother: async () => open() });
  const cases = [
    make('a', async () => await gate.then(() => 'right')),
    make('b', ends),
    make('c', async () => resolve() ?? 'right'),
  ];
  expect(await verdictsOf(open(), cases)).toEqual(['a pass', 'b crash', 'c pass']);
});
