import { type CaseContext, defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import type { NodeDisk } from '../../driver/subject/cluster.ts';
import { eventualIsr, eventualPartition, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import {
  checkpointRows,
  highWatermarkFile,
  leaderEpochFile,
  readText,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'replication/after-truncation',
  why: 'Checkpoints that cover truncated records would be applied to the records that replace them.',
  checks: ['LEC-002', 'REP-003'],
  nodes: 3,
  needs: ['partition', 'dataDir'],
  // The follower that gets nothing must stay in the ISR.
  config: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,
  minEvidence: { removed: 1 },

  async run(context) {
    // The leader `old` stores offsets 2 and 3, which its follower never gets, and flushes them in a clean
    // stop. It returns as a follower and truncates them. None of its checkpoint files may still cover these
    // offsets.
    const { client, cluster, expect, evidence, topicName } = context;
    const [next, old] = await followersOf(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [next, old] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(2, 'a');
    await untilInSync(client, topic, [next, old]);
    // The other replica leads from offset 2 on, in an epoch of its own.
    await cluster.restart(next, 'clean');
    await untilInSync(client, topic, [next, old], 'ISR-003');
    const before = await eventualPartition(client, topic, ({ leader }) => leader === old);

    await cluster.cut(old, next);
    await storeAtLeader(client, topic, 2, 'lost');
    await cluster.stop(old, 'clean');
    // Otherwise the records that the cut held back could still reach the next leader as a follower.
    await untilLeader(context, topic, [next], 'REG-006');
    const disk = cluster.disk(old);
    const flushed = await offsetIn(disk, recoveryPointFile, topic);
    if (before.leader === old && flushed === 4) evidence('removed');
    await cluster.mend(old, next);
    await cluster.start(old);
    const { isr } = await eventualIsr(client, topic, [next, old]);

    const starts = await client.eventually(
      async () => await epochStarts(disk, topic),
      (offsets) => offsets?.every((offset) => offset < 2) === true,
    );
    expect(
      'LEC-002',
      starts?.length ? Math.max(...starts) : undefined,
      'last start offset in leader-epoch-checkpoint',
    )
      .atMost(1)
      .orStop();
    // A wrong checkpoint can keep the replica out of the ISR, so that is checked first.
    if (isr.length < 2) await untilInSync(client, topic, [next, old], 'REP-001');
    const { baseOffset } = await producer.write(1, 'b');
    expect('REP-003', baseOffset, 'offset of the next record').equals(2n).orStop();
    for (const file of [recoveryPointFile, highWatermarkFile])
      expect('REP-003', await offsetIn(disk, file, topic), `offset in ${file}`).atMost(3);
  },
});

/**
 * Chooses two brokers. In ZooKeeper mode neither is the controller, because its requests would not reach the
 * other one over the cut link.
 */
async function followersOf({ client, cluster }: CaseContext): Promise<[number, number]> {
  const elected = cluster.zookeeper && (await storedController(await ZooKeeper.open({ client, cluster })));
  const others = cluster.nodes.filter((node) => !elected || node !== elected.brokerId);
  return [others[0]!, others[1]!];
}

/**
 * The offset of partition 0 in a checkpoint of the log directory: −1 if none is written, `undefined` if the
 * file is invalid.
 */
async function offsetIn(disk: NodeDisk, file: string, topic: string): Promise<number | undefined> {
  const text = await readText(disk, file);
  const rows = text ? checkpointRows(text, 3) : [];
  return rows && Number(rows.find(([name, partition]) => name === topic && partition === '0')?.[2] ?? -1);
}

/** The start offsets of the epochs of partition 0, or `undefined` if the checkpoint is missing or invalid. */
async function epochStarts(disk: NodeDisk, topic: string): Promise<number[] | undefined> {
  return checkpointRows(await readText(disk, `${topic}-0/${leaderEpochFile}`), 2)?.map(([, offset]) =>
    Number(offset),
  );
}
