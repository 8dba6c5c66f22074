import { defineCase } from '../../case.ts';
import { assignedTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';
import type { Tree } from '../../wire/tree.ts';

/** A manual assignment: each partition with its brokers. */
type Plan = readonly (readonly [number, readonly number[]])[];

const plans: Readonly<Record<string, { error: string; plan: (broker: number) => Plan; fields?: Tree }>> = {
  sound: {
    error: 'NONE',
    plan: (broker) => [
      [1, [broker]],
      [0, [broker]],
    ],
  },
  'a gap': {
    error: 'INVALID_REPLICA_ASSIGNMENT',
    plan: (broker) => [
      [0, [broker]],
      [2, [broker]],
    ],
  },
  'not from 0': { error: 'INVALID_REPLICA_ASSIGNMENT', plan: (broker) => [[1, [broker]]] },
  'a broker twice': { error: 'INVALID_REPLICA_ASSIGNMENT', plan: (broker) => [[0, [broker, broker]]] },
  'a number of partitions beside it': {
    error: 'INVALID_REQUEST',
    plan: (broker) => [[0, [broker]]],
    fields: { numPartitions: 1 },
  },
  'a replication factor beside it': {
    error: 'INVALID_REQUEST',
    plan: (broker) => [[0, [broker]]],
    fields: { replicationFactor: 1 },
  },
};

export default defineCase({
  id: 'controller/manual-assignments',
  why: 'A manual assignment with a gap is a mistake, and must not be completed silently.',
  checks: ['TOP-016'],
  axes: { plan: Object.keys(plans), version: { api: 'CreateTopics' } },

  async run({ client, expect, axis, topicName }) {
    const { brokers } = await client.call('Metadata', client.version('Metadata', 8), { topics: [] });
    const broker = brokers[0]?.nodeId as number;
    const { error, plan, fields } = plans[String(axis.plan)]!;
    const topic = assignedTopic(topicName(), plan(broker), fields);
    const [result] = await sendCreateTopics(client, Number(axis.version), [topic]);
    expect('TOP-016', result?.errorCode, `error code for ${axis.plan}`).isError(error);
  },
});
