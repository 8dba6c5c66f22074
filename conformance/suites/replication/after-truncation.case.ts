import { type CaseContext, defineCase } from '../../case.ts';
import type { NodeDisk } from '../../driver/cluster.ts';
import { ZooKeeper } from '../../driver/zookeeper.ts';
import { eventualPartition, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import {
  checkpointRows,
  highWatermarks,
  leaderEpochs,
  recoveryPoints,
  textOf,
} from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'replication/after-truncation',
  why: 'What a replica notes about removed records would count for the records that take their place.',
  checks: ['LEC-002', 'REP-003'],
  nodes: 3,
  needs: ['links', 'disk'],
  // The follower that gets nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { removed: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [next, old] = await followersOf(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [next, old] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    await untilInSync(client, topic, [next, old]);
    // The other replica leads from offset 2 on, in an epoch of its own.
    await cluster.restart(next, 'clean');
    await untilInSync(client, topic, [next, old]);
    const before = await eventualPartition(client, topic, ({ leader }) => leader === old);

    await cluster.cut(old, next);
    await client.store(topic, 0, batch(records(2, await wallClock(client), 'lost')), { acks: 1 });
    await cluster.stop(old, 'clean');
    // Else the records that the cut held back could still reach the next leader as a follower.
    await untilPartition(client, topic, ({ leader }) => leader === next);
    const disk = cluster.disk(old);
    const flushed = await offsetIn(disk, recoveryPoints, topic);
    if (before.leader === old && flushed === 4) evidence('removed');
    await cluster.mend(old, next);
    await cluster.start(old);
    await untilInSync(client, topic, [next, old]);

    const starts = await client.eventually(
      async () => await epochStarts(disk, topic),
      (offsets) => offsets.every((offset) => offset < 2),
    );
    expect('LEC-002', Math.max(...starts), 'last start offset in leader-epoch-checkpoint').atMost(1);
    const { baseOffset } = await producer.write(1, 'b');
    expect('REP-003', baseOffset, 'offset of the next record').equals(2n).orStop();
    for (const file of [recoveryPoints, highWatermarks])
      expect('REP-003', await offsetIn(disk, file, topic), `offset in ${file}`).atMost(3);
  },
});

/** Two brokers. In ZooKeeper mode neither is the controller, which could tell the other one nothing over a cut link. */
async function followersOf({ client, cluster }: CaseContext): Promise<[number, number]> {
  const elected = cluster.zookeeper && (await storedController(await ZooKeeper.open({ client, cluster })));
  const others = cluster.nodes.filter((node) => !elected || node !== elected.brokerId);
  return [others[0]!, others[1]!];
}

/** The offset of partition 0 in a checkpoint of the log directory, or −1. */
async function offsetIn(disk: NodeDisk, file: string, topic: string): Promise<number> {
  const rows = checkpointRows(await textOf(disk, file), 3) ?? [];
  return Number(rows.find(([name, partition]) => name === topic && partition === '0')?.[2] ?? -1);
}

/** Where the epochs of partition 0 begin. */
async function epochStarts(disk: NodeDisk, topic: string): Promise<number[]> {
  const rows = checkpointRows(await textOf(disk, `${topic}-0/${leaderEpochs}`), 2) ?? [];
  return rows.map(([, offset]) => Number(offset));
}
