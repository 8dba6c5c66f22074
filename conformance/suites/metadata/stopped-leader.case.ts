import { defineCase } from '../../case.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/stopped-leader',
  why: 'Clients look up the leader and the controller in the list of brokers, even while a broker is down.',
  checks: ['META-013', 'META-017', 'META-039'],
  nodes: 3,
  needs: ['restart'],
  apis: { Metadata: 1 },
  destructive: true,
  sharesFaults: true,

  async run({ client, cluster, expect, topicName }) {
    // Stop the leader of a partition. The leader and the controller that Metadata then names must be listed
    // brokers, or -1.
    const name = topicName();
    await client.createTopic(name);
    const stopped = await client.leaderOf(name);
    await cluster.stop(stopped, 'clean');

    // Another case fails a cluster that keeps the stopped broker in its list (GUA-007).
    const version = client.version('Metadata', 12);
    const describe = async () => await client.call('Metadata', version, metadataRequest(version, [name]));
    const first = await client.within(10_000, describe, ({ brokers }) =>
      brokers.every(({ nodeId }) => nodeId !== stopped),
    );
    const listed = [...first.brokers.map(({ nodeId }) => nodeId), -1];
    for (const { leaderId } of topicNamed(first, name)?.partitions ?? [])
      expect('META-039', leaderId, `leader in the first response without broker ${stopped}`).oneOf(listed);

    // The list may have changed while that response was built.
    const answer = await describe();
    const permitted = [...answer.brokers.map(({ nodeId }) => nodeId), -1];
    expect('META-013', answer.controllerId, 'controller id', 'cluster-state').oneOf(permitted);
    const topic = topicNamed(answer, name);
    expect('META-017.3', topic, 'entry of the topic').isPresent();
    for (const { leaderId } of topic?.partitions ?? [])
      expect('META-017.1', leaderId, `leader after broker ${stopped} was stopped`, 'cluster-state').oneOf(
        permitted,
      );
  },
});
