/** One stay of a consumer in its group, with one of the two protocols. */
import type { TopicImage } from '../../cluster/metadata/image.ts';
import type { Script } from './scripted-client.ts';

export const GROUP = 'consumers';
/** Below the time after which a client gives up a request. */
export const REBALANCE_MS = 1_000;

export interface Subscription {
  readonly topics: readonly string[];
  /** Empty for none. */
  readonly expression: string;
}

export const includesTopic = ({ topics, expression }: Subscription, topic: string): boolean =>
  topics.includes(topic) || new RegExp(`^(?:${expression})$`).test(topic);

export interface Membership {
  /** Joins if need be. False if the coordinator has to be looked for again. */
  heartbeat(coordinator: number, subscription: Subscription): Script<boolean>;
  leave(coordinator: number): Script;
  owns(topic: TopicImage, partition: number): boolean;
}
