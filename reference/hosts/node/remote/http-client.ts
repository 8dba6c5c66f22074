/**
 * HTTP for S3 and WebHDFS: one request with a streamed body, and its whole answer.
 *
 * Shape   node:http, because `fetch` fails on the 100 Continue that a data node of HDFS sends unasked.
 *         Redirects are not followed.
 * Errors  rejects if the connection fails or is silent for a minute, and if the answer is cut off or too
 *         long.
 */
import http, { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { TransientError } from '../retries.ts';
import type { Content } from './content.ts';

/** The bytes of `content` from `start` to before `end`. */
export interface HttpBody {
  readonly content: Content;
  readonly start: number;
  readonly end: number;
}

export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly url: URL;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: HttpBody;
  /** The size limit of the response, if it can be longer than a message. */
  readonly limitBytes?: number;
  readonly signal: AbortSignal;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Uint8Array;
}

const SILENCE_MS = 60_000;
const MESSAGE_BYTES = 1024 * 1024;

export const wholeBody = (content: Content): HttpBody => ({ content, start: 0, end: content.sizeBytes });
export const textOf = ({ bytes }: HttpAnswer): string => new TextDecoder().decode(bytes);
export const isSuccess = ({ status }: { readonly status: number }): boolean => status >= 200 && status < 300;

export class HttpClient {
  readonly #plain = new http.Agent({ keepAlive: true });
  readonly #secure = new https.Agent({ keepAlive: true });

  async exchange(asked: HttpRequest): Promise<HttpAnswer> {
    for (;;) {
      const request = this.#open(asked);
      try {
        return await exchangeOn(request, asked);
      } catch (error) {
        // The server may close an idle connection at the moment in which it is used again.
        const { code } = error as NodeJS.ErrnoException;
        if (!request.reusedSocket || (code !== 'ECONNRESET' && code !== 'EPIPE')) throw error;
      }
    }
  }

  close(): void {
    this.#plain.destroy();
    this.#secure.destroy();
  }

  #open({ method, url, headers, body, signal }: HttpRequest): ClientRequest {
    signal.throwIfAborted();
    const length = body === undefined ? {} : { 'content-length': String(body.end - body.start) };
    const options = { method, headers: { ...headers, ...length }, signal, timeout: SILENCE_MS };
    const request =
      url.protocol === 'https:'
        ? https.request(url, { ...options, agent: this.#secure })
        : http.request(url, { ...options, agent: this.#plain });
    request.on('timeout', () => request.destroy(new TransientError(`${url.host} sent nothing for a minute`)));
    return request;
  }
}

async function exchangeOn(
  request: ClientRequest,
  { body, limitBytes = 0 }: HttpRequest,
): Promise<HttpAnswer> {
  const answered = new Promise<IncomingMessage>((resolve, reject) => {
    request.on('response', resolve).on('error', reject);
  });
  const sending = send(request, body).catch((error: Error) => void request.destroy(error));
  try {
    const response = await answered;
    const bytes = await receive(response, Math.max(limitBytes, MESSAGE_BYTES));
    const answer = { status: response.statusCode ?? 0, headers: response.headers, bytes };
    // A refusal can come before the body is sent.
    if (!isSuccess(answer) && !request.writableEnded) request.destroy();
    else if (!request.writableEnded) throw new Error('the server responded before it had received all bytes');
    return answer;
  } catch (error) {
    request.destroy();
    throw error;
  } finally {
    await sending; // It uses the buffer of the content.
  }
}

async function send(request: ClientRequest, body: HttpBody | undefined): Promise<void> {
  let resume = (): void => undefined;
  request.on('close', () => resume());
  let left = body === undefined ? 0 : body.end - body.start;
  if (left === 0) request.end();
  for await (const piece of body?.content.pieces(body.start, body.end) ?? []) {
    if (request.destroyed) return;
    left -= piece.length;
    await new Promise<void>((written) => {
      resume = written;
      if (left > 0) request.write(piece, () => written());
      else request.end(piece, written);
    });
  }
}

async function receive(response: IncomingMessage, limitBytes: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let sizeBytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    sizeBytes += chunk.length;
    if (sizeBytes > limitBytes) throw new Error(`the response has more than ${limitBytes} bytes`);
    chunks.push(chunk);
  }
  const { buffer, byteOffset } = Buffer.concat(chunks, sizeBytes);
  return new Uint8Array(buffer, byteOffset, sizeBytes);
}
