import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import type { FailoverClient } from '../../driver/client/failover-client.ts';
import { metadataWithoutCreation, topicNamed } from './metadata.ts';

/**
 * Returns the partitions that do not exist according to every running broker. One that has just started may
 * not know them yet.
 */
export async function vanishedAmong<Place extends { readonly topic: string; readonly index: number }>(
  brokers: FailoverClient,
  places: readonly Place[],
): Promise<readonly Place[]> {
  const version = brokers.client.version('Metadata', 12);
  const names = [...new Set(places.map(({ topic }) => topic))];
  const body = metadataWithoutCreation(brokers.client, version, names);
  let vanished = brokers.running.length > 0 ? places : [];
  for (const node of brokers.running) {
    const response = vanished.length > 0 && (await brokers.ask(node, 'Metadata', version, body));
    if (!response) return [];
    vanished = vanished.filter(({ topic, index }) => {
      const row = topicNamed(response, topic);
      if (row === undefined || row.errorCode === UNKNOWN_TOPIC_OR_PARTITION) return true;
      return row.errorCode === NONE && !row.partitions.some(({ partitionIndex }) => partitionIndex === index);
    });
  }
  return vanished;
}
