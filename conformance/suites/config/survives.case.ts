import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  BROKER,
  createWithSomeSetting,
  described,
  errorsOf,
  SET,
  TOPIC,
  until,
  untilValue,
} from '../../testkit/admin/configs.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'config/survives',
  why: 'A confirmed change still applies after a clean restart and after a kill.',
  checks: ['CFG-015'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  needs: ['lifecycle'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,

  async run({ client, cluster, expect, axis, topicName }) {
    const topic = topicName();
    const node = cluster.nodes[0]!;
    const setting = await createWithSomeSetting(client, topic, { subjectDefaults: true });
    const codes = await errorsOf(client, [
      [TOPIC, topic, [[setting, SET, '8000']]],
      [BROKER, String(node), [['log.cleaner.backoff.ms', SET, '12345']]],
      [BROKER, '', [['log.retention.ms', SET, '7654321']]],
    ]);
    expect
      .undeclared('PIPE-011', codes, 'error codes of the changes', 'error')
      .equals([NONE, NONE, NONE])
      .orStop();
    const applied = (await untilValue(client, [TOPIC, topic, 'retention.ms'], '7654321')) === '7654321';
    await cluster.restart(node, axis.how === 'kill' ? 'kill' : 'clean');
    await untilServed(client, topic);
    if (applied) {
      const retention = await until(
        client,
        [TOPIC, topic, 'retention.ms'],
        (row) => row?.value === '7654321',
      );
      const shown = [retention?.value, retention?.configSource];
      expect('CFG-015', shown, 'default of all brokers').equals(['7654321', 3]);
    }
    const own = await described(client, TOPIC, topic, [setting]);
    expect('CFG-015', own.get(setting)?.value, 'the setting of the topic').equals('8000');
    const broker = (await described(client, BROKER, String(node), ['log.cleaner.backoff.ms'])).get(
      'log.cleaner.backoff.ms',
    );
    expect('CFG-015', [broker?.value, broker?.configSource], 'the setting of the broker').equals([
      '12345',
      2,
    ]);
  },
});
