/**
 * Applies limitations (deliberate bugs or omissions, see limitation.ts) to the bytes of one connection
 * between a client and a complete broker.
 *
 * Errors  bytes that are no valid request pass unchanged, so that the broker reacts to them.
 */
import { apiName } from '../../../spec/protocol/api-keys.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { commonRange, type VersionRange } from '../../driver/subject/ranges.ts';
import { framed } from '../../driver/subject/session.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  writtenVersion,
} from '../../wire/request.ts';
import { sameValue, type Tree } from '../../wire/tree.ts';
import { type Limitation, unlessInvalid } from './limitation.ts';

const maxRequestBytes = 104_857_600;
/** No broker knows this number as an API key or as a version. */
const unknown = 32_767;

interface Waiting {
  readonly correlationId: number;
  readonly bytes: Uint8Array;
  /** The request as the client sent it. */
  readonly sent: Sent;
  /** The request that the broker got. */
  readonly passed: Sent;
  /** The response that a limitation gives in place of the broker. */
  readonly answer?: Tree | undefined;
}

export class LimitedConnection {
  readonly #limitations: readonly Limitation[];
  readonly #brokers: number;
  /** The requests whose responses may change. */
  readonly #waiting: Waiting[] = [];
  #held: Buffer = Buffer.alloc(0);

  constructor(limitations: readonly Limitation[], brokers: number) {
    this.#limitations = limitations;
    this.#brokers = brokers;
  }

  get awaitsResponse(): boolean {
    return this.#waiting.length > 0;
  }

  /** Takes bytes of the client and returns those for the broker. An incomplete frame is held back. */
  toBroker(bytes: Uint8Array): Uint8Array {
    const passed: Uint8Array[] = [];
    this.#held = Buffer.concat([this.#held, bytes]);
    while (this.#held.length >= 4) {
      const length = this.#held.readUInt32BE(0);
      const isFrame = length <= maxRequestBytes;
      if (isFrame && this.#held.length < 4 + length) break;
      const request = isFrame ? this.#request(this.#held.subarray(4, 4 + length)) : this.#held;
      if (request) passed.push(isFrame ? framed(request) : request);
      this.#held = this.#held.subarray(4 + length);
    }
    return Buffer.concat(passed);
  }

  /** The request of the broker to which this is the response, if a limitation concerns it. */
  requestOf(payload: Buffer): Sent | undefined {
    const [oldest] = this.#waiting;
    return payload.length >= 4 && oldest?.correlationId === payload.readInt32BE(0)
      ? oldest.passed
      : undefined;
  }

  /** Takes the payload of a response and returns that for the client. */
  toClient(payload: Buffer): Uint8Array {
    if (!this.requestOf(payload)) return payload;
    const waiting = this.#waiting.shift()!;
    return this.#changing(waiting.sent.api).reduce(
      (bytes, { frame }) => frame?.(bytes, waiting.sent) ?? bytes,
      this.#response(payload, waiting),
    );
  }

  #response(payload: Buffer, { correlationId, bytes, sent, passed, answer }: Waiting): Uint8Array {
    const { api, version } = passed;
    if (answer) return encodeResponse(api, sent.version, answer, { correlationId });
    if (this.#unserved(api, sent.version) === 'truncates') return payload.subarray(0, -1);
    if (this.#unserved(api, sent.version) === 'echoes') return bytes;
    if (writtenVersion(sent, payload) !== sent.version) return payload;
    const mayChange = api === 'ApiVersions' || this.#changing(api).some(({ response }) => response);
    if (version === sent.version && !mayChange) return payload;
    const body = unlessInvalid(() => decodeResponse(api, version, new Uint8Array(payload)).body);
    if (!body) return payload;
    const changed = this.#changing(api).reduceRight(
      (tree, { response }) => response?.(tree, sent, correlationId) ?? tree,
      api === 'ApiVersions' ? this.#advertised(body) : body,
    );
    if (version === sent.version && sameValue(changed, body)) return payload;
    return encodeResponse(api, sent.version, changed, { correlationId });
  }

  #request(payload: Buffer): Uint8Array | undefined {
    const api = payload.length < 4 ? undefined : apiName(payload.readInt16BE(0));
    if (api === undefined) return payload;
    const version = payload.readInt16BE(2);
    const unserved = this.#unserved(api, version);
    if (unserved === 'drops') return undefined;
    if (unserved === 'closes' || !this.#remaining(api, { min: version, max: version })) {
      // A broker answers ApiVersions in an unknown version, but closes the connection after an unknown API
      // key.
      payload.writeInt16BE(unknown, unserved === 'closes' ? 0 : 2);
      return payload;
    }
    const changing = this.#changing(api);
    if (changing.length === 0 && api !== 'ApiVersions') return payload;
    const sent = unlessInvalid(() => decodeRequest(new Uint8Array(payload)));
    if (!sent) return payload;
    const changed = changing.reduce<Sent>((one, { request }) => request?.(one, this.#brokers) ?? one, sent);
    const { correlationId, clientId } = sent.header as { correlationId: number; clientId: string | null };
    if (sent.body.acks !== 0) {
      const answer = changing.map((each) => each.answer?.(sent)).find(Boolean);
      this.#waiting.push({ correlationId, bytes: payload, sent, passed: changed, answer });
      // The broker must not get this request. It gets a harmless ApiVersions instead, whose response is later
      // replaced by `answer`, so that the responses stay in order.
      if (answer) return encodeRequest('ApiVersions', 0, {}, { correlationId, clientId });
    }
    if (changed.version === version && sameValue(changed.body, sent.body)) return payload;
    return encodeRequest(api, changed.version, changed.body, { correlationId, clientId });
  }

  #unserved(api: string, version: number): string | undefined {
    return this.#changing(api).find(({ unserved }) => unserved && version >= unserved.from)?.unserved?.how;
  }

  #changing(api: string): Limitation[] {
    return this.#limitations.filter(({ apis }) => apis?.includes(api) ?? true);
  }

  #remaining(api: string, range: VersionRange): VersionRange | undefined {
    return this.#limitations.reduce<VersionRange | undefined>(
      (left, { versions }) => commonRange(left, versions?.[api] ?? left),
      range,
    );
  }

  #advertised(body: Tree): Tree {
    const missing = this.#limitations.some((each) => each.listsMissingApis) && { min: -1, max: -1 };
    const apiKeys = asList(body.apiKeys).flatMap((row) => {
      const served = { min: Number(row.minVersion), max: Number(row.maxVersion) };
      const range = this.#remaining(apiName(Number(row.apiKey)) ?? '', served) ?? missing;
      return range ? [{ ...row, minVersion: range.min, maxVersion: range.max }] : [];
    });
    return { ...body, apiKeys };
  }
}
