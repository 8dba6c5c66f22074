/**
 * An administrator creates, grows, configures and deletes two topics, also with validate_only and with requests that are refused.
 *
 * Shape   brokers learn of a change with a delay, so the model waits for what it expects. After every request it compares both topics.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type Change, change, DELETE, described, SET, TOPIC } from '../../suites/config/configs.ts';
import { growResults } from '../../suites/controller/growing.ts';
import { aTopic, createResults, deleteByName } from '../../suites/controller/topics.ts';
import { batch, records } from '../../suites/support/batches.ts';
import { topicNamed } from '../../suites/support/metadata.ts';
import { untilServed } from '../../suites/support/offsets.ts';
import { wallClock } from '../../suites/support/refusal.ts';
import { eventually } from '../../suites/support/replicas.ts';
import type { Tree } from '../../wire/tree.ts';
import { between, distinct, listOf, oneOf, recordOf } from '../scenarios/fields.ts';
import { type Model, type Stage, stepKind } from '../scenarios/model.ts';

const names = ['retention.ms', 'retention.bytes', 'delete.retention.ms'] as const;
/** Valid for each of these settings, the default of none, and too large to make a record expire. */
const values = ['2000000001', '2000000002'] as const;
const invalid = 'no-number';

const topic = between(0, 1);
const validateOnly = oneOf(false, false, false, true);
const name = oneOf(...names);

interface Topic {
  partitions: number;
  readonly settings: Record<string, string>;
  /** Those of partition 0. */
  records: number;
}

interface State {
  readonly stage: Stage;
  readonly names: string[];
  /** The names of topics that were deleted. */
  readonly deleted: Set<string>;
  readonly topics: (Topic | undefined)[];
}

const absent = 'no such topic';

/** The number of partitions, and the settings that have a value of the model. */
async function describe({ client }: Stage, topicName: string): Promise<unknown> {
  const asked = { topics: [{ name: topicName }], allowAutoTopicCreation: false };
  const found = topicNamed(
    await client.request('Metadata', client.version('Metadata', 12), asked),
    topicName,
  );
  if (found === undefined || found.errorCode === 3) return absent;
  const entries = [...(await described(client, TOPIC, topicName, names))];
  const own = entries.filter(([, { value }]) => [...values, invalid].includes(value as string));
  return {
    partitions: (found.partitions as readonly Tree[]).length,
    settings: Object.fromEntries(own.map(([key, { value }]) => [key, value])),
  };
}

async function verify(
  { stage, names: topicNames, topics }: State,
  requirement: RequirementId,
): Promise<void> {
  for (const [at, topicName] of topicNames.entries()) {
    const known = topics[at];
    const expected = known ? { partitions: known.partitions, settings: known.settings } : absent;
    const look = async (): Promise<unknown> => await describe(stage, topicName);
    const found = await eventually(stage.client, look, (now) => isDeepStrictEqual(now, expected));
    stage.check(requirement, `topic ${at}`, found, expected);
  }
}

/** A broker that has not heard of the last creation or deletion answers with one of these; 17 is for a topic that is still being deleted. */
const outdated: readonly unknown[] = [3, 17, 36];

/** Sends the request until its only result has the expected error code, or one that no delay explains. */
async function expectCode(
  { stage }: State,
  [requirement, expected]: readonly [RequirementId, number],
  ask: () => Promise<readonly Tree[]>,
): Promise<void> {
  const look = async (): Promise<unknown> => (await ask())[0]?.errorCode;
  const code = await eventually(stage.client, look, (now) => now === expected || !outdated.includes(now));
  stage.check(requirement, 'the error code', code, expected);
}

const create = stepKind(
  7,
  {
    topic,
    partitions: between(1, 2),
    settings: listOf(recordOf({ name, value: oneOf(...values) }), 0, 2),
    validateOnly,
    version: between(2, 7),
  },
  async (state: State, step) => {
    const { client, version } = state.stage;
    const configs = distinct(step.settings, (each) => each.name);
    const asked = aTopic(state.names[step.topic]!, { numPartitions: step.partitions, configs });
    const exists = state.topics[step.topic] !== undefined;
    const requirement = step.validateOnly ? 'TOP-018' : exists ? 'TOP-006' : 'GUA-002';
    await expectCode(
      state,
      [requirement, exists ? 36 : 0],
      async () =>
        await createResults(client, version('CreateTopics', step.version), [asked], {
          validateOnly: step.validateOnly,
        }),
    );
    if (!exists && !step.validateOnly) {
      const settings = Object.fromEntries(configs.map((each) => [each.name, each.value]));
      state.topics[step.topic] = { partitions: step.partitions, settings, records: 0 };
    }
    const isSuccessor = requirement === 'GUA-002' && state.deleted.has(state.names[step.topic]!);
    await verify(state, isSuccessor ? 'CFG-038' : requirement);
  },
);

const remove = stepKind(3, { topic, version: between(1, 6) }, async (state: State, step) => {
  const { client, version } = state.stage;
  await expectCode(
    state,
    ['TOP-010', state.topics[step.topic] ? 0 : 3],
    async () => await deleteByName(client, version('DeleteTopics', step.version), [state.names[step.topic]!]),
  );
  if (state.topics[step.topic]) state.deleted.add(state.names[step.topic]!);
  state.topics[step.topic] = undefined;

  await verify(state, 'TOP-010');
});

const grow = stepKind(
  4,
  { topic, count: between(1, 4), validateOnly, version: between(0, 3) },
  async (state: State, step) => {
    const { client, version } = state.stage;
    const known = state.topics[step.topic];
    const errorCode = known === undefined ? 3 : step.count <= known.partitions ? 37 : 0;
    const requirement = step.validateOnly ? 'TOP-033' : errorCode === 0 ? 'TOP-030' : 'TOP-013';
    const options = { version: version('CreatePartitions', step.version), validateOnly: step.validateOnly };
    await expectCode(
      state,
      [requirement, errorCode],
      async () => await growResults(client, [[state.names[step.topic]!, step.count]], options),
    );
    if (known && errorCode === 0 && !step.validateOnly) known.partitions = step.count;
    await verify(state, requirement);
  },
);

const configure = stepKind(
  8,
  {
    topic,
    changes: listOf(recordOf({ name, value: oneOf(...values, ...values, null, null, invalid) }), 1, 3),
    validateOnly,
  },
  async (state: State, step) => {
    const known = state.topics[step.topic];
    if (known === undefined) return;
    const changes = distinct(step.changes, (each) => each.name);
    const isValid = changes.every(({ value }) => value !== invalid);
    const asked = changes.map((each): Change => [each.name, each.value === null ? DELETE : SET, each.value]);
    const requirement = step.validateOnly ? 'CFG-010' : 'CFG-007';
    await expectCode(
      state,
      isValid ? [requirement, 0] : ['CFG-011', 40],
      async () =>
        await change(state.stage.client, [[TOPIC, state.names[step.topic]!, asked]], {
          validateOnly: step.validateOnly,
        }),
    );
    for (const each of isValid && !step.validateOnly ? changes : [])
      if (each.value === null) delete known.settings[each.name];
      else known.settings[each.name] = each.value;
    await verify(state, isValid ? requirement : 'CFG-003');
  },
);

const write = stepKind(4, { topic }, async (state: State, step) => {
  const { client, check } = state.stage;
  const known = state.topics[step.topic];
  if (known === undefined) return;
  const { baseOffset } = await client.store(
    state.names[step.topic]!,
    0,
    batch(records(1, await wallClock(client))),
  );
  check('TOP-023', 'the offset of the next record', Number(baseOffset), known.records);
  known.records += 1;
});

/** Names of deleted topics are given up before, because Apache Kafka brings their settings back (AMB-CFG-6). */
const restart = stepKind(1, { how: oneOf('kill', 'kill', 'clean') }, async (state: State, step) => {
  const { client, cluster } = state.stage;
  for (const [at, topicName] of state.names.entries()) {
    if (!state.deleted.has(topicName)) continue;
    state.names[at] = state.stage.topicName(`${at}-${state.deleted.size}`);
    state.topics[at] = undefined;
  }
  await cluster.restart(cluster.nodes[0]!, step.how);
  for (const [at, topicName] of state.names.entries())
    if (state.topics[at]) await untilServed(client, topicName);
  await verify(state, 'GUA-010');
});

export const topics: Model<State> = {
  name: 'topics',
  why: 'A topic has exactly the partitions and settings of the accepted requests since it was created last.',
  checks: [
    'TOP-006',
    'TOP-010',
    'TOP-013',
    'TOP-018',
    'TOP-023',
    'TOP-030',
    'TOP-033',
    'CFG-003',
    'CFG-007',
    'CFG-010',
    'CFG-011',
    'CFG-038',
    'GUA-002',
  ],
  apis: {
    Metadata: 4,
    CreateTopics: 2,
    DeleteTopics: 1,
    CreatePartitions: 0,
    DescribeConfigs: 1,
    IncrementalAlterConfigs: 0,
  },
  since: '3.3',
  steps: { create, delete: remove, grow, configure, write },
  faults: { checks: ['GUA-010'], steps: { restart } },
  begin: async (stage) => ({
    stage,
    names: [stage.topicName('a'), stage.topicName('b')],
    deleted: new Set(),
    topics: [],
  }),
  end: async (state) => await verify(state, 'CFG-007'),
};
