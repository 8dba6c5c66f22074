/**
 * `/config/TYPE/NAME`: the settings of a topic, a broker, a client, a user or an address;
 * `/config/changes/…`: whose settings changed.
 *
 * Shape   encodes version 1 of settings and version 2 of notifications; decodes all.
 * Errors  `undefined` for malformed data. Settings without the field `config` are none, as in Kafka.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala#ConfigEntityZNode,
 *         #ConfigEntityChangeNotificationSequenceZNode;
 *         server/ZkConfigManager.scala#ConfigChangedNotificationHandler
 */
import { asInt, asMap, asObject, asText, readJson, writeJson } from './json.ts';

export const encodeConfig = (settings: ReadonlyMap<string, string>): Uint8Array =>
  writeJson({ version: 1, config: Object.fromEntries(settings) });

export function decodeConfig(data: Uint8Array): ReadonlyMap<string, string> | undefined {
  const json = readJson(data);
  return json === undefined ? undefined : asMap(asObject(json.config) ?? {}, asText);
}

/** `entityPath`: type and name, `topics/orders`. */
export const encodeConfigChange = (entityPath: string): Uint8Array =>
  writeJson({ version: 2, entity_path: entityPath });

export function decodeConfigChange(data: Uint8Array): string | undefined {
  const json = readJson(data);
  const version = asInt(json?.version);
  if (version === 2) return asText(json?.entity_path);
  const [type, name] = [asText(json?.entity_type), asText(json?.entity_name)];
  const isKnown = version === 1 && (type === 'topics' || type === 'clients');
  return isKnown && name !== undefined ? `${type}/${name}` : undefined;
}
