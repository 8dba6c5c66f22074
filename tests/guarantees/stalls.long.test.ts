/** Tests when a state that does not come fails a test, on a simulated cluster that counts as a real one. */

import { expect, test } from 'vitest';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { asReal } from '../../conformance/mutants/messages/disturbed-subject.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import { limits, lineOf, seed, simRun } from '../support/sim-run.ts';

const cases = (await loadSuite()).filter(({ id }) => id === 'situations/stop');
const select = ['situations/stop[situation=stopped,state=plain,question=ends]'];

/**
 * Injects a clean stop. `limitationsOf` gets the victim, and functions that say for how long it has been
 * stopped or started. With `isSlow` a node leaves each probe of the runner unanswered.
 */
async function run(limitationsOf, { isSlow = false, listener = {}, beforeSleep = async () => {} } = {}) {
  const inner = await openEqualNodes(seed);
  const victim = { node: undefined, stoppedMs: Infinity, startedMs: Infinity };
  const call = async (name, args) => {
    if (name === 'cluster.start') Object.assign(victim, { stoppedMs: Infinity, startedMs: Infinity });
    if (name === 'time.advance') await beforeSleep();
    if (isSlow && name === 'wire.receive' && args.timeoutMs === 2_000) return { ok: { timedOut: true } };
    const answer = await inner.call(name, args);
    if (name === 'node.stop') Object.assign(victim, { node: args.node, stoppedMs: inner.virtualMs() });
    if (name === 'node.start') victim.startedMs = inner.virtualMs();
    return name === 'time.advance' ? { ok: { monotonicMs: inner.virtualMs() } } : answer;
  };
  const since = (event) => inner.virtualMs() - victim[event];
  const subject = asReal(withLimitations({ ...inner, call }, limitationsOf(victim, since), 3));

  const { results } = await simRun(subject, cases, listener, { claims: isrClaims, select });
  const [result] = results;
  return { result, failed: failedChecks(result), attempts: 1 + (result.otherAttempts?.length ?? 0) };
}

const inMetadata = (change) => ({
  apis: ['Metadata'],
  response: (body) => withRows(body, 'topics.partitions', change),
});

/** Metadata omits the victim from each ISR for so long after its start. */
const rejoiningAfter = (ms) => (victim, since) => [
  inMetadata((row) =>
    since('startedMs') >= 0 && since('startedMs') < ms
      ? { ...row, isrNodes: row.isrNodes.filter((node) => node !== victim.node) }
      : row,
  ),
];

/** Metadata names the victim as the leader of its partitions while it is away. */
const withoutFailover = (victim, since) => [
  inMetadata((row) =>
    since('stoppedMs') >= 0 && since('startedMs') < 0 && row.replicaNodes[0] === victim.node
      ? { ...row, leaderId: victim.node }
      : row,
  ),
];

test('a replica that is back in the ISR after 45 s passes, and the wait is announced', limits, async () => {
  const late = [];
  const { result } = await run(rejoiningAfter(45_000), { listener: { late: (wait) => late.push(wait) } });
  expect(result.verdict, lineOf(result)).toBe('pass');
  expect(late.map(({ requirements }) => requirements)).toEqual([['GUA-009']]);
});

test('a replica that stays away fails after a minute, without a retry', limits, async () => {
  const { failed, attempts } = await run(rejoiningAfter(Infinity));
  expect([failed.map(({ req }) => req), attempts]).toEqual([['GUA-009'], 1]);
  expect(failed[0].message).toMatch(/after 60 s, although all nodes answered promptly.*waits\.failoverMs/);
});

test.each([
  ['prompt nodes needs no retry', false, 1],
  ['slow nodes is retried', true, 2],
])('a failover that does not come among %s', limits, async (_, isSlow, expected) => {
  const { failed, attempts } = await run(withoutFailover, { isSlow });
  expect([failed.map(({ req }) => req), attempts]).toEqual([['GUA-013'], expected]);
});

test('a wrong answer is announced at once, and a late wait after it is given up', limits, async () => {
  const announced = Promise.withResolvers();
  let isWrong = false;
  const raised = (row) => {
    isWrong = true;
    return { ...row, offset: row.offset + 1n };
  };
  const limitationsOf = (victim, since) => [
    ...rejoiningAfter(Infinity)(victim, since),
    {
      apis: ['ListOffsets'],
      response: (body, sent) =>
        since('stoppedMs') >= 0 && sent.body.topics[0].partitions[0].timestamp === -1n
          ? withRows(body, 'topics.partitions', raised)
          : body,
    },
  ];
  let sleeps = 0;
  // The test cannot end before the announcement, because its wait for the ISR is held here.
  const beforeSleep = async () => {
    if (isWrong && ++sleeps === 50) await announced.promise;
  };

  const { result, failed } = await run(limitationsOf, {
    listener: { failing: announced.resolve },
    beforeSleep,
  });
  expect(failedChecks(await announced.promise).map(({ req }) => req)).toContain('LOF-001');
  expect(failed.map(({ req }) => req)).not.toContain('GUA-009');
  expect(result.gaps).toContainEqual(expect.objectContaining({ cause: 'time', requirements: ['GUA-009'] }));
  expect(result.readBack).toMatchObject({ lost: 0, unread: 0 });
});
