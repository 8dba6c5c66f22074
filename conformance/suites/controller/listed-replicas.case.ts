import { defineCase } from '../../case.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { untilPartition } from '../../testkit/cluster/replicas.ts';

export default defineCase({
  id: 'controller/listed-replicas',
  why: 'A proxy may list all its nodes as replicas. Clients work, but tools do not see where the records are.',
  checks: ['TOP-062'],
  nodes: 3,
  apis: { CreateTopics: 5 },

  async run({ client, expect, topicName, untestable }) {
    const name = topicName();
    const result = (await createTopics(client, client.version('CreateTopics'), [newTopic(name)])).get(name);
    const factor = Number(result?.replicationFactor ?? -1);
    if (factor < 1) untestable('the CreateTopics response has no replication factor');
    const { replicas } = await untilPartition(client, name, ({ leader }) => leader !== -1);
    expect('TOP-062', replicas.length, 'number of replicas in Metadata', 'detail').atMost(factor);
  },
});
