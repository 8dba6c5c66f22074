import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  changeConfigs,
  configSources,
  describeConfigs,
  SET,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import type { Tree } from '../../wire/tree.ts';
import { expectLimits, fileAtLimits, type Trial, trialsAtLimits, trialsOf } from './limits.ts';

const GROUP = 32;
const [interval, timeout] = ['consumer.heartbeat.interval.ms', 'consumer.session.timeout.ms'];

/**
 * Changes with validate_only. `trialsAtLimits` tries both limits and the numbers just outside them;
 * `trialsOf` takes the valid values and then the invalid ones. The limits of consumer groups come from
 * server.properties, and the others are Kafka's defaults.
 */
const trials: readonly Trial[] = [
  ...trialsAtLimits(interval, 2_000, 12_000),
  ...trialsAtLimits(timeout, 10_000, 30_000),
  ...trialsOf(interval, [9_999], [10_000, 10_001, 'often'], { [timeout]: 10_000 }),
  ...trialsAtLimits('share.heartbeat.interval.ms', 5_000, 15_000),
  ...trialsAtLimits('share.record.lock.duration.ms', 15_000, 60_000),
  ...trialsAtLimits('streams.session.timeout.ms', 45_000, 60_000),
  ...trialsAtLimits('streams.num.standby.replicas', 0, 2),
  ...trialsOf('streams.initial.rebalance.delay.ms', [0, 2 ** 31 - 1], [-1]),
  ...trialsOf('share.auto.offset.reset', ['earliest', 'by_duration:P1DT2H'], ['first', 'by_duration:1h']),
  ...trialsOf('share.isolation.level', ['read_committed'], ['by_duration:P1D']),
];

const shown = (entry: Tree | undefined): readonly unknown[] => [
  entry?.value,
  entry?.configSource,
  entry?.readOnly,
  entry?.isSensitive,
];

export default defineCase({
  id: 'config/group-limits',
  why: 'The operator of a broker limits the timeouts that applications choose for their groups.',
  checks: ['CFG-042'],
  since: '4.3',
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  needs: ['config'],
  config: fileAtLimits,

  async run(context) {
    const { client, expect, topicName } = context;
    const group = topicName('group');
    await expectLimits(context, 'CFG-042', [GROUP, group], ['INVALID_CONFIG'], trials);
    await expectLimits(context, 'CFG-042', [GROUP, ''], ['INVALID_REQUEST'], trialsOf(interval, [], [5_000]));

    const codes = await changeConfigs(client, [[GROUP, group, [[interval, SET, '2000']]]]);
    expect('CFG-042', codes, 'error codes of the change', 'error').equals([NONE]).orStop();
    await waitForConfig(client, 'CFG-042', [GROUP, group, interval], '2000');
    const entries = await describeConfigs(client, GROUP, group);
    for (const [name, value, source] of [
      [interval, '2000', configSources.group],
      [timeout, '20000', configSources.file],
      ['share.session.timeout.ms', '45000', configSources.default],
      ['share.isolation.level', 'read_uncommitted', configSources.default],
    ] as const) {
      const what = `value, source, read_only and is_sensitive of ${name}`;
      expect('CFG-042', shown(entries.get(name)), what).equals([value, source, false, false]);
    }
  },
});
