/**
 * Cases that compare the assignors of a library with those of Apache Kafka's consumer and brokers.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import type { Expect } from '../../../driver/checks/expect.ts';
import type { LibraryArgs, LibraryOk } from '../../../driver/library/operations.ts';
import { specJson } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';

/**
 * One recorded rebalance: the group, and in `result` the assignment by Apache Kafka. Partitions are written
 * as `topic-number`.
 */
interface Row {
  readonly assignor: string;
  readonly case: number | string;
  readonly round: number;
  readonly partitions: Readonly<Record<string, number>>;
  readonly replicaRacks?: unknown;
  readonly members: readonly {
    readonly id: string;
    readonly instance?: string;
    readonly topics: readonly string[];
    readonly owned?: readonly string[];
  }[];
  readonly result: Readonly<Record<string, readonly string[]>>;
}

type Assignor = LibraryArgs<'assignor.assign'>['assignor'];
type Assignment = ReadonlyMap<string, readonly string[]>;

interface ServerRow extends Omit<Row, 'partitions' | 'members'> {
  readonly topics: Readonly<Record<string, { readonly partitions: number }>>;
  readonly members: readonly {
    readonly id: string;
    readonly topics: readonly string[];
    readonly current: readonly string[];
  }[];
}

const fromServer = ({ topics, members, ...row }: ServerRow): Row => ({
  ...row,
  case: `${row.case} of the brokers`,
  partitions: Object.fromEntries(
    Object.entries(topics).map(([topic, { partitions }]) => [topic, partitions]),
  ),
  members: members.map(({ current, ...member }) => ({ ...member, owned: current })),
});

/**
 * The answers of Apache Kafka: those of its consumer, and those of its brokers for the consumer protocol
 * (KIP-848).
 */
export const assignmentRows = (): Row[] => [
  ...specJson<{ rows: Row[] }>('vectors/hashes/client-assignors.json').rows,
  ...specJson<{ rows: ServerRow[] }>('vectors/hashes/server-assignors.json').rows.map(fromServer),
];

/**
 * The examples of one assignor. Those with racks are left out, because racks change the answers of newer
 * releases.
 */
const assignorVectors = (assignor: Assignor): Row[] =>
  assignmentRows().filter((row) => row.assignor === assignor && row.replicaRacks === undefined);

function argsOf({ partitions, members }: Row, assignor: Assignor): LibraryArgs<'assignor.assign'> {
  return {
    assignor,
    topics: Object.entries(partitions).map(([topic, count]) => ({ topic, partitions: count })),
    members: members.map(({ id, instance = null, topics, owned = [] }) => ({
      id,
      instanceId: instance,
      topics,
      owned: owned.map((name) => {
        const dash = name.lastIndexOf('-');
        return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)) };
      }),
    })),
  };
}

/** Normalizes an assignment: members without partitions may be missing, and the order does not matter. */
const sorted = (members: readonly (readonly [string, readonly string[]])[]): Assignment =>
  new Map(
    members
      .filter(([, partitions]) => partitions.length > 0)
      .map(([id, partitions]): [string, string[]] => [id, [...partitions].sort()])
      .sort(([a], [b]) => (a < b ? -1 : 1)),
  );

const assignmentOf = ({ members }: LibraryOk<'assignor.assign'>): Assignment =>
  sorted(
    members.map(({ id, partitions }) => [id, partitions.map((each) => `${each.topic}-${each.partition}`)]),
  );

const textOf = (assignment: Assignment): string =>
  [...assignment].map(([id, partitions]) => `${id}: ${partitions.join(' ')}`).join('; ');

const forEachRow =
  (
    assignor: Assignor,
    requirement: RequirementId,
    compare: (expect: Expect, row: Row, found: Assignment) => void,
  ): LibraryCase['run'] =>
  async ({ call, expect, example }) => {
    for (const row of assignorVectors(assignor))
      await example(requirement, `example ${row.case}, round ${row.round}`, async () =>
        compare(expect, row, assignmentOf(await call('assignor.assign', argsOf(row, assignor)))),
      );
  };

/** Defines the case of an assignor whose result must equal that of Apache Kafka. */
function exact(assignor: 'range' | 'roundrobin', requirement: RequirementId, why: string): LibraryCase {
  return defineLibraryCase({
    id: `groups/assignor-${assignor}`,
    why,
    checks: [requirement],
    operations: ['assignor.assign'],
    run: forEachRow(assignor, requirement, (expect, row, found) => {
      const wanted = textOf(sorted(Object.entries(row.result)));
      expect(requirement, textOf(found), `the assignment of example ${row.case}, round ${row.round}`).equals(
        wanted,
      );
    }),
  });
}

/** The number of partitions that stay with their member. */
const kept = ({ members }: Row, assignment: Assignment): number =>
  members.reduce(
    (sum, { id, owned = [] }) => sum + owned.filter((each) => assignment.get(id)?.includes(each)).length,
    0,
  );

/** The largest difference between the numbers of partitions of two members. */
function imbalance({ members }: Row, assignment: Assignment): number {
  const counts = members.map(({ id }) => assignment.get(id)?.length ?? 0);
  return Math.max(...counts) - Math.min(...counts);
}

/**
 * Defines the case of an assignor with several correct results. It must assign the same partitions as Kafka,
 * only to subscribers, and evenly if all subscriptions are equal. Unless its balance is worse than Kafka's,
 * it must leave at least as many partitions with their owner.
 */
const balanced = (assignor: 'sticky' | 'uniform', requirement: RequirementId): LibraryCase => ({
  id: `groups/assignor-${assignor}`,
  why: 'A partition that moves loses the state that its consumer has built up.',
  checks: [requirement],
  operations: ['assignor.assign'],
  run: forEachRow(assignor, requirement, (expect, row, found) => {
    const kafkas = sorted(Object.entries(row.result));
    const at = `of example ${row.case}, round ${row.round}`;
    const all = (assignment: Assignment): string[] => [...assignment.values()].flat().sort();
    expect(requirement, all(found), `the assigned partitions ${at}`).equals(all(kafkas));
    const unsubscribed = row.members.flatMap(({ id, topics }) =>
      (found.get(id) ?? []).filter((each) => !topics.includes(each.slice(0, each.lastIndexOf('-')))),
    );
    expect(requirement, unsubscribed, `the partitions without a subscription ${at}`).equals([]);
    const hasEqualSubscriptions =
      new Set(row.members.map(({ topics }) => [...topics].sort().join())).size === 1;
    if (hasEqualSubscriptions) expect(requirement, imbalance(row, found), `the imbalance ${at}`).atMost(1);
    if (imbalance(row, found) <= imbalance(row, kafkas))
      expect(requirement, kept(row, found), `the number of partitions that stay ${at}`).atLeast(
        kept(row, kafkas),
      );
  }),
});

/** Partitions that another member has to give up first are left out until the next rebalance. */
const cooperative = defineLibraryCase({
  id: 'groups/assignor-cooperative-sticky',
  why: 'Two members that read the same partition at the same time process its records twice.',
  checks: ['ASG-004'],
  operations: ['assignor.assign'],
  run: forEachRow('cooperative-sticky', 'ASG-004', (expect, row, found) => {
    const at = `of example ${row.case}, round ${row.round}`;
    const owners = new Map(row.members.flatMap(({ id, owned = [] }) => owned.map((each) => [each, id])));
    const assigned = [...found].flatMap(([id, partitions]) => partitions.map((each) => ({ each, id })));
    const early = assigned.filter(({ each, id }) => (owners.get(each) ?? id) !== id);
    expect('ASG-004', early, `the partitions that another member still owns ${at}`).equals([]);
    const topics = new Set(row.members.flatMap((member) => member.topics));
    const free = Object.entries(row.partitions)
      .filter(([topic]) => topics.has(topic))
      .flatMap(([topic, count]) => Array.from({ length: count }, (_, number) => `${topic}-${number}`))
      .filter((each) => !owners.has(each));
    const left = free.filter((each) => !assigned.some((one) => one.each === each));
    expect('ASG-004', left, `the free partitions without a member ${at}`).equals([]);
  }),
});

export const assignorCases: readonly LibraryCase[] = [
  exact('range', 'ASG-001', 'Topics that are joined need the same partitions at the same member.'),
  exact('roundrobin', 'ASG-002', 'Clients of all vendors can lead the same group in turn.'),
  balanced('sticky', 'ASG-003'),
  balanced('uniform', 'ASG-005'),
  cooperative,
];
