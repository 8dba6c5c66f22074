/**
 * Reads the frames that nodes send to each other in Kafka's protocol.
 *
 * Shape   a response is read with the API and version of its request.
 */
import { codec, type Messages } from '../../../reference/core/protocol/codec.ts';
import { decodeRequestHeader, decodeResponseHeader } from '../../../reference/core/protocol/headers.ts';
import { apiName } from '../../../spec/protocol/api-keys.ts';
import { errorName } from '../../../spec/protocol/errors.ts';
import type { Decoded, Protocol } from './protocol.ts';

/** They come all the time. A Fetch counts only if it brings records or tells a follower to truncate. */
const routine = new Set(['BrokerHeartbeat', 'Heartbeat', 'ApiVersions', 'Fetch']);

export class KafkaMessages implements Protocol {
  readonly #versions = new Map<string, number>();

  request(frame: Uint8Array, connection: string): Decoded {
    const { apiKey, apiVersion, correlationId, end } = decodeRequestHeader(frame);
    const api = apiName(apiKey)!;
    this.#versions.set(`${connection} ${apiKey} ${correlationId}`, apiVersion);
    const fields = codec(`${api}Request` as keyof Messages, apiVersion).decode(frame, end).value;
    const isRoutine =
      routine.has(api) && !has(fields, (name, value) => name === 'wantShutDown' && value === true);
    return { api, fields: { version: apiVersion, ...fields }, error: undefined, isRoutine };
  }

  response(frame: Uint8Array, connection: string, apiKey: number): Decoded {
    const key = `${connection} ${apiKey} ${new DataView(frame.buffer, frame.byteOffset).getInt32(0)}`;
    const version = this.#versions.get(key)!;
    const api = apiName(apiKey)!;
    const { end } = decodeResponseHeader(apiKey, version, frame);
    const fields = codec(`${api}Response` as keyof Messages, version).decode(frame, end).value;
    const error = firstError(fields);
    return { api, fields, error, isRoutine: routine.has(api) && error === undefined && !has(fields, isNews) };
  }
}

const isNews = (name: string, value: unknown): boolean =>
  (name === 'records' && value instanceof Uint8Array && value.length > 0) ||
  (name === 'endOffset' && Number(value) >= 0);

function* fieldsOf(value: unknown): Generator<[string, unknown]> {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  for (const entry of Object.entries(value)) {
    yield entry;
    yield* fieldsOf(entry[1]);
  }
}

const has = (message: unknown, test: (name: string, value: unknown) => boolean): boolean =>
  [...fieldsOf(message)].some(([name, value]) => test(name, value));

function firstError(message: unknown): string | undefined {
  const found = [...fieldsOf(message)].find(([name, value]) => name === 'errorCode' && value !== 0);
  return found && errorName(found[1] as number);
}
