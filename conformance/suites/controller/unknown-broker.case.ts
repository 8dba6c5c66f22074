import { defineCase } from '../../case.ts';
import { assignedTopic, needsKRaft, sendCreateTopics } from '../../testkit/admin/topics.ts';

type Plan = readonly (readonly [partition: number, brokers: readonly number[]])[];

const plans: Readonly<Record<string, (broker: number) => Plan>> = {
  'a partition twice': (broker) => [
    [0, [broker]],
    [0, [broker]],
  ],
  'no broker': () => [[0, []]],
  'a broker that does not exist': (broker) => [[0, [broker, 987_654]]],
};

export default defineCase({
  id: 'controller/unknown-broker',
  why: 'A partition whose brokers do not exist would never have a leader.',
  checks: ['TOP-040'],
  axes: { plan: Object.keys(plans), version: { api: 'CreateTopics' } },

  async run({ client, cluster, expect, axis, topicName }) {
    needsKRaft(client); // AMB-TOP-4
    const topic = assignedTopic(topicName(), plans[String(axis.plan)]!(cluster.nodes[0]!));
    const [result] = await sendCreateTopics(client, Number(axis.version), [topic]);
    expect('TOP-040', result?.errorCode, `error code for ${axis.plan}`).isError('INVALID_REPLICA_ASSIGNMENT');
  },
});
