import { defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  DELETE,
  describeConfigs,
  SET,
  untilConfig,
} from '../../testkit/admin/configs.ts';

const password = 'listener.name.other.ssl.key.password';
const marker = 'plugin.marker';

export default defineCase({
  id: 'config/password-in-zookeeper',
  why: 'A password in a znode is readable by every ZooKeeper client.',
  checks: ['CFG-046'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  // The case changes settings, so it runs only on a broker that ktck has started.
  needs: ['config', 'zookeeper'],
  destructive: true,
  until: '4.0',

  async run({ client, cluster, expect }) {
    // Without password.encoder.secret the broker cannot encrypt a password, so it must refuse to store one.
    const resource = String(cluster.nodes[0]);
    const [errorCode] = await changeConfigs(client, [[BROKER, resource, [[password, SET, 'open sesame']]]]);
    expect('CFG-046', errorCode, `error code for ${password}`).isError('INVALID_CONFIG');

    // Once a later change is visible, the refused one would be too.
    await changeConfigs(client, [[BROKER, resource, [[marker, SET, 'x']]]]);
    await untilConfig(client, [BROKER, resource, marker], (entry) => entry !== undefined);
    const entries = await describeConfigs(client, BROKER, resource);
    const stored = [marker, password].filter((name) => entries.has(name));
    expect('CFG-046', stored, 'stored settings among a later one and the refused one').equals([marker]);
    await changeConfigs(client, [[BROKER, resource, stored.map((name) => [name, DELETE, null])]]);
  },
});
