import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { BROKER, configSources, describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';
import { metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import type { Tree } from '../../wire/tree.ts';

const partitionSettings: Readonly<Record<string, string>> = {
  __consumer_offsets: 'offsets.topic.num.partitions',
  __transaction_state: 'transaction.state.log.num.partitions',
};

/** The configuration of each topic: a value, or the broker setting that has it. */
const configs: Readonly<Record<string, Readonly<Record<string, string | { readonly setting: string }>>>> = {
  __consumer_offsets: {
    'compression.type': 'producer',
    'segment.bytes': { setting: 'offsets.topic.segment.bytes' },
  },
  __transaction_state: {
    'compression.type': 'uncompressed',
    'unclean.leader.election.enable': 'false',
    'min.insync.replicas': { setting: 'transaction.state.log.min.isr' },
    'segment.bytes': { setting: 'transaction.state.log.segment.bytes' },
  },
};

export default defineCase({
  id: 'controller/internal-topics',
  why: 'Groups and transactional ids are mapped to these partitions by the partition count, which can never change.',
  checks: ['TOP-037', 'TOP-056', 'META-033'],
  apis: { DescribeConfigs: 1, Metadata: 4 },
  axes: { topic: Object.keys(partitionSettings) },
  needs: ['config'],
  config: { 'auto.create.topics.enable': 'true', 'num.partitions': '3' },

  async run({ client, cluster, expect, axis, eachExample }) {
    const name = String(axis.topic);
    const setting = partitionSettings[name]!;
    const body = { topics: [{ name }], allowAutoTopicCreation: true };
    const answer = await metadataUntil(
      client,
      client.version('Metadata', 12),
      body,
      (each) => topicNamed(each, name)?.errorCode === NONE,
    );
    const partitions = (topicNamed(answer, name)?.partitions ?? []) as readonly Tree[];
    const wanted = (await describeConfigs(client, BROKER, String(cluster.nodes[0]), [setting])).get(setting);
    expect('TOP-037', partitions.length, `partitions of ${name}`).equals(Number(wanted?.value));
    const policy = (await describeConfigs(client, TOPIC, name, ['cleanup.policy'])).get('cleanup.policy');
    expect('TOP-037', policy?.value, `cleanup.policy of ${name}`).equals('compact');
    expect('META-033', topicNamed(answer, name)?.isInternal, `is_internal of ${name}`).equals(true);

    const ofTopic = await describeConfigs(client, TOPIC, name, Object.keys(configs[name]!));
    await eachExample(Object.entries(configs[name]!), async ([key, from]) => {
      const value =
        typeof from === 'string'
          ? from
          : (await describeConfigs(client, BROKER, String(cluster.nodes[0]), [from.setting])).get(
              from.setting,
            )?.value;
      const entry = ofTopic.get(key);
      expect('TOP-056', [entry?.value, entry?.configSource], `value and source of ${key}`).equals([
        value,
        configSources.topic,
      ]);
    });
  },
});
