import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import type { MetadataPartition } from '../../testkit/cluster/metadata.ts';
import { metadataRequest, metadataUntil, topicsOf } from '../../testkit/cluster/metadata.ts';

/** The in-sync replicas of a partition that are not among its replicas. */
function straysOf(row: MetadataPartition): number[] {
  const replicas = row.replicaNodes;
  return row.isrNodes.filter((node) => !replicas.includes(node));
}

const hasStrays = (answer: MetadataResponse): boolean =>
  topicsOf(answer).some(({ partitions }) => partitions.some((row) => straysOf(row).length > 0));

export default defineCase({
  id: 'metadata/agrees-with-itself',
  why: 'Clients look up leaders in the list of brokers and index arrays by partition number.',
  checks: ['META-017', 'META-013', 'META-014'],
  axes: { version: { api: 'Metadata' } },
  minEvidence: { partitions: 4 },

  async run({ canCheck, client, expect, evidence, axis, topicName }) {
    const version = Number(axis.version);
    const name = topicName();
    await client.createTopic(name, { partitions: 4 });
    // The request names the topic twice; the response must list it once.
    const request = metadataRequest(version, [name, name]);
    // A cluster may reassign new partitions by itself, so the case waits for that (AMB-META-3).
    const answer = await metadataUntil(client, version, request, (one) => !hasStrays(one));
    const brokers = answer.brokers.map((broker) => broker.nodeId);
    const topics = topicsOf(answer).filter((topic) => topic.name === name);
    const isOnce = expect('META-017.3', topics.length, 'number of entries for the topic', {
      trigger: 'fault',
    }).equals(1);
    if (topics.length === 0) isOnce.orStop();
    const rows = topics[0]!.partitions;
    const indexes = rows.map((row) => row.partitionIndex).sort((a, b) => a - b);
    expect('META-017.3', indexes, 'partition indexes').equals([0, 1, 2, 3]);
    for (const row of rows) {
      const about = `partition ${row.partitionIndex}`;
      expect('META-017.1', row.leaderId, `leader of ${about}`, 'cluster-state').oneOf([...brokers, -1]);
      expect(
        'META-017.2',
        straysOf(row),
        `in-sync replicas of ${about} that are not among the replicas`,
      ).equals([]);
      evidence('partitions');
    }
    if (version >= 1)
      expect('META-013', answer.controllerId, 'controller id', 'cluster-state').oneOf([...brokers, -1]);
    else expect('META-013', 'controllerId' in answer, 'a controller id in version 0').equals(false);
    if (!canCheck({ Metadata: 2 }, 'META-014')) return;
    const again = await client.call('Metadata', Math.max(version, client.version('Metadata', 8)), {
      topics: [],
    });
    const id = version >= 2 ? answer.clusterId : again.clusterId;
    expect('META-014', id, 'cluster id').equals(again.clusterId);
  },
});
