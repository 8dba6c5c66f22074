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
  id: 'config/listener-default',
  why: 'A password that is accepted for all brokers is stored where none of them uses it.',
  checks: ['CFG-045'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  // The case changes settings, so it runs only on a broker that ktck has started.
  needs: ['config'],
  destructive: true,

  async run({ client, expect }) {
    // Set the password of a listener as a default of all brokers. It is refused, and not stored.
    const resource = '';
    const [errorCode] = await changeConfigs(client, [[BROKER, resource, [[password, SET, 'open sesame']]]]);
    expect('CFG-045', errorCode, `error code for ${password}`).isError('INVALID_REQUEST');

    // Once a later change is visible, the refused one would be too.
    await changeConfigs(client, [[BROKER, resource, [[marker, SET, 'x']]]]);
    await untilConfig(client, [BROKER, resource, marker], (entry) => entry !== undefined);
    const entries = await describeConfigs(client, BROKER, resource);
    const stored = [marker, password].filter((name) => entries.has(name));
    expect('CFG-045', stored, 'stored settings among a later one and the refused one').equals([marker]);
    await changeConfigs(client, [[BROKER, resource, stored.map((name) => [name, DELETE, null])]]);
  },
});
