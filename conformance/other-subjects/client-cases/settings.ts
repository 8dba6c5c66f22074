/**
 * The default settings with which a case opens a client.
 */
import type { LibrarySettings } from '../../driver/subject/client-adapter.ts';
import type { ClientContext } from './client-case.ts';
import type { Topic } from './topic.ts';

/**
 * Returns the settings that consumers and producers share. Unless its age is drawn, Metadata does not grow
 * old within a case, so that a client has to ask for it by itself after an error.
 */
export function commonSettings(
  { proxy, variation }: ClientContext,
  topic: Topic,
  client: 'consumer' | 'producer',
): { bootstrap: string; retryBackoffMs: number; metadataMaxAgeMs: number; settings?: LibrarySettings } {
  const settings = variation?.[client] ?? {};
  return {
    bootstrap: proxy.addressOf(topic.brokers[2]),
    retryBackoffMs: 100,
    metadataMaxAgeMs: variation?.metadataMaxAgeMs ?? 300_000,
    ...(Object.keys(settings).length > 0 && { settings }),
  };
}

/** A bootstrap list with every broker. */
export const allBrokers = ({ proxy }: ClientContext): string =>
  proxy.nodes.map(({ id }) => proxy.addressOf(id)).join();
