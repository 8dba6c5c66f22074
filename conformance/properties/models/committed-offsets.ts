/**
 * Two groups without members commit, fetch and delete the offsets of two topics, in any versions.
 *
 * Shape   each topic has the partitions 0 and 1; partition 2 does not exist.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { findGroup, untilCommitted } from '../../suites/groups/members.ts';
import { eventually } from '../../suites/support/replicas.ts';
import type { Tree } from '../../wire/tree.ts';
import { between, distinct, listOf, oneOf, recordOf, type ValuesOf } from '../scenarios/fields.ts';
import { delayField, killDuring } from '../scenarios/kill-during.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const partitions = [0, 1];
const group = between(0, 1);
const place = { topic: between(0, 1), partition: between(0, 1) };
const offset = {
  ...place,
  offset: between(0, 9),
  metadata: oneOf('', 'a', 'größer'),
  leaderEpoch: between(-1, 3),
};

type Place = ValuesOf<typeof place>;
type Offset = ValuesOf<typeof offset>;
type Stored = { readonly offset: number; readonly metadata: string; readonly leaderEpoch: number };

const none: Stored = { offset: -1, metadata: '', leaderEpoch: -1 };
const keyOf = ({ topic, partition }: Place): string => `topic ${topic}, partition ${partition}`;

interface State {
  readonly stage: Stage;
  readonly topics: readonly string[];
  readonly groups: readonly { readonly id: string; readonly offsets: Map<string, Stored> }[];
}

/** The entries of a request, by topic. */
const byTopic = <Entry extends Place>(
  { topics }: State,
  entries: readonly Entry[],
  of: (entry: Entry) => Tree,
) =>
  topics
    .map((name, topic) => ({ name, partitions: entries.filter((each) => each.topic === topic).map(of) }))
    .filter((each) => each.partitions.length > 0);

/** The partitions of an answer, by their key. */
const rowsOf = ({ topics }: State, answer: Tree): Map<string, Tree> =>
  new Map(
    (answer.topics as readonly Tree[]).flatMap(({ name, partitions: rows }) =>
      (rows as readonly Tree[]).map((row) => [
        keyOf({ topic: topics.indexOf(name as string), partition: row.partitionIndex as number }),
        row,
      ]),
    ),
  );

const commitBody = (state: State, at: number, offsets: readonly Offset[], version: number): Tree => ({
  groupId: state.groups[at]!.id,
  generationIdOrMemberEpoch: -1,
  memberId: '',
  topics: byTopic(state, offsets, (each) => ({
    partitionIndex: each.partition,
    committedOffset: BigInt(each.offset),
    committedMetadata: each.metadata,
    ...(version >= 6 ? { committedLeaderEpoch: each.leaderEpoch } : {}),
  })),
});

const storedBy = ({ offset, metadata, leaderEpoch }: Offset, version: number): Stored => ({
  offset,
  metadata,
  leaderEpoch: version >= 6 ? leaderEpoch : -1,
});

async function fetchOffsets(
  state: State,
  at: number,
  version: number,
  all: boolean,
): Promise<Map<string, Stored>> {
  const { client } = state.stage;
  const named = state.topics.map((name) => ({ name, partitionIndexes: partitions }));
  const asked = { groupId: state.groups[at]!.id, topics: all ? null : named };
  const body = await client.request('OffsetFetch', version, version >= 8 ? { groups: [asked] } : asked);
  const answer = version >= 8 ? (body.groups as readonly Tree[])[0]! : body;
  const stored = (row: Tree): Stored => ({
    offset: Number(row.committedOffset),
    metadata: (row.metadata ?? '') as string,
    leaderEpoch: (row.committedLeaderEpoch ?? -1) as number,
  });
  return new Map([...rowsOf(state, answer)].map(([key, row]) => [key, stored(row)]));
}

/** Compares all offsets of the group with the model. A `requirement` names the step that is to blame. */
async function verify(state: State, at: number, wanted: number, all: boolean, requirement?: RequirementId) {
  const { stage, topics, groups } = state;
  const version = stage.version('OffsetFetch', wanted);
  const isAll = all && version >= 2;
  const found = await fetchOffsets(state, at, version, isAll);
  const { offsets } = groups[at]!;
  if (isAll)
    stage.check(
      requirement ?? 'GOF-002',
      'the partitions with offsets',
      [...found.keys()].sort(),
      [...offsets.keys()].sort(),
    );
  for (const topic of topics.keys())
    for (const partition of partitions) {
      const key = keyOf({ topic, partition });
      const stored = offsets.get(key);
      if (isAll && stored === undefined) continue;
      const expected = { ...(stored ?? none), ...(version < 5 ? { leaderEpoch: -1 } : {}) };
      const blamed = requirement ?? (stored ? 'GOF-004' : 'GOF-002');
      stage.check(blamed, `the offset of group ${at} for ${key}`, found.get(key), expected);
    }
}

const newest = 9;

const commit = stepKind(
  14,
  {
    group,
    version: between(2, newest),
    offsets: listOf(recordOf({ ...offset, partition: between(0, 2) }), 1, 4),
  },
  async (state: State, step) => {
    const { client, check } = state.stage;
    const version = state.stage.version('OffsetCommit', step.version);
    const offsets = distinct(step.offsets, keyOf);
    const existing = offsets.filter(({ partition }) => partitions.includes(partition));
    let rows = new Map<string, Tree>();
    await untilCommitted(client, async () => {
      rows = rowsOf(
        state,
        await client.request('OffsetCommit', version, commitBody(state, step.group, offsets, version)),
      );
      return existing.map((each) => rows.get(keyOf(each))?.errorCode ?? -1);
    });
    for (const each of offsets)
      if (existing.includes(each))
        state.groups[step.group]!.offsets.set(keyOf(each), storedBy(each, version));
      else check('GOF-007', `the error code for ${keyOf(each)}`, rows.get(keyOf(each))?.errorCode, 3);
  },
);

const fetch = stepKind(
  10,
  { group, version: between(1, newest), all: oneOf(true, false) },
  async (state: State, step) => await verify(state, step.group, step.version, step.all),
);

const deleteOffsets = stepKind(
  3,
  { group, places: listOf(recordOf(place), 1, 2) },
  async (state: State, step) => {
    const { client } = state.stage;
    const { id, offsets } = state.groups[step.group]!;
    // A broker may forget a group that has neither members nor offsets.
    if (offsets.size === 0 || client.versions('OffsetDelete') === undefined) return;
    await verify(state, step.group, newest, false);
    const places = distinct(step.places, keyOf);
    const topics = byTopic(state, places, ({ partition }) => ({ partitionIndex: partition }));
    await client.request('OffsetDelete', 0, { groupId: id, topics });
    for (const each of places) offsets.delete(keyOf(each));
    await verify(state, step.group, newest, false, 'GOF-012');
  },
);

const deleteGroup = stepKind(2, { group, version: between(0, 2) }, async (state: State, step) => {
  const { client, version } = state.stage;
  const { id, offsets } = state.groups[step.group]!;
  if (offsets.size === 0 || client.versions('DeleteGroups') === undefined) return;
  await client.request('DeleteGroups', version('DeleteGroups', step.version), { groupsNames: [id] });
  offsets.clear();
  await verify(state, step.group, newest, false, 'GRP-021');
});

/** The offset of the unanswered commit is the new one or the one before; all others are as they were. */
const killDuringCommit = stepKind(
  1,
  { group, ...offset, delayMs: delayField },
  async (state: State, step) => {
    const { stage, groups, topics } = state;
    const { client } = stage;
    for (const at of groups.keys()) await verify(state, at, newest, false);
    const version = stage.version('OffsetCommit', newest);
    const node = await client.coordinatorOf('group', groups[step.group]!.id);
    const body = commitBody(state, step.group, [step], version);
    await killDuring(stage, { node, api: 'OffsetCommit', version, body, delayMs: step.delayMs });
    // A coordinator refuses the offsets of topics that it has not heard of yet.
    for (const topic of topics) await client.leaderOf(topic);
    const found = await eventually(
      client,
      async () => await fetchOffsets(state, step.group, stage.version('OffsetFetch', newest), false),
      ({ size }) => size > 0,
    );
    const sent = storedBy(step, version);
    const now = found.get(keyOf(step));
    if (now?.offset === sent.offset && now.metadata === sent.metadata && now.leaderEpoch === sent.leaderEpoch)
      groups[step.group]!.offsets.set(keyOf(step), sent);
    for (const at of groups.keys()) await verify(state, at, newest, false, 'GOF-001');
  },
);

export const committedOffsets: Model<State> = {
  name: 'committed-offsets',
  why: 'A consumer continues at the offset that its group committed last, whatever was committed and deleted before.',
  checks: ['GOF-002', 'GOF-004', 'GOF-007', 'GOF-012', 'GRP-021'],
  apis: { FindCoordinator: 0, OffsetCommit: 2, OffsetFetch: 5 },
  steps: { commit, fetch, 'delete-offsets': deleteOffsets, 'delete-group': deleteGroup },
  faults: { checks: ['GOF-001'], steps: { 'kill-during-commit': killDuringCommit } },

  async begin(stage) {
    const topics = [stage.topicName('a'), stage.topicName('b')];
    for (const topic of topics) await stage.client.createTopic(topic, { partitions: partitions.length });
    const groups = [];
    for (const suffix of ['g', 'h'])
      groups.push({ id: (await findGroup(stage, suffix)).id, offsets: new Map() });
    return { stage, topics, groups };
  },

  async end(state) {
    for (const at of state.groups.keys()) await verify(state, at, newest, true);
  },
};
