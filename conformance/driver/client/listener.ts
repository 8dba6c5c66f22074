/**
 * Some cases test the requests that a node sends, for example to its controller. Such a case acts as a fake
 * node: it opens this listener, takes the requests that arrive, and answers them itself.
 *
 * Shape   `take()` is called again and again; nothing happens in between.
 *         ApiVersions in a version that the runner does not know is answered here, so that a newer node
 *         retries with an older one.
 * Errors  bytes that are not a request throw `WireError`.
 */
import { UNSUPPORTED_VERSION } from '../../../spec/protocol/generated/error-codes.ts';
import { decodeRequest, encodeResponse } from '../../wire/request.ts';
import { messageOf, versionsOf } from '../../wire/schema.ts';
import type { Tree } from '../../wire/tree.ts';
import { perform } from '../subject/perform.ts';
import { apiNameOf } from '../subject/ranges.ts';
import { framed } from '../subject/session.ts';
import type { Subject } from '../subject/subject.ts';
import type { Listener, NodeRequest } from './client.ts';
import { asList } from './destinations.ts';
import type { Transcript } from './transcript.ts';

/** How long `take` waits for a connection if it has nothing else to do. */
const pauseMs = 20;

const highestVersion = (api: string): number => versionsOf(messageOf(`${api}Request`).validVersions).at(-1)!;

/**
 * Lowers the versions in an ApiVersions response to those that the runner can decode. A fake node repeats
 * the versions of a real node, which may be newer.
 */
function withKnownVersions(response: Tree): Tree {
  const apiKeys = asList(response.apiKeys).map((entry) => {
    const api = apiNameOf(Number(entry.apiKey));
    return api !== undefined && Number(entry.maxVersion) > highestVersion(api)
      ? { ...entry, maxVersion: highestVersion(api) }
      : entry;
  });
  return { ...response, apiKeys };
}

export class CaseListener implements Listener {
  readonly host: string;
  readonly port: number;
  readonly #subject: Subject;
  readonly #transcript: Transcript;
  readonly #listener: number;
  readonly #connections = new Set<number>();

  private constructor(
    subject: Subject,
    transcript: Transcript,
    opened: { readonly listener: number; readonly host: string; readonly port: number },
  ) {
    this.#subject = subject;
    this.#transcript = transcript;
    this.#listener = opened.listener;
    this.host = opened.host;
    this.port = opened.port;
  }

  static async open(subject: Subject, transcript: Transcript): Promise<CaseListener> {
    return new CaseListener(subject, transcript, await perform(subject, 'wire.listen', {}));
  }

  /**
   * Returns the requests that have arrived, and accepts a new connection. It waits briefly if there are none.
   */
  async take(): Promise<NodeRequest[]> {
    const requests: NodeRequest[] = [];
    for (const connection of this.#connections) requests.push(...(await this.#arrivedOn(connection)));
    const timeoutMs = requests.length === 0 ? pauseMs : 0;
    const accepted = await perform(this.#subject, 'wire.accept', { listener: this.#listener, timeoutMs });
    if ('connection' in accepted) this.#connections.add(accepted.connection);
    return requests;
  }

  async answer({ connection, api, version, correlationId }: NodeRequest, body: Tree): Promise<void> {
    const sent = api === 'ApiVersions' ? withKnownVersions(body) : body;
    const bytes = framed(encodeResponse(api, version, sent, { correlationId }));
    this.#transcript.note({ direction: 'sent', what: 'bytes', bytes, connection });
    await perform(this.#subject, 'wire.send', { connection, bytes: bytes.toBase64() });
  }

  async hangUp({ connection }: NodeRequest): Promise<void> {
    this.#connections.delete(connection);
    await this.#subject.call('wire.close', { connection });
  }

  async close(): Promise<void> {
    for (const connection of [...this.#connections, this.#listener])
      await this.#subject.call('wire.close', { connection });
    this.#connections.clear();
  }

  /**
   * Reads and decodes the requests that have already arrived on the connection. It rejects an ApiVersions of
   * an unknown version itself, and forgets a closed connection.
   */
  async #arrivedOn(connection: number): Promise<NodeRequest[]> {
    const requests: NodeRequest[] = [];
    for (;;) {
      const received = await perform(this.#subject, 'wire.receive', { connection, timeoutMs: 0 });
      if ('closed' in received) this.#connections.delete(connection);
      if (!('frame' in received)) return requests;
      const bytes = Uint8Array.fromBase64(received.frame);
      this.#transcript.note({ direction: 'received', what: 'bytes', bytes, connection });
      if (await this.#rejectNewerApiVersions(connection, bytes)) continue;
      const { header, body, api, version } = decodeRequest(bytes);
      const correlationId = header.correlationId as number;
      requests.push({ connection, api, version, correlationId, clientId: header.clientId as string, body });
    }
  }

  /**
   * Answers an ApiVersions request of an unknown version with UNSUPPORTED_VERSION, and returns whether the
   * request was one. The response has version 0, as KIP-511 requires.
   */
  async #rejectNewerApiVersions(connection: number, bytes: Uint8Array): Promise<boolean> {
    const { apiKey } = messageOf('ApiVersionsRequest');
    const maxVersion = highestVersion('ApiVersions');
    const header = Buffer.from(bytes.subarray(0, 8));
    if (header.length < 8 || header.readInt16BE(0) !== apiKey || header.readInt16BE(2) <= maxVersion)
      return false;

    await this.answer(
      {
        connection,
        api: 'ApiVersions',
        version: 0,
        correlationId: header.readInt32BE(4),
        clientId: '',
        body: {},
      },
      { errorCode: UNSUPPORTED_VERSION, apiKeys: [{ apiKey, minVersion: 0, maxVersion }] },
    );
    return true;
  }
}
