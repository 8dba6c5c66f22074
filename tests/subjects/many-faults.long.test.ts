/**
 * Goal    small faults hide no serious one, and are not taken for one.
 * Method  examples on `builtin:limited`, and a small sample of `npm run mutants -- --limited --many-faults`.
 */
import { expect, test } from 'vitest';
import { limitationsOf } from '../../adapters/reference/limited-adapter.ts';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { loadCases, loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { briefly, claimsOf, runLimited, runnableCases } from '../../tools/mutants/limited/limited-run.ts';
import { drawOf, outcomeOf, tryDraw } from '../../tools/mutants/limited/many-faults.ts';
import { seriousMutants } from '../../tools/mutants/limited/serious-mutants.ts';
import { everyNth } from '../support/sim-run.ts';

const limits = { timeout: 600_000 };
const release = newestRelease;

async function resultsOf(text: string, id: string, mutantId?: string): ReturnType<typeof runLimited> {
  const names = text.split(',');
  const mutant = (await loadMutants()).find((each) => each.id === mutantId);
  const cases = (await loadCases([id])).map((each) => briefly(each, names));
  return await runLimited({ names, brokers: 1 }, cases, { mutant });
}

test('the probe leaves the versions that get a readable response', limits, async () => {
  const names =
    'drops:CreateTopics:5,closes:Fetch:12,truncates:Produce:9,drops:DescribeConfigs,drops:JoinGroup:6,hides:EndTxn,lists-missing-apis';
  const subject = withLimitations(await openSimulated(claimsOf([])), limitationsOf(names.split(',')));
  const probe = new VersionProbe();
  const { common, advertised } = await startCluster(subject, { config: {}, brokers: 1, release, probe });
  const highest = Object.fromEntries(Object.keys(probe.unserved).map((api) => [api, common(api)?.max]));
  expect(highest).toStrictEqual({
    CreateTopics: 4,
    Fetch: 11,
    Produce: 8,
    DescribeConfigs: undefined,
    JoinGroup: 5,
  });
  expect(advertised.has('EndTxn')).toBe(false);
});

test.each([
  ['fault:acks-early,fault:silent-create-topics', 'guarantees/lone-leader', 'ACK-002,GUA-016,META-002', ''],
  ['fault:acks-early,fault:leader-only-isr', 'guarantees/lone-leader', 'ACK-002,GUA-016,GUA-064', ''],
  ['fault:leader-only-isr', 'guarantees/every-broker', 'GUA-064', ''],
  ['fault:unreadable-commits', 'guarantees/paused-coordinator', 'GOF-004', ''],
  ['fault:unreadable-commits', 'guarantees/killed-coordinator', 'GOF-004', ''],
  ['fault:ignores-fetch-epoch', 'guarantees/leader-epochs', 'FET-010', ''],
  ['fault:no-markers', 'markers/restarts', 'ACK-002,ACK-005,MARK-001,MARK-019', 'MARK-019-a'],
  ['fault:forgets-commit-epoch', 'committed-offsets/two-restarts', 'ACK-004,GOF-001', 'GOF-001-a'],
  ['hides:OffsetDelete', 'committed-offsets/deleted-topic', 'GOF-009', 'GOF-009-a'],
])('with %s, %s violates %s', limits, async (names, id, expected, mutantId) => {
  const violated = (await resultsOf(names, id, mutantId)).flatMap(({ checks }) => checks.filter(isViolation));
  expect([...new Set(violated.map(({ req }) => req))].sort().join()).toBe(expected);
});

test.each(['groups/gone-in-a-rebalance', 'groups/removed-while-waiting'])(
  '%s passes if the last member leads',
  limits,
  async (id) => {
    const base = (await loadMutants()).find((each) => each.id === 'GRP-044-a')!;
    const mutant = {
      ...base,
      to: 'for (const each of group.members.values()) if (each.join) group.leaderId = each.id; if (leader?.join) return true;',
    };
    const results = await runLimited({ names: [], brokers: 1 }, await loadCases([id]), { mutant });
    expect(results).toMatchObject([{ verdict: 'pass' }]);
  },
);

test('a brief run uses the lowest version that is offered', limits, async () => {
  const cases = (await loadCases(['metadata/agrees-with-itself'])).map((each) =>
    firstOfEachAxis(each, release),
  );
  const results = await runLimited({ names: ['min:Metadata:4'], brokers: 1 }, cases);
  expect(results).toMatchObject([{ verdict: 'pass', axes: { version: 4 } }]);
});

test.each(
  everyNth(2, [
    [1, 3],
    [2, 1],
  ]),
)('draw %i on %i nodes shows its mutant', limits, async (seed, brokers) => {
  const mutants = await loadMutants();
  expect(mutants.map(({ id }) => id)).toEqual(expect.arrayContaining([...seriousMutants]));
  const outcome = await tryDraw(drawOf(seed, brokers, await runnableCases(await loadSuite()), mutants));
  const command = `npm run mutants -- --limited --many-faults --seed ${seed} --count 1`;
  expect(outcome, command).toMatchObject({ miss: undefined, falseLosses: [] });
  expect(outcome.entries, command).toBeGreaterThan(3);
});

test('a draw reports a hidden mutant and a false loss', limits, async () => {
  const results = await resultsOf('fault:acks-early', 'guarantees/lone-leader');
  expect(outcomeOf(results, results)).toMatchObject({
    miss: 'it has no entry',
    falseLosses: [expect.stringContaining('GUA-016')],
  });
});
