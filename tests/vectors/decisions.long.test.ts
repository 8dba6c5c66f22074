/**
 * Tests the vectors of spec/vectors/decisions and their comparison. tests/subjects/library.long.test.ts runs
 * them on the reference, by `stdio:`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { makeExpect } from '../../conformance/driver/checks/expectations.ts';
import { decisionCases } from '../../conformance/other-subjects/library-cases/cases/decision-cases.ts';
import {
  decisionVectors,
  expectDecision,
} from '../../conformance/other-subjects/library-cases/decision-vectors.ts';
import { violatedBy } from './run-decisions.ts';

const vectors = readdirSync(join(import.meta.dirname, '../../spec/vectors/decisions')).flatMap((file) =>
  decisionVectors(basename(file, '.json')),
);
const keyOf = ({ config, state, input }) => JSON.stringify({ config, state, input });

/** Where the expected answer of a vector differs from it after a change. */
function failures(title: string, change: (answer) => void): (string | undefined)[] {
  const vector = vectors.find((each) => each.title === title)!;
  const answer = structuredClone(vector.expected);
  change(answer);
  const failed = [];
  const declared = vector.checks.map(({ requirement }) => requirement);
  expectDecision(
    makeExpect(declared, ({ passed, at }) => passed || failed.push(at)),
    vector,
    answer,
  );
  return failed;
}

test('every vector belongs to exactly one case', async () => {
  const asked: string[] = [];
  const call = async (_, args) => {
    asked.push(keyOf(args));
    return {};
  };
  for (const { run, checks } of decisionCases)
    await run({
      hasFeature: () => true,
      call,
      example: (_requirement, _title, work) => work(),
      expect: makeExpect(checks, () => undefined),
    });
  expect(asked.sort()).toEqual(vectors.map(keyOf).sort());
});

test('sets may have any order, and the assignment may not', () => {
  const title = 'AlterPartition that lacks the leader is rejected';
  expect(failures(title, ({ state }) => state.brokers.reverse() && state.partition.isr.reverse())).toEqual(
    [],
  );
  expect(failures(title, ({ state }) => state.partition.replicas.reverse())).toEqual([
    `field /state/partition/replicas of "${title}"`,
  ]);
});

test('a new broker epoch may be any larger one', () => {
  const withEpoch = (brokerEpoch: string) =>
    failures('A new process gets a larger broker epoch, and is fenced', ({ response, state }) => {
      response.brokerEpoch = brokerEpoch;
      state.brokers[2].epoch = brokerEpoch;
    });
  expect(withEpoch('31')).toEqual([]);
  expect(withEpoch('30')).toHaveLength(2);
});

test('a part that the vector does not name is compared too, but only the first wrong one is reported', () => {
  const title = 'A lost follower leaves the ISR, and the leader stays';
  expect(
    failures(title, ({ state }) => Object.assign(state.partition, { leaderEpoch: 6, lastKnownElr: [1] })),
  ).toEqual([`field /state/partition/leaderEpoch of "${title}"`]);
  expect(failures(title, ({ state }) => Object.assign(state.partition, { partitionEpoch: 20 }))).toEqual([]);
});

test('with the leader -1 a broker adopts both the leader and the epoch, or neither', () => {
  const withState = (leader: number, leaderEpoch: number) =>
    failures('A leader accepts the leader -1', ({ state }) =>
      Object.assign(state.partitions[0], { leader, leaderEpoch }),
    ).length;
  expect([withState(-1, 7), withState(1, 5), withState(-1, 5), withState(1, 7)]).toEqual([0, 0, 1, 1]);
});

test('a follower may append the batches before a damaged one, but not that one', () => {
  const endingAt = (end: string) =>
    failures('A follower does not append a damaged batch after an intact one', ({ state, response }) => {
      Object.assign(state, { logEndOffset: end });
      Object.assign(response, { fetchOffset: end, lastFetchedEpoch: 8 });
    }).length;
  expect(['12', '13'].map(endingAt)).toEqual([0, 1]);
});

test('after an error a leader may wait only if its metadata is out of date', () => {
  const proposing = (title: string, proposedIsr: number[] | null) =>
    failures(title, ({ response }) => Object.assign(response[1], { proposedIsr })).length;
  const outdated = 'After INVALID_UPDATE_VERSION the proposal stays open';
  expect([null, [1, 2], [1, 3]].map((isr) => proposing(outdated, isr))).toEqual([0, 0, 1]);
  expect(proposing('After REQUEST_TIMED_OUT the proposal stays open, and is sent again', null)).toBe(1);
});

// tests/external/examples.external.ts runs the example.
test('the guide quotes the example and the line of its mistake, and its failure names a vector', () => {
  const read = (path: string) => readFileSync(join(import.meta.dirname, '../..', path), 'utf8');
  const guide = read('docs/guides/write-an-adapter.md');
  const example = read('examples/python/follower.py');
  expect(example).toContain(/```python\n([^`]+)```/.exec(guide)![1]);
  expect(example).toContain(/```diff\n-(.+\n)/.exec(guide)![1]);
  expect(vectors.map(({ title }) => title)).toContain(
    /logEndOffset of "([^"]+)"/.exec(guide.replace(/\s+/g, ' '))![1],
  );
});

test('a replica that makes the other allowed choices violates nothing', async () => {
  const leader = 'reference/partitions/replication/leader.ts';
  const choices = [
    { file: leader, from: 'this.#isCaughtUp(follower, now) && this.#isInService(id, follower)', to: 'false' },
    { file: 'reference/partitions/isr/isr-port.ts', from: 'WAIT_FOR_METADATA.has(errorCode)', to: 'false' },
    { file: leader, from: '<= this.context.lagTimeMaxMs()', to: '<= 1.5 * this.context.lagTimeMaxMs()' },
    {
      file: 'reference/partitions/replication/follower.ts',
      from: 'if (isOffset(highWatermark))',
      to: 'if (highWatermark > before)',
    },
  ];
  expect(await violatedBy(choices)).toEqual([]);
});

// tests/external/decision-mutants.external.ts tries all mutants of these requirements, one at a time.
test('a mutant of each file violates its requirement', async () => {
  const ids = [
    'CTL-013-a',
    'ELE-003-a',
    'ELE-039-a',
    'FEN-004-a',
    'FEN-005-a',
    'ISR-001-a',
    'ISR-005-a',
    'QUO-056-a',
    'QUO-096-a',
    'REG-001-c',
    'REP-004-a',
    'REP-013-a',
    'REP-014-a',
  ];
  const mutants = (await loadMutants()).filter(({ id }) => ids.includes(id));
  expect(await violatedBy(mutants)).toEqual(expect.arrayContaining(ids.map((id) => id.slice(0, -2))));
});

test('a cleaning that notices a truncation only at the truncated segment violates CMP-035', async () => {
  const goesOn = (await loadMutants()).find(({ id }) => id === 'CMP-035-a')!;
  const sparesActiveSegment = {
    file: 'reference/storage/compaction/clean-log.ts',
    from: 'log.segments.includes(segment))) return false;',
    to: 'log.segments.slice(0, -1).includes(segment))) return false;',
  };
  expect(await violatedBy([goesOn, sparesActiveSegment])).toEqual(['CMP-035']);
});
