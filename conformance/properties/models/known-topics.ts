/**
 * The state of the model `topics`, and its comparison with what the brokers describe. Brokers learn of a
 * change with a delay, so each comparison waits for what it expects.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import { describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';
import { metadataWithoutCreation, topicNamed } from '../../testkit/cluster/metadata.ts';
import { contents } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import type { ScenarioContext } from '../scenarios/model.ts';

export const names = ['retention.ms', 'retention.bytes', 'delete.retention.ms'] as const;
/**
 * Both are valid for each of these settings, differ from their defaults, and are too large to make a record
 * expire.
 */
export const values = ['2000000001', '2000000002'] as const;
export const invalid = 'no-number';

export type Settings = Record<string, string>;

interface Topic {
  /** The number of records in each partition. */
  readonly records: number[];
  settings: Settings;
  /** Once Metadata has named it. */
  id?: unknown;
}

/** A name, and the topics that have had it. */
interface Slot {
  readonly name: string;
  topic?: Topic | undefined;
  readonly formerIds: Set<unknown>;
  /** The settings that any of its topics has had, and those that a deleted one has had. */
  readonly everSet: Set<string>;
  readonly ofDeleted: Set<string>;
  /**
   * The settings that are not compared unless the topic sets them. Apache Kafka brings those of a deleted
   * topic back at a restart (FAULT-36), which `config/deleted-topic` tests.
   */
  readonly mayReturn: Set<string>;
}

export interface State {
  readonly context: ScenarioContext;
  readonly slots: readonly Slot[];
  /** Whether the subject accepts and describes the settings of the model. */
  readonly hasSettings: boolean;
}

const absent = 'no such topic';

type Shape = typeof absent | { readonly partitions: number; readonly settings: Settings };

/** Replaces the settings of a slot's topic in the model. */
export function setAll(slot: Slot, settings: Settings): void {
  slot.topic!.settings = settings;
  for (const key of Object.keys(settings)) slot.everSet.add(key);
}

/** Reads the id, the number of partitions and the settings of a slot's topic. */
async function describe(
  { context, hasSettings }: State,
  slot: Slot,
): Promise<{ id?: unknown; shape: Shape }> {
  const { client } = context;
  const version = client.version('Metadata', 12);
  const asked = metadataWithoutCreation(client, version, [slot.name]);
  const found = topicNamed(await client.call('Metadata', version, asked), slot.name);
  if (found === undefined || found.errorCode === 3) return { shape: absent };
  const settings = [...(hasSettings ? await describeConfigs(client, TOPIC, slot.name, names) : [])]
    .filter(
      ([key, { value }]) =>
        [...values, invalid].includes(value as string) &&
        (slot.topic?.settings[key] || !slot.mayReturn.has(key)),
    )
    .map(([key, { value }]) => [key, value]);
  return {
    id: found.topicId,
    shape: { partitions: asList(found.partitions).length, settings: Object.fromEntries(settings) },
  };
}

/** The id of a topic where Metadata has none. */
const noIds: readonly unknown[] = [undefined, 'AAAAAAAAAAAAAAAAAAAAAA'];

/**
 * Removes the settings from the model that were found wrong. The run goes on with the same topic, so that a
 * wrong setting hides no lost record.
 */
function ignoreWrongSettings({ topic: known, mayReturn }: Slot, found: Settings): void {
  const { settings } = known!;
  for (const key of names) if (found[key] !== settings[key]) mayReturn.add(key);
  known!.settings = Object.fromEntries(
    Object.entries(settings).filter(([key, value]) => found[key] === value),
  );
}

/**
 * Checks that every topic comes to be described as the model has it, or is absent, and that its id is right.
 */
export async function verify(state: State, requirement: RequirementId): Promise<void> {
  const { context, slots } = state;
  for (const [at, slot] of slots.entries()) {
    const known = slot.topic;
    const expected = known ? { partitions: known.records.length, settings: known.settings } : absent;
    const { id, shape } = await context.eventually(
      async () => await describe(state, slot),
      (now) => isDeepStrictEqual(now.shape, expected) && !slot.formerIds.has(now.id),
    );
    if (known === undefined || shape === absent) context.check(requirement, `topic ${at}`, shape, expected);
    else {
      context.check(
        requirement,
        `the number of partitions of topic ${at}`,
        shape.partitions,
        known.records.length,
      );
      // GUA-002 promises the topic and its partitions, and says nothing about its settings.
      const ofSettings = requirement === 'GUA-002' ? 'CFG-017' : requirement;
      context.advise(ofSettings, `the settings of topic ${at}`, shape.settings, known.settings);
      ignoreWrongSettings(slot, shape.settings);
    }
    if (known === undefined || noIds.includes(id)) continue;
    context.check(
      'TOP-023.1',
      `whether topic ${at} has the id of a deleted one`,
      slot.formerIds.has(id),
      false,
    );
    known.id ??= id;
    context.check(requirement, `the id of topic ${at}`, id, known.id);
  }
}

/** Checks that a topic still has all its partitions, each with the right number of records. */
export async function expectRecords(state: State, slot: Slot): Promise<void> {
  const { context } = state;
  const { name: topicName, topic: known } = slot;
  const missing = async (): Promise<number> => {
    const { shape } = await describe(state, slot);
    return Math.max(0, known!.records.length - (shape === absent ? 0 : shape.partitions));
  };
  await context.reaches(
    'LOG-012',
    'the number of partitions with records that are gone',
    missing,
    0,
    'lost-records',
  );
  for (const [partition, count] of known!.records.entries()) {
    await untilServed(context.client, topicName, partition);
    const { length } = contents(await context.client.fetchAll(topicName, partition));
    context.check('LOG-012', `the number of records in partition ${partition}`, length, count, 'log');
  }
}
