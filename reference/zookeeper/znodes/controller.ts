/**
 * `/controller`, `/controller_epoch`, `/cluster/id` and `/feature`: one value each for the whole cluster.
 *
 * Shape   encoders and decoders of the data.
 * Errors  `undefined` for malformed data.
 * Source  kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala#ControllerZNode, #ControllerEpochZNode,
 *         #ClusterIdZNode, #FeatureZNode
 */
import type { WallMs } from '../../core/base/ids.ts';
import {
  asDigits,
  asInt,
  asMap,
  asObject,
  asText,
  readJson,
  readText,
  writeJson,
  writeText,
} from './json.ts';

export interface ControllerRegistration {
  readonly brokerId: number;
  /** 0 or more while a KRaft controller owns the cluster (KIP-866). */
  readonly kraftEpoch: number;
}

export const encodeController = (brokerId: number, now: WallMs, kraftEpoch = -1): Uint8Array =>
  writeJson({ version: 2, brokerid: brokerId, timestamp: `${now}`, kraftControllerEpoch: kraftEpoch });

/** Version 1 has no `kraftControllerEpoch`. */
export function decodeController(data: Uint8Array): ControllerRegistration | undefined {
  const json = readJson(data);
  const brokerId = asInt(json?.brokerid);
  const kraftEpoch = asInt(json?.kraftControllerEpoch ?? -1);
  return brokerId === undefined || kraftEpoch === undefined ? undefined : { brokerId, kraftEpoch };
}

export const encodeControllerEpoch = (epoch: number): Uint8Array => writeText(`${epoch}`);
export const decodeControllerEpoch = (data: Uint8Array): number | undefined =>
  asInt(asDigits(readText(data)));

/** Its version is a string. */
export const encodeClusterId = (id: string): Uint8Array => writeJson({ version: '1', id });
export const decodeClusterId = (data: Uint8Array): string | undefined => asText(readJson(data)?.id);

export interface FinalizedFeatures {
  /** False where the cluster is older than finalized features (KIP-584). */
  readonly isEnabled: boolean;
  readonly levels: ReadonlyMap<string, number>;
}

export const encodeFeatures = ({ isEnabled, levels }: FinalizedFeatures): Uint8Array =>
  writeJson({
    features: Object.fromEntries([...levels].map(([name, level]) => [name, { max_version_level: level }])),
    version: 2,
    status: isEnabled ? 1 : 0,
  });

/** Version 1 also has `min_version_level`. */
export function decodeFeatures(data: Uint8Array): FinalizedFeatures | undefined {
  const json = readJson(data);
  const version = asInt(json?.version);
  const status = asInt(json?.status);
  const levels = asMap(json?.features, (levels) => asInt(asObject(levels)?.max_version_level));
  const isKnown = (version === 1 || version === 2) && (status === 0 || status === 1);
  return isKnown && levels !== undefined ? { isEnabled: status === 1, levels } : undefined;
}
