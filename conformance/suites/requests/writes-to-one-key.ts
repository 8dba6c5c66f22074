/**
 * The writes that `requests/one-key` sends on several connections at once, all to the same partition, topic,
 * group or counter. Each prepares its topic, sends one request for each of `writers`, and returns what it has
 * found and what every serial order of the successful requests gives. Transactional ids have their own rule,
 * TXN-048.
 */
import { same } from '../../driver/checks/values.ts';
import type { Client } from '../../driver/client/client.ts';
import { produceBody } from '../../driver/client/data-requests.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import { SET, TOPIC, topicConfigValues } from '../../testkit/admin/configs.ts';
import { partitionCountOf } from '../../testkit/admin/create-partitions.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';
import type { Tree } from '../../wire/tree.ts';

export const writers = [0, 1, 2, 3];
const timeoutMs = 30_000;

/** Sends the request of each writer to `node`, or to the controller if none is given. */
type Send = (
  version: number,
  bodyOf: (writer: number) => Tree,
  node?: number,
) => Promise<{ writer: number; response: Tree }[]>;

export interface Write {
  readonly api: string;
  /** The other APIs that the write needs, or a later version of its own, with their lowest versions. */
  readonly apis?: Readonly<Record<string, number>>;
  readonly what: string;
  /** `send` returns the responses without an error, of which there is at least one. */
  run(client: Client, topic: string, send: Send): Promise<{ found: unknown; expected: unknown }>;
}

/** Reads a value until it is the expected one, because brokers learn of a change after its response. */
async function settled<Value>(client: Client, expected: Value, read: () => Promise<Value>) {
  return { expected, found: await client.eventually(read, (found) => same(found, expected)) };
}

const settings = ['retention.ms', 'retention.bytes', 'delete.retention.ms', 'segment.ms'];
const settingValue = '987654321';

export const writes: readonly Write[] = [
  {
    api: 'Produce',
    apis: { Produce: 3, InitProducerId: 0 },
    what: 'the number of records after the same batch of an idempotent producer',
    async run(client, topic, send) {
      await client.createTopic(topic);
      const producer = { ...(await client.initProducerId()), baseSequence: 0 };
      const sent = batch(records(1, await wallClock(client)), producer);
      const version = client.version('Produce', 12);
      const body = produceBody(version, { topic, id: '', partition: 0, records: sent });
      await send(version, () => body, await client.leaderOf(topic));
      return { found: contents(await client.fetchAll(topic, 0)).length, expected: 1 };
    },
  },
  {
    api: 'InitProducerId',
    what: 'the number of different producer ids',
    async run(client, _, send) {
      await client.initProducerId();
      const body = { transactionalId: null, transactionTimeoutMs: timeoutMs };
      const done = await send(client.version('InitProducerId', 4), () => body);
      return { found: new Set(done.map(({ response }) => response.producerId)).size, expected: done.length };
    },
  },
  {
    api: 'DeleteRecords',
    what: 'the log start offset',
    async run(client, topic, send) {
      await client.createTopic(topic);
      await client.store(topic, 0, batch(records(writers.length + 1, await wallClock(client))));
      const offsetOf = (writer: number): bigint => BigInt(writers.length - writer);
      const bodyOf = (writer: number): Tree => ({
        topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: offsetOf(writer) }] }],
        timeoutMs,
      });
      const [highest] = await send(client.version('DeleteRecords', 2), bodyOf, await client.leaderOf(topic));
      return { found: await offsetAt(client, topic, 0, 'earliest'), expected: offsetOf(highest!.writer) };
    },
  },
  {
    api: 'OffsetCommit',
    apis: offsetApis,
    what: 'the offsets that one group has committed for different partitions',
    async run(client, topic, send) {
      await client.createTopic(topic, { partitions: writers.length });
      const groupId = groupIdFor(topic);
      await storeOffsets(client, groupId, [{ topic, offset: 0n }]);
      const member = { groupId, memberId: '', generationIdOrMemberEpoch: -1 };
      const done = await send(
        client.version('OffsetCommit', 8),
        (writer) => ({ ...member, topics: topicsToCommit(topic, writer, 7n) }),
        await client.coordinatorOf('group', groupId),
      );
      const found = [];
      for (const { writer: partition } of done)
        found.push((await fetchOffset(client, groupId, topic, { partition })).committedOffset);
      return { found, expected: done.map(() => 7n) };
    },
  },
  {
    api: 'CreateTopics',
    what: 'the number of requests that have created the same topic',
    async run(client, topic, send) {
      const { replicationFactor } = client;
      const done = await send(client.version('CreateTopics', 7), (writer) => ({
        topics: [newTopic(topic, { numPartitions: writer + 1, replicationFactor })],
        timeoutMs,
      }));
      return { found: done.length, expected: 1 };
    },
  },
  {
    api: 'CreatePartitions',
    what: 'the number of partitions',
    async run(client, topic, send) {
      await client.createTopic(topic);
      const countOf = (writer: number): number => 1 + writers.length - writer;
      const [highest] = await send(client.version('CreatePartitions'), (writer) => ({
        topics: [{ name: topic, count: countOf(writer), assignments: null }],
        timeoutMs,
      }));
      return await settled(client, countOf(highest!.writer), () => partitionCountOf(client, topic));
    },
  },
  {
    api: 'IncrementalAlterConfigs',
    apis: { DescribeConfigs: 0 },
    what: 'the different settings that were changed in one topic',
    async run(client, topic, send) {
      await client.createTopic(topic);
      const done = await send(client.version('IncrementalAlterConfigs'), (writer) => {
        const configs = [{ name: settings[writer]!, configOperation: SET, value: settingValue }];
        return { resources: [{ resourceType: TOPIC, resourceName: topic, configs }] };
      });
      const names = done.map(({ writer }) => settings[writer]!);
      const expected = Object.fromEntries(names.map((name) => [name, settingValue]));
      return await settled<unknown>(client, expected, () => topicConfigValues(client, topic, names));
    },
  },
];
