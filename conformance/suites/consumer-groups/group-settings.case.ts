import { defineCase } from '../../case.ts';
import { changeConfigs, configChangeApis, describeConfigs, SET } from '../../testkit/admin/configs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

const resourceType = 32;
const sourceOfGroup = 8;
const interval = 'consumer.heartbeat.interval.ms';

export default defineCase({
  id: 'consumer-groups/group-settings',
  why: 'One application needs different timeouts from the others.',
  checks: ['CGP-020'],
  apis: { ...consumerApis, AlterConfigs: 0, IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  since: consumerProtocolRelease,
  axes: { api: configChangeApis },

  async run(context) {
    const { client, axis, expect, topicName } = context;
    const [, a] = await openConsumersOnTopic(context, 1, 1);
    const api = String(axis.api);
    const set = async (name: string, value: string, groupId = a!.groupId): Promise<unknown> =>
      (await changeConfigs(client, [[resourceType, groupId, [[name, SET, value]]]], { api }))[0];
    const look = async (): Promise<readonly unknown[]> => {
      const entry = (await describeConfigs(client, resourceType, a!.groupId, [interval])).get(interval);
      return [entry?.value, entry?.configSource];
    };

    await independently(
      context,
      async () => {
        expect('CGP-020', await set('no.such.setting', '1'), 'an unknown setting').isError('INVALID_CONFIG');
      },
      async () => {
        expect('CGP-020', await set(interval, '2147483647'), 'an interval of 24 days').isError(
          'INVALID_CONFIG',
        );
      },
    );
    expect('CGP-020', await set(interval, '7000'), 'an interval of 7 seconds')
      .equals(0)
      .orStop();
    expect(
      'CGP-020',
      await set(interval, '8000', topicName('other')),
      'an interval for another group',
    ).equals(0);
    const entry = await client.eventually(look, ([value]) => value === '7000');
    expect('CGP-020', entry, 'value and source in DescribeConfigs').equals(['7000', sourceOfGroup]);
    const answer = await client.eventually(
      async () => await a!.beat(),
      (each) => each.heartbeatIntervalMs === 7_000,
    );
    expect('CGP-020', answer.heartbeatIntervalMs, 'interval in the response to a heartbeat').equals(7_000);
  },
});
