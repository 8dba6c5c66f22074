import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC, untilConfigValue } from '../../testkit/admin/configs.ts';

const name = 'compression.type';

export default defineCase({
  id: 'config/blanks',
  why: 'Values come from files and shell scripts, where whitespace is easy to miss.',
  checks: ['CFG-030'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await context.eachExample(['gzip ', ' zstd'], async (value) => {
      const codes = await changeConfigs(client, [[TOPIC, topic, [[name, SET, value]]]]);
      expect('CFG-030', codes, `error codes of "${value}"`, 'error').equals([NONE]).orStop();
      const shown = await untilConfigValue(client, [TOPIC, topic, name], value.trim());
      expect('CFG-030', shown, name).equals(value.trim());
    });
  },
});
