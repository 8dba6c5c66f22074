/**
 * Keeps requests within the limits that a subject states: one that would exceed them is not sent, and its
 * case is untestable.
 *
 * Shape   topics count from the CreateTopics that names them until the broker refuses them or a DeleteTopics
 *         names them, so cases delete theirs.
 */
import { asList } from '../../conformance/driver/client/destinations.ts';
import { type Limits, type Subject, topicLimit } from '../../conformance/driver/subject/subject.ts';
import { decodeRequest, decodeResponse } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';

type Request = ReturnType<typeof decodeRequest>;

const lengthBytes = 4;
/** The error codes after which a topic may exist: NONE, REQUEST_TIMED_OUT and TOPIC_ALREADY_EXISTS. */
const mayExist: readonly unknown[] = [0, 7, 36];

export function withLimits(subject: Subject, limits: Limits): Subject {
  const { maxTopics = Infinity, maxConnectionsPerSecond } = limits;
  const topics = new TopicCount(maxTopics);
  let nextOpenMs = 0;
  const awaitTurn = async (perSecond: number): Promise<void> => {
    const nowMs = performance.now();
    const ms = Math.ceil(nextOpenMs - nowMs);
    nextOpenMs = Math.max(nextOpenMs, nowMs) + 1000 / perSecond;
    if (ms > 0) await subject.call('time.advance', { ms });
  };
  const call: Subject['call'] = async (operation, args) => {
    const { connection, bytes } = args as { connection: number; bytes: string };
    if (operation === 'cluster.start') topics.clear();
    if (operation === 'wire.open' && maxConnectionsPerSecond) await awaitTurn(maxConnectionsPerSecond);
    const request =
      operation === 'wire.send'
        ? readable(() => decodeRequest(Uint8Array.fromBase64(bytes).subarray(lengthBytes)))
        : undefined;
    const reason = request && excessOf(request, limits);
    if (reason) return { unsupported: { feature: 'limits', reason } };
    const tooMany = request && topics.sent(connection, request);
    if (tooMany) return { unsupported: { feature: topicLimit, reason: tooMany } };
    const answer = await subject.call(operation, args);
    if ('ok' in answer && 'frame' in answer.ok) topics.received(connection, answer.ok.frame);
    return answer;
  };
  return { ...subject, call, limits, ...(maxTopics < Infinity && { keepsTopics: true }) };
}

function excessOf(
  { api, body }: Request,
  { maxRecordBytes = Infinity, replicationFactor }: Limits,
): string | undefined {
  if (api === 'Produce' && largestRecordBytes(body) > maxRecordBytes)
    return `the case writes more than ${maxRecordBytes} bytes at once (limits.maxRecordBytes)`;
  if (!/^Create(Topics|Partitions)$/.test(api) || replicationFactor === undefined) return undefined;
  const other = asList(body.topics)
    .map(replicasOf)
    .find((count) => count > 0 && count !== replicationFactor);
  return other === undefined
    ? undefined
    : `the case needs a replication factor of ${other} (limits.replicationFactor)`;
}

const replicasOf = ({ assignments, replicationFactor }: Tree): number =>
  asList(asList(assignments)[0]?.brokerIds).length || Number(replicationFactor);

class TopicCount {
  readonly #most: number;
  #names = new Set<unknown>();
  /** The last CreateTopics of each connection that has no response yet, and the names that it has added. */
  readonly #open = new Map<number, { readonly request: Request; readonly added: readonly unknown[] }>();

  constructor(most: number) {
    this.#most = most;
  }

  clear(): void {
    this.#names.clear();
    this.#open.clear();
  }

  /**
   * Counts the topics of a request that is about to be sent. If they are too many, it returns why it must not
   * be sent.
   */
  sent(connection: number, request: Request): string | undefined {
    const { api, body } = request;
    if (api === 'DeleteTopics') for (const name of namesIn(body)) this.#names.delete(name);
    if (api !== 'CreateTopics' || body.validateOnly === true || this.#most === Infinity) return undefined;
    const after = new Set([...this.#names, ...namesIn(body)]);
    if (after.size > this.#most)
      return `the case would have too many topics: at most ${this.#most} are allowed at a time`;
    this.#open.set(connection, { request, added: namesIn(body).filter((name) => !this.#names.has(name)) });
    this.#names = after;
    return undefined;
  }

  received(connection: number, frame: string): void {
    const open = this.#open.get(connection);
    if (!open) return;
    const response = readable(() =>
      decodeResponse('CreateTopics', open.request.version, Uint8Array.fromBase64(frame)),
    );
    if (!response || response.header.correlationId !== open.request.header.correlationId) return;
    this.#open.delete(connection);
    for (const { name, errorCode } of asList(response.body.topics))
      if (!mayExist.includes(errorCode) && open.added.includes(name)) this.#names.delete(name);
  }
}

/** Returns the decoded message, or `undefined`, because cases also send bytes that are no request. */
function readable<Message>(decode: () => Message): Message | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

const namesIn = (body: Tree): unknown[] => [
  ...asList(body.topics).map(({ name }) => name),
  ...asList(body.topicNames),
];

function largestRecordBytes(produce: Tree): number {
  const partitions = asList(produce.topicData).flatMap((topic) => asList(topic.partitionData));
  const sizes = partitions.map(({ records }) => (records instanceof Uint8Array ? records.byteLength : 0));
  return sizes.reduce((largest, size) => Math.max(largest, size), 0);
}
