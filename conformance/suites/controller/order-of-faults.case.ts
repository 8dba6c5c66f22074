import { defineCase } from '../../case.ts';
import { assignedTopic, newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';
import type { Tree } from '../../wire/tree.ts';

const bad = { configs: [{ name: 'no.such.config', value: '1' }] };
const holed = [[1, [1]]] as const;

/** Topics with several mistakes, and the error that takes precedence. `name` is that of an existing topic. */
const pairs: Readonly<Record<string, { error: string; topic: (name: string) => Tree }>> = {
  'name before configuration': {
    error: 'INVALID_TOPIC_EXCEPTION',
    topic: (name) => newTopic(`${name} b`, { ...bad, numPartitions: 0 }),
  },
  'existing before configuration': {
    error: 'TOPIC_ALREADY_EXISTS',
    topic: (name) => newTopic(name, { ...bad, numPartitions: 0 }),
  },
  'configuration before counts beside an assignment': {
    error: 'INVALID_CONFIG',
    topic: (name) => assignedTopic(`${name}-n`, holed, { ...bad, numPartitions: 3 }),
  },
  'configuration before replication factor': {
    error: 'INVALID_CONFIG',
    topic: (name) => newTopic(`${name}-n`, { ...bad, numPartitions: 0, replicationFactor: 0 }),
  },
  'counts beside an assignment before its shape': {
    error: 'INVALID_REQUEST',
    topic: (name) => assignedTopic(`${name}-n`, holed, { numPartitions: 3 }),
  },
  'replication factor before partitions': {
    error: 'INVALID_REPLICATION_FACTOR',
    topic: (name) => newTopic(`${name}-n`, { numPartitions: 0, replicationFactor: 0 }),
  },
  'partitions before too many replicas': {
    error: 'INVALID_PARTITIONS',
    topic: (name) => newTopic(`${name}-n`, { numPartitions: 0, replicationFactor: 1_000 }),
  },
};

export default defineCase({
  id: 'controller/order-of-faults',
  why: 'Only one error can be returned, and all brokers should return the same one.',
  checks: ['TOP-015'],
  axes: { pair: Object.keys(pairs) },
  mayDamage: true,

  async run({ client, expect, axis, topicName }) {
    const there = topicName();
    await client.createTopic(there);
    const { error, topic } = pairs[String(axis.pair)]!;
    topicName('n'); // Most pairs use this name, so it is deleted if the broker wrongly creates it.
    const [result] = await sendCreateTopics(client, client.version('CreateTopics'), [topic(there)]);
    expect('TOP-015', result?.errorCode, String(axis.pair)).isError(error);
  },
});
