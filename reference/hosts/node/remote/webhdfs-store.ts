/**
 * A directory of HDFS as remote tier, through its REST API: `<path>/<key>`.
 *
 * Shape   the name node answers a read or a write with the address of a data node, which has or takes the
 *         bytes. The user is only named (`user.name`): there is no Kerberos. After a transient error a call
 *         begins again at the name node.
 * Errors  the class and the first line of Hadoop's exception.
 * Source  Apache Hadoop 3.4, WebHDFS REST API: CREATE, OPEN, GETFILESTATUS, DELETE
 */
import type { ByteRange } from '../../../core/ports/remote-store.ts';
import { isTransientStatus, retried, TransientError } from '../retries.ts';
import type { Content } from './content.ts';
import {
  type HttpAnswer,
  HttpClient,
  type HttpRequest,
  isSuccess,
  textOf,
  wholeBody,
} from './http-client.ts';
import { LARGEST_READ_BYTES, type ObjectStore, StoreRefusal } from './object-store.ts';
import type { HdfsLocation } from './remote-location.ts';

/** The members of Hadoop's answers that are used. */
interface Json {
  readonly RemoteException?: { readonly exception?: string; readonly message?: string };
  readonly FileStatus?: { readonly length?: number };
}

const REDIRECT = 307;
/** Safe mode, a standby name node and a lack of data nodes have the same status 403, and pass. */
const REFUSALS = /^(AccessControl|Security|Authorization|ParentNotDirectory|InvalidPath|IllegalArgument)/;

export class WebHdfsStore implements ObjectStore {
  readonly #location: HdfsLocation;
  readonly #http = new HttpClient();

  constructor(location: HdfsLocation) {
    this.#location = location;
  }

  put(key: string, content: Content, signal: AbortSignal): Promise<void> {
    return retried(() => this.#create(key, content, signal), signal);
  }

  get(key: string, range: ByteRange | undefined, signal: AbortSignal): Promise<Uint8Array | undefined> {
    return retried(() => this.#open(key, range, signal), signal);
  }

  remove(key: string, signal: AbortSignal): Promise<void> {
    const url = this.#url(key, { op: 'DELETE' });
    return retried(async () => checked(await this.#http.exchange({ method: 'DELETE', url, signal })), signal);
  }

  close(): void {
    this.#http.close();
  }

  async #create(key: string, content: Content, signal: AbortSignal): Promise<void> {
    const url = this.#url(key, { op: 'CREATE', overwrite: 'true' });
    const named = await this.#http.exchange({ method: 'PUT', url, signal });
    if (named.status !== REDIRECT) throw errorOf(named);
    const headers = { 'content-type': 'application/octet-stream' };
    const body = wholeBody(content);
    checked(await this.#http.exchange({ method: 'PUT', url: dataNode(named), headers, body, signal }));
  }

  async #open(
    key: string,
    range: ByteRange | undefined,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    const query = range && { offset: String(range.position), length: String(range.length) };
    const url = this.#url(key, { op: 'OPEN', ...query });
    const request: HttpRequest = {
      method: 'GET',
      url,
      limitBytes: range?.length ?? LARGEST_READ_BYTES,
      signal,
    };
    const named = await this.#http.exchange(request);
    // A gateway (HttpFS) answers with the bytes at once.
    const answer =
      named.status === REDIRECT ? await this.#http.exchange({ ...request, url: dataNode(named) }) : named;
    if (isSuccess(answer)) return answer.bytes.subarray(0, range?.length);
    if (jsonOf(answer).RemoteException?.exception === 'FileNotFoundException') return undefined;
    if (range !== undefined && (await this.#endsBefore(key, range.position, signal))) return new Uint8Array();
    throw errorOf(answer);
  }

  /** A read from the end on is an error without a class of its own. */
  async #endsBefore(key: string, position: number, signal: AbortSignal): Promise<boolean> {
    const url = this.#url(key, { op: 'GETFILESTATUS' });
    const length = jsonOf(await this.#http.exchange({ method: 'GET', url, signal })).FileStatus?.length;
    return length !== undefined && length <= position;
  }

  #url(key: string, query: Readonly<Record<string, string>>): URL {
    const { base, user } = this.#location;
    return new URL(`${base}/${key}?${new URLSearchParams({ ...query, 'user.name': user })}`);
  }
}

function dataNode({ headers: { location = '' } }: HttpAnswer): URL {
  if (/^https?:\/\//.test(location) && URL.canParse(location)) return new URL(location);
  throw new Error('the name node did not redirect to a data node');
}

function jsonOf(answer: HttpAnswer): Json {
  try {
    return (JSON.parse(textOf(answer)) as Json | null) ?? {};
  } catch {
    return {};
  }
}

function checked(answer: HttpAnswer): void {
  if (!isSuccess(answer)) throw errorOf(answer);
}

function errorOf(answer: HttpAnswer): Error {
  const { status, headers } = answer;
  const { exception, message } = jsonOf(answer).RemoteException ?? {};
  if (status === 401) return new StoreRefusal('the server asks for a login such as Kerberos (HTTP 401)');
  if (exception === undefined) {
    const words = `the server does not respond like WebHDFS (HTTP ${status})`;
    return isTransientStatus(status)
      ? new TransientError(words, headers['retry-after'])
      : new StoreRefusal(words);
  }
  if (exception === 'StandbyException')
    return new TransientError('the name node is a standby: name the active one, or an HttpFS gateway');
  const words = `${String(message).split('\n')[0]!.slice(0, 300)} (HTTP ${status} ${exception})`;
  return REFUSALS.test(exception) ? new StoreRefusal(words) : new TransientError(words);
}
