/**
 * Imitates brokers that refuse a setting, ignore it, or raise it to a minimum, by changing the messages of a
 * correct broker. A setting is refused by giving it a name that the broker does not know.
 */
import { INVALID_CONFIG } from '../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { type Limitation, withRows } from './limitation.ts';

const apis = ['CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs', 'DescribeConfigs'];

const isOf = (setting: string, { name }: Tree): boolean => name === setting || name === `internal.${setting}`;
const topicOf = ({ name, resourceName }: Tree): string => String(name ?? resourceName);

function withSetting(body: Tree, setting: string, change: (config: Tree, topic: string) => Tree[]): Tree {
  const changed = (row: Tree): Tree => {
    if (!row.configs) return row;
    const configs = asList(row.configs).flatMap((one) =>
      isOf(setting, one) ? change(one, topicOf(row)) : [one],
    );
    return { ...row, configs };
  };
  return ['topics', 'resources', 'results'].reduce((tree, list) => withRows(tree, list, changed), body);
}

const inRequests = (setting: string, change: Parameters<typeof withSetting>[2]): Limitation => ({
  apis,
  request: (sent) => ({ ...sent, body: withSetting(sent.body, setting, change) }),
});

export const refusedSetting = (setting: string): Limitation =>
  inRequests(setting, (config) => [{ ...config, name: `unsupported.${setting}` }]);

const topicResource = 2;
const brokerResource = 4;

/** Changes the settings of each topic that a request creates or configures. */
function inSettingsOfTopics(change: (configs: readonly Tree[]) => Tree[]): Limitation {
  const changed = (row: Tree): Tree =>
    row.configs && (row.resourceType ?? topicResource) === topicResource
      ? { ...row, configs: change(asList(row.configs)) }
      : row;
  return {
    apis,
    request: (sent) => ({
      ...sent,
      body: withRows(withRows(sent.body, 'topics', changed), 'resources', changed),
    }),
  };
}

/** Every setting of a topic gets INVALID_CONFIG. */
export const refusedTopicSettings: Limitation = inSettingsOfTopics((configs) =>
  configs.map((config) => ({ ...config, name: `unsupported.${config.name}` })),
);

/** Every setting of a topic is accepted, and the topic keeps the defaults. */
export const ignoredTopicSettings: Limitation = inSettingsOfTopics(() => []);

/** No setting of a broker changes while it runs. A request that names one is refused as a whole. */
export const refusedBrokerSettings: Limitation = {
  apis: ['AlterConfigs', 'IncrementalAlterConfigs'],
  answer({ body }) {
    const resources = asList(body.resources);
    if (!resources.some(({ resourceType }) => resourceType === brokerResource)) return undefined;
    const responses = resources.map(({ resourceType, resourceName }) => ({
      errorCode: INVALID_CONFIG,
      resourceType: resourceType!,
      resourceName: resourceName!,
    }));
    return { responses };
  },
};

export const ignoredSetting = (setting: string): Limitation => inRequests(setting, () => []);

/** Smaller values are accepted and described, and the minimum is in effect. */
export function clampedSetting(setting: string, minimum: number): Limitation {
  const accepted = new Map<string, Value>();
  return {
    ...inRequests(setting, (config, topic) => {
      const isRaised = Number(config.value) > 0 && Number(config.value) < minimum;
      if (Number(config.value) > 0) accepted.set(topic, config.value!);
      return [isRaised ? { ...config, value: String(minimum) } : config];
    }),
    response: (body) =>
      withSetting(body, setting, (config, topic) => [
        config.value === String(minimum) ? { ...config, value: accepted.get(topic) ?? config.value } : config,
      ]),
  };
}
