/**
 * A case that waits for compaction or retention must know how long that can take. If the subject file does
 * not say so, these functions derive it from the settings that the brokers describe. A broker that refuses
 * DescribeConfigs, or does not have a setting, gives no wait.
 */
import { askOnce, type Session } from '../driver/subject/session.ts';
import type { Waits } from '../driver/subject/subject.ts';
import { decodeResponse } from '../wire/request.ts';
import type { Tree } from '../wire/tree.ts';

type Settings = Readonly<Record<string, unknown>>;

const brokerResource = 4;
const settingsOfWaits = [
  'log.cleaner.enable',
  'log.cleaner.threads',
  'log.cleaner.backoff.ms',
  'log.retention.check.interval.ms',
  'log.initial.task.delay.ms',
];

/** The work itself takes time, however often a broker looks for it. */
const leastWaitMs = 5_000;
/** Apache Kafka applies no retention for so long after its start, and does not describe this default. */
const initialDelayMs = 30_000;

const numberIn = (value: unknown): number => (/^\d+$/.test(String(value)) ? Number(value) : Number.NaN);

/** Returns the waits of the slowest broker. A wait is absent unless the settings of every broker give it. */
export function waitsFrom(brokers: readonly Settings[]): Waits {
  const longest = (name: string, byDefault?: number): number =>
    Math.max(leastWaitMs, ...brokers.map((settings) => numberIn(settings[name] ?? byDefault)));
  const hasCleaners = brokers.every(
    (settings) => settings['log.cleaner.enable'] !== 'false' && settings['log.cleaner.threads'] !== '0',
  );
  const compactionMs = longest('log.cleaner.backoff.ms');
  const retentionMs = Math.max(
    longest('log.retention.check.interval.ms'),
    longest('log.initial.task.delay.ms', initialDelayMs),
  );

  // The largest int64 stands for "never".
  return {
    ...(hasCleaners && Number.isSafeInteger(compactionMs) && { compactionMs }),
    ...(Number.isSafeInteger(retentionMs) && { retentionMs }),
  };
}

/** Asks each broker for its settings. Returns `undefined` as soon as one gives no readable response. */
export async function describedWaits(session: Session): Promise<Waits | undefined> {
  if (session.common('DescribeConfigs') === undefined) return {};

  const brokers: Settings[] = [];
  for (const { id } of session.nodes) {
    const settings = await describedSettings(session, id, settingsOfWaits);
    if (settings === undefined) return undefined;
    brokers.push(settings);
  }
  return waitsFrom(brokers);
}

/**
 * Returns those of the named settings that a broker describes, or `undefined` without a readable response.
 */
export async function describedSettings(
  session: Session,
  node: number,
  names: readonly string[],
): Promise<Settings | undefined> {
  const version = session.common('DescribeConfigs')?.max;
  if (version === undefined) return undefined;

  const { subject, deadlines } = session;
  const resources = [{ resourceType: brokerResource, resourceName: String(node), configurationKeys: names }];
  try {
    const reply = await askOnce(subject, node, deadlines.probeMs, [
      'DescribeConfigs',
      version,
      { resources },
    ]);
    if (typeof reply === 'string') return undefined;
    const results = decodeResponse('DescribeConfigs', version, reply).body.results as readonly Tree[];
    const configs = (results.find(({ errorCode }) => errorCode === 0)?.configs ?? []) as readonly Tree[];
    return Object.fromEntries(configs.map(({ name, value }) => [name, value]));
  } catch {
    return undefined;
  }
}
