/**
 * Tests runs on a cluster that leaves requests unanswered. It is simulated and only claims a real clock, so
 * nothing waits.
 */
import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { apiNameOf } from '../../conformance/driver/subject/ranges.ts';
import acksZero from '../../conformance/suites/produce/acks-zero-error-closes.case.ts';
import { allProfiles, simRun } from '../support/sim-run.ts';

/** `ignores` gets each request's API, and an object that lasts until the cluster is started anew. */
async function ignoring(ignores, { lifecycle = true } = {}) {
  const inner = await openSimulated(allProfiles);
  const ignored = new Set();
  let state = {};
  const call = async (name, args) => {
    if (name === 'cluster.start' && lifecycle) state = {};
    if (name === 'cluster.start') ignored.clear();
    if (name === 'wire.send' && ignores(apiNameOf(Buffer.from(args.bytes, 'base64').readInt16BE(4)), state))
      ignored.add(args.connection);
    if (name === 'wire.receive' && ignored.has(args.connection)) return { ok: { timedOut: true } };
    return await inner.call(name, args);
  };
  const capabilities = new Set([...inner.capabilities].filter((name) => lifecycle || name !== 'restart'));
  return { ...inner, call, capabilities, clock: 'real', openAnother: undefined };
}

const asking = (name, api, { before, ...more } = {}) =>
  defineCase({
    id: `own/${name}`,
    why: 'It sends one request.',
    checks: ['META-020'],
    ...more,
    async run(context) {
      await before?.(context);
      const answer = await (await context.client.connect(1)).request(api, 0, {});
      context.expect('META-020', answer.errorCode, 'error code').equals(0);
    },
  });

const verdictsOf = ({ results }) =>
  results.map(({ caseId, verdict }) => `${caseId.slice(4)} ${verdict}`).sort();

describe('a cluster that answers only ApiVersions after ListGroups', () => {
  const cases = ['DescribeCluster', 'ListGroups', 'DescribeCluster', 'DescribeCluster'].map((api, at) =>
    asking('abcd'[at], api),
  );
  const stops = (api, state) => {
    state.hasStopped ||= api === 'ListGroups';
    return state.hasStopped && api !== 'ApiVersions';
  };

  test.each([1, 3])('is replaced, and only that case is blamed (%i jobs)', async (jobs) => {
    const outcome = await simRun(await ignoring(stops), cases, {}, { jobs });
    expect(verdictsOf(outcome)).toEqual(['a pass', 'b timeout', 'c pass', 'd pass']);
  });

  test('fails no requirement of the next case if ListGroups itself was answered', async () => {
    const subject = await ignoring((api, state) => stops(api, state) && api !== 'ListGroups');
    const { results } = await simRun(subject, cases);
    expect(results.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([
      {
        verdict: 'timeout',
        checks: [{ verdict: 'untestable', excusedBy: 'outage' }],
        reason: expect.stringMatching(
          /stopped serving.*answered: DescribeCluster v0 \(own\/a\), ListGroups v0 \(own\/b\);.*an earlier request/,
        ),
      },
    ]);
  });

  test('ends the run if ktck did not start it', async () => {
    const plan = () => [cases.slice(0, 2), cases.slice(2)].map((some) => ({ cases: some }));
    const outcome = await simRun(await ignoring(stops, { lifecycle: false }), cases, {}, { plan });
    expect(verdictsOf(outcome)).toEqual(['a pass', 'b timeout', 'c untestable', 'd untestable']);
    expect(outcome.notRun.reason).toContain('no longer answers Metadata');
  });

  test.each(['pause', 'isolate'])('is no outage after cluster.%s', async (disturb) => {
    const before = ({ cluster }) => cluster[disturb](3);
    const disturbing = asking('a', 'ListGroups', { before, nodes: 3 });
    expect(verdictsOf(await simRun(await ignoring(stops), [disturbing]))).toEqual(['a fail']);
  });
});

describe('a cluster that no longer answers CreateTopics', () => {
  const before = ({ client, topicName }) => client.createTopic(topicName());
  const cases = [...'abcd'].map((name) =>
    asking(name, name === 'a' ? 'ListGroups' : 'DescribeCluster', { before }),
  );
  const stalls = (api, state) => {
    state.hasStalled ||= api === 'ListGroups';
    return state.hasStalled && api === 'CreateTopics';
  };

  test('is replaced, and one result says so', async () => {
    const outcome = await simRun(await ignoring(stalls), cases);
    expect(verdictsOf(outcome)).toEqual(['a pass', 'b timeout', 'c pass', 'd pass']);
    expect(outcome.results.find(({ verdict }) => verdict === 'timeout').reason).toContain(
      'no longer answers CreateTopics',
    );
  });

  test('ends the run if ktck did not start it', async () => {
    const outcome = await simRun(await ignoring(stalls, { lifecycle: false }), cases);
    expect(verdictsOf(outcome)).toEqual(['a pass', 'b timeout', 'c untestable', 'd untestable']);
  });

  test('has not stalled if it answers the next one', async () => {
    let asked = 0;
    const subject = await ignoring((api) => api === 'CreateTopics' && ++asked === 2);
    expect(verdictsOf(await simRun(subject, cases))).toEqual(['a pass', 'b pass', 'c pass', 'd pass']);
  });
});

test('a connection that stays open after acks=0 is known within seconds', async () => {
  const inner = await ignoring(() => false);
  let waitedMs = 0;
  const call = async (name, args) => {
    if (name === 'wire.send' && Buffer.from(args.bytes, 'base64').readInt16BE(4) === 0) return { ok: {} };
    const answer = await inner.call(name, args);
    if (answer.ok?.timedOut) waitedMs += args.timeoutMs;
    return answer;
  };
  const { results } = await simRun(
    { ...inner, call },
    [{ ...acksZero, axes: { version: [7] } }],
    {},
    { skipsRestarts: true },
  );
  expect(results).toMatchObject([{ verdict: 'fail', attempt: 2 }]);
  expect(waitedMs).toBeLessThan(30_000);
});

test('cases move to a new cluster when many topics cannot be deleted', async () => {
  const { promise: gate, resolve } = Promise.withResolvers();
  const used = new Set();
  const ignores = (api, cluster) => used.add(cluster) && api === 'DeleteTopics';
  const open = async () => ({ ...(await ignoring(ignores)), keepsTopics: true, openAnother: open });
  const before = async ({ client, topicName }) => {
    for (let at = 0; at < 100; at++) await client.createTopic(topicName(`${at}`), { subjectDefaults: true });
  };
  const cases = [
    asking('a', 'ListGroups', { before }),
    asking('b', 'ListGroups', { before: () => gate }),
    asking('c', 'ListGroups', { before: resolve }),
  ];
  const outcome = await simRun(await open(), cases, {}, { jobs: 2 });
  expect([verdictsOf(outcome), used.size]).toEqual([['a pass', 'b pass', 'c pass'], 2]);
});

test('a broker that has never answered Metadata has no outage', async () => {
  const subject = await ignoring((api) => api !== 'ApiVersions');
  expect(verdictsOf(await simRun(subject, [asking('a', 'ListGroups')]))).toEqual(['a fail']);
});

describe('a request without a response', () => {
  const ignoringOnce = () => {
    let asked = 0;
    return ignoring((api) => api === 'ListGroups' && ++asked === 1);
  };
  const attemptsOf = ({ results }) => results.map(({ verdict, attempt }) => `${verdict} ${attempt}`);

  test('fails no case that passes when it runs again', async () => {
    const cases = [asking('a', 'ListGroups'), asking('b', 'DescribeCluster')];
    expect(attemptsOf(await simRun(await ignoringOnce(), cases))).toEqual(['pass 1', 'pass 2']);
  });

  test('gives a destructive case a new cluster for its repetition', async () => {
    const before = async ({ cluster, expect: check }) => {
      check('META-020', await cluster.isAlive(3), 'node 3 runs').equals(true);
      await cluster.stop(3, 'kill');
    };
    const stopping = asking('a', 'ListGroups', { before, nodes: 3, destructive: true });
    expect(attemptsOf(await simRun(await ignoringOnce(), [stopping]))).toEqual(['pass 2']);
  });

  test('counts at once beside another failed check, and on a virtual clock', async () => {
    const before = ({ expect: check }) => check('META-020', 1, 'a value').equals(2);
    const wrong = asking('a', 'ListGroups', { before });
    expect(attemptsOf(await simRun(await ignoringOnce(), [wrong]))).toEqual(['fail 1']);
    const virtual = { ...(await ignoringOnce()), clock: 'virtual' };
    expect(attemptsOf(await simRun(virtual, [asking('a', 'ListGroups')]))).toEqual(['fail 1']);
  });

  test('is confirmed by a repetition, however many cases have failed', async () => {
    const cases = [...'abcdefg'].map((name) => asking(name, 'ListGroups', { axes: { round: [1, 2] } }));
    const { results } = await simRun(await ignoring((api) => api === 'ListGroups'), cases);
    expect(results.filter(({ verdict }) => verdict === 'fail')).toHaveLength(14);
    expect(results.filter(({ attempt }) => attempt === 2)).toHaveLength(14);
  });
});
