/** The settings of a client where its case says nothing else. */
import type { ClientContext } from './client-case.ts';
import type { Topic } from './topic.ts';

/** Metadata does not grow old within a case, so that a client has to ask for it by itself after an error. */
export const commonSettings = (
  { proxy }: ClientContext,
  topic: Topic,
): { bootstrap: string; retryBackoffMs: number; metadataMaxAgeMs: number } => ({
  bootstrap: proxy.addressOf(topic.brokers[2]),
  retryBackoffMs: 100,
  metadataMaxAgeMs: 300_000,
});

/** A bootstrap list with every broker. */
export const allBrokers = ({ proxy }: ClientContext): string =>
  proxy.nodes.map(({ id }) => proxy.addressOf(id)).join();
