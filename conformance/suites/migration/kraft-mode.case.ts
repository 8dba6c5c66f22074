import { NONE, TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';
import {
  expectMetadataCopied,
  inKraftMode,
  migrationDisabled,
  migrationEnabled,
  restartWith,
} from '../../testkit/admin/migration.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import { eventualIsr, readUpTo, recordValues, sortedIds } from '../../testkit/cluster/replicas.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import type { Tree } from '../../wire/tree.ts';
import { askForProducerId } from './producer-id.ts';

const settledAfterMs = 3_000;

const retentionMs = '123456789';

/** The retention of a topic as a broker has it. */
async function retentionOf({ client }: Pick<CaseContext, 'client'>, topic: string): Promise<unknown> {
  const resources = [{ resourceType: 2, resourceName: topic, configurationKeys: ['retention.ms'] }];
  const body = { resources, includeSynonyms: false, includeDocumentation: false };
  const answer = await client.call('DescribeConfigs', client.version('DescribeConfigs', 4), body);
  const [result] = answer.results;
  return (result?.configs as readonly Tree[] | undefined)?.[0]?.value;
}

export default defineCase({
  id: 'migration/kraft-mode',
  why: 'Metadata that was not copied to the metadata log is lost when ZooKeeper is removed.',
  checks: ['MIG-007', 'MIG-009', 'MIG-018', 'MIG-023', 'MIG-024'],
  apis: { DescribeConfigs: 1, InitProducerId: 0 },
  since: '3.7',
  until: '4.0',
  nodes: 2,
  controllers: 1,
  needs: ['zookeeper', 'migration'],
  destructive: true,

  async run(context) {
    // Migrate a cluster all the way: copy the metadata, restart each broker in KRaft mode, and end the
    // migration. The topic keeps its id, setting and records, no producer id is reused, and ZooKeeper gets no
    // more changes.
    const { client, cluster, expect, topicName } = context;
    const { nodes } = cluster;
    const kraft = cluster.controller!;
    const zookeeper = await ZooKeeper.open(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: nodes, configs: { 'retention.ms': retentionMs } });
    const topicId = await client.topicId(topic);
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(3, 'before-');
    await askForProducerId(client);
    const lastId = Number(jsonOf(await zookeeper.get('/latest_producer_id_block')).block_end);

    await cluster.start(kraft, migrationEnabled);
    for (const node of nodes) await restartWith(context, node, migrationEnabled);
    await expectMetadataCopied(context, zookeeper);
    for (const node of nodes) {
      await cluster.stop(node, 'clean');
      const isRefused = await refusesToStart(cluster, node, inKraftMode);
      expect('MIG-024', isRefused, `broker ${node} refuses to start in KRaft mode`).equals(false).orStop();
      const { isr } = await eventualIsr(client, topic, nodes);
      expect('MIG-024', isr, `ISR when broker ${node} runs in KRaft mode`, 'cluster-state')
        .equals(sortedIds(nodes))
        .orStop();
    }
    // `client.topicId` would answer from its cache.
    const version = client.version('Metadata', 12);
    const shown = topicNamed(
      await client.call('Metadata', version, metadataRequest(version, [topic])),
      topic,
    );
    expect('MIG-007', shown?.topicId, 'topic id in KRaft mode').equals(topicId).orStop();
    expect('MIG-007', await retentionOf(context, topic), 'retention.ms in KRaft mode').equals(retentionMs);
    const read = recordValues(await readUpTo(client, topic, 3n));
    expect('MIG-007', read, 'records in KRaft mode').equals(producer.acknowledged);
    const next = Number((await askForProducerId(client)).producerId);
    expect(
      'MIG-009',
      next > lastId,
      `the producer id ${next} is above the last one of ZooKeeper, ${lastId}`,
    ).equals(true);

    await restartWith(context, kraft, migrationDisabled);
    const late = topicName('late');
    const created = await client.eventually(
      async () => await errorOfCreation(client, late, [nodes]),
      // The topic exists after an attempt that has timed out.
      (errorCode) => errorCode === NONE || errorCode === TOPIC_ALREADY_EXISTS,
    );
    expect('MIG-024', created, 'error code of CreateTopics after the migration', 'error')
      .oneOf([NONE, TOPIC_ALREADY_EXISTS])
      .orStop();
    await client.sleep(settledAfterMs);
    const stored = await zookeeper.children('/brokers/topics');
    expect(
      'MIG-018',
      stored.includes(late),
      'ZooKeeper has a topic that was created after the migration',
    ).equals(false);
    expect('MIG-018', stored.includes(topic), 'ZooKeeper has the earlier topic').equals(true);
  },
});
