/** The messages between the nodes that a model simulates. A message is the function that delivers it. */
import { between, oneOf } from '../scenarios/fields.ts';
import { type StepKind, stepKind } from '../scenarios/model.ts';

/** A delayed message waits for a step `deliver`. A repeated one arrives at once, and again in such a step. */
export type Fate = 'sent' | 'delayed' | 'repeated' | 'dropped';

export const fate = oneOf<Fate>('sent', 'sent', 'sent', 'sent', 'sent', 'delayed', 'repeated', 'dropped');
/** The field for the rare messages on which most races depend. */
export const riskyFate = oneOf<Fate>('sent', 'sent', 'sent', 'delayed', 'delayed', 'repeated', 'dropped');

export class Network {
  readonly #held: (() => Promise<void>)[] = [];

  /** Delivers a message at once, later, twice or never, as `how` says. */
  async send(how: Fate, deliver: () => Promise<void>): Promise<void> {
    if (how === 'delayed' || how === 'repeated') this.#held.push(deliver);
    if (how === 'sent' || how === 'repeated') await deliver();
  }

  /** Delivers one of the waiting messages; 0 is the newest. */
  async deliver(age: number): Promise<void> {
    const [message] = this.#held.splice(-1 - (age % this.#held.length), 1);
    await message?.();
  }

  /** Delivers all delayed messages in their order. */
  async deliverAll(): Promise<void> {
    while (this.#held.length > 0) await this.#held.shift()!();
  }
}

/** Defines the step that delivers one delayed message. */
export const delivering = <State extends { readonly network: Network }>(count: number): StepKind<State> =>
  stepKind(count, { age: between(0, 5) }, async ({ network }: State, { age }) => await network.deliver(age));
