import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { ConfigEntry } from '../../testkit/admin/configs.ts';
import {
  BROKER,
  changeConfigs,
  DELETE,
  describeConfigs,
  SET,
  TOPIC,
  topicConfigValues,
  untilConfig,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import { fileAtLimits } from './limits.ts';

const [millis, minutes, hours] = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'];

const synonymsOf = (entry: ConfigEntry | undefined): string[] =>
  (entry?.synonyms ?? []).map(({ name, value, source }) => `${name}=${value} (${source})`);

export default defineCase({
  id: 'config/coarser-units',
  why: 'Most files give the retention in hours, and topics have it in milliseconds.',
  checks: ['CFG-041'],
  since: '3.9',
  apis: { IncrementalAlterConfigs: 0, DescribeConfigs: 1 },
  needs: ['config'],
  // The case changes the broker. A setting that others do not have gives it a cluster of its own.
  config: { ...fileAtLimits, 'num.partitions': '1' },

  async run({ client, cluster, expect, topicName }) {
    // server.properties has times in minutes and hours, and a topic shows them in milliseconds. The synonyms
    // list each unit with its source: 2 is a dynamic broker setting, 4 the file, and 5 the default.
    const [topic, node] = [topicName(), String(cluster.nodes[0])];
    // The leader describes the topic, and the first broker itself.
    await client.createTopic(topic, { subjectDefaults: true, replicas: [Number(node)] });
    const converted = {
      'retention.ms': '5400000',
      'segment.ms': '18000000',
      'segment.jitter.ms': '3600000',
      'flush.ms': '7000',
    };
    expect('CFG-041', await topicConfigValues(client, topic, Object.keys(converted)), 'values').equals(
      converted,
    );

    const coarser = [`${minutes}=90 (4)`, `${hours}=168 (5)`];
    const entries = await describeConfigs(client, BROKER, node, null, { includeSynonyms: true });
    for (const [name, synonyms] of [
      [minutes, coarser],
      [hours, coarser.slice(1)],
      ['log.roll.hours', ['log.roll.hours=5 (4)', 'log.roll.hours=168 (5)']],
      ['log.cleaner.threads', ['log.cleaner.threads=4 (4)', 'log.cleaner.threads=1 (5)']],
    ] as const)
      expect('CFG-041', synonymsOf(entries.get(name)), `synonyms of ${name}`).equals(synonyms);

    const codes = await changeConfigs(client, [[BROKER, node, [[millis, SET, '7000000']]]]);
    expect('CFG-041', codes, 'error codes of the change', 'error').equals([NONE]).orStop();
    const finer = await untilConfig(
      client,
      [TOPIC, topic, 'retention.ms'],
      (entry) => entry?.value === '7000000',
    );
    expect('CFG-041', synonymsOf(finer), `synonyms of retention.ms with ${millis}`).equals([
      `${millis}=7000000 (2)`,
      ...coarser,
    ]);
    await changeConfigs(client, [[BROKER, node, [[millis, DELETE, null]]]]);
    await waitForConfig(client, 'CFG-041', [TOPIC, topic, 'retention.ms'], converted['retention.ms']);
  },
});
