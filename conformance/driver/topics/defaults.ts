/**
 * Cases rely on Kafka's default topic settings, but the operator of a broker may have changed them. This file
 * finds the defaults that differ, so that Kafka's values can be set on every topic of a case.
 *
 * Shape   `defaultsToSet` asks once for each cluster, by a CreateTopics that only validates (KIP-525), and
 *         returns what must be set. What a case itself configures on its cluster stays. A subject that
 *         creates the topic all the same has it deleted again.
 * Errors  for a subject that does not return the configuration of a topic nothing is set. A value that it
 *         does not accept is left out, unless the cases cannot do without it.
 */

import { configDefinition } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Requester } from '../client/client.ts';
import { hasCause } from '../endings.ts';
import { appliesTo } from '../subject/releases.ts';
import type { Session } from '../subject/session.ts';
import { prefixOf } from '../subject/subject.ts';
import { deleteTopics } from './delete-topics.ts';
import { probeTopicSuffix } from './probe-topic.ts';

type Configs = Readonly<Record<string, string>>;

/** The settings with whose other values a correct broker would fail most cases. */
const needed = [
  'cleanup.policy',
  'compression.type',
  'max.message.bytes',
  'message.timestamp.before.max.ms',
  'message.timestamp.difference.max.ms',
  'message.timestamp.type',
  'retention.bytes',
  'retention.ms',
];
/** The settings that matter only to cases about files, rolls and cleanings. */
const wanted = [
  'delete.retention.ms',
  'file.delete.delay.ms',
  'flush.messages',
  'index.interval.bytes',
  'max.compaction.lag.ms',
  'message.timestamp.after.max.ms',
  'min.cleanable.dirty.ratio',
  'min.compaction.lag.ms',
  'min.insync.replicas',
  'preallocate',
  'segment.bytes',
  'segment.index.bytes',
  'segment.jitter.ms',
  'segment.ms',
];

/** The first version whose answer has the configuration of the topic. */
const configsSince = 5;
const invalidConfig = 40;
/**
 * The result for each cluster. The key is its advertised versions, which all cases on it share as one object.
 */
const known = new WeakMap<object, Configs>();

/** Returns the settings that a topic needs on this cluster to have Kafka's defaults. */
export async function defaultsToSet(session: Session, connection: Requester): Promise<Configs> {
  const { capabilities, clock } = session.subject;
  // Nobody can have changed the defaults of a simulated broker.
  if (clock === 'virtual' && capabilities.has('config')) return {};
  const found = known.get(session.advertised) ?? (await findChangedDefaults(session, connection));
  known.set(session.advertised, found);
  return found;
}

/** Returns the cached result of `defaultsToSet` for the cluster, if a case has asked for it. */
export const foundDefaults = ({ advertised }: Session): Configs | undefined => known.get(advertised);

/** Fills the cache of `defaultsToSet`, for a session that repeats a recorded one. */
export const rememberDefaults = ({ advertised }: Session, found: Configs): void =>
  void known.set(advertised, found);

/** Removes the time unit from a name: `log.retention.hours`, `.minutes` and `.ms` are one setting. */
export const settingWithoutUnit = (name: string): string => name.replace(/\.(ms|minutes|hours)$/, '');

/**
 * Returns Kafka's default for each topic setting whose default differs on this cluster. It leaves out the
 * dispensable ones that the subject refuses.
 */
async function findChangedDefaults(session: Session, connection: Requester): Promise<Configs> {
  const range = session.common('CreateTopics');
  if (!range || range.max < configsSince) return {};

  const validated = async (configs: Configs): Promise<Tree | undefined> =>
    await validate(session, connection, Math.min(range.max, 7), configs).catch((error: unknown) => {
      if (hasCause(error, 'policy')) return { errorCode: invalidConfig };
      throw error;
    });

  const result = await validated({});
  const rows = (result?.configs ?? []) as readonly Tree[];
  const values = new Map(rows.map(({ name, value }) => [name, value]));
  const own = new Set(Object.keys(session.config ?? {}).map(settingWithoutUnit));
  const release = appliesTo(session.release, '4.0', undefined) ? newestRelease : '3.9.2';
  const differingOf = (names: readonly string[]): Configs => {
    const found: Record<string, string> = {};
    for (const name of names) {
      const kafka = configDefinition(release, 'topic', name) ?? configDefinition('3.9.2', 'topic', name);
      const isOwn = own.has(settingWithoutUnit(kafka?.server ?? name));
      if (values.has(name) && values.get(name) !== kafka?.default && !isOwn) found[name] = kafka!.default!;
    }
    return found;
  };

  const must = differingOf(needed);
  const may = differingOf(wanted);
  if (Object.keys(may).length === 0) return must;
  if ((await validated(may))?.errorCode !== invalidConfig) return { ...must, ...may };
  const accepted: Record<string, string> = { ...must };
  for (const [name, value] of Object.entries(may))
    if ((await validated({ [name]: value }))?.errorCode !== invalidConfig) accepted[name] = value;
  return accepted;
}

/**
 * Sends a CreateTopics with `validateOnly` for the probe topic with these settings, and returns its result.
 * After a success it deletes that topic, because the subject may have created it.
 */
async function validate(
  session: Session,
  connection: Requester,
  version: number,
  settings: Configs,
): Promise<Tree | undefined> {
  const name = `${prefixOf(session.limits)}${probeTopicSuffix}`;
  const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
  const body = await connection.call('CreateTopics', version, {
    topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs }],
    timeoutMs: 30_000,
    validateOnly: true,
  });
  const [result] = body.topics;
  // A subject that ignores validateOnly has created the topic; one that was there before belongs to somebody
  // else.
  if (result?.errorCode === 0) await deleteTopics(session, connection, [name]);
  return result;
}
