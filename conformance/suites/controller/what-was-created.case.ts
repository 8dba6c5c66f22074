import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { requireSettings } from '../../testkit/admin/configs.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/what-was-created',
  why: 'The response shows which defaults were applied, and the new partitions are empty.',
  checks: ['TOP-020', 'TOP-007', 'TOP-029', 'TOP-060'],
  axes: { version: { api: 'CreateTopics' } },
  minEvidence: { partitions: 2 },

  async run({ client, expect, evidence, axis, topicName, eachExample }) {
    // Create a topic with two partitions and one setting. The response and Metadata agree on it. Each
    // partition has a leader in epoch 0, and its earliest (−2) and latest (−1) offsets are 0.
    await requireSettings({ client, topicName }, { 'retention.ms': '123456789' });
    const version = Number(axis.version);
    const name = topicName();
    const configs = [{ name: 'retention.ms', value: '123456789' }];
    const result = (await createTopics(client, version, [newTopic(name, { numPartitions: 2, configs })])).get(
      name,
    );
    expect('TOP-020', result?.errorCode, 'error code').isError('NONE').orStop();
    const metadata = client.version('Metadata', 12);
    const whole = (body: MetadataResponse): boolean => {
      const topic = topicNamed(body, name);
      return topic?.errorCode === NONE && topic.partitions.every((row) => row.errorCode === NONE);
    };
    const topic = topicNamed(await metadataUntil(client, metadata, { topics: [{ name }] }, whole), name);
    const factor = topic?.partitions[0]?.replicaNodes.length;
    expect('TOP-060.2', factor, 'replicas in Metadata', { trigger: 'ordinary' }).equals(
      client.replicationFactor,
    );
    if (version >= 5) {
      expect('TOP-020', [result?.numPartitions, result?.replicationFactor], 'partitions and replicas', {
        api: 'CreateTopics',
      }).oneOf([
        [2, factor ?? client.replicationFactor],
        [2, client.replicationFactor],
      ]);
      const values = (result?.configs ?? []) as readonly Tree[];
      const found = values.find((row) => row.name === 'retention.ms');
      expect('TOP-020', found?.value, 'retention.ms in the response', {
        api: 'CreateTopics',
        field: 'configs',
      }).equals('123456789');
    }
    if (version >= 7 && client.version('Metadata') >= 10)
      expect('TOP-020', result?.topicId, 'topic id', { api: 'CreateTopics' }).equals(topic?.topicId);
    for (const row of topic?.partitions ?? []) {
      const index = row.partitionIndex as number;
      expect('TOP-007', row.isrNodes, `in-sync replicas of partition ${index}`, 'cluster-state').holds(
        (isr: readonly unknown[]) => isr.includes(row.leaderId),
        'the leader is one of the in-sync replicas',
      );
      expect(
        'TOP-029',
        [row.leaderEpoch, row.leaderId],
        `leader epoch and leader of partition ${index}`,
        'cluster-state',
      ).equals([0, row.isrNodes[0]]);
      evidence('partitions');
    }
    for (const partition of [0, 1])
      await eachExample([-2n, -1n], async (timestamp) => {
        const listed = await client.eventually(
          async () => await client.listOffset(name, partition, timestamp),
          ({ errorCode }) => errorCode === NONE,
          { timeoutMs: 20_000, intervalMs: 50 },
        );
        expect(
          'TOP-007',
          [listed.errorCode, listed.offset],
          `ListOffsets ${timestamp} of partition ${partition}`,
          ['error'],
        ).equals([0, 0n]);
      });
  },
});
