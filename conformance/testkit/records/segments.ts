/**
 * Topics with small segments, so that a few records fill several of them.
 *
 * Units   bytes.
 * Source  KIP-1030: from 4.0 on `segment.bytes` must be at least 1 MiB. Smaller sizes need `internal.segment.bytes`, which earlier releases
 *         and other products do not know.
 */
import type { CaseContext } from '../../case.ts';
import type { Client, TopicOptions } from '../../driver/client.ts';
import type { Tree } from '../../wire/tree.ts';

type Configs = Readonly<Record<string, string>>;

/** The smallest `segment.bytes` that every release accepts. */
const regularSegmentBytes = 1_048_576;
/** A cluster that has just started answers so while all of its brokers are fenced. */
const invalidReplicationFactor = 38;
const [mostLooks, betweenLooksMs] = [50, 100];

/** The topic setting for segments of this size, or `undefined` if the subject rejects it. It creates no topic. */
export async function segmentSetting(
  client: Client,
  name: string,
  segmentBytes: number,
): Promise<Configs | undefined> {
  for (const key of ['segment.bytes', 'internal.segment.bytes']) {
    const value = String(segmentBytes);
    let code = await errorOfValidation(client, name, { name: key, value });
    for (let looks = 1; code === invalidReplicationFactor && looks < mostLooks; looks++) {
      await client.sleep(betweenLooksMs);
      code = await errorOfValidation(client, name, { name: key, value });
    }
    if (code === 0) return { [key]: value };
  }
  return undefined;
}

async function errorOfValidation(client: Client, name: string, config: Tree): Promise<unknown> {
  const answer = await client.call('CreateTopics', client.version('CreateTopics', 4), {
    topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [config] }],
    timeoutMs: 30_000,
    validateOnly: true,
  });
  return answer.topics[0]?.errorCode;
}

/** Creates a topic with segments of the wanted size, or else of the regular one. Returns the size. */
export async function createInSeveralSegments(
  { client }: Pick<CaseContext, 'client'>,
  name: string,
  wantedBytes: number,
  options: TopicOptions = {},
): Promise<number> {
  const small = await segmentSetting(client, name, wantedBytes);
  const setting = small ?? { 'segment.bytes': String(regularSegmentBytes) };
  await client.createTopic(name, { ...options, configs: { ...options.configs, ...setting } });
  return small === undefined ? regularSegmentBytes : wantedBytes;
}
