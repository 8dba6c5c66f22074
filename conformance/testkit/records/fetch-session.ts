/**
 * A client's side of a fetch session: sends its id and epoch with each Fetch, and reads the response by
 * partition.
 *
 * Shape   `openFetchSession` ends the case as untestable if the broker creates no sessions.
 * Units   waits are milliseconds of the subject's clock; a response is not waited for unless `maxWaitMs` says
 *         so.
 */

import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchRequest, FetchResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { Client, Requester } from '../../driver/client/client.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Draft, RequestOf } from '../../wire/messages.ts';

/** A partition that a request lists. */
export interface Listed {
  readonly topic: string;
  readonly partition?: number;
  readonly offset: bigint;
  readonly partitionMaxBytes?: number;
  readonly currentLeaderEpoch?: number;
}

export interface SessionRequest {
  readonly read?: readonly Listed[];
  readonly forget?: readonly { readonly topic: string; readonly partition?: number }[];
  readonly maxWaitMs?: number;
  readonly maxBytes?: number;
  readonly version?: number;
  readonly replicaId?: number;
}

export interface ReadPartition {
  readonly errorCode: number;
  readonly highWatermark: bigint;
  readonly logStartOffset: bigint;
  readonly offsets: readonly bigint[];
}

export interface SessionResponse {
  readonly errorCode: number;
  readonly sessionId: number;
  /** The partitions by names such as `orders-0`, in the order of the response. */
  readonly partitions: ReadonlyMap<string, ReadPartition>;
}

/** Session and epoch of a request: `{id: 0, epoch: 0}` requests a new session, epoch −1 none. */
export interface SessionEpoch {
  readonly id: number;
  readonly epoch: number;
}

const defaultVersion = (client: Client): number => client.version('Fetch', 12);

/** Builds a Fetch request of a session with this id and epoch. */
export async function sessionBody(
  client: Client,
  { id, epoch }: SessionEpoch,
  request: SessionRequest,
): Promise<RequestOf<'Fetch'>> {
  const version = request.version ?? defaultVersion(client);
  const { maxWaitMs = 0, maxBytes } = request;
  const limits = { maxWaitMs, ...(maxBytes === undefined ? {} : { maxBytes }) };
  const idOf = async (topic: string) => (version >= 13 ? await client.topicId(topic) : '');
  const topics = new Map<string, Draft<FetchRequest.FetchTopic>>();
  for (const { topic, partition = 0, ...rest } of request.read ?? []) {
    const body = fetchBody(version, { topic, id: await idOf(topic), partition, ...rest });
    const [entry] = body.topics!;
    const before = topics.get(topic)?.partitions ?? [];
    topics.set(topic, { ...entry!, partitions: [...before, ...entry!.partitions!] });
  }
  const forgottenTopicsData: Draft<FetchRequest.ForgottenTopic>[] = [];
  for (const { topic, partition = 0 } of request.forget ?? []) {
    const name = version >= 13 ? { topicId: await idOf(topic) } : { topic };
    forgottenTopicsData.push({ ...name, partitions: [partition] });
  }
  return {
    ...fetchBody(version, { topic: '', id: '', partition: 0, offset: 0n, ...limits }),
    ...(request.replicaId === undefined ? {} : { replicaId: request.replicaId }),
    sessionId: id,
    sessionEpoch: epoch,
    topics: [...topics.values()],
    forgottenTopicsData,
  };
}

/** Sends one Fetch with this session and epoch. */
export async function fetchInSession(
  client: Client,
  session: SessionEpoch,
  request: SessionRequest,
  connection: Requester = client,
): Promise<SessionResponse> {
  const version = request.version ?? defaultVersion(client);
  const names = new Map<string, string>();
  if (version >= 13) {
    for (const { topic } of request.read ?? []) names.set(await client.topicId(topic), topic);
  }
  const body = await sessionBody(client, session, request);
  return sessionResultOf(await connection.call('Fetch', version, body), names);
}

/** Reduces a Fetch response to its session id, its error and its partitions by name. */
export function sessionResultOf(
  body: FetchResponse,
  names: ReadonlyMap<string, string> = new Map(),
): SessionResponse {
  const partitions = new Map<string, ReadPartition>();
  for (const topic of body.responses) {
    const name = topic.topic ?? names.get(topic.topicId!) ?? topic.topicId;
    for (const partition of topic.partitions) {
      partitions.set(`${name}-${partition.partitionIndex}`, {
        errorCode: partition.errorCode,
        highWatermark: partition.highWatermark,
        logStartOffset: partition.logStartOffset!,
        offsets: offsetsIn(partition.records ?? new Uint8Array(0)),
      });
    }
  }
  return { errorCode: body.errorCode!, sessionId: body.sessionId!, partitions };
}

/** Returns the offsets of the records in these bytes. */
const offsetsIn = (records: Uint8Array): bigint[] =>
  parseBatches(records, { tolerant: true }).flatMap((one) => one.records.map(({ offset }) => offset));

/** The session of one client; each `fetch` has the next epoch. */
export class ClientSession {
  readonly id: number;
  /** The response that created the session. */
  readonly opening: SessionResponse;
  epoch = 1;
  readonly #client: Client;
  readonly #version: number;

  constructor(client: Client, version: number, opening: SessionResponse) {
    this.#client = client;
    this.#version = version;
    this.id = opening.sessionId;
    this.opening = opening;
  }

  /** Sends the next Fetch of the session, and advances its epoch unless there is an error. */
  async fetch(request: SessionRequest = {}, connection?: Requester): Promise<SessionResponse> {
    const { id, epoch } = this;
    const whole = { version: this.#version, ...request };
    const response = await fetchInSession(this.#client, { id, epoch }, whole, connection);
    if (response.errorCode === NONE) this.epoch++;
    return response;
  }

  /** Frees the slot in the broker's cache. */
  async close(): Promise<void> {
    await fetchInSession(this.#client, { id: this.id, epoch: -1 }, { version: this.#version });
  }
}

/** Opens a fetch session with a full Fetch. The case is untestable if the broker creates none. */
export async function openFetchSession(
  client: Client,
  untestable: (reason: string) => never,
  request: SessionRequest,
): Promise<ClientSession> {
  const version = request.version ?? defaultVersion(client);
  const opening = await fetchInSession(client, { id: 0, epoch: 0 }, { ...request, version });
  if (opening.errorCode !== NONE)
    untestable(`the first Fetch of a session returned ${errorText(opening.errorCode)}`);
  if (opening.sessionId === 0) untestable('the broker created no fetch session');
  return new ClientSession(client, version, opening);
}
