import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  BROKER,
  type Change,
  changeConfigs,
  clusterDefaultResource,
  configSources,
  createWithSomeSetting,
  describeConfigs,
  SET,
  setTopicConfigs,
  TOPIC,
  untilConfig,
  untilConfigValue,
} from '../../testkit/admin/configs.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

const backoff = 'log.cleaner.backoff.ms';

export default defineCase({
  id: 'config/survives',
  why: 'A confirmed change still applies after a clean restart and after a kill.',
  checks: ['CFG-015'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  needs: ['restart'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,

  async run({ client, cluster, expect, axis, topicName, untestable }) {
    // Change a setting of a topic, of a broker and of all brokers, and restart.
    const topic = topicName();
    const node = cluster.nodes[0]!;
    const setting = await createWithSomeSetting(client, topic, { subjectDefaults: true });
    await setTopicConfigs({ client, untestable }, topic, { [setting]: '8000' });
    // The requirement is about changes that have succeeded, and a subject may refuse those of brokers.
    const accepts = async (broker: string, line: Change): Promise<boolean> =>
      (await changeConfigs(client, [[BROKER, broker, [line]]]))[0] === NONE;
    const hasOwnValue = await accepts(String(node), [backoff, SET, '12345']);
    const hasDefault =
      (await accepts(clusterDefaultResource, ['log.retention.ms', SET, '7654321'])) &&
      (await untilConfigValue(client, [TOPIC, topic, 'retention.ms'], '7654321')) === '7654321';

    await cluster.restart(node, axis.how === 'kill' ? 'kill' : 'clean');
    await untilServed(client, topic);
    if (hasDefault) {
      const retention = await untilConfig(
        client,
        [TOPIC, topic, 'retention.ms'],
        (row) => row?.value === '7654321',
      );
      const shown = [retention?.value, retention?.configSource];
      expect('CFG-015', shown, 'default of all brokers').equals(['7654321', configSources.clusterDefault]);
    }
    const own = await describeConfigs(client, TOPIC, topic, [setting]);
    expect('CFG-015', own.get(setting)?.value, 'the setting of the topic').equals('8000');
    if (!hasOwnValue) return;
    const broker = (await describeConfigs(client, BROKER, String(node), [backoff])).get(backoff);
    expect('CFG-015', [broker?.value, broker?.configSource], 'the setting of the broker').equals([
      '12345',
      configSources.broker,
    ]);
  },
});
