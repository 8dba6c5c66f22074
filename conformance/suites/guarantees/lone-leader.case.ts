import { defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import {
  Partition,
  type ProducedRow,
  partitionApis,
  producedPartition,
  withoutError,
} from '../../testkit/cluster/partition-requests.ts';
import { producerIdFrom } from '../../testkit/producers/producer-ids.ts';
import { batch } from '../../testkit/records/batches.ts';
import { Traffic } from '../../testkit/records/traffic.ts';
import { loseBrokers } from './minority.ts';

const writes = 3;
/** Short, so that the cluster has not yet noticed that the others are lost when the leader is killed. */
const timeoutMs = 500;

const retriedValue = 'retried';

/**
 * The first batch of an idempotent producer. A leader that recognises its retry must not take it for
 * replicated.
 */
async function firstBatchOf(partition: Partition, node: number): Promise<Uint8Array> {
  const { producerId, producerEpoch } = await producerIdFrom(partition.brokers, node);
  return batch([await partition.recordOf(retriedValue)], { producerId, producerEpoch, baseSequence: 0 });
}

/** A leader that ignores timeout_ms must get the retry before it has noticed the loss of the others. */
async function produceBriefly(
  partition: Partition,
  node: number,
  bytes: Uint8Array,
): Promise<ProducedRow | undefined> {
  const connection = await partition.brokers.connect(node);
  if (connection === undefined) return undefined;
  await connection.send(...partition.produceRequest(bytes, { timeoutMs }));
  return withoutError(producedPartition(await partition.brokers.answerOn(connection, 2 * timeoutMs)));
}

export default defineCase({
  id: 'guarantees/lone-leader',
  why: 'A leader that acknowledges or exposes unreplicated records can be detected only while no other broker can fetch them.',
  checks: ['GUA-016', 'GUA-015', 'GUA-022', 'IDM-001'],
  nodes: 3,
  needs: ['kill', 'pause'],
  apis: partitionApis,
  axes: { others: ['paused', 'killed'] },
  destructive: true,
  minEvidence: { writesAlone: writes },

  async run(context) {
    // Pause or kill both followers, and write to the leader and read from it. If it acknowledges or exposes a
    // new record, kill it and bring the followers back. No such record may be lost.
    const { client, axis, expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    await createDurableTopic(brokers, partition.topic);
    const traffic = await Traffic.begin(partition);
    const { leader } = traffic;
    const connections = await brokers.acceptedConnections(leader, writes);
    const latestAt = async (node: number): Promise<bigint | undefined> =>
      withoutError(await partition.listLatest(node))?.offset;
    const retried =
      context.canCheck({ InitProducerId: 0 }, 'IDM-001') && (await firstBatchOf(partition, leader));
    const safeEnd = (await traffic.write()).offset + 1n;
    if (traffic.leader !== leader) return; // An election came in between; the evidence is missing then.

    const bringBack = await loseBrokers(
      brokers,
      brokers.others(leader),
      axis.others === 'paused' ? 'pause' : 'kill',
    );
    await client.sleep(followerFetchMs);
    await traffic.send(connections, { timeoutMs });
    evidence('writesAlone', writes);
    await traffic.collect(2 * timeoutMs);
    for (const bytes of retried ? [retried, retried] : []) {
      const row = await produceBriefly(partition, leader, bytes);
      if (row) traffic.acknowledged.push({ offset: row.baseOffset, value: retriedValue });
    }
    await traffic.readAt(leader);
    const latestAlone = (await latestAt(leader)) ?? 0n;

    // A leader that has acknowledged or exposed nothing new has nothing to lose. On shared storage it may
    // rightly have acknowledged everything.
    const hasExposedRecords =
      latestAlone > safeEnd ||
      [...traffic.acknowledged, ...traffic.read].some(({ offset }) => offset >= safeEnd);
    if (hasExposedRecords) await brokers.kill(leader);
    await bringBack();
    const latest = async (): Promise<bigint | undefined> => await partition.atLeader(latestAt);
    const latestWithout = hasExposedRecords
      ? await brokers.within(2 * brokers.failoverMs, latest)
      : undefined;
    // The cluster may wait for the broker that has the records.
    if (hasExposedRecords && latestWithout === undefined) await brokers.start(leader);
    const latestAfter =
      latestWithout ?? (await brokers.waitFor(partition.awaited('a leader with the latest offset'), latest));
    expect('GUA-022', latestAfter, 'latest offset after the other brokers have returned').atLeast(
      latestAlone,
    );
    if (!brokers.running.includes(leader)) {
      await brokers.within(brokers.failoverMs, traffic.tryWrite);
      await brokers.start(leader);
    }

    const log = await traffic.finalLog();
    expect('GUA-016', log, 'acknowledged records').containsRecords(traffic.acknowledged);
    expect('GUA-015', log, 'records that were read').containsRecords(traffic.read);
    const copies = [...log.values()].filter((value) => value === retriedValue).length;
    expect(
      'IDM-001',
      copies,
      'copies of a batch that was sent again before it was replicated',
      'records',
    ).atMost(1);
  },
});
