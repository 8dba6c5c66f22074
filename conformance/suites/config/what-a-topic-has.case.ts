import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { sendDescribeConfigs, TOPIC } from '../../testkit/admin/configs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import type { Tree } from '../../wire/tree.ts';

/** Types of configurations that a topic may have, by the numbers of the protocol. */
const types: Readonly<Record<string, number>> = {
  'cleanup.policy': 7,
  'compression.type': 2,
  'max.message.bytes': 3,
  'min.cleanable.dirty.ratio': 6,
  preallocate: 1,
  'retention.ms': 5,
  'segment.bytes': 3,
};

export default defineCase({
  id: 'config/what-a-topic-has',
  why: 'Tools compare the whole configuration of two topics, or read one value of a thousand.',
  checks: ['CFG-016', 'CFG-019'],
  axes: { version: { api: 'DescribeConfigs' } },
  minEvidence: { entries: 2 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic, { configs: { 'retention.ms': '5000' } });
    const configsIn = (result: Tree | undefined): readonly Tree[] =>
      (result?.configs ?? []) as readonly Tree[];

    const [all] = await sendDescribeConfigs(client, [[TOPIC, topic, null]], { version });
    expect(
      'CFG-016.2',
      { errorCode: all?.errorCode, resourceType: all?.resourceType, resourceName: all?.resourceName },
      'error code, type and name',
    ).equals({ errorCode: NONE, resourceType: TOPIC, resourceName: topic });
    const told = configsIn(all).map((row) => String(row.name));
    expect('CFG-016.1', new Set(told).size, 'different names').equals(told.length);
    evidence('entries', told.length);

    const describeSome = async (): Promise<void> => {
      // One that the topic sets, one that the subject lists, and one that does not exist.
      const listed = configsIn(all).find((row) => row.name !== 'retention.ms' && row.value !== null);
      const wanted = { 'retention.ms': '5000', ...(listed && { [String(listed.name)]: listed.value }) };
      const asked = [...Object.keys(wanted), 'no.such.config'];
      const [some] = await sendDescribeConfigs(client, [[TOPIC, topic, asked]], { version });
      const values = Object.fromEntries(configsIn(some).map((row) => [row.name, row.value]));
      expect('CFG-016.1', values, 'the requested values').equals(wanted);
      expect('CFG-016.2', [some?.resourceType, some?.resourceName], 'type and name with a list', [
        'error',
      ]).equals([TOPIC, topic]);
      evidence('entries', configsIn(some).length);
      if (version < 3)
        expect('CFG-019', configsIn(some)[0]?.configType ?? 0, 'no type before version 3').equals(0);
    };
    const describeWithDocumentation = async (): Promise<void> => {
      if (version < 3) return;
      const [documented] = await sendDescribeConfigs(client, [[TOPIC, topic, null]], {
        version,
        includeDocumentation: true,
      });
      const known = configsIn(documented).filter((row) => String(row.name) in types);
      const found = Object.fromEntries(known.map((row) => [row.name, row.configType]));
      const right = Object.fromEntries(known.map((row) => [row.name, types[String(row.name)]]));
      expect('CFG-019', found, 'types').equals(right);
      const silent = configsIn(documented).filter((row) => typeof row.documentation !== 'string');
      expect(
        'CFG-019',
        silent.map((row) => row.name),
        'configurations without the requested description',
      ).equals([]);
      const bare = configsIn(all).filter((row) => row.documentation !== null);
      expect(
        'CFG-019',
        bare.map((row) => row.name),
        'descriptions that were not requested',
      ).equals([]);
    };
    await independently(context, describeSome, describeWithDocumentation);
  },
});
