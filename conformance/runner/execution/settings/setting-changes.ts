/**
 * Decodes which configurations or feature levels a request changes, and whether its response refuses that, so
 * that changed-settings.ts can undo it. Bytes that are no such request have no changes.
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { asList } from '../../../driver/client/destinations.ts';
import { apiNameOf } from '../../../driver/subject/ranges.ts';
import { decodeRequest, decodeResponse } from '../../../wire/request.ts';
import type { Tree } from '../../../wire/tree.ts';
import { WireError } from '../../../wire/wire-error.ts';

/** The resource types of configurations. */
export const resourceTypes = { topic: 2, broker: 4, loggers: 8, clientMetrics: 16, group: 32 } as const;

/** A resource of the APIs for configurations, or the features of the cluster. */
export interface Resource {
  readonly type: number | 'features';
  readonly name: string;
}

/** What one request changes of one resource. */
export interface Change {
  readonly resource: Resource;
  readonly names: readonly string[];
  /** The API matters, because AlterConfigs also removes the settings that it does not name. */
  readonly api: string;
  readonly version: number;
  readonly correlationId: number;
}

const changingApis: readonly unknown[] = ['AlterConfigs', 'IncrementalAlterConfigs', 'UpdateFeatures'];
/** After these errors the change may still take effect. */
const undecidedErrors: readonly unknown[] = [errorCodes.UNKNOWN_SERVER_ERROR, errorCodes.REQUEST_TIMED_OUT];

const lengthBytes = 4;

/** Returns the value of `decode`, or `undefined` if the bytes cannot be read. */
function ifReadable<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

/**
 * Returns the changes in the bytes of `wire.send`, except those of topics and groups whose names contain the
 * prefix of the tests.
 */
export function changesIn(base64: string, prefix: string): Change[] {
  // Eight characters are the length and the API key.
  const start = Buffer.from(base64.slice(0, 8), 'base64');
  if (start.byteLength < 6 || !changingApis.includes(apiNameOf(start.readInt16BE(lengthBytes)))) return [];

  const payload = Buffer.from(Uint8Array.fromBase64(base64)).subarray(lengthBytes);
  const request = ifReadable(() => decodeRequest(payload));
  if (request === undefined || request.body.validateOnly === true) return [];

  const { api, version, body } = request;
  const origin = { api, version, correlationId: payload.readInt32BE(4) };
  if (api === 'UpdateFeatures') {
    const names = asList(body.featureUpdates).map(({ feature }) => String(feature));
    return [{ ...origin, names, resource: { type: 'features', name: '' } }];
  }

  const changes = asList(body.resources).map(({ resourceType, resourceName, configs }) => ({
    ...origin,
    resource: { type: Number(resourceType), name: String(resourceName) },
    names: asList(configs).map(({ name }) => String(name)),
  }));
  return changes.filter(({ resource }) => isOfCluster(resource, prefix));
}

/** Whether the resource can exist, and is no topic or group of the tests. */
function isOfCluster({ type, name }: Resource, prefix: string): boolean {
  if (type === resourceTypes.topic || type === resourceTypes.group) return !name.includes(prefix);
  return Object.values(resourceTypes).some((each) => each === type);
}

/** Whether the change may have taken effect: it has, unless this response to its request refuses it. */
export function mayHaveApplied({ api, version, resource }: Change, frame: Uint8Array): boolean {
  const body = ifReadable(() => decodeResponse(api, version, frame).body) ?? {};
  const isRefusal = ({ errorCode }: Tree): boolean =>
    Boolean(errorCode) && !undecidedErrors.includes(errorCode);
  const isOwn = ({ resourceType, resourceName }: Tree): boolean =>
    resourceType === resource.type && resourceName === resource.name;

  const rows = resource.type === 'features' ? asList(body.results) : asList(body.responses).filter(isOwn);
  return !isRefusal(body) && (rows.length === 0 || !rows.every(isRefusal));
}

/** Names a resource, as in `all brokers` or `broker 1`. */
export function resourceText({ type, name }: Resource): string {
  if (type === 'features') return 'the features';
  if (type === resourceTypes.broker) return name === '' ? 'all brokers' : `broker ${name}`;
  if (type === resourceTypes.loggers) return `the loggers of broker ${name}`;
  if (type === resourceTypes.clientMetrics) return `the metrics subscription ${name}`;
  return `the ${type === resourceTypes.topic ? 'topic' : 'group'} ${name}`;
}
