import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  DELETE,
  describeConfigs,
  SET,
  untilConfig,
} from '../../testkit/admin/configs.ts';

const secrets = ['ssl.key.password', 'ssl.keystore.password', 'sasl.jaas.config'];

export default defineCase({
  id: 'config/secrets',
  why: 'Permission to read the configuration must not include access to its passwords.',
  checks: ['CFG-021'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  // The case changes settings, so it runs only on a broker that ktck has started.
  needs: ['config'],
  destructive: true,

  async run({ client, cluster, expect }) {
    const node = String(cluster.nodes[0]);
    const entries = await describeConfigs(client, BROKER, node, [...secrets, 'num.io.threads']);
    for (const name of secrets) {
      const row = entries.get(name);
      expect(
        'CFG-021',
        [row?.value, row?.isSensitive],
        `value of ${name}, and whether it is sensitive`,
      ).equals([null, true]);
    }
    const open = entries.get('num.io.threads');
    expect('CFG-021', [typeof open?.value, open?.isSensitive], 'num.io.threads is not sensitive').equals([
      'string',
      false,
    ]);
    // The broker cannot know whether an unknown setting is a secret, so it hides that value too.
    const unknownSetting = 'plugin.token';
    const set = await changeConfigs(client, [[BROKER, node, [[unknownSetting, SET, 'open sesame']]]]);
    expect('CFG-021', set, 'error codes', 'error').equals([NONE]).orStop();
    const row = await untilConfig(client, [BROKER, node, unknownSetting], (entry) => entry !== undefined);
    const synonyms = (row?.synonyms ?? []) as readonly { value?: unknown }[];
    expect(
      'CFG-021',
      { value: row?.value, isSensitive: row?.isSensitive, synonyms: synonyms.map((each) => each.value) },
      `value of ${unknownSetting}, whether it is sensitive, and its synonyms`,
    ).equals({ value: null, isSensitive: true, synonyms: [null] });
    await changeConfigs(client, [[BROKER, node, [[unknownSetting, DELETE, null]]]]);
  },
});
