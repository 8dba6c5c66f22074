import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { preparation } from '../../driver/waits.ts';
import {
  eventualIsr,
  eventualPartition,
  readUpTo,
  recordValues,
  sortedIds,
  untilInSync,
} from '../../testkit/cluster/replicas.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { eventualStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** A leader proposes an ISR without its followers after up to 1.5 times the permitted lag. This is longer. */
const produceTimeoutMs = 5_000;

/** Before version 11 only a leader answers Fetch. */
const leadersOnly = 10;

/**
 * Waits until the elected broker acts as the leader. Before that it still follows the former leader, which
 * could then rightly acknowledge records.
 */
async function untilLeading(client: Client, topic: string, node: number): Promise<void> {
  const connection = await client.connect(node);
  await client.waitFor(
    preparation('a Fetch without an error'),
    async () => await client.fetch(topic, 0, 0n, { connection, version: leadersOnly }),
    ({ errorCode }) => errorCode === NONE,
  );
}

export default defineCase({
  id: 'broker-failure/without-session',
  why: 'A broker that is cut off only from ZooKeeper is one of two leaders of the same partition.',
  checks: ['FAI-006'],
  nodes: 3,
  needs: ['zookeeper', 'partition'],
  config: { 'replica.lag.time.max.ms': '3000', 'zookeeper.session.timeout.ms': '6000' },
  destructive: true,

  async run(context) {
    // Cut a leader off from ZooKeeper until another broker is elected. The former leader must not acknowledge
    // records of the replicated partition. After its return no acknowledged record is missing.
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const controller = (await storedController(zookeeper))!.brokerId;
    const old = cluster.nodes.find((node) => node !== controller)!;
    const others = cluster.nodes.filter((node) => node !== old);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [old, ...others] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'before');
    await untilInSync(client, topic, cluster.nodes);
    const alone = topicName('alone');
    await client.createTopic(alone, { replicas: [old] });
    await client.store(alone, 0, batch(records(1, await wallClock(client), 'before')));

    const server = cluster.zookeeper!;
    await cluster.cut(old, server);
    await cluster.cut(server, old);
    const elected = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ leader }) => leader !== old);
    expect('FAI-006', elected?.leader, 'new leader', 'cluster-state').oneOf(others).orStop();
    await untilLeading(client, topic, elected!.leader);
    const bytes = batch(records(1, await wallClock(client), 'lost'));
    const connection = await client.connect(old);
    for (let attempt = 0; attempt < 2; attempt++) {
      const { errorCode } = await client.produce(topic, 0, bytes, {
        connection,
        timeoutMs: produceTimeoutMs,
      });
      expect('FAI-006', errorCode, 'error code of Produce at the former leader', 'error').notEquals(NONE);
    }
    // The only in-sync replica has no successor, so it may still acknowledge records.
    const toAlone = await client.produce(alone, 0, bytes, { connection, timeoutMs: produceTimeoutMs });

    await cluster.mend(old, server);
    await cluster.mend(server, old);
    const { isr } = await eventualIsr(client, topic, cluster.nodes);
    expect('FAI-006', isr, 'ISR when the former leader is back', 'cluster-state').equals(
      sortedIds(cluster.nodes),
    );
    await producer.write(1, 'after');
    const read = recordValues(await readUpTo(client, topic, 2n));
    expect('FAI-006', read, 'records', 'log').equals(producer.acknowledged);

    const { leader } = await eventualPartition(client, alone, (state) => state.leader === old);
    expect('FAI-006', leader, 'leader of the partition with one replica', 'cluster-state')
      .equals(old)
      .orStop();
    const acknowledged = toAlone.errorCode === NONE ? 2 : 1;
    const kept = recordValues(await readUpTo(client, alone, BigInt(acknowledged)));
    expect('FAI-006', kept.length, 'records of the partition with one replica', 'log').atLeast(acknowledged);
  },
});
