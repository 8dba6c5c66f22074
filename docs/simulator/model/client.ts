/**
 * The client of the page. It sends each request on a connection of its own and never repeats one, so that the reader sees every answer.
 *
 * Shape   `poll` moves requests and responses; both take as long as those between nodes.
 * Units   virtual milliseconds.
 */
import { type Messages as Bodies, codec, type Draft } from '../../../reference/core/protocol/codec.ts';
import { decodeResponseHeader, encodeRequest } from '../../../reference/core/protocol/headers.ts';
import type { SimCluster } from '../../../reference/hosts/sim/sim-cluster.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';
import { errorName } from '../../../spec/protocol/errors.ts';
import type { Messages } from './messages.ts';
import { batchOf, recordsIn } from './records.ts';
import { LATENCY_MS, type Setup, TOPIC } from './setup.ts';
import { CLIENT, type ClientView, type WriteView } from './view.ts';

const versions = { Produce: 9, Fetch: 12, Metadata: 12, CreateTopics: 7 } as const;
type Api = keyof typeof versions;
const TIMEOUT_MS = 10_000;
const MAX_BYTES = 65_536;

type Note = (text: string, requirement?: string) => void;

export class Client {
  readonly #cluster: SimCluster;
  readonly #messages: Messages;
  readonly #note: Note;
  readonly #writes: WriteView[] = [];
  /** Each goes on when it is asked, and yields while it waits. */
  #calls: Generator<void>[] = [];
  #lastCorrelationId = 0;
  #namedController: number | undefined;
  #readValues: readonly string[] = [];

  constructor(cluster: SimCluster, messages: Messages, note: Note) {
    this.#cluster = cluster;
    this.#messages = messages;
    this.#note = note;
  }

  get view(): ClientView {
    return {
      writes: [...this.#writes],
      isWaiting: this.#calls.length > 0,
      namedController: this.#namedController,
      readValues: this.#readValues,
    };
  }

  poll(): void {
    this.#calls = this.#calls.filter((call) => !call.next().done);
  }

  createTopic(broker: number, { replicas, topicSettings = {} }: Setup): void {
    const configs = Object.entries(topicSettings).map(([name, value]) => ({ name, value }));
    const assignments = [{ partitionIndex: 0, brokerIds: replicas }];
    const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    this.#ask(broker, 'CreateTopics', { topics, timeoutMs: TIMEOUT_MS }, () => undefined);
  }

  /** Sends the next record with acks=all. The values are r1, r2 and so on. */
  write(broker: number, key: string | undefined): void {
    const value = `r${this.#writes.length + 1}`;
    const at = this.#writes.push({ value, outcome: 'waiting' }) - 1;
    const records = batchOf(key, value, this.#cluster.now().wallMs);
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
    this.#ask(broker, 'Produce', { acks: -1, timeoutMs: TIMEOUT_MS, topicData }, (answer) => {
      const result = answer?.responses[0]?.partitionResponses[0];
      const isStored = result?.errorCode === 0;
      this.#writes[at] = { value, outcome: isStored ? 'acknowledged' : 'failed' };
      if (isStored)
        this.#note(`Broker ${broker} acknowledges ${value} at offset ${result.baseOffset}.`, 'PRD-009');
      else
        this.#note(
          `${value} is not acknowledged: ${result ? errorName(result.errorCode) : 'the connection was closed'}.`,
        );
    });
  }

  read(broker: number, fetchOffset: number): void {
    const topics = [
      { topic: TOPIC, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: MAX_BYTES }] },
    ];
    this.#ask(broker, 'Fetch', { maxBytes: MAX_BYTES, sessionEpoch: -1, topics }, (answer) => {
      const records = answer?.responses[0]?.partitions[0]?.records;
      this.#readValues = recordsIn(records ?? new Uint8Array(0)).map(({ value }) => value);
      const values = this.#readValues.join(', ') || 'no record';
      this.#note(`From offset ${fetchOffset} on broker ${broker} the client reads ${values}.`, 'FET-003');
    });
  }

  askMetadata(broker: number): void {
    this.#ask(broker, 'Metadata', { topics: null }, (answer) => {
      this.#namedController = answer?.controllerId;
      if (answer === undefined) return this.#note(`Broker ${broker} does not answer Metadata.`);
      const ids = answer.brokers.map(({ nodeId }) => nodeId).sort();
      this.#note(
        `Metadata of broker ${broker} lists the brokers ${ids.join(', ')} and the controller ${answer.controllerId}.`,
        'META-013',
      );
    });
  }

  #ask<Name extends Api>(
    broker: number,
    api: Name,
    body: Draft<Bodies[`${Name}Request`]>,
    answered: (answer: Bodies[`${Name}Response`] | undefined) => void,
  ): void {
    const version = versions[api];
    const request = encodeRequest(
      api,
      version,
      { correlationId: ++this.#lastCorrelationId, clientId: 'page' },
      body,
    );
    this.#calls.push(
      this.#exchange(broker, apiKeys[api], request, (frame) => {
        if (frame === undefined) return answered(undefined);
        const { end } = decodeResponseHeader(apiKeys[api], version, frame);
        answered(codec(`${api}Response`, version).decode(frame, end).value);
      }),
    );
  }

  *#exchange(
    broker: number,
    api: number,
    request: Uint8Array,
    done: (frame?: Uint8Array) => void,
  ): Generator<void> {
    const cluster = this.#cluster;
    yield* this.#travel({ from: CLIENT, to: broker, api, isRequest: true }, request);
    if (!cluster.node(broker).alive) return done();
    const line = cluster.open(broker);
    cluster.send(line, request);
    let received = cluster.receive(line, 0);
    for (; 'timedOut' in received; received = cluster.receive(line, 0)) yield;
    cluster.close(line);
    if (!('frame' in received)) return done();
    const framed = Uint8Array.from([0, 0, 0, 0, ...received.frame]);
    new DataView(framed.buffer).setInt32(0, received.frame.length);
    yield* this.#travel({ from: broker, to: CLIENT, api, isRequest: false }, framed);
    done(received.frame);
  }

  *#travel(
    way: { from: number; to: number; api: number; isRequest: boolean },
    bytes: Uint8Array,
  ): Generator<void> {
    const sentMs = this.#cluster.now().monotonicMs;
    const arrivesMs = sentMs + LATENCY_MS;
    this.#messages.add({ ...way, bytes, sentMs, arrivesMs, isStart: true });
    while (this.#cluster.now().monotonicMs < arrivesMs) yield;
  }
}
