import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import type { ConfigEntry } from '../../testkit/admin/configs.ts';
import {
  BROKER,
  type Change,
  changeConfigs,
  clusterDefaultResource,
  configSources,
  DELETE,
  describeConfigs,
  requireSettings,
  SET,
  setBrokerConfigs,
  TOPIC,
  untilConfig,
} from '../../testkit/admin/configs.ts';

const name = 'max.message.bytes';
const broker = 'message.max.bytes';
const kafkaDefault = '1048588';

const synonymsOf = (entry: ConfigEntry | undefined): unknown[][] =>
  (entry?.synonyms ?? []).map((row) => [row.name, row.value, row.source]);

/** The settings of all brokers. The controller may have made min.insync.replicas. */
const defaultsOfAll = async (client: Client): Promise<unknown[][]> =>
  [...(await describeConfigs(client, BROKER, '')).values()]
    .map((row) => [row.name, row.value, row.configSource])
    .filter(([setting]) => setting !== 'min.insync.replicas');

export default defineCase({
  id: 'config/sources',
  why: 'To change a value, an operator has to know where it is set and which value applies without it.',
  checks: ['CFG-017', 'CFG-018', 'CFG-022', 'CFG-052'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0 },
  optionalConfig: { [broker]: '900000' },
  // Cluster-wide defaults affect the topics of other cases.
  destructive: true,
  minEvidence: { layers: 7 },

  async run({ client, config, expect, evidence, topicName, untestable }) {
    // Set the limit of a message for all brokers, for one broker and for the topic, and delete these values
    // in reverse order. DescribeConfigs always shows the most specific one with its source: 1 is the topic, 2
    // the broker, 3 all brokers, 4 server.properties, and 5 the default.
    await requireSettings({ client, topicName }, { 'max.message.bytes': '600000' });
    const [topic, other] = [topicName('topic'), topicName('other')];
    await client.createTopic(topic, { subjectDefaults: true });
    const node = String(await client.leaderOf(topic));
    const atFirst = await untilConfig(client, [TOPIC, topic, name], () => true);
    const fromFile = config[broker];
    const firstValue = fromFile ?? String(atFirst?.value);
    const firstSource =
      fromFile === undefined && atFirst?.configSource !== configSources.file
        ? configSources.default
        : configSources.file;
    const others = await defaultsOfAll(client);
    const hasDefault = others.some(
      ([setting, , source]) => setting === broker && source === configSources.clusterDefault,
    );
    if (hasDefault && fromFile === undefined) untestable(`the cluster has a default for ${broker} already`);
    expect('CFG-022.2', hasDefault, 'the setting of the file is among those of all brokers').equals(false);
    const change = async (type: number, resource: string, line: Change): Promise<void> => {
      const codes = await changeConfigs(client, [[type, resource, [line]]], {
        node: resource === node ? Number(node) : undefined,
      });
      expect('CFG-017.1', codes, `error codes of ${line.join(' ')}`, 'error')
        .equals([NONE])
        .orStop();
    };
    const inForce = async (
      where: string,
      value: string,
      source: number,
    ): Promise<ConfigEntry | undefined> => {
      const entry = await untilConfig(client, [TOPIC, where, name], (row) => row?.value === value);
      expect('CFG-017', [entry?.value, entry?.configSource], `value and source of ${name}`).equals([
        value,
        source,
      ]);
      const [first] = entry?.synonyms ?? [];
      expect('CFG-018.1', [first?.value, first?.source], 'the first synonym').equals([value, source]);
      evidence('layers');
      return entry;
    };

    await inForce(topic, firstValue, firstSource);
    await setBrokerConfigs(client, clusterDefaultResource, { [broker]: '800000' });
    await inForce(topic, '800000', configSources.clusterDefault);
    await client.createTopic(other, { subjectDefaults: true });
    const elsewhere = await untilConfig(client, [TOPIC, other, name], (row) => row?.value === '800000');
    expect('CFG-022.1', elsewhere?.value, 'a topic that was created afterwards').equals('800000');
    const added = (await defaultsOfAll(client)).filter(
      ([setting]) => !others.some(([old]) => old === setting),
    );
    expect('CFG-022.2', added, 'new settings of all brokers').equals([
      [broker, '800000', configSources.clusterDefault],
    ]);
    const notForAll = others.filter(([, , source]) => source !== configSources.clusterDefault);
    expect('CFG-022.2', notForAll, 'settings of all brokers that were made elsewhere').equals([]);
    await setBrokerConfigs(client, Number(node), { [broker]: '700000' });
    await inForce(topic, '700000', configSources.broker);
    await change(TOPIC, topic, [name, SET, '600000']);
    const entry = await inForce(topic, '600000', configSources.topic);
    const below =
      fromFile === undefined
        ? synonymsOf(atFirst)
        : [
            [broker, fromFile, configSources.file],
            [broker, kafkaDefault, configSources.default],
          ];
    expect('CFG-018.1', synonymsOf(entry), 'all synonyms, in the order of precedence').equals([
      [name, '600000', configSources.topic],
      [broker, '700000', configSources.broker],
      [broker, '800000', configSources.clusterDefault],
      ...below,
    ]);
    const bare = await describeConfigs(client, TOPIC, topic, [name]);
    expect('CFG-052', bare.get(name)?.synonyms, 'synonyms that were not requested').equals([]);

    await change(TOPIC, topic, [name, DELETE, null]);
    await inForce(topic, '700000', configSources.broker);
    await change(BROKER, node, [broker, DELETE, null]);
    await inForce(topic, '800000', configSources.clusterDefault);
    await change(BROKER, clusterDefaultResource, [broker, DELETE, null]);
    await inForce(topic, firstValue, firstSource);
  },
});
