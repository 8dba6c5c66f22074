/**
 * Goal    a verdict rests only on what its case has observed, whatever else happens in the run.
 * Method  seeded samples of cases and moments on the simulated reference, which the runner takes for real
 *         processes.
 */

import { describe, expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { promised } from '../../conformance/driver/waits.ts';
import { attemptsOf } from '../../conformance/judging/attempts.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import {
  asReal,
  withOneError,
  withOneFailedOperation,
} from '../../conformance/mutants/messages/disturbed-subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { listedPartitions } from '../../conformance/testkit/cluster/internal-topics.ts';
import { isrClaims, openEqualNodes } from '../support/equal-nodes.ts';
import {
  allProfiles,
  briefSuite,
  isCheap,
  isThorough,
  lineOf,
  lotOf,
  repeating,
  seed,
  simRun,
} from '../support/sim-run.ts';

const again = repeating('tests/guarantees/observed-verdicts.long.test.ts');
const suite = (await briefSuite()).filter(
  ({ isDrawn, needs = [] }) => !isDrawn && needs.every((each) => ['nodes', 'time'].includes(each)),
);
const named = (...ids) => suite.filter(({ id }) => ids.includes(id));
const sampleOf = (cases, purpose, count) =>
  cases
    .toSorted((a, b) => lotOf(a, purpose, 2 ** 30) - lotOf(b, purpose, 2 ** 30))
    .slice(0, isThorough ? undefined : count);
const verdictsOf = ({ results }) => results.map(({ caseId, verdict }) => `${caseId} ${verdict}`).sort();

describe('a case gets the same verdict alone and after 20 failed cases', () => {
  const failing = Array.from({ length: 20 }, (_, at) => ({
    id: `a/failing-${at}`,
    why: '',
    checks: ['META-001'],
    run: async ({ client, expect: check }) =>
      at % 2 === 0
        ? check('META-001', 1).equals(2)
        : await client.waitFor(promised('META-001', 'it'), async () => undefined, undefined, {
            intervalMs: 10_000,
          }),
  }));
  const afterFailures = async (subject, cases) => {
    const plan = (admitted) =>
      [admitted.slice(0, failing.length), admitted.slice(failing.length)].map((some) => ({ cases: some }));
    const { results } = await simRun(subject, [...failing, ...cases], {}, { plan });
    expect(results.map(lineOf).join()).toContain('another case has waited in full');
    return verdictsOf({ results: results.filter(({ caseId }) => !caseId.startsWith('a/')) });
  };

  /** Its background work is slow, but within the waits. */
  async function openSlow() {
    const inner = await openSimulated(allProfiles);
    const slow = {
      'log.cleaner.backoff.ms': '40000',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '60000',
    };
    const call = async (name, args) => {
      const answer = await inner.call(
        name,
        name === 'cluster.start' ? { ...args, config: { ...args.config, ...slow } } : args,
      );
      // Only a clock that tells the time makes a requirement overdue.
      return name === 'time.advance' ? { ok: { monotonicMs: inner.virtualMs() } } : answer;
    };
    return asReal({ ...inner, call });
  }

  test('with slow timers', async () => {
    const slow = named('compaction/last-value-stays', 'compaction/transactions', 'transactions/timeout');
    const cases = [...new Set([...slow, ...sampleOf(suite.filter(isCheap), 'alone', 5)])];
    const alone = [];
    for (const each of cases) alone.push(...verdictsOf(await simRun(await openSlow(), [each])));
    expect(alone).toEqual(expect.arrayContaining(slow.map(({ id }) => `${id} pass`)));
    expect(await afterFailures(await openSlow(), cases), again).toEqual(alone.sort());
  });

  test('with a deadline that it misses once', async () => {
    let runs = 0;
    const once = {
      ...failing[0],
      id: 'b/late-once',
      checks: ['META-002'],
      async run({ client, expect: check }) {
        const isLate = ++runs === 1;
        await client.waitFor(promised('META-002', 'it'), async () => !isLate, Boolean, {
          intervalMs: 10_000,
          // A state that stays absent for a minute is a stall, which no retry clears.
          timeoutMs: 50_000,
        });
        check('META-002', 1).equals(1);
      },
    };
    expect(await afterFailures(await openSlow(), [once])).toEqual(['b/late-once pass']);
  });
});

test('a case that reassigns the internal topics leaves them with all replicas, for a subject that reuses its cluster', async () => {
  const moving = (await briefSuite()).find(({ id }) => id === 'groups/moved-coordinator');
  const counts = [];
  const run = async (context) => {
    await moving.run(context);
    for (const topic of ['__consumer_offsets', '__transaction_state'])
      counts.push(
        // A broker learns of the last reassignment with a delay.
        ...(await context.client.within(
          10_000,
          async () =>
            (await listedPartitions(context.client, topic)).map(({ replicaNodes }) => replicaNodes.length),
          (found) => found.every((count) => count === 3),
        )),
      );
  };
  const outcome = await simRun(await openEqualNodes(seed), [{ ...moving, run }], {}, { claims: isrClaims });
  expect(verdictsOf(outcome), again).toEqual(['groups/moved-coordinator pass']);
  expect(counts, again).toEqual([3, 3, 3, 3, 3, 3]);
});

/** A stop of this kind removes the partitions of the cases. */
async function openLosing(how) {
  const inner = await openSimulated(allProfiles);
  const call = async (operation, args) => {
    const answer = await inner.call(operation, args);
    if (operation !== 'node.stop' || args.how !== how) return answer;
    const { entries } = (await inner.call('disk.list', { node: 1, path: '' })).ok;
    for (const { name: path } of entries.filter(({ name }) => name.startsWith('ktck-')))
      await inner.call('disk.remove', { node: 1, path });
    return answer;
  };
  return { ...inner, call };
}

/** Runs the case with each of its requests or operations disturbed in turn, or with so many drawn ones. */
async function* disturbedRuns(open, disturb, definition, most = Infinity, options = {}) {
  const plain = disturb(await open(), -1);
  await simRun(asReal(plain.subject), [definition], {}, options);
  const { length } = plain.seen;
  const draw = chanceOf(seed, definition.id);
  for (let count = 0; count < Math.min(length, most); count++) {
    const at = length > most ? draw(length) : count;
    const { subject } = disturb(await open(), at);
    // The first operations open the subject.
    const { results } = await simRun(asReal(subject), [definition], {}, options).catch((error) => {
      if (error instanceof SubjectUnavailable) return { results: [] };
      throw error;
    });
    yield { results, where: `${definition.id}, ${plain.seen[at]} number ${at}` };
  }
}

test.each([
  ['kill', 'a retriable error', withOneError],
  ['kill', 'a failed operation', withOneFailedOperation],
  ['clean', 'a failed operation', withOneFailedOperation],
])('a loss at a stop (%s) is not hidden by %s', async (how, _, disturb) => {
  const states = [];
  for await (const { results, where } of disturbedRuns(
    () => openLosing(how),
    disturb,
    named('idempotence/gap')[0],
  ))
    states.push([
      durabilityOf({ cases: results })?.state,
      where,
      assess({ cases: results }).exitCode,
      results.length,
    ]);
  expect(
    states.filter(([state, , exitCode, count]) => state === 'survived' || (count > 0 && exitCode === 0)),
  ).toEqual([]);
  expect(states.map(([state]) => state)).toContain('lost');
});

test('a retriable error gives no loss and no duplicate on the reference', async () => {
  const writing = suite.filter(
    (each) =>
      isCheap(each) &&
      /^(produce|idempotence|fetch|offsets|markers|transactions|committed-offsets)\//.test(each.id),
  );
  const wrong = [];
  for (const definition of sampleOf(writing, 'error', 8))
    for await (const { results, where } of disturbedRuns(
      () => openSimulated(allProfiles),
      withOneError,
      definition,
      4,
    )) {
      const checks = results.flatMap(attemptsOf).flatMap((attempt) => attempt.checks);
      const isLoss = ({ verdict, isTransient, consequence, difference }) =>
        verdict === 'fail' && !isTransient && (consequence === 'lost' || difference?.records?.repeated);
      wrong.push(...checks.filter(isLoss).map(({ req, message }) => `${where}: ${req} ${message}`));
    }
  expect(wrong, again).toEqual([]);
}, 3_600_000);
