/**
 * Reads everything that a directory shows to a client, as lines of text, except data that expires.
 *
 * Shape   one line for each topic configuration, partition and record; `contentsOf` asks a running broker.
 * Units   offsets and timestamps are decimal numbers, keys are text, values are SHA-256 digests.
 */
import { createHash } from 'node:crypto';
import { type PartitionContents, readContents } from '../../cli/exchange/partition-contents.ts';
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';

/** Resource types of DescribeConfigs, and the sources of values that were set explicitly. */
const [topicResource, brokerResource] = [2, 4];
const setByUser = new Set([1, 2, 3]);

/** The settings, partitions, producers and records of these topics. */
export async function contentsOf(client: KafkaClient, topics: readonly string[]): Promise<string[]> {
  const lines = await settingsOf(client, brokerResource, '');
  for (const topic of topics) {
    lines.push(`${topic} id ${await client.topicId(topic)}`);
    lines.push(...(await settingsOf(client, topicResource, topic)));
    lines.push(...partitionLines(topic, await readContents(client, topic)));
  }
  return lines;
}

async function settingsOf(
  client: KafkaClient,
  resourceType: number,
  resourceName: string,
): Promise<string[]> {
  const resources = [{ resourceType, resourceName, configurationKeys: null }];
  const body = { resources, includeSynonyms: false, includeDocumentation: false };
  const answer = await client.request('DescribeConfigs', client.version('DescribeConfigs'), body);
  const [result] = answer.results as readonly Tree[];
  return (result!.configs as readonly Tree[])
    .filter((config) => setByUser.has(config.configSource as number))
    .map((config) => `${resourceName || 'cluster'} setting ${config.name}=${config.value}`)
    .sort();
}

function partitionLines(topic: string, seen: PartitionContents): string[] {
  const { earliest, end, stable, aborted, batches } = seen;
  const compacted = topic.endsWith('compacted');
  // A compacted partition may be cleaned at any time, so only its end and the last value of each key are
  // compared.
  const records = batches.flatMap((batch) => (batch.control ? [] : batch.records));
  const last = new Map(records.map((record) => [text(record.key), record]));
  const kept = compacted
    ? records.filter((one) => one.value !== null && last.get(text(one.key)) === one)
    : records;
  return [
    compacted ? `${topic} end ${end}` : `${topic} offsets ${earliest} to ${end}, stable ${stable}`,
    `${topic} aborted ${aborted || 'none'}`,
    ...kept.map(
      ({ offset, timestamp, key, value }) =>
        `${topic} record ${offset} ${timestamp} ${text(key)} ${digest(value)}`,
    ),
  ];
}

const text = (bytes: Uint8Array | null): string =>
  bytes === null ? 'null' : JSON.stringify(Buffer.from(bytes).toString('latin1'));

const digest = (bytes: Uint8Array | null): string =>
  bytes === null ? 'null' : createHash('sha256').update(bytes).digest('hex').slice(0, 16);
