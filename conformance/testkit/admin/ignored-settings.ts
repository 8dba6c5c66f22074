/**
 * Finds out whether the subject accepts topic settings and ignores all of them. It creates a *control topic*
 * for that alone, with settings whose effect shows in the first write.
 */
import {
  CORRUPT_MESSAGE,
  INVALID_CONFIG,
  INVALID_RECORD,
  MESSAGE_TOO_LARGE,
  NONE,
  RECORD_LIST_TOO_LARGE,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { leaderErrors } from '../../driver/client/retriable-errors.ts';
import { wallClock } from '../records/appends.ts';
import { batch } from '../records/batches.ts';
import { topicConfigValues } from './configs.ts';
import { newTopic } from './topics.ts';

const suffix = 'control-settings';
const maxMessageBytes = 1_000;

/** No two of these settings depend on the same code of a broker. */
const controlSettings: Readonly<Record<string, string>> = {
  'max.message.bytes': String(maxMessageBytes),
  'message.timestamp.type': 'LogAppendTime',
  'compression.type': 'gzip',
  'cleanup.policy': 'compact',
};

/** The errors for a batch above the limit, and for a record without a key in a compacted topic. */
const refusalsBySetting: ReadonlySet<number> = new Set([
  MESSAGE_TOO_LARGE,
  RECORD_LIST_TOO_LARGE,
  INVALID_RECORD,
  CORRUPT_MESSAGE,
]);

export const ignoredSettingsText =
  `CreateTopics has accepted the settings ${Object.keys(controlSettings).join(', ')}, and none took effect: ` +
  'the topic stored a batch above its size limit, without a key, with the time and the codec of the producer';

/**
 * What the subject does with a setting. With `unknown`, a request has failed for a reason that no setting
 * explains.
 */
type Treatment = 'refused' | 'applied' | 'ignored' | 'unknown';

/** Creates a topic with the control settings, writes one batch, and returns what became of the settings. */
export async function treatmentOfSettings({ client, topicName }: CaseContext): Promise<Treatment> {
  const topic = topicName(suffix);
  const configs = Object.entries(controlSettings).map(([name, value]) => ({ name, value }));
  const body = { topics: [newTopic(topic, { configs })], timeoutMs: 30_000 };
  const [created] = (await client.call('CreateTopics', client.version('CreateTopics', 4), body)).topics;
  if (created?.errorCode !== NONE) return created?.errorCode === INVALID_CONFIG ? 'refused' : 'unknown';

  const value = 'x'.repeat(2 * maxMessageBytes);
  const records = batch([{ key: null, value, timestamp: await wallClock(client) }]);
  const { errorCode } = await client.eventually(
    async () => await client.produce(topic, 0, records),
    (result) => !leaderErrors.has(result.errorCode),
  );
  if (errorCode !== NONE) return refusalsBySetting.has(errorCode) ? 'applied' : 'unknown';

  const [stored] = await client.fetchAll(topic, 0);
  if (stored === undefined) return 'unknown';
  return stored.codec === 'none' && stored.timestampType === 'CreateTime' ? 'ignored' : 'applied';
}

/** Whether DescribeConfigs shows any setting of the control topic as it was given. */
export async function describesControlSettings({ client, topicName }: CaseContext): Promise<boolean> {
  if (!client.versions('DescribeConfigs')) return false;
  const values = await topicConfigValues(client, topicName(suffix), Object.keys(controlSettings));
  return Object.entries(controlSettings).some(([name, value]) => values[name] === value);
}
