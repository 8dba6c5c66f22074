/** Gives the controller the chance to elect a replica that was once eligible, and now lacks records. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { wallClock } from '../records/appends.ts';
import { batch } from '../records/batches.ts';
import { partitionState, recordValues, untilListed } from './replicas.ts';

/** Enough time for a controller to elect the wrong replica. */
const electionMs = 1_500;

interface Place {
  readonly topic: string;
  readonly partition?: number;
}

/** Writes one record with acks=−1. */
export async function storeValue(
  client: Client,
  { topic, partition = 0 }: Place,
  value: string,
): Promise<void> {
  await client.store(topic, partition, batch([{ key: value, value, timestamp: await wallClock(client) }]));
}

/** Whether DescribeTopicPartitions lists the broker among the eligible leader replicas of the partition. */
async function isEligible(client: Client, { topic, partition = 0 }: Place, node: number): Promise<boolean> {
  if (!client.versions('DescribeTopicPartitions')) return false;
  const body = { topics: [{ name: topic }], responsePartitionLimit: 100, cursor: null };
  const reply = await client.tryRequest('DescribeTopicPartitions', 0, body);
  if (reply.kind !== 'answer') return false;

  const row = asList(asList(reply.body.topics)[0]?.partitions).find(
    (each) => each.partitionIndex === partition,
  );
  return ((row?.eligibleLeaderReplicas ?? []) as readonly number[]).includes(node);
}

/**
 * Stops the leader `last`, and starts the stopped broker `stale` before it. Expects that `stale` is not
 * elected, and that the partition has the acknowledged values once both are in sync.
 */
export async function expectKeptWithoutStaleReplica(
  { client, cluster, expect }: CaseContext,
  { topic, partition = 0, last, stale }: Place & { readonly last: number; readonly stale: number },
  requirements: { readonly election: RequirementId; readonly records: RequirementId },
  acknowledged: readonly string[],
): Promise<void> {
  const state = async () => await partitionState(client, topic, { partition });
  await cluster.stop(last, 'clean');
  // A known bug of Apache Kafka (FAULT-33) keeps the replica eligible. A controller that elects it although
  // it is not eligible has another bug.
  const key = (await isEligible(client, { topic, partition }, stale)) ? 'stale-leader' : 'ineligible-leader';
  await cluster.start(stale);
  await untilListed(client, stale);
  const { leader } = await client.within(electionMs, state, (found) => found.leader === stale);
  const what = 'the replica that lacks acknowledged records is elected';
  expect(requirements.election, leader === stale, what, { key }).equals(false);

  await cluster.start(last);
  await client.waitFor(promised('GUA-009', 'both replicas in the ISR'), state, ({ isr }) => isr.length === 2);
  await storeValue(client, { topic, partition }, 'later');
  const read = recordValues(await client.fetchAll(topic, partition));
  const lost = acknowledged.filter((value) => !read.includes(value));
  const meaning = { key: 'kept-after-stale-leader', compares: 'lost-records' } as const;
  expect(requirements.records, lost, 'acknowledged records that the leader lacks', meaning).equals([]);
}
