/**
 * The broker's configuration while it runs: what was changed for this broker and for all brokers, over the
 * file.
 *
 * Shape   `checkDynamicConfig` says whether settings may be made in one of the two layers; `layered` is the
 *         configuration with both of them, as they are stored.
 * Units   as the names say.
 * Errors  an error is a message; Kafka returns it with INVALID_REQUEST, not INVALID_CONFIG (KAFKA-13609).
 * Source  kafka@4.3.1:server/src/main/java/org/apache/kafka/server/config/DynamicBrokerConfig.java#validateConfigs,
 *         updateCurrentConfig; KIP-226
 */
import { assert } from '../base/assert.ts';
import { parseBrokerLayers } from './broker-config.ts';
import type { BrokerConfig, BrokerLayers } from './broker-values.ts';
import { checkChange } from './change-checks.ts';
import { isConfigError, parseConfigValue } from './config-value.ts';
import { brokenRule } from './cross-checks.ts';
import { securesListener } from './listener-settings.ts';
import { checkTopicDefaults } from './topic-config.ts';

/** Whose settings: one broker's own, or the default of all brokers. */
export type DynamicLayer = 'own' | 'cluster';

/**
 * Matches the settings of one listener that cannot be a default of all brokers, which are all but its limits.
 */
const OF_ONE_BROKERS_LISTENER =
  /^listener\.name\.[^.]*\.(?!(max\.connections|max\.connection\.creation\.rate|num\.network\.threads)$)/;

/**
 * Why these settings may not be made in the layer, in Kafka's order of asking, or `undefined`.
 * @requirement CFG-025
 */
export function checkDynamicConfig(
  settings: ReadonlyMap<string, string>,
  layer: DynamicLayer,
  broker: BrokerConfig,
): string | undefined {
  const names = [...settings.keys()];
  const fixed = names.filter((name) => !mayChange(name, broker));
  if (fixed.length > 0) return `Cannot update these configs dynamically: [${fixed.join(', ')}]`; // CFG-005
  const perListener = names.filter((name) => name.startsWith('ssl.') && broker.definition(name));
  if (perListener.length > 0) {
    return (
      'These security configs can be dynamically updated only per-listener using the listener prefix: ' +
      `[${perListener.join(', ')}]`
    );
  }
  const [invalid] = valueErrors(settings, broker); // CFG-024
  if (invalid !== undefined) return invalid.reason;
  const perBroker = names.filter((name) => broker.definition(name)?.dynamic === 'per-broker');
  // CFG-045
  const needBrokerId = [...perBroker, ...names.filter((name) => OF_ONE_BROKERS_LISTENER.test(name))];
  if (layer === 'cluster' && needBrokerId.length > 0) {
    return `Cannot update these configs at default cluster level, broker id must be specified: [${needBrokerId.join(', ')}]`;
  }
  // OURS: the listeners are those of the start; what would have no effect is not accepted.
  const ofListeners = [...perBroker, ...names.filter((name) => securesListener(name, broker))];
  if (ofListeners.length > 0) return `Cannot be changed while this broker runs: [${ofListeners.join(', ')}]`;
  const next = parsedLayers({ ...broker.layers, [layer]: settings });
  const broken = brokenRule(next);
  if (broken !== undefined) return `requirement failed: ${broken.sentence}`; // CFG-029
  return checkTopicDefaults(next)?.sentence ?? checkChange(broker, next); // CFG-040
}

/** A stored setting that has no effect. */
export interface IgnoredSetting {
  readonly layer: DynamicLayer;
  readonly name: string;
  readonly reason: string;
}

/**
 * The configuration with these stored layers over the file. Stored settings can be invalid if another release
 * wrote them or the file has changed: they are ignored with a warning.
 * @requirement CFG-014 CFG-015
 */
export function layered(
  file: BrokerConfig,
  own: ReadonlyMap<string, string>,
  cluster: ReadonlyMap<string, string>,
  ignored?: (setting: IgnoredSetting) => void,
): BrokerConfig {
  const layers = { ...file.layers, own: new Map(own), cluster: new Map(cluster) };
  const leaveOut = (layer: DynamicLayer, name: string, reason: string): void => {
    layers[layer].delete(name); // CFG-032
    ignored?.({ layer, name, reason });
  };
  for (const layer of ['own', 'cluster'] as const)
    for (const { name, reason } of storedErrors(layers[layer], file)) leaveOut(layer, name, reason);
  for (;;) {
    const config = parsedLayers(layers);
    const error = brokenRule(config) ?? checkTopicDefaults(config);
    // Without any stored setting the file is left, which was checked at the start: there is an end.
    const blamed = error?.names.find((name) => layers.own.has(name) || layers.cluster.has(name));
    if (error === undefined || blamed === undefined) return config;
    leaveOut(layers.own.has(blamed) ? 'own' : 'cluster', blamed, error.sentence);
  }
}

function parsedLayers(layers: BrokerLayers): BrokerConfig {
  const config = parseBrokerLayers(layers);
  assert(!isConfigError(config), 'each setting of each layer was looked at');
  return config;
}

interface SettingError {
  readonly name: string;
  readonly reason: string;
}

function storedErrors(settings: ReadonlyMap<string, string>, broker: BrokerConfig): SettingError[] {
  const fixed = [...settings.keys()].filter((name) => !mayChange(name, broker));
  return [
    ...fixed.map((name) => ({ name, reason: 'it can only be set in the properties file' })),
    ...valueErrors(settings, broker).filter(({ name }) => !fixed.includes(name)),
  ];
}

/** Names without a definition belong to plug-ins, which are asked nothing here. */
function mayChange(name: string, broker: BrokerConfig): boolean {
  const definition = broker.definition(name);
  return definition === undefined || definition.dynamic !== undefined;
}

function valueErrors(settings: ReadonlyMap<string, string>, broker: BrokerConfig): SettingError[] {
  return [...settings].flatMap(([name, text]) => {
    const definition = broker.definition(name);
    const parsed = definition === undefined ? undefined : parseConfigValue(definition, text);
    return parsed !== undefined && isConfigError(parsed) ? [{ name, reason: parsed.message }] : [];
  });
}
