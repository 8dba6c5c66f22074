/**
 * Goal    assignors give each partition to one member that reads its topic. `uniform` gives all members
 *         equally many as far as possible, and moves no partition without need; `range` gives each member a
 *         run of neighbours.
 * Method  random members, topics and former assignments; and what the assignors of Apache Kafka 4.3.1
 *         answered (`spec/vectors/hashes`).
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ASSIGNORS } from './assignors.ts';

const topicIds = ['t', 'u', 'v'];
const topicsOf = fc.record(Object.fromEntries(topicIds.map((id) => [id, fc.integer({ min: 1, max: 12 })])));
const reader = (subscriptions) => fc.record({ topicIds: subscriptions, isStatic: fc.boolean() });
const same = fc.constant(topicIds);
const some = fc.subarray(topicIds);

const readersOf = (drawn) =>
  drawn.map(({ topicIds: read, isStatic }, i) => ({
    id: `m${i}`,
    instanceId: isStatic ? `i${i}` : null,
    topicIds: new Set(read),
    target: new Map(),
  }));

const sizeOf = (assignment) => [...assignment.values()].reduce((sum, partitions) => sum + partitions.size, 0);
const sizesOf = (division) => [...division.values()].map(sizeOf);

function expectComplete(readers, topics, division) {
  for (const [topicId, partitions] of topics) {
    const subscribers = readers.filter((each) => each.topicIds.has(topicId));
    const given = readers.flatMap(({ id }) => [...(division.get(id).get(topicId) ?? [])]);
    const all = Array.from({ length: subscribers.length > 0 ? partitions : 0 }, (_, i) => i);
    expect(given.sort((a, b) => a - b)).toEqual(all);
    for (const { id, topicIds: read } of readers)
      if (!read.has(topicId)) expect(division.get(id).has(topicId)).toBe(false);
  }
}

test.each([...ASSIGNORS.keys()])('%s gives each partition to one reader of its topic', async (name) => {
  const drawn = fc.array(reader(some), { minLength: 1, maxLength: 8 });
  const run = (members, counts) => {
    const [readers, topics] = [readersOf(members), new Map(Object.entries(counts))];
    expectComplete(readers, topics, ASSIGNORS.get(name)(readers, topics));
  };
  await fc.assert(fc.property(drawn, topicsOf, run), { numRuns: 300, seed: 1 });
});

test('uniform gives equally many partitions to members with the same topics, and moves as few as it can', async () => {
  const uniform = ASSIGNORS.get('uniform');
  const drawn = fc.array(reader(same), { minLength: 1, maxLength: 8 });
  const run = (members, leaving, counts) => {
    const [readers, topics] = [readersOf(members), new Map(Object.entries(counts))];
    const first = uniform(readers, topics);
    expect(Math.max(...sizesOf(first)) - Math.min(...sizesOf(first))).toBeLessThanOrEqual(1);
    const known = readers.map((each) => ({ ...each, target: first.get(each.id) }));
    expect(uniform(known, topics)).toEqual(first);
    const left = known.length > 1 ? known.filter((_, i) => i !== leaving % known.length) : known;
    const second = uniform(left, topics);
    expect(Math.max(...sizesOf(second)) - Math.min(...sizesOf(second))).toBeLessThanOrEqual(1);
    // Only the partitions of the member that has left go to others.
    for (const { id, target } of left)
      for (const [topicId, partitions] of target)
        for (const partition of partitions) expect(second.get(id).get(topicId)?.has(partition)).toBe(true);
  };
  await fc.assert(fc.property(drawn, fc.nat(7), topicsOf, run), { numRuns: 300, seed: 1 });
});

test('range gives members with the same topics the same numbers, and the first ones one more', () => {
  const readers = readersOf([1, 2, 3].map(() => ({ topicIds, isStatic: false })));
  const division = ASSIGNORS.get('range')(readers, new Map(topicIds.map((id) => [id, 5])));
  expect(readers.map(({ id }) => [...division.get(id).values()].map((each) => [...each]))).toEqual([
    topicIds.map(() => [0, 1]),
    topicIds.map(() => [2, 3]),
    topicIds.map(() => [4]),
  ]);
});

const { rows } = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../../spec/vectors/hashes/server-assignors.json'), 'utf8'),
);

/** `t1-0` in an assignment by topic id. */
function assignmentOf(names) {
  const assignment = new Map();
  for (const name of names) {
    const dash = name.lastIndexOf('-');
    const topicId = name.slice(0, dash);
    assignment.set(topicId, (assignment.get(topicId) ?? new Set()).add(Number(name.slice(dash + 1))));
  }
  return assignment;
}

const namesOf = (assignment) =>
  [...assignment]
    .flatMap(([topicId, partitions]) => [...partitions].map((each) => `${topicId}-${each}`))
    .sort();

const answerTo = ({ assignor, members, topics }) => {
  const readers = members.map(({ id, instance = null, topics: read, current }) => ({
    id,
    instanceId: instance,
    topicIds: new Set(read),
    target: assignmentOf(current),
  }));
  const counts = new Map(Object.entries(topics).map(([topic, { partitions }]) => [topic, partitions]));
  return ASSIGNORS.get(assignor)(readers, counts);
};

test('range gives what Apache Kafka gives', () => {
  for (const row of rows.filter(({ assignor }) => assignor === 'range')) {
    const found = [...answerTo(row)].map(([id, assignment]) => [id, namesOf(assignment)]);
    expect(Object.fromEntries(found)).toEqual(
      Object.fromEntries(Object.entries(row.result).map(([id, names]) => [id, names.toSorted()])),
    );
  }
});

test('uniform is as even as in Apache Kafka, and moves no more partitions', () => {
  const differenceOf = (sizes) => Math.max(...sizes) - Math.min(...sizes);
  const judged = rows.filter(({ assignor }) => assignor === 'uniform');
  expect(judged.length).toBeGreaterThan(20);
  for (const row of judged) {
    const found = answerTo(row);
    const kept = (has) =>
      row.members.reduce(
        (sum, { id, current }) => sum + current.filter((name) => has(id).includes(name)).length,
        0,
      );
    const wanted = Object.values(row.result).map((names) => names.length);
    const what = `case ${row.case}, round ${row.round}`;
    expect([what, differenceOf(sizesOf(found)) <= differenceOf(wanted)]).toEqual([what, true]);
    const [ours, theirs] = [kept((id) => namesOf(found.get(id))), kept((id) => row.result[id])];
    if (row.homogeneous) expect([what, ours >= theirs]).toEqual([what, true]);
  }
});
