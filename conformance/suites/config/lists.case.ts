import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  APPEND,
  changeConfigs,
  configSources,
  DELETE,
  describeConfigs,
  requireSettings,
  SET,
  SUBTRACT,
  TOPIC,
  untilConfig,
} from '../../testkit/admin/configs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';

/** Changes in this order on one topic: the operation, its value, and the expected list. */
const steps = [
  [APPEND, 'compact', 'delete,compact'],
  [APPEND, 'compact,delete', 'delete,compact'],
  [SUBTRACT, 'delete', 'compact'],
  [SUBTRACT, 'delete', 'compact'],
  [SET, 'delete', 'delete'],
  [DELETE, null, 'delete'],
  [APPEND, 'compact', 'delete,compact'],
  [DELETE, null, 'delete'],
  [SUBTRACT, 'compact', 'delete'],
  // The step before leaves the value as it was, so only this one is sure to see its result.
  [APPEND, 'compact', 'delete,compact'],
] as const;

const sorted = (list: unknown): string => String(list).split(',').sort().join();

export default defineCase({
  id: 'config/lists',
  why: `Several tools edit the same list of throttled replicas and must not remove each other's entries.`,
  checks: ['CFG-008'],
  since: '3.3',
  apis: { DescribeConfigs: 1 },
  axes: { version: { api: 'IncrementalAlterConfigs' } },

  async run(context) {
    const { client, expect, axis, topicName, untestable, eachExample } = context;
    await requireSettings({ client, topicName }, { 'cleanup.policy': 'compact' });
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic);
    const fresh = (await describeConfigs(client, TOPIC, topic, ['cleanup.policy'])).get('cleanup.policy');
    // The steps expect Kafka's default, `delete`. So neither server.properties nor the topic may set the
    // policy otherwise.
    const chosen = fresh?.configSource === configSources.file && fresh.value !== 'delete';
    if (chosen || fresh?.configSource === configSources.topic)
      untestable('a new topic on this broker lacks the default policy of Kafka');
    const changeList = async (): Promise<void> => {
      for (const [operation, value, list] of steps) {
        const change = [[TOPIC, topic, [['cleanup.policy', operation, value] as const]] as const];
        const what = `after operation ${operation} with ${value}`;
        expect(
          'CFG-008',
          await changeConfigs(client, change, { version }),
          `error codes ${what}`,
          'error',
        ).equals([NONE]);
        const entry = await untilConfig(
          client,
          [TOPIC, topic, 'cleanup.policy'],
          (row) => sorted(row?.value) === sorted(list),
        );
        expect('CFG-008', sorted(entry?.value), `cleanup.policy ${what}`).equals(sorted(list)).orStop();
      }
    };
    const changeNumber = async (): Promise<void> => {
      await eachExample([APPEND, SUBTRACT], async (operation) => {
        const change = [[TOPIC, topic, [['retention.ms', operation, '5'] as const]] as const];
        const [code] = await changeConfigs(client, change, { version });
        expect('CFG-008', code, `operation ${operation} on a number`).isError('INVALID_CONFIG');
      });
    };
    await independently(context, changeList, changeNumber);
    await client.expectAlive();
  },
});
