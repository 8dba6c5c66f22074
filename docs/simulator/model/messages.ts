/**
 * The messages of a cluster in the page, decoded from the bytes that its nodes send.
 *
 * Units   virtual milliseconds.
 */
import type { SentBytes } from '../../../reference/hosts/sim/sim-wires.ts';
import { KafkaMessages } from './kafka-messages.ts';
import type { Protocol } from './protocol.ts';
import { recordsIn } from './records.ts';
import { CLIENT, type MessageView } from './view.ts';
import { ZooKeeperMessages } from './zookeeper-messages.ts';

const LENGTH_BYTES = 4;
/** The number of messages that are kept, separately for routine messages and for the others. */
const MOST_KEPT = 150;

export class Messages {
  readonly #kafka = new KafkaMessages();
  readonly #zookeeper = new ZooKeeperMessages();
  readonly #zookeeperId: number | undefined;
  readonly #fields = new Map<number, object>();
  #views: readonly MessageView[] = [];
  /** The parts of one message come one after the other. */
  #incomplete = new Uint8Array(0);
  #lastId = 0;

  constructor(zookeeperId: number | undefined) {
    this.#zookeeperId = zookeeperId;
  }

  get views(): readonly MessageView[] {
    return this.#views;
  }

  add(sent: SentBytes): void {
    let bytes = sent.isStart ? sent.bytes : Uint8Array.from([...this.#incomplete, ...sent.bytes]);
    while (bytes.length >= LENGTH_BYTES) {
      const end = LENGTH_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getInt32(0);
      if (end > bytes.length) break;
      this.#keep(sent, bytes.slice(LENGTH_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#incomplete = bytes.slice();
  }

  /** A cut link is open again, and what it held back arrives. */
  release(from: number, to: number, nowMs: number): void {
    this.#views = this.#views.map((view) =>
      view.from === from && view.to === to && view.arrivesMs === undefined
        ? { ...view, arrivesMs: nowMs }
        : view,
    );
  }

  clear(): void {
    this.#views = [];
    this.#fields.clear();
  }

  /** The fields of a message as JSON. */
  fieldsOf(id: number): string | undefined {
    const fields = this.#fields.get(id);
    return fields && JSON.stringify(fields, readable, 2);
  }

  #keep({ from, to, sentMs, arrivesMs, isRequest, api: apiKey }: SentBytes, frame: Uint8Array): void {
    const protocol: Protocol = [from, to].includes(this.#zookeeperId!) ? this.#zookeeper : this.#kafka;
    const { fields, ...read } = isRequest
      ? protocol.request(frame, `${from} ${to}`)
      : protocol.response(frame, `${to} ${from}`, apiKey);
    const isRoutine = read.isRoutine && (read.api === 'Heartbeat' || (from !== CLIENT && to !== CLIENT));
    const id = ++this.#lastId;
    const arrival = Number.isFinite(arrivesMs) ? arrivesMs : undefined;
    const alike = this.#views.filter((view) => view.isRoutine === isRoutine);
    const dropped = alike.length < MOST_KEPT ? undefined : alike[0];
    if (dropped) this.#fields.delete(dropped.id);
    this.#fields.set(id, fields);
    this.#views = [
      ...this.#views.filter((view) => view !== dropped),
      { ...read, isRoutine, id, from, to, sentMs, arrivesMs: arrival, isRequest },
    ];
  }
}

/**
 * Records and the data of znodes are text. Records of the metadata log are not, so only their number is
 * shown.
 */
function readable(name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (!(value instanceof Uint8Array)) return value;
  if (name === 'data') return new TextDecoder().decode(value);
  if (name !== 'records') return `${value.length} bytes`;
  const records = recordsIn(value);
  return records.every((record) => /^\w+$/.test(record.value))
    ? records.map(({ offset, leaderEpoch, key, value }) => ({ offset, leaderEpoch, key, value }))
    : `${records.length} metadata records`;
}
