import { isDeepStrictEqual } from 'node:util';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { deleteTopic, tryCreateTopic } from '../../testkit/cluster/durable-topics.ts';
import { listedBrokers, partitionState, untilInSync, untilListed } from '../../testkit/cluster/replicas.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';

const sessionTimeoutMs = 6_000;

export default defineCase({
  id: 'membership/new-controller',
  why: 'The failover of a controller must not cause a failover of every partition.',
  checks: ['GUA-061', 'REG-044'],
  nodes: 2,
  controllers: 3,
  needs: ['controllers', 'kill'],
  apis: { CreateTopics: 1, DeleteTopics: 0, Metadata: 7 },
  optionalConfig: { 'broker.session.timeout.ms': String(sessionTimeoutMs) },
  destructive: true,

  async run(context) {
    // Kill the active controller, and watch a partition for longer than a broker session. Its state must not
    // change, and topics can still be deleted and created.
    const { client, cluster, expect, topicName } = context;
    const brokers = new Brokers(context);
    const { topic, producer, before } = await createReplicatedTopic(context, { count: 1 });
    const active = await controllerOf(client);
    // If clients are not told which controller is active, each is lost in turn.
    const inTurn = cluster.controllers.includes(active) ? [active] : cluster.controllers;

    for (const node of inTurn) {
      const name = topicName(`without-${node}`);
      await client.createTopic(name);
      await brokers.kill(node);
      await producer.write(1, `without-${node}-`);
      await deleteTopic(brokers, name);
      const after = await client.within(
        sessionTimeoutMs + 1_000,
        async () => await partitionState(client, topic),
        (state) => !isDeepStrictEqual(state, before),
      );
      expect('REG-044', after, `the partition without controller ${node}`, 'cluster-state')
        .equals(before)
        .orStop();
      const errorCode = await tryCreateTopic(brokers, { name, partitions: 1, replicationFactor: 1 });
      expect('GUA-061', errorCode, 'error code of CreateTopics while one controller is down').isError('NONE');
      if (node !== inTurn.at(-1)) await brokers.start(node);
    }
  },

  // For clusters whose brokers are also the controllers. The partition has no replica on the node that is
  // killed.
  fallback: {
    checks: ['REG-044'],
    nodes: 3,
    needs: ['kill'],
    destructive: true,

    async run(context) {
      const { client, cluster, expect, topicName, untestable } = context;
      if (!cluster.linksCarryMetadata)
        untestable('the case needs 3 controllers, or brokers that keep the metadata');
      // In KRaft mode Metadata names any broker as the controller.
      const inTurn = client.versions('DescribeQuorum') ? [await controllerOf(client)] : cluster.nodes;

      for (const node of inTurn) {
        const topic = topicName(`without-${node}`);
        const replicas = cluster.nodes.filter((id) => id !== node);
        await client.createTopic(topic, { replicas });
        const before = await untilInSync(client, topic, replicas);
        await cluster.stop(node, 'kill');
        // By then a new controller has been active, and has ended the sessions that it takes for expired.
        await client.waitFor(
          promised('REG-043', `Metadata without broker ${node}`),
          async () => await listedBrokers(client),
          (ids) => !ids.includes(node),
        );
        const after = await partitionState(client, topic);
        expect('REG-044', after, `the partition without node ${node}`, 'cluster-state')
          .equals(before)
          .orStop();
        if (node === inTurn.at(-1)) return;
        await cluster.start(node);
        await untilListed(client, node);
      }
    },
  },
});
