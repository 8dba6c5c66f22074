/**
 * A queue of requests for each live broker. A request is sent when the previous one has a response, and is
 * retried after a disconnect.
 *
 * Shape   `add` when a broker appears, `remove` when it is lost: its requests are forgotten.
 * Units   monotonic milliseconds.
 * Errors  none: a request is repeated until it is answered or the broker is removed.
 * Source  kafka@3.9:core/src/main/scala/kafka/controller/ControllerChannelManager.scala#RequestSendThread
 */
import type { Now } from '../../core/base/actor.ts';
import type { NodeAddress } from '../../core/ports/network.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';
import type { ControlChannel, ControlChannels } from './control-channel.ts';

export type ControlApi = 'LeaderAndIsr' | 'UpdateMetadata' | 'StopReplica';
type Answered<Name extends ControlApi> = (answer: Messages[`${Name}Response`], now: Now) => void;

interface ControlRequest {
  readonly name: ControlApi;
  readonly version: number;
  readonly body: object;
  readonly answered: Answered<never>;
}

interface Sender {
  readonly channel: ControlChannel;
  readonly queue: ControlRequest[];
}

/** The wait before a broker that refused a connection is asked again. */
const BACKOFF_MS = { first: 100, most: 100 };

export interface SenderOptions {
  readonly channels: ControlChannels;
  readonly clientId: string;
  readonly requestTimeoutMs: number;
  readonly addressOf: (brokerId: number) => NodeAddress | undefined;
}

export class ControlSenders {
  readonly #options: SenderOptions;
  readonly #senders = new Map<number, Sender>();

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  add(brokerId: number): void {
    const { channels, clientId, requestTimeoutMs, addressOf } = this.#options;
    const address = (): NodeAddress | undefined => addressOf(brokerId);
    const channel = channels.open({ clientId, address, requestTimeoutMs, backoffMs: BACKOFF_MS });
    this.#senders.set(brokerId, { channel, queue: [] });
  }

  remove(brokerId: number): void {
    const sender = this.#senders.get(brokerId);
    if (sender === undefined) return;
    this.#senders.delete(brokerId);
    this.#options.channels.close(sender.channel);
  }

  removeAll(): void {
    for (const brokerId of [...this.#senders.keys()]) this.remove(brokerId);
  }

  send<Name extends ControlApi>(
    brokerId: number,
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
    answered: Answered<Name>,
  ): void {
    const sender = this.#senders.get(brokerId);
    if (sender === undefined) return;
    sender.queue.push({ name, version, body, answered: answered as Answered<never> });
    if (sender.queue.length === 1) sendFirst(sender); // CTL-005
  }
}

function sendFirst(sender: Sender): void {
  const [request] = sender.queue;
  if (request === undefined) return;
  sender.channel.send(request.name, request.version, request.body, (answer, now) => {
    if (!isDisconnected(answer)) {
      sender.queue.shift();
      request.answered(answer as never, now);
    }
    sendFirst(sender); // CTL-001
  });
}
