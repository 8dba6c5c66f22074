/**
 * A hold makes the proxy delay a client's requests of one API before they reach the broker, or their
 * responses after the broker has made them.
 */
import { asList } from '../../../driver/client/destinations.ts';
import type { Reaction } from './fault.ts';
import { Gate } from './gate.ts';

/** For example `Fetch-response`. */
export type Message = `${string}-${'request' | 'response'}`;

/** The API of a message such as `Fetch-response`. */
export const apiOf = (message: Message): string => message.split('-')[0]!;

const hasRecords = (response: Reaction): boolean =>
  typeof response === 'object' &&
  asList(response.responses)
    .flatMap(({ partitions }) => asList(partitions))
    .some(({ records }) => records instanceof Uint8Array && records.length > 0);

export class Hold {
  isReached = false;
  readonly #message: Message;
  readonly #gate: Gate;
  #isReleased = false;

  constructor(message: Message) {
    this.#message = message;
    this.#gate = new Gate(apiOf(message));
  }

  /**
   * Whether this message is to be held. A Fetch response without records is not, because it cannot move the
   * consumer's position.
   */
  applies(message: Message, response: Reaction): boolean {
    return (
      !this.#isReleased && message === this.#message && (message !== 'Fetch-response' || hasRecords(response))
    );
  }

  /** Notes that the message has arrived, and waits for its release. */
  async pass(): Promise<void> {
    this.isReached = true;
    await this.#gate.pass();
  }

  /** Lets the held message go on, and holds no further one. */
  release(): void {
    this.#isReleased = true;
    this.#gate.open();
  }
}
