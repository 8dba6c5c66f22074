import { defineCase } from '../../case.ts';
import { FakeZkBroker } from '../../testkit/peers/fake-zk-broker.ts';
import type { Tree } from '../../wire/tree.ts';

/** The fields that the versions 1 to 5 of a registration have added. `comment` belongs to no version. */
const added = [
  'version host port jmx_port timestamp',
  'endpoints',
  'rack',
  'listener_security_protocol_map',
  'features comment',
];

export default defineCase({
  id: 'zookeeper-membership/older-registrations',
  why: 'During an upgrade brokers of several releases are in one cluster.',
  checks: ['MEM-010'],
  needs: ['zookeeper', 'listen'],
  destructive: true,

  async run(context) {
    // Register a fake broker in each version of the znode. Metadata must list its port, and its rack from
    // version 3 on.
    const { client, cluster, expect } = context;
    await context.eachExample(added.keys(), async (version) => {
      const fake = await FakeZkBroker.open(context, 901 + version);
      const registration = await fake.registration(cluster.nodes[0]!);
      const whole: Tree = { ...registration, rack: 'a', comment: 'none', version: version + 1 };
      const known = added.slice(0, version + 1).flatMap((names) => names.split(' '));
      const fields = Object.entries(whole).filter(([name]) => known.includes(name));
      await fake.register(context, Object.fromEntries(fields));

      const listed = await client.eventually(
        async () => {
          const body = await client.call('Metadata', client.version('Metadata', 12), { topics: [] });
          return body.brokers.find(({ nodeId }) => nodeId === fake.id);
        },
        (broker) => broker !== undefined,
      );
      const what = `of the broker with a registration of version ${version + 1}`;
      expect('MEM-010', listed?.port, `port in Metadata ${what}`).equals(registration.port);
      expect('MEM-010', listed?.rack, `rack ${what}`).equals(version + 1 >= 3 ? 'a' : null);
    });
  },
});
