/**
 * A bucket of S3, or of a server with its API, as remote tier: `<prefix>/<key>`.
 *
 * Shape   aws4fetch signs the requests. An object above 8 MiB is a multipart upload, whose parts are streamed
 *         one after another. Each request is repeated alone after a transient error.
 * Errors  of an error answer only the status and the code are kept: its text can repeat the credentials.
 * Source  Amazon S3 API Reference: PutObject, GetObject, DeleteObject, CreateMultipartUpload, UploadPart,
 *         CompleteMultipartUpload, AbortMultipartUpload
 */
import { AwsV4Signer } from 'aws4fetch';
import type { ByteRange } from '../../../core/ports/remote-store.ts';
import { warnOnce } from '../launch/settings.ts';
import { isTransientStatus, retried, TransientError } from '../retries.ts';
import { Content } from './content.ts';
import {
  type HttpAnswer,
  HttpClient,
  type HttpRequest,
  isSuccess,
  textOf,
  wholeBody,
} from './http-client.ts';
import { LARGEST_READ_BYTES, type ObjectStore, StoreRefusal } from './object-store.ts';
import type { S3Location } from './remote-location.ts';

type S3Request = Omit<HttpRequest, 'url'> & {
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
};

const PART_BYTES = 8 * 1024 * 1024;
const ABORT_TIMEOUT_MS = 2_000;

/**
 * Those with a status below 500. A redirect is not followed, since the request is signed for its host; S3
 * sends it for a new bucket.
 */
const TRANSIENT_CODES = ['RequestTimeout', 'OperationAborted', 'TemporaryRedirect'];

const WRONG_REGION = 'the bucket is in another region';
/** By the code of the error. */
const EXPLANATIONS = new Map([
  ['NoSuchBucket', 'the bucket does not exist'],
  ['InvalidAccessKeyId', 'the credentials are wrong: the access key id is unknown'],
  ['SignatureDoesNotMatch', 'the credentials are wrong: the secret access key does not match'],
  ['InvalidToken', 'the credentials are wrong: the session token is not valid'],
  ['ExpiredToken', 'the credentials have expired'],
  ['AccessDenied', 'the credentials are wrong, or lack a permission'],
  ['RequestTimeTooSkewed', 'the clocks of this machine and of the server differ too much'],
  ['SlowDown', 'the server asks for fewer requests'],
  ['TemporaryRedirect', 'the bucket is new, or in another region'],
  ['PermanentRedirect', WRONG_REGION],
  ['AuthorizationHeaderMalformed', WRONG_REGION],
]);

export class S3Store implements ObjectStore {
  readonly #location: S3Location;
  readonly #http = new HttpClient();
  readonly #signingKeys = new Map<string, ArrayBuffer>();

  constructor(location: S3Location) {
    this.#location = location;
  }

  async put(key: string, content: Content, signal: AbortSignal): Promise<void> {
    if (content.sizeBytes > PART_BYTES) await this.#putInParts(key, content, signal);
    else checked(await this.#ask({ method: 'PUT', key, body: wholeBody(content), signal }));
  }

  async get(key: string, range: ByteRange | undefined, signal: AbortSignal): Promise<Uint8Array | undefined> {
    // HTTP has no empty range.
    const last = range && range.position + Math.max(range.length, 1) - 1;
    const headers = range === undefined ? {} : { range: `bytes=${range.position}-${last}` };
    const limitBytes = range?.length ?? LARGEST_READ_BYTES;
    const answer = await this.#ask({ method: 'GET', key, headers, limitBytes, signal });
    if (isMissing(answer)) return undefined;
    if (answer.status === 416) return new Uint8Array();
    if (answer.status === 403 && element(answer, 'Code') === 'AccessDenied')
      throw new StoreRefusal(
        'the credentials lack s3:GetObject, or the object is missing and they lack s3:ListBucket (HTTP 403 AccessDenied)',
      );
    const { bytes } = checked(answer);
    if (range === undefined) return bytes;
    const position = Number(/^bytes (\d+)-/.exec(answer.headers['content-range'] ?? '')?.[1] ?? 0);
    if (position !== range.position) throw new Error('the server returned a different range');
    return bytes.subarray(0, range.length);
  }

  async remove(key: string, signal: AbortSignal): Promise<void> {
    const answer = await this.#ask({ method: 'DELETE', key, signal });
    if (!isMissing(answer)) checked(answer);
  }

  close(): void {
    this.#http.close();
  }

  async #putInParts(key: string, content: Content, signal: AbortSignal): Promise<void> {
    const begun = checked(await this.#ask({ method: 'POST', key, query: { uploads: '' }, signal }));
    const uploadId = element(begun, 'UploadId');
    if (uploadId === undefined) throw new Error('the server returned no upload id');
    try {
      const parts: string[] = [];
      for (let start = 0; start < content.sizeBytes; start += PART_BYTES) {
        const query = { partNumber: String(parts.length + 1), uploadId };
        const body = { content, start, end: Math.min(start + PART_BYTES, content.sizeBytes) };
        const { headers } = checked(await this.#ask({ method: 'PUT', key, query, body, signal }));
        parts.push(`<Part><PartNumber>${query.partNumber}</PartNumber><ETag>${headers.etag}</ETag></Part>`);
      }
      const list = Buffer.from(`<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`);
      const body = wholeBody(new Content([list]));
      checked(await this.#ask({ method: 'POST', key, query: { uploadId }, body, signal }));
    } catch (error) {
      await this.#abort(key, uploadId);
      throw error;
    }
  }

  /** The parts of an upload that is neither completed nor aborted stay, and cost money. */
  async #abort(key: string, uploadId: string): Promise<void> {
    const signal = AbortSignal.timeout(ABORT_TIMEOUT_MS);
    const answer = await this.#ask({ method: 'DELETE', key, query: { uploadId }, signal }).catch(
      () => undefined,
    );
    if (answer === undefined || !(isSuccess(answer) || answer.status === 404))
      warnOnce(
        `The multipart upload of ${key} could not be aborted: its parts stay until a lifecycle rule of the bucket removes them`,
      );
  }

  #ask(request: S3Request): Promise<HttpAnswer> {
    return retried(async () => {
      const answer = await this.#askOnce(request);
      // The status of a completion is sent before its outcome is known.
      const isCompletion = request.method === 'POST' && request.body !== undefined;
      const isDone =
        isSuccess(answer) && (!isCompletion || textOf(answer).includes('<CompleteMultipartUploadResult'));
      if (!isDone && isTransient(answer))
        throw new TransientError(wordsOf(answer), answer.headers['retry-after']);
      return answer;
    }, request.signal);
  }

  async #askOnce({ key, query = {}, ...request }: S3Request): Promise<HttpAnswer> {
    const { base, region, credentials } = this.#location;
    const address = new URL(`${base}/${key}`);
    address.search = Object.entries(query)
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
      .join('&');
    const { url, headers } = await new AwsV4Signer({
      ...credentials,
      region,
      service: 's3',
      method: request.method,
      url: address.href,
      headers: request.headers ?? {},
      cache: this.#signingKeys,
    }).sign();
    return await this.#http.exchange({ ...request, url, headers: Object.fromEntries(headers) });
  }
}

/** Finds the text of an element. Only codes and ids are read, which is too little for a parser of XML. */
const element = (answer: HttpAnswer, name: string): string | undefined =>
  new RegExp(`<${name}>([^<]{1,2000})</${name}>`).exec(textOf(answer))?.[1];

const isMissing = (answer: HttpAnswer): boolean =>
  answer.status === 404 && element(answer, 'Code') === 'NoSuchKey';

function checked(answer: HttpAnswer): HttpAnswer {
  if (isSuccess(answer)) return answer;
  throw new StoreRefusal(wordsOf(answer));
}

/** Whether a retry may clear the error in a response. Such a response can have the status 200. */
const isTransient = (answer: HttpAnswer): boolean =>
  isSuccess(answer) ||
  isTransientStatus(answer.status) ||
  TRANSIENT_CODES.includes(element(answer, 'Code') ?? '');

function wordsOf(answer: HttpAnswer): string {
  const { status } = answer;
  const code = element(answer, 'Code')?.match(/^\w{1,64}$/)?.[0];
  const words = EXPLANATIONS.get(code ?? '') ?? 'the server returned an error';
  return `${words} (HTTP ${status}${code === undefined ? '' : ` ${code}`})`;
}
