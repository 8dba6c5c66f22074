/**
 * `kafka-consumer-groups` of Apache Kafka 4.3.1: what it prints about a group with committed offsets, and how
 * it changes them.
 *
 * Shape   the commands run one after the other; each result is the text that the tool printed, without the
 *         port of the broker.
 * Errors  a command that fails has its message as text, so that two brokers can be compared.
 */

import { buildBatch } from '../../conformance/wire/batch.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { javaTool } from '../support/java-tool.ts';

const group = 'tool-group';
const topic = 'tool-topic';

export const toolCommands: Readonly<Record<string, readonly string[]>> = {
  list: ['--list'],
  'list with state and type': ['--list', '--state', '--type'],
  describe: ['--describe', '--group', group],
  'describe the state': ['--describe', '--group', group, '--state'],
  'reset offsets': ['--group', group, '--topic', topic, '--reset-offsets', '--to-earliest', '--execute'],
  'describe after the reset': ['--describe', '--group', group],
  'delete offsets': ['--group', group, '--topic', `${topic}:1`, '--delete-offsets'],
  'describe what is left': ['--describe', '--group', group],
  'delete the group': ['--delete', '--group', group],
  'describe a deleted group': ['--describe', '--group', group],
};

/** The text of each command. */
export type ToolResults = ReadonlyMap<string, string>;

export async function groupToolOn(server: string): Promise<ToolResults> {
  await commitOffsets(server);
  const results = new Map<string, string>();
  for (const [name, args] of Object.entries(toolCommands))
    results.set(name, sorted(await javaTool('consumer.group.ConsumerGroupCommand', server, args)));
  return results;
}

/** Two partitions with three records each; the group has read two of them. */
async function commitOffsets(server: string): Promise<void> {
  const raw = await RawClient.connect(server);
  await raw.createTopic(topic, 2);
  const timestamp = BigInt(Date.now());
  const records = buildBatch({ records: ['a', 'b', 'c'].map((value) => ({ key: null, value, timestamp })) });
  const partitionData = [0, 1].map((index) => ({ index, records }));
  const topicData = [{ name: topic, partitionData }];
  await raw.call('Produce', 9, { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData });
  const partitions = [0, 1].map((partitionIndex) => ({
    partitionIndex,
    committedOffset: 2n,
    committedLeaderEpoch: -1,
    committedMetadata: '',
  }));
  const who = { groupId: group, generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
  for (;;) {
    await raw.call('FindCoordinator', 2, { key: group, keyType: 0 });
    const { topics } = await raw.call('OffsetCommit', 7, { ...who, topics: [{ name: topic, partitions }] });
    const [first] = (topics as readonly Tree[])[0]!.partitions as readonly Tree[];
    if (first!.errorCode === 0) break; // Before, the coordinator was loading.
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  raw.close();
}

/** The order of the lines can differ. */
const sorted = (printed: string): string => printed.split('\n').sort().join('\n');
