/**
 * Nodes exchange hundreds of requests in a second, and most of them say nothing new. This file reduces a
 * recording to *events*: the requests that change or report something, without times, so that two products
 * can be compared. A record of the metadata log is one event from the controller to all brokers.
 *
 * It leaves out records that change nothing, and Fetch errors after which a follower asks again, because they
 * depend on timing.
 */
import { errorName } from '../../../spec/protocol/errors.ts';
import { parseBatches } from '../../wire/batch.ts';
import { decodeStored } from '../../wire/stored.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Exchange } from './exchanges.ts';
import { shownState, ZooKeeperEvents } from './zookeeper-events.ts';

export interface NodeEvent {
  /** The time of the response. */
  readonly atMs: number;
  /** The time of a request to the KRaft controller, which may publish the change before it responds. */
  readonly askedAtMs?: number;
  readonly from: number;
  /** The receiver, or `undefined` for every broker. */
  readonly to?: number;
  readonly what: string;
}

/** Requests that set up a connection, and the registration of the only controller with itself. */
const ignored = new Set(['ApiVersions', 'Metadata', 'ControllerRegistration']);

const accepted = 'accepted';

interface Nodes {
  readonly exchanges: readonly Exchange[];
  readonly controller: number | undefined;
  readonly zookeeper?: number | undefined;
  /** The broker that is the controller at the start, in ZooKeeper mode. */
  readonly elected?: number | undefined;
}

export function eventsOf({ exchanges, controller, zookeeper, elected }: Nodes): NodeEvent[] {
  const log = new MetadataRecords();
  const withZooKeeper = new ZooKeeperEvents(elected);
  const links = new Map<string, Link>();
  const events: NodeEvent[] = [];
  for (const exchange of [...exchanges].sort((a, b) => (a.answeredAtMs ?? 0) - (b.answeredAtMs ?? 0))) {
    const { from, to, api, response, answeredAtMs: atMs } = exchange;
    if (response === undefined || atMs === undefined || from === to || ignored.has(api)) continue;
    if (api === 'Fetch' && to === controller) {
      for (const what of log.newIn(response)) events.push({ atMs, from: to, what });
      continue;
    }
    if (from === zookeeper || to === zookeeper) {
      const what = withZooKeeper.shown(exchange, response);
      if (what !== undefined) events.push({ atMs, from, to, what });
      continue;
    }
    const link = links.get(`${from}→${to}`) ?? new Link();
    links.set(`${from}→${to}`, link);
    const asked = to === controller ? { askedAtMs: exchange.atMs } : {};
    for (const what of link.newIn(exchange, response)) events.push({ atMs, ...asked, from, to, what });
  }
  return events.sort((a, b) => (a.askedAtMs ?? a.atMs) - (b.askedAtMs ?? b.atMs));
}

/** The requests from one node to another. */
class Link {
  #last = '';
  readonly #fetches = new Fetches();

  newIn({ api, request }: Exchange, response: Tree): string[] {
    if (api === 'Fetch') return this.#fetches.newIn(request, response);
    const what = shownRequest(api, request, response);
    // A node asks again until it is accepted.
    const isRepeated = what === this.#last && !what.endsWith(accepted);
    if (what === undefined || isRepeated) return [];
    this.#last = what;
    return [what];
  }
}

function shownRequest(api: string, request: Tree, response: Tree): string | undefined {
  const outcome = errorName(Number(response.errorCode)) ?? String(response.errorCode);
  const result = outcome === 'NONE' ? accepted : outcome;
  if (api === 'AlterPartition') return alteredIsr(request, response, result);
  if (controlApis.has(api)) return `${shownControl(api, request)} ⇒ ${refusalIn(response) ?? result}`;
  if (api !== 'BrokerHeartbeat') return `${api} ⇒ ${result}`;
  if (request.wantShutDown !== true) return undefined;
  return `BrokerHeartbeat, requests shutdown ⇒ ${response.shouldShutDown === true ? 'may shut down' : 'not yet'}`;
}

const controlApis = new Set(['LeaderAndIsr', 'UpdateMetadata', 'StopReplica']);

/** Names the first error of a partition in a response to the controller. */
function refusalIn({ topics, partitionErrors }: Tree): string | undefined {
  const grouped = ((topics ?? []) as readonly Tree[]).flatMap(
    (topic) => topic.partitionErrors as readonly Tree[],
  );
  const errors = [...grouped, ...((partitionErrors ?? []) as readonly Tree[])];
  const refused = errors.find(({ errorCode }) => errorCode !== 0);
  return refused && errorName(Number(refused.errorCode));
}

/** Describes a request of the controller in ZooKeeper mode. */
function shownControl(api: string, { topicStates, liveBrokers }: Tree): string {
  const partitions = ((topicStates ?? []) as readonly Tree[]).flatMap(
    (topic) => topic.partitionStates as readonly Tree[],
  );
  const states = partitions.map((partition) => {
    if (api === 'StopReplica') return partition.deletePartition ? 'delete' : 'keep the records';
    return partition.leader === -2 ? 'deleted' : shownState(partition);
  });
  const brokers = liveBrokers
    ? [`brokers ${listed((liveBrokers as readonly Tree[]).map(({ id }) => id))}`]
    : [];
  return `${api}: ${[...brokers, ...states.sort()].join('; ')}`;
}

/** Returns the partitions of a message, each with a key that tells those of several topics apart. */
const partitionsOf = (message: Tree): readonly Tree[] =>
  ((message.topics ?? message.responses ?? []) as readonly Tree[]).flatMap((topic) =>
    (topic.partitions as readonly Tree[]).map((partition) => {
      const number = partition.partition ?? partition.partitionIndex;
      return { ...partition, key: `${topic.topicId || topic.topic}-${number}` };
    }),
  );

function alteredIsr(request: Tree, response: Tree, result: string): string {
  const [asked] = partitionsOf(request);
  const errorCode = Number(partitionsOf(response)[0]?.errorCode ?? 0);
  const isr = (asked?.newIsrWithEpochs as readonly Tree[] | undefined)?.map(({ brokerId }) => brokerId);
  return `AlterPartition, ISR ${listed(isr ?? asked?.newIsr)} ⇒ ${errorCode === 0 ? result : errorName(errorCode)}`;
}

const listed = (ids: unknown): string => [...(ids as readonly number[])].sort((a, b) => a - b).join(', ');

const shownRecords = (first: bigint, last: bigint): string =>
  first === last ? `record ${first}` : `records ${first} to ${last}`;

/**
 * What a follower has asked for and learnt. A fetch session names a partition only when something changes.
 */
class Fetches {
  #offsets = new Map<unknown, unknown>();
  /** The high watermark and the log start offset of the last response. */
  readonly #known = new Map<unknown, readonly unknown[]>();

  newIn(request: Tree, response: Tree): string[] {
    if (Number(request.sessionEpoch) <= 0) this.#offsets = new Map();
    for (const { key, fetchOffset } of partitionsOf(request)) this.#offsets.set(key, fetchOffset);
    return partitionsOf(response)
      .filter(({ errorCode }) => errorCode === 0)
      .flatMap((answer) => [...this.#records(answer), ...this.#learnt(answer)]);
  }

  #records({ key, records, divergingEpoch }: Tree): string[] {
    const asked = `Fetch from ${this.#offsets.get(key)}`;
    const { epoch, endOffset } = (divergingEpoch ?? { epoch: -1 }) as Tree;
    if (epoch !== -1) return [`${asked} ⇒ epoch ${epoch} ends at ${endOffset}`];
    const batches = parseBatches((records ?? new Uint8Array(0)) as Uint8Array, { tolerant: true });
    const last = batches.at(-1);
    if (!last) return [];
    return [
      `${asked} ⇒ ${shownRecords(batches[0]!.baseOffset, last.baseOffset + BigInt(last.lastOffsetDelta))}`,
    ];
  }

  /**
   * Describes a new high watermark or log start offset. They may come with records or later, so they are own
   * events.
   */
  #learnt({ key, highWatermark, logStartOffset }: Tree): string[] {
    const known = this.#known.get(key) ?? [highWatermark, logStartOffset];
    this.#known.set(key, [highWatermark, logStartOffset]);
    return [
      ...(known[0] === highWatermark ? [] : [`Fetch ⇒ high watermark ${highWatermark}`]),
      ...(known[1] === logStartOffset ? [] : [`Fetch ⇒ log start offset ${logStartOffset}`]),
    ];
  }
}

/** The metadata log, which every broker fetches. */
class MetadataRecords {
  #nextOffset = 0n;
  readonly #fenced = new Set<unknown>();

  newIn(response: Tree): string[] {
    const [partition] = partitionsOf(response);
    const batches = parseBatches((partition?.records ?? new Uint8Array(0)) as Uint8Array, { tolerant: true });
    const events: string[] = [];
    for (const { offset, value } of batches
      .filter(({ control }) => !control)
      .flatMap(({ records }) => records)) {
      if (offset < this.#nextOffset || value === null) continue;
      this.#nextOffset = offset + 1n;
      const { message, value: fields } = decodeStored('metadata', value);
      const what = this.#fencesAgain(message, fields) ? undefined : shownRecord(message, fields);
      if (what !== undefined) events.push(what);
    }
    return events;
  }

  /**
   * Whether the record fences a fenced broker. Apache Kafka does so when the session of a stopped one
   * expires.
   */
  #fencesAgain(message: string, { brokerId, fenced }: Tree): boolean {
    // In this record `fenced` is 1 to fence the broker, -1 to unfence it, and 0 for no change.
    if (message === 'BrokerRegistrationChangeRecord' && fenced === 1 && this.#fenced.has(brokerId))
      return true;
    if (message === 'RegisterBrokerRecord' || fenced === 1) this.#fenced.add(brokerId);
    if (fenced === -1) this.#fenced.delete(brokerId);
    return false;
  }
}

function shownRecord(message: string, fields: Tree): string | undefined {
  if (message === 'RegisterBrokerRecord') return `broker ${fields.brokerId} is registered`;
  if (message === 'BrokerRegistrationChangeRecord') {
    const { brokerId, fenced = 0, inControlledShutdown } = fields;
    if (fenced !== 0) return `broker ${brokerId} is ${fenced === 1 ? 'fenced' : 'unfenced'}`;
    return inControlledShutdown === 1 ? `broker ${brokerId} is stopping` : undefined;
  }
  if (message !== 'PartitionChangeRecord') return undefined;
  const lists = [
    ['leader', typeof fields.leader === 'number' && fields.leader >= -1 ? [fields.leader] : null],
    ['ISR', fields.isr],
    ['replicas', fields.replicas],
    ['adding', fields.addingReplicas],
    ['removing', fields.removingReplicas],
  ] as const;
  const changed = lists.filter(([, ids]) => Array.isArray(ids));
  const shown = changed.map(([name, ids]) => `${name} ${listed(ids).replace('-1', 'none') || 'none'}`);
  return shown.length === 0 ? undefined : `partition: ${shown.join('; ')}`;
}
