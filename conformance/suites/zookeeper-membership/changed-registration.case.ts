import { defineCase } from '../../case.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';

const id = 901;

export default defineCase({
  id: 'zookeeper-membership/changed-registration',
  why: 'A broker whose advertised listeners are changed while it runs writes its znode again.',
  checks: ['MEM-013'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // A fake broker writes another port into its registration znode, twice. Metadata must show each.
    const { client, cluster, expect } = context;
    const fake = await FakeZkBroker.register(context, id);
    await fake.untilReceived('UpdateMetadata', 'MEM-008');
    const registration = await fake.registration(cluster.nodes[0]!);
    const listed = async () => {
      await fake.serve();
      const { brokers } = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
      return brokers.find(({ nodeId }) => nodeId === id);
    };

    // The second change shows that the controller watches the znode again.
    for (const { port } of [await client.listen(), await client.listen()]) {
      const endpoints = (registration.endpoints as readonly string[]).map((one) =>
        one.replace(/\d+$/, String(port)),
      );
      const data = JSON.stringify({ ...registration, port, endpoints });
      // The controller begins to watch the znode a moment after its first request.
      const writeAndRead = async () => {
        await fake.zookeeper.change({ set: fake.path, data });
        return await listed();
      };
      const found = await client.eventually(writeAndRead, (broker) => broker?.port === port);

      expect('MEM-013', found?.port, 'port of the broker in Metadata').equals(port).orStop();
    }
  },
});
