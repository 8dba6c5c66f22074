/**
 * The model `topics`. In its random steps, an administrator creates, grows, configures and deletes two
 * topics, also with validate_only and with requests that are refused. After every request the model compares
 * both topics (`known-topics.ts`). A *slot* is a topic name, with the topic that has it now.
 */

import { INVALID_CONFIG } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { DELETE, describeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { sendCreatePartitions } from '../../testkit/admin/create-partitions.ts';
import { deleteTopics, newTopic } from '../../testkit/admin/topics.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import type { Tree } from '../../wire/tree.ts';
import { askAtOnce, type Request } from '../scenarios/concurrent-requests.ts';
import { between, distinct, listOf, oneOf, recordOf, type ValuesOf } from '../scenarios/fields.ts';
import { type Interruption, interrupt, interruptions } from '../scenarios/interruptions.ts';
import { type Model, type ScenarioContext, stepKind } from '../scenarios/model.ts';
import { serves, servesStep } from '../scenarios/served-steps.ts';
import {
  expectRecords,
  invalid,
  names,
  type Settings,
  type State,
  setAll,
  values,
  verify,
} from './known-topics.ts';

const topic = between(0, 1);
const validateOnly = oneOf(false, false, false, true);
const name = oneOf(...names);
const creation = {
  topic,
  partitions: between(1, 2),
  settings: listOf(recordOf({ name, value: oneOf(...values) }), 0, 2),
  version: between(2, 7),
};
const changing = {
  topic,
  /** A null deletes the setting. AlterConfigs deletes those that it does not name. */
  changes: listOf(recordOf({ name, value: oneOf(...values, ...values, null, null, invalid) }), 1, 3),
  api: oneOf('IncrementalAlterConfigs', 'IncrementalAlterConfigs', 'AlterConfigs'),
  version: between(0, 2),
};

const growth = { topic, count: between(1, 4), validateOnly, version: between(0, 3) };
const place = { topic, partition: between(0, 3) };
type Creation = ValuesOf<typeof creation>;
type Changing = ValuesOf<typeof changing>;

/** Whether the subject describes topic settings, and accepts those of the model. A refusal is a gap. */
async function offersSettings(context: ScenarioContext): Promise<boolean> {
  if (!serves(context, 'DescribeConfigs', 1)) return false;
  const topics = [
    newTopic(context.topicName('probe'), { configs: names.map((key) => ({ name: key, value: values[0] })) }),
  ];
  const body = { topics, timeoutMs: 15_000, validateOnly: true };
  if (
    errorIn(await context.client.request('CreateTopics', context.version('CreateTopics', 4), body)) !==
    INVALID_CONFIG
  )
    return true;
  context.noteGap('not-offered', `the steps with ${names.join(', ')}, which the subject refuses`, []);
  return false;
}

/** Whether the subject describes and changes topic settings. */
const canConfigure = ({ context, hasSettings }: State): boolean =>
  hasSettings && (serves(context, 'IncrementalAlterConfigs') || serves(context, 'AlterConfigs'));

/**
 * A broker that has not heard of the last creation or deletion answers UNKNOWN_TOPIC_OR_PARTITION (3) or
 * TOPIC_ALREADY_EXISTS (36), or INVALID_TOPIC_EXCEPTION (17) for a topic that is still being deleted.
 */
const outdated: readonly unknown[] = [3, 17, 36];

const requestTimedOut = 7;
/**
 * The errors for a deletion, a creation and a growth that have already happened. 37 is INVALID_PARTITIONS.
 */
const alreadyDone: readonly unknown[] = [3, 36, 37];

/** The error code of the first topic or resource in a response. */
const errorIn = (answer: Tree | undefined): unknown =>
  asList(answer?.topics ?? answer?.responses)[0]?.errorCode;

/**
 * Sends the request until it gets the expected error code, or one that no delay explains. A request that has
 * timed out may have had its effect, which the next one then finds.
 */
async function expectCode(
  { context }: State,
  requirement: RequirementId,
  expected: number,
  ask: () => Promise<unknown>,
): Promise<void> {
  let hasTimedOut = false;
  const outcome = async (): Promise<unknown> => {
    const code = await ask();
    hasTimedOut ||= code === requestTimedOut;
    return hasTimedOut && expected === 0 && alreadyDone.includes(code) ? expected : code;
  };
  const isFinal = (code: unknown): boolean =>
    code === expected || (code !== requestTimedOut && !outdated.includes(code));
  const code = await context.eventually(outcome, isFinal);
  context.check(requirement, 'the error code', code, expected, 'error');
}

/** Returns a function that sends the request and returns its error code. */
const asking =
  ({ context }: State, request: Request) =>
  async (): Promise<unknown> =>
    errorIn(await context.client.request(...request));

function createRequest(
  { context, slots, hasSettings }: State,
  step: Creation,
  isOnlyValidated = false,
): Request {
  const configs = hasSettings ? distinct(step.settings, (each) => each.name) : [];
  const topics = [newTopic(slots[step.topic]!.name, { numPartitions: step.partitions, configs })];
  return [
    'CreateTopics',
    context.version('CreateTopics', step.version),
    { topics, timeoutMs: 15_000, validateOnly: isOnlyValidated },
  ];
}

/** Adds a created topic to the model, and checks that it has inherited nothing from a deleted one. */
async function created(state: State, step: Creation): Promise<void> {
  const slot = state.slots[step.topic]!;
  slot.topic = { records: Array.from({ length: step.partitions }, () => 0), settings: {} };
  if (!state.hasSettings) return await verify(state, 'GUA-002');
  setAll(slot, Object.fromEntries(step.settings.map((each) => [each.name, each.value])));
  const inherited = [...slot.ofDeleted].filter(
    (key) => !slot.mayReturn.has(key) && !(key in slot.topic!.settings),
  );
  // A setting of the deleted topic is reported once. The other checks then leave it out.
  for (const key of inherited) slot.mayReturn.add(key);
  await verify(state, 'GUA-002');
  const entries = await describeConfigs(state.context.client, TOPIC, slot.name, names);
  for (const key of inherited) {
    const isInherited = values.some((value) => value === entries.get(key)?.value);
    state.context.advise(
      'CFG-038',
      `whether topic ${step.topic} has ${key} of the deleted one`,
      isInherited,
      false,
    );
    if (!isInherited) slot.mayReturn.delete(key);
  }
}

const create = stepKind(7, { ...creation, validateOnly }, async (state: State, step) => {
  const exists = state.slots[step.topic]!.topic !== undefined;
  const requirement = step.validateOnly ? 'TOP-018' : exists ? 'TOP-006' : 'GUA-002';
  await expectCode(
    state,
    requirement,
    exists ? 36 : 0,
    asking(state, createRequest(state, step, step.validateOnly)),
  );
  await (exists || step.validateOnly ? verify(state, requirement) : created(state, step));
});

/** The broker that Metadata names as the controller, or else the first one. */
async function controllerOf({ client, cluster }: ScenarioContext): Promise<number> {
  const { controllerId } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
  return cluster.nodes.find((node) => node === controllerId) ?? cluster.nodes[0]!;
}

/** Two administrators create the same topic at once. */
const createTwice = stepKind(2, creation, async (state: State, step) => {
  if (state.slots[step.topic]!.topic) return;
  const request = createRequest(state, step);
  const answers = await askAtOnce(state.context, await controllerOf(state.context), [request, request]);
  const successes = answers.filter((answer) => errorIn(answer) === 0).length;
  if (successes === 0) await expectCode(state, 'GUA-002', 0, asking(state, request));
  else state.context.check('TOP-006', 'the number of creations that succeed', successes, 1);
  await created(state, step);
});

const remove = stepKind(3, { topic, version: between(1, 6) }, async (state: State, step) => {
  if (!servesStep(state.context, 'DeleteTopics', 1)) return;
  const { client, version } = state.context;
  const slot = state.slots[step.topic]!;
  const ask = async (): Promise<unknown> =>
    (await deleteTopics(client, version('DeleteTopics', step.version), [slot.name]))[0]?.errorCode;
  await expectCode(state, 'TOP-010', slot.topic ? 0 : 3, ask);
  if (slot.topic?.id !== undefined) slot.formerIds.add(slot.topic.id);
  for (const key of slot.everSet) slot.ofDeleted.add(key);
  slot.topic = undefined;
  await verify(state, 'TOP-010');
});

/** Sends CreatePartitions, and checks its error code and its effect. */
async function grow(state: State, step: ValuesOf<typeof growth>): Promise<void> {
  if (!servesStep(state.context, 'CreatePartitions')) return;
  const { client, version } = state.context;
  const { name: topicName, topic: known } = state.slots[step.topic]!;
  const errorCode = known === undefined ? 3 : step.count <= known.records.length ? 37 : 0;
  const requirement = step.validateOnly ? 'TOP-033' : errorCode === 0 ? 'TOP-030' : 'TOP-013';
  const options = { version: version('CreatePartitions', step.version), validateOnly: step.validateOnly };
  const ask = async (): Promise<unknown> =>
    (await sendCreatePartitions(client, [[topicName, step.count]], options))[0]?.errorCode;
  await expectCode(state, requirement, errorCode, ask);
  while (known && !step.validateOnly && known.records.length < step.count) known.records.push(0);
  await verify(state, requirement);
}

/**
 * Builds the request that changes a topic's settings, and returns it with the settings after it; none if it
 * has to be refused.
 */
function changeOf(
  { context, slots }: State,
  step: Changing,
  isOnlyValidated = false,
): [Request, Settings | undefined] {
  const { name: resourceName, topic: known } = slots[step.topic]!;
  const replaces =
    !serves(context, 'IncrementalAlterConfigs') || (step.api === 'AlterConfigs' && serves(context, step.api));
  const api = replaces ? 'AlterConfigs' : 'IncrementalAlterConfigs';
  const changes = distinct(step.changes, (each) => each.name);
  const configs = replaces
    ? changes.filter(({ value }) => value !== null)
    : changes.map((each) => ({ ...each, configOperation: each.value === null ? DELETE : SET }));
  const body = { resources: [{ resourceType: TOPIC, resourceName, configs }], validateOnly: isOnlyValidated };
  const settings: Settings = replaces ? {} : { ...known?.settings };
  for (const each of changes)
    if (each.value === null) delete settings[each.name];
    else settings[each.name] = each.value;
  const isValid = changes.every(({ value }) => value !== invalid);
  return [[api, context.version(api, step.version), body], isValid ? settings : undefined];
}

const configure = stepKind(8, { ...changing, validateOnly }, async (state: State, step) => {
  const slot = state.slots[step.topic]!;
  if (slot.topic === undefined || !canConfigure(state)) return;
  const [request, settings] = changeOf(state, step, step.validateOnly);
  const requirement = step.validateOnly ? 'CFG-010' : request[0] === 'AlterConfigs' ? 'CFG-009' : 'CFG-007';
  await expectCode(state, settings ? requirement : 'CFG-011', settings ? 0 : 40, asking(state, request));
  if (settings && !step.validateOnly) setAll(slot, settings);
  await verify(state, settings ? requirement : 'CFG-003');
});

/**
 * Writes one record, and checks its offset. After a kill the number of records is unknown, because these
 * topics are not flushed.
 */
async function write(
  { context: { client, check }, slots }: State,
  step: ValuesOf<typeof place>,
): Promise<void> {
  const { name: topicName, topic: known, formerIds } = slots[step.topic]!;
  if (known === undefined) return;
  const partition = step.partition % known.records.length;
  const { baseOffset } = await client.store(topicName, partition, batch(records(1, await wallClock(client))));
  const count = known.records[partition]!;
  if (!Number.isNaN(count))
    check(
      formerIds.size > 0 ? 'TOP-023' : 'PRD-007',
      `the offset of the next record of partition ${partition}`,
      Number(baseOffset),
      count,
      'offset',
    );
  known.records[partition] = Number(baseOffset) + 1;
}

/** Gives each topic another partition, and each partition a record. */
async function growAndWrite(state: State): Promise<void> {
  for (const [at, { topic: known }] of state.slots.entries()) {
    if (known === undefined) continue;
    await grow(state, { topic: at, count: known.records.length + 1, validateOnly: false, version: 3 });
    for (const partition of known.records.keys()) await write(state, { topic: at, partition });
  }
}

/**
 * Kills, stops or pauses the controller during a request, and repeats the request unless it has succeeded. A
 * creation may then find its topic.
 */
async function interruptAndRepeat(state: State, fault: Interruption, request: Request): Promise<void> {
  const { context, slots } = state;
  if (fault.how === 'clean') await growAndWrite(state);
  const [answer] = await interrupt(context, fault, await controllerOf(context), [request]);
  for (const slot of slots) {
    for (const key of slot.ofDeleted) slot.mayReturn.add(key);
    if (slot.topic === undefined) continue;
    for (const [at, count] of slot.topic.records.entries())
      if (count > 0 && fault.how === 'kill') slot.topic.records[at] = Number.NaN;
    await (fault.how === 'clean' ? expectRecords(state, slot) : untilServed(context.client, slot.name));
  }
  if (errorIn(answer) === 0) return;
  const isDone = (code: unknown): boolean => code === 0 || code === 36;
  const code = await context.eventually(asking(state, request), isDone);
  context.check.errorCode('GUA-010.1', `the repeated ${request[0]}`, isDone(code) ? 0 : code);
}

/** The change is a creation if the topic does not exist, or cannot be configured. */
const duringChange = interruptions(
  'change',
  { ...changing, ...creation },
  async (state: State, step, fault) => {
    const slot = state.slots[step.topic]!;
    if (slot.topic === undefined) {
      await interruptAndRepeat(state, fault, createRequest(state, step));
      await created(state, step);
    } else if (!canConfigure(state)) {
      await interruptAndRepeat(state, fault, createRequest(state, step));
    } else {
      const [request, settings] = changeOf(state, {
        ...step,
        changes: step.changes.filter(({ value }) => value !== invalid),
      });
      await interruptAndRepeat(state, fault, request);
      setAll(slot, settings!);
    }
    await verify(state, 'GUA-010');
  },
);

export const topics: Model<State> = {
  name: 'topics',
  why: 'A topic has exactly the partitions and settings of the accepted requests since it was last created.',
  checks: [
    'GUA-002',
    'TOP-006',
    'TOP-010',
    'TOP-013',
    'TOP-018',
    'TOP-023',
    'TOP-030',
    'TOP-033',
    'CFG-003',
    'CFG-007',
    'CFG-009',
    'CFG-010',
    'CFG-011',
    'CFG-017',
    'CFG-038',
    'PRD-007',
  ],
  apis: { Metadata: 4, CreateTopics: 2 },
  since: '3.3',
  steps: {
    create,
    'create-twice': createTwice,
    delete: remove,
    grow: stepKind(4, growth, grow),
    configure,
    write: stepKind(5, place, write),
  },
  faults: { checks: ['GUA-010', 'LOG-012'], steps: duringChange },

  begin: async (context) => ({
    context,
    hasSettings: await offersSettings(context),
    slots: ['a', 'b'].map((suffix) => ({
      name: context.topicName(suffix),
      formerIds: new Set(),
      everSet: new Set(),
      ofDeleted: new Set(),
      mayReturn: new Set(),
    })),
  }),

  end: async (state) => await verify(state, canConfigure(state) ? 'CFG-007' : 'GUA-002'),
};
