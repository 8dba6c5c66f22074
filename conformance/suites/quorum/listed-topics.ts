/** The topics that exist, as Metadata lists them. */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client } from '../../driver/client/client.ts';
import { metadataWithoutCreation, topicsOf } from '../../testkit/cluster/metadata.ts';

/** Returns the names of these topics that exist, in their order. */
export async function listedTopics(client: Client, names: readonly string[]): Promise<readonly string[]> {
  const version = client.version('Metadata', 9);
  const topics = topicsOf(
    await client.call('Metadata', version, metadataWithoutCreation(client, version, names)),
  );
  const found = new Set(topics.filter(({ errorCode }) => errorCode === NONE).map(({ name }) => name));
  return names.filter((name) => found.has(name));
}
