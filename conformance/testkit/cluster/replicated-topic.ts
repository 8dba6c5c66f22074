/** The set-up that cases with followers share. */
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { IdempotentProducer } from '../producers/idempotent-producer.ts';
import { wallClock } from '../records/appends.ts';
import { batch, records } from '../records/batches.ts';
import { untilInSync } from './replicas.ts';

/**
 * Creates a topic with a replica on every broker, writes the records `a0`, `a1`, … with acks=all, and waits
 * for the full ISR.
 */
export async function createReplicatedTopic(
  { client, cluster, topicName }: CaseContext,
  { count, minInSync }: { readonly count: number; readonly minInSync?: number },
) {
  const topic = topicName();
  const settings = minInSync === undefined ? {} : { configs: { 'min.insync.replicas': String(minInSync) } };
  await client.createTopic(topic, { replicas: cluster.nodes, ...settings });
  const producer = await IdempotentProducer.open(client, topic);
  await producer.write(count, 'a');
  return { topic, producer, before: await untilInSync(client, topic, cluster.nodes) };
}

/** Appends one batch to partition 0 with acks=1, so that no follower needs to have it. */
export async function storeAtLeader(
  client: Client,
  topic: string,
  count: number,
  prefix?: string,
): Promise<void> {
  await client.store(topic, 0, batch(records(count, await wallClock(client), prefix)), { acks: 1 });
}
