/**
 * The model `committed-offsets`. In its random steps, two groups without members commit, fetch and delete the
 * offsets of two topics, in any versions.
 *
 * Each topic has the partitions 0 and 1; partition 2 does not exist.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { existingTopics } from '../../testkit/admin/topics.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { untilCommitted } from '../../testkit/groups/classic-member.ts';
import { fetchStableOffset } from '../../testkit/groups/committed-offsets.ts';
import type { Tree } from '../../wire/tree.ts';
import { askAtOnce, askInOrder, type Request } from '../scenarios/concurrent-requests.ts';
import { between, distinct, listOf, oneOf, recordOf, type ValuesOf } from '../scenarios/fields.ts';
import { interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';

const partitions = [0, 1];
const group = between(0, 1);
const place = { topic: between(0, 1), partition: between(0, 1) };
const content = {
  offset: between(0, 9),
  // A saved scenario may have any short text.
  metadata: { ...oneOf('', null, 'a', 'longer'), schema: { type: ['string', 'null'], maxLength: 100 } },
  leaderEpoch: between(-1, 3),
};
const offset = { ...place, ...content };
/** From this version on topics are named by id. */
const newest = 10;
const commitVersion = between(2, newest);

type Place = ValuesOf<typeof place>;
type Offset = ValuesOf<typeof offset>;
type Stored = { readonly offset: number; readonly metadata: string; readonly leaderEpoch: number };

const none: Stored = { offset: -1, metadata: '', leaderEpoch: -1 };
/** Names a partition, for maps and for checks. */
const keyOf = ({ topic, partition }: Place): string => `topic ${topic}, partition ${partition}`;
const allPlaces: readonly Place[] = [0, 1].flatMap((topic) =>
  partitions.map((partition) => ({ topic, partition })),
);

interface State {
  readonly context: ScenarioContext;
  readonly topics: { readonly name: string; readonly topicId: string }[];
  readonly groups: readonly { readonly id: string; readonly offsets: Map<string, Stored> }[];
  /** The commits that OffsetFetch has returned with all their fields. */
  readonly returned: WeakSet<Stored>;
}

/** Identifies a topic by its id or its name, as the version demands. */
const named = ({ name, topicId }: State['topics'][number], version: number): Tree =>
  version >= newest ? { topicId } : { name };

/** The entries of a request, by topic. */
const byTopic = <Entry extends Place>(
  { topics }: State,
  version: number,
  entries: readonly Entry[],
  of: (entry: Entry) => Tree,
): Tree[] =>
  topics
    .map((topic, at) => ({
      ...named(topic, version),
      partitions: entries.filter((each) => each.topic === at).map(of),
    }))
    .filter((each) => each.partitions.length > 0);

/** The partitions of an answer, by their key. */
const partitionsIn = ({ topics }: State, answer: Tree | undefined): Map<string, Tree> =>
  new Map(
    asList(answer?.topics).flatMap((entry) => {
      const topic = topics.findIndex(({ name, topicId }) => name === entry.name || topicId === entry.topicId);
      return asList(entry.partitions).map((row) => [
        keyOf({ topic, partition: row.partitionIndex as number }),
        row,
      ]);
    }),
  );

function commitRequest(state: State, at: number, offsets: readonly Offset[], version: number): Request {
  const topics = byTopic(state, version, offsets, (each) => ({
    partitionIndex: each.partition,
    committedOffset: BigInt(each.offset),
    committedMetadata: each.metadata,
    ...(version >= 6 ? { committedLeaderEpoch: each.leaderEpoch } : {}),
  }));
  return [
    'OffsetCommit',
    version,
    { groupId: state.groups[at]!.id, generationIdOrMemberEpoch: -1, memberId: '', topics },
  ];
}

/** Returns what OffsetFetch must show after this commit. No OffsetFetch below version 5 shows the epoch. */
const storedBy = (
  { context }: State,
  { offset, metadata, leaderEpoch }: Offset,
  version: number,
): Stored => ({
  offset,
  metadata: metadata ?? '',
  leaderEpoch: version >= 6 && context.version('OffsetFetch', newest) >= 5 ? leaderEpoch : -1,
});

/**
 * Fetches the committed offsets of a group, by partition. From version 8 on the request names both groups.
 * With `all` it names no topics.
 */
async function fetchOffsets(
  state: State,
  at: number,
  wanted = newest,
  all = false,
): Promise<Map<string, Stored>> {
  const { context, groups } = state;
  const version = context.version('OffsetFetch', wanted);
  const topics = all
    ? null
    : state.topics.map((topic) => ({ ...named(topic, version), partitionIndexes: partitions }));
  const { id } = groups[at]!;
  const asked =
    version >= 8 ? { groups: groups.map((each) => ({ groupId: each.id, topics })) } : { groupId: id, topics };
  const body = await context.client.call('OffsetFetch', version, asked);
  const answer = version >= 8 ? asList(body.groups).find(({ groupId }) => groupId === id) : body;
  const stored = (row: Tree): Stored => ({
    offset: Number(row.committedOffset),
    metadata: (row.metadata ?? '') as string,
    leaderEpoch: (row.committedLeaderEpoch ?? -1) as number,
  });
  return new Map([...partitionsIn(state, answer)].map(([key, row]) => [key, stored(row)]));
}

/**
 * Compares all offsets of the group with the model. `requirement` is that of the step before, such as a
 * deletion, which a wrong offset then violates.
 */
async function verify(
  state: State,
  at: number,
  requirement?: RequirementId,
  { version = newest, all = false } = {},
): Promise<void> {
  const { context, groups } = state;
  const common = context.version('OffsetFetch', version);
  const isAll = all && common >= 2;
  const found = await fetchOffsets(state, at, common, isAll);
  const { offsets } = groups[at]!;
  if (isAll)
    context.check(
      'GOF-002.2',
      'the partitions with offsets',
      [...found.keys()].sort(),
      [...offsets.keys()].sort(),
    );
  for (const key of isAll ? offsets.keys() : allPlaces.map(keyOf)) {
    const expected = { ...(offsets.get(key) ?? none), ...(common < 5 ? { leaderEpoch: -1 } : {}) };
    const ordinary = offsets.has(key) ? 'GOF-004' : 'GOF-002';
    const [actual, of] = [found.get(key), `of group ${at} for ${key}`];
    // A step that removes an offset has done so if the response has no row for it.
    const rule = actual === undefined && !offsets.has(key) ? ordinary : (requirement ?? ordinary);
    context.check(rule, `the offset ${of}`, actual?.offset, expected.offset, 'offset');
    // A step is to blame only for a value that was right before it.
    const stored = offsets.get(key);
    const blamed = stored && state.returned.has(stored) ? (requirement ?? ordinary) : ordinary;
    context.advise(blamed, `the metadata ${of}`, actual?.metadata, expected.metadata);
    context.advise(blamed, `the leader epoch ${of}`, actual?.leaderEpoch, expected.leaderEpoch);
    if (stored && version === newest && isDeepStrictEqual(actual, stored)) state.returned.add(stored);
  }
}

/** Commits these offsets, and notes them in the model. A partition that does not exist must get an error. */
async function commitOffsets(
  state: State,
  at: number,
  offsets: readonly Offset[],
  wanted: number,
): Promise<void> {
  const { client, check } = state.context;
  const version = state.context.version('OffsetCommit', wanted);
  const known = offsets.filter(({ partition }) => partitions.includes(partition));
  let rows = new Map<string, Tree>();
  await untilCommitted(client, async () => {
    rows = partitionsIn(state, await client.request(...commitRequest(state, at, offsets, version)));
    return known.map((each) => rows.get(keyOf(each))?.errorCode ?? -1);
  });
  for (const each of offsets)
    if (known.includes(each)) state.groups[at]!.offsets.set(keyOf(each), storedBy(state, each, version));
    else check('GOF-007', `the error code for ${keyOf(each)}`, rows.get(keyOf(each))?.errorCode, 3, 'error');
}

const commit = stepKind(
  14,
  { group, version: commitVersion, offsets: listOf(recordOf({ ...offset, partition: between(0, 2) }), 1, 4) },
  async (state: State, step) =>
    await commitOffsets(state, step.group, distinct(step.offsets, keyOf), step.version),
);

/** Takes over the offset that the broker has if it is one of these. */
async function acceptOneOf(
  state: State,
  at: number,
  key: string,
  possible: readonly Stored[],
): Promise<void> {
  const now = await state.context.eventually(
    async () => (await fetchOffsets(state, at)).get(key),
    (found) => found !== undefined,
  );
  const { offsets } = state.groups[at]!;
  // If no commit has all of these fields, `verify` names the wrong one.
  const match =
    possible.find((each) => isDeepStrictEqual(each, now)) ??
    possible.find((each) => each.offset === now?.offset && !isDeepStrictEqual(offsets.get(key), now));
  if (match) offsets.set(key, match);
}

/** Sends several commits at once. On one connection the last one counts, and on several connections any. */
const commitTogether = stepKind(
  3,
  {
    group,
    ...place,
    contents: listOf(recordOf(content), 2, 4),
    connections: oneOf('one', 'several'),
    version: commitVersion,
  },
  async (state: State, step) => {
    const { context, groups } = state;
    const { id, offsets } = groups[step.group]!;
    const version = context.version('OffsetCommit', step.version);
    const sent = step.contents.map((each) => ({ ...each, topic: step.topic, partition: step.partition }));
    const ask = step.connections === 'one' ? askInOrder : askAtOnce;
    const requests = sent.map((each) => commitRequest(state, step.group, [each], version));
    const answers = await ask(context, await context.client.coordinatorOf('group', id), requests);
    if (answers.some((answer) => partitionsIn(state, answer).get(keyOf(step))?.errorCode !== 0))
      await commitOffsets(state, step.group, sent.slice(-1), version);
    const stored = sent.map((each) => storedBy(state, each, version));
    offsets.set(keyOf(step), stored.at(-1)!);
    if (step.connections === 'several') await acceptOneOf(state, step.group, keyOf(step), stored);
    await verify(state, step.group);
  },
);

const fetch = stepKind(
  10,
  { group, version: between(1, newest), all: oneOf(false, true) },
  async (state: State, step) => await verify(state, step.group, undefined, step),
);

const deleteOffsets = stepKind(
  3,
  { group, places: listOf(recordOf(place), 1, 2) },
  async (state: State, step) => {
    const { client } = state.context;
    const { id, offsets } = state.groups[step.group]!;
    // A broker may forget a group that has neither members nor offsets.
    if (offsets.size === 0 || client.versions('OffsetDelete') === undefined) return;
    await verify(state, step.group);
    const places = distinct(step.places, keyOf);
    const topics = byTopic(state, 0, places, ({ partition }) => ({ partitionIndex: partition }));
    await client.call('OffsetDelete', 0, { groupId: id, topics });
    for (const each of places) offsets.delete(keyOf(each));
    await verify(state, step.group, 'GOF-012');
  },
);

const deleteGroup = stepKind(2, { group, version: between(0, 2) }, async (state: State, step) => {
  const { client, version } = state.context;
  const { id, offsets } = state.groups[step.group]!;
  if (offsets.size === 0 || client.versions('DeleteGroups') === undefined) return;
  await client.call('DeleteGroups', version('DeleteGroups', step.version), { groupsNames: [id] });
  offsets.clear();
  await verify(state, step.group, 'GRP-021');
});

/** Creates a topic, and returns its name and id. */
async function newTopic({ client }: ScenarioContext, name: string): Promise<State['topics'][number]> {
  return { name, ...(await client.createTopic(name, { partitions: partitions.length })) };
}

/**
 * Deletes a topic and creates it again, and checks that its offsets are gone. Coordinators learn of a
 * deletion with a delay, so each group first commits an offset whose removal can be awaited.
 */
const replaceTopic = stepKind(1, { topic: place.topic }, async (state: State, { topic }) => {
  const { context, topics, groups } = state;
  const { name } = topics[topic]!;
  if (context.client.versions('DeleteTopics') === undefined) return;
  const witness: Offset = { topic, partition: 0, offset: 1, metadata: '', leaderEpoch: -1 };
  for (const at of groups.keys()) await commitOffsets(state, at, [witness], newest);
  await context.client.deleteTopic(name);
  await existingTopics(context.client, [name], 0);
  topics[topic] = await newTopic(context, name);
  for (const [at, { offsets }] of groups.entries()) {
    for (const partition of partitions) offsets.delete(keyOf({ topic, partition }));
    const look = async (): Promise<unknown> => (await fetchOffsets(state, at, 7)).get(keyOf(witness))?.offset;
    await context.reaches('GOF-009.1', `the offset of group ${at} for ${keyOf(witness)}`, look, none.offset);
    await verify(state, at, 'GOF-009');
  }
});

/**
 * Interrupts a commit. Unless it succeeds, its offset may be the new one or the one before. All other offsets
 * must stay.
 */
const duringCommit = interruptions('commit', { group, ...offset }, async (state: State, step, fault) => {
  const { context, groups, topics } = state;
  const { id, offsets } = groups[step.group]!;
  for (const at of groups.keys()) await verify(state, at);
  const version = context.version('OffsetCommit', newest);
  const node = await context.client.coordinatorOf('group', id);
  const [answer] = await interrupt(context, fault, node, [commitRequest(state, step.group, [step], version)]);
  // A coordinator refuses the offsets of topics that it has not heard of yet.
  for (const { name } of topics) await context.client.leaderOf(name);
  // Once a new coordinator has answered with RequireStable, its high watermark has caught up (AMB-GOF-2).
  for (const each of groups) await fetchStableOffset(context.client, each.id, topics[0]!.name);
  if (partitionsIn(state, answer).get(keyOf(step))?.errorCode === 0)
    offsets.set(keyOf(step), storedBy(state, step, version));
  await acceptOneOf(state, step.group, keyOf(step), [storedBy(state, step, version)]);
  for (const at of groups.keys()) await verify(state, at, 'GOF-001');
});

export const committedOffsets: Model<State> = {
  name: 'committed-offsets',
  why: 'A consumer continues at the offset that its group committed last, whatever was committed and deleted before.',
  checks: ['GOF-004', 'GOF-002', 'GOF-007', 'GOF-009', 'GOF-012', 'GRP-021'],
  apis: { FindCoordinator: 0, OffsetCommit: 2, OffsetFetch: 1 },
  steps: {
    commit,
    'commit-together': commitTogether,
    fetch,
    'delete-offsets': deleteOffsets,
    'delete-group': deleteGroup,
    'replace-topic': replaceTopic,
  },
  faults: { checks: ['GOF-001'], steps: duringCommit },

  async begin(context) {
    const topics = [
      await newTopic(context, context.topicName('a')),
      await newTopic(context, context.topicName('b')),
    ];
    const groups = [];
    for (const suffix of ['g', 'h'])
      groups.push({ id: (await findGroup(context, suffix)).id, offsets: new Map() });
    return { context, topics, groups, returned: new WeakSet() };
  },

  async end(state) {
    for (const at of state.groups.keys()) await verify(state, at, undefined, { all: true });
  },
};
