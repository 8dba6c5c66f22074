import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/defaults',
  why: 'An application does not have to know the size of the cluster.',
  checks: ['TOP-019', 'TOP-060'],
  axes: { version: { api: 'CreateTopics', from: 4 } },
  optionalConfig: { 'auto.create.topics.enable': 'true', 'num.partitions': '3' },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const name = topicName();
    const topic = newTopic(name, { numPartitions: -1, replicationFactor: -1 });
    const result = (await createTopics(client, Number(axis.version), [topic])).get(name);
    expect('TOP-019', result?.errorCode, 'error code').isError('NONE').orStop();
    const version = client.version('Metadata', 8);
    const answer = await metadataUntil(
      client,
      version,
      { topics: [{ name }] },
      (body) => topicNamed(body, name)?.errorCode === NONE,
    );
    const partitions = (topicNamed(answer, name)?.partitions ?? []) as readonly Tree[];
    const replicas = partitions.map((row) => (row.replicaNodes as readonly number[]).length);
    expect('TOP-019', Math.min(partitions.length, ...replicas), 'lowest partition or replica count').atLeast(
      1,
    );
    const count = await brokerSetting(context, 'num.partitions');
    if (count !== undefined)
      expect('TOP-019', partitions.length, 'number of partitions').equals(Number(count));
    const factor = await brokerSetting(context, 'default.replication.factor');
    expect('TOP-060.2', replicas, 'replicas of each partition', { trigger: 'ordinary' }).equals(
      replicas.map(() => Number(factor ?? replicas[0])),
    );
  },
});
