/**
 * Goal    a broker that is unfinished, or different on purpose, gets true verdicts.
 * Method  examples on `builtin:limited`, and a small sample of `npm run mutants -- --limited`.
 */

import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { defineCase } from '../../conformance/case.ts';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { drawableLimitations, drawLimitations } from '../../conformance/mutants/messages/catalogue.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadCases, loadSuite } from '../../conformance/runner/suite.ts';
import { usesOf } from '../../tools/mutants/limited/case-uses.ts';
import { checkLimited } from '../../tools/mutants/limited/check-limited.ts';
import { expectedVerdicts, rowNameOf } from '../../tools/mutants/limited/expected-verdicts.ts';
import { briefly, runLimited } from '../../tools/mutants/limited/limited-run.ts';
import { allProfiles, everyNth, seed as firstSeed, isThorough, lineOf, simRun } from '../support/sim-run.ts';

const limits = { timeout: 600_000 };

test.each(
  everyNth(4, [
    ['hides:InitProducerId,max:Metadata:1', 'guarantees/killed-leader', 'pass'],
    ['hides:InitProducerId,ignores-assignments,other-ids', 'election/killed-leader', 'pass'],
    ['hides:InitProducerId,refuses-assignments', 'isr/not-the-leader', 'pass'],
    ['hides:InitProducerId,hides:DeleteRecords,refuses-assignments', 'isr/uncommitted-records', 'pass'],
    ['hides:DeleteTopics,ignores:retention.ms', 'guarantees/every-broker', 'pass'],
    ['max:Metadata:7,hides:OffsetForLeaderEpoch', 'guarantees/leader-epochs', 'pass'],
    ['max:Produce:3,max:Fetch:4,hides:InitProducerId,hides:ListOffsets', 'properties/one-partition', 'pass'],
    ['min:Fetch:18', 'log/restarted', 'pass'],
    ['max:Metadata:0', 'produce/unknown-names', 'pass'],
    ['max:OffsetFetch:1', 'properties/committed-offsets', 'pass'],
    ['hides:CreatePartitions,hides:IncrementalAlterConfigs', 'properties/topics', 'pass'],
    ['hides:DeleteTopics,hides:DescribeConfigs', 'properties/topics-with-faults', 'pass'],
    ['max:Metadata:1', 'metadata/agrees-with-itself', 'pass'],
    ['max:Metadata:7,max:CreateTopics:4', 'protocol/fields-committed-offset', 'pass'],
    ['min:InitProducerId:5', 'guarantees/transactions', 'pass'],
    ['max:Metadata:4', 'metadata/across-a-restart', 'pass'],
    ['refuses:segment.bytes,refuses:flush.messages', 'log/killed', 'pass'],
    ['refuses:min.cleanable.dirty.ratio', 'compaction/killed', 'pass'],
    ['refuses:segment.bytes,max:Produce:3', 'log/restarted', 'pass'],
    ['clamps:segment.bytes:1048576', 'compaction/last-value-stays', 'pass'],
    ['clamps:segment.bytes:1048576', 'retention/by-size', 'pass'],
    ['fault:admits-at-once', 'guarantees/killed-coordinator', 'pass'],
    ['fault:admits-at-once', 'groups/static-members', 'pass'],
    ['fault:no-log-start', 'offsets/both-ends', 'pass'],
    ['fault:no-log-start', 'retention/delete-records', 'pass'],
    ['fault:no-log-start', 'isr/waiting-deletion', 'pass'],
    ['fault:no-log-start', 'replication/alternating-leaders', 'pass'],
    ['fault:refused-at-zero', 'isr/not-the-leader', 'PRD-029'],
    ['fault:admits-at-once', 'committed-offsets/unreplicated', 'pass'],
    ['refuses-assignments', 'committed-offsets/unreplicated', 'pass'],
    ['ignores-assignments', 'committed-offsets/unreplicated', 'pass'],
    ['forces-factor', 'isr/below-minimum', 'pass'],
    ['refuses-assignments', 'isr/below-minimum', 'pass'],
    ['forces-factor', 'produce/leader-hint', 'pass'],
    ['ignores:segment.bytes', 'retention/by-size', 'untestable'],
    ['refuses-broker-settings', 'config/sources', 'untestable'],
    ['refuses-broker-settings', 'config/default-of-all', 'untestable'],
    ['refuses-broker-settings', 'reassignment/throttled-in-sync', 'untestable'],
    ['refuses-broker-settings', 'directories/slow-move', 'untestable'],
    ['refuses-broker-settings', 'config/survives', 'pass'],
    ['fault:no-cleaner', 'compaction/tombstones', 'CMP-019'],
    ['fault:no-retention', 'retention/by-size', 'RET-001'],
    ['ignores:min.insync.replicas', 'isr/below-minimum', 'ISR-021,ISR-005'],
  ]),
)('with %s, %s gives %s', limits, async (text, id, expected) => {
  const names = text.split(',');
  const definition = (await loadSuite()).find((each) => each.id === id);
  const [result] = await runLimited({ names, brokers: 1 }, briefly(definition!, names));
  const violated = new Set(result!.checks.filter(isViolation).map(({ req }) => req));
  expect([...violated].join() || result!.verdict, lineOf(result!)).toBe(expected);
});

test.each([
  ['clamps:segment.bytes:1048576', 'MARK-007-b'],
  ['clamps:segment.bytes:1048576', 'LOF-003-b'],
  ['clamps:segment.bytes:1048576', 'RCV-001-a'],
  ['ignores:min.insync.replicas', 'ISR-001-a'],
  ['ignores:min.insync.replicas', 'ELE-001-a'],
  ['fault:admits-at-once', 'GRP-009-a'],
  ['ignores:min.insync.replicas', 'TXN-042-a'],
  ['hides-replicas', 'GUA-019-a'],
  ['forces-factor', 'ISR-008-a'],
  ['refuses-assignments', 'ISR-008-a'],
  ['fault:no-retention', 'VAL-001-b'],
])('with %s, the mutant %s is still found', limits, async (name, mutantId) => {
  const mutant = (await loadMutants()).find(({ id }) => id === mutantId);
  const [definition] = await loadCases([mutant.killedBy]);
  const results = await runLimited({ names: [name], brokers: 1 }, definition, { mutant });
  const violated = results.flatMap(({ checks }) => checks.filter(isViolation));
  expect(violated.map(({ req }) => req)).toContain(mutant.requirement);
});

test(
  'without the dirty ratio, a stuck consumer fails, and a log that is not cleaned skips',
  limits,
  async () => {
    const [definition] = await loadCases(['compaction/gaps-are-passed']);
    const names = ['refuses:min.cleanable.dirty.ratio'];
    const resultWith = async (mutant) =>
      (await runLimited({ names, brokers: 1 }, briefly(definition, names), { mutant }))[0];
    const mutant = {
      ...(await loadMutants()).find(({ id }) => id === 'CMP-009-a'),
      from: 'if (first === undefined) continue;',
      to: 'if (first === undefined || first.baseOffset > from) break;',
    };

    expect((await resultWith(mutant)).verdict).toBe('fail');
    expect(lineOf(await resultWith(undefined))).toMatch(
      /untestable: .*refuses; without it, remaining offsets/,
    );
  },
);

test.each([
  ['forces-factor', 'fail', []],
  ['forces-factor,hides:ElectLeaders', 'pass', [expect.stringContaining('the restarted broker')]],
])(
  'with %s, a case asks the restarted broker or says that it could not',
  limits,
  async (names, ...expected) => {
    const mutant = (await loadMutants()).find(({ id }) => id === 'RET-007-a');
    const [definition] = await loadCases([mutant.killedBy]);
    const [result] = await runLimited({ names: names.split(','), brokers: 3 }, definition, { mutant });
    expect([result.verdict, leftOutOf(result)]).toEqual(expected);
  },
);

test.each([
  'directories/describe',
  'fetch/progress',
  'markers/describe-producers',
  'offsets/names-by-version',
])('%s passes on three brokers that spread the partitions', limits, async (id) => {
  const broker = { names: ['refuses-assignments'], brokers: 3 };
  const [definition] = await loadCases([id]);
  const [result] = await runLimited(broker, briefly(definition, broker.names));
  expect(result.verdict, lineOf(result)).toBe('pass');
});

test('error 53 for a transactional id that was just accepted is a failure', limits, async () => {
  const wrongCode = { apis: ['EndTxn'], response: (body) => ({ ...body, errorCode: body.errorCode && 53 }) };
  const subject = withLimitations(await openSimulated(allProfiles), [wrongCode]);
  // Only a broker on a real clock has permissions.
  const { results } = await simRun(
    { ...subject, clock: 'real' },
    await loadCases(['transactions/refusals-change-nothing']),
  );
  expect(results[0]!.verdict, lineOf(results[0]!)).toBe('fail');
});

test('each limitation that can be drawn is judged by a row', () => {
  expect(drawableLimitations.filter((name) => !(rowNameOf(name) in expectedVerdicts))).toEqual([]);
  const rows = { 'max:EndTxn:1': {}, 'max:EndTxn:2': {}, 'min:EndTxn:3': {} };
  expect(['max:EndTxn:3', 'min:EndTxn:1', 'min:EndTxn:4'].map((name) => rowNameOf(name, rows))).toEqual([
    'max:EndTxn:2',
    'min:EndTxn:3',
    'hides:EndTxn',
  ]);
});

test('seeded combinations have no false failure, needless silence or lost power', limits, async () => {
  const ids = [
    'guarantees/killed-leader',
    'isr/not-the-leader',
    'groups/heartbeats',
    'offsets/both-ends',
    'log/restarted',
  ];
  const uses = await usesOf(await loadCases(ids));
  for (const seed of (isThorough ? [0, 1, 2, 3] : [0, 1]).map((at) => firstSeed + at)) {
    const broker = {
      names: drawLimitations(seed),
      brokers: seed % 2 === 1 ? 3 : 1,
    };
    const { problems } = await checkLimited(broker, uses, await loadMutants(), {
      seed,
      cases: 2,
      mutants: 1,
    });
    expect(problems, `npm run mutants -- --limited --seed ${seed} --count 1`).toEqual([]);
  }
});

test('the check reports each kind of problem', limits, async () => {
  const [sound] = await loadCases(['produce/invalid-acks']);
  const mutants = (await loadMutants()).filter(({ id }) => id === 'PRD-002-a');
  const problemsWith = async (withoutApi, lists = {}): Promise<string> => {
    const faulty = defineCase({
      ...sound!,
      minEvidence: {},
      async run(context) {
        if (!context.client.versions('ListGroups')) return withoutApi(context);
        await context.client.call('ListGroups', {});
        await sound!.run(context as never);
      },
    });
    const broker = { names: ['hides:ListGroups'], brokers: 1 };
    return (
      await checkLimited(
        broker,
        await usesOf([faulty]),
        mutants,
        { seed: 1, cases: 1, mutants: 1 },
        { 'hides:ListGroups': lists },
      )
    ).problems.join();
  };
  const checking = (value: boolean) => (context) => {
    for (const id of sound!.checks) context.expect(id, value).equals(true);
  };
  expect(await problemsWith(checking(false))).toMatch(/^false failure: PRD-002/);
  expect(await problemsWith((context) => context.untestable('no'))).toMatch(/^needless silence: PRD-002/);
  expect(await problemsWith(checking(true))).toMatch(/^lost power: .* PRD-002-a/);
  expect(await problemsWith((context) => context.untestable('no'), { silent: sound!.checks })).toBe('');
  for (const list of ['silent', 'violated'])
    expect(await problemsWith(checking(true), { [list]: ['PRD-002'] })).toMatch(/^stale id: PRD-002/);
});
