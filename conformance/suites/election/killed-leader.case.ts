import { defineCase } from '../../case.ts';
import {
  eventualBrokers,
  eventualIsr,
  eventualPartition,
  type PartitionState,
  partitionState,
  readUpTo,
  recordValues,
  sortedIds,
  untilInSync,
} from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

/** If the cluster ignores the requested assignment, each broker follows one of this many partitions. */
const idlePartitions = 3;

export default defineCase({
  id: 'election/killed-leader',
  why: 'An acknowledged record must survive the loss of the broker that acknowledged it.',
  checks: ['ELE-001', 'ELE-003', 'ELE-005', 'REG-005', 'ISR-008', 'GUA-064', 'REG-043', 'META-013'],
  nodes: 3,
  apis: { Metadata: 1 },
  needs: ['kill'],
  destructive: true,
  minEvidence: { killedLeaders: 2 },

  async run({ client, cluster, expect, evidence, topicName, canCheck, enforces }) {
    // Kill the leader of a partition with three replicas, twice. Each time the next in-sync replica in the
    // assignment must lead, with all acknowledged records, and Metadata must show the killed broker as
    // offline until it returns.
    const hasOffline = canCheck({ Metadata: 5 }, 'REG-043');
    canCheck({ Metadata: 7 }, 'ELE-005');
    const [first, second, third] = cluster.nodes as [number, number, number];
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2' };
    const replicas = [first, third, second];
    await client.createTopic(topic, { replicas, configs });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(3, 'a');
    // Nothing is written to this topic, and the first killed broker follows it.
    const idle = topicName('idle');
    await client.createTopic(idle, {
      partitions: idlePartitions,
      replicas: [second, first],
      mayBeElsewhere: true,
    });
    const { isr } = await eventualIsr(client, topic, replicas);
    expect('GUA-064', isr, 'ISR of a new topic', 'cluster-state').equals(sortedIds(replicas)).orStop();

    for (let kills = 0; kills < 2; kills++) {
      // A replica that has left the ISR can still be an eligible leader, which Metadata does not show.
      const isWhole = ({ leader, isr }: PartitionState): boolean => leader !== -1 && isr.length === 3;
      const before = await eventualPartition(client, topic, isWhole);
      if (!isWhole(before)) break;
      const killed = before.leader;
      const next = killed === first ? third : first;
      await cluster.stop(killed, 'kill');
      const after = await eventualPartition(
        client,
        topic,
        ({ leader }) => leader !== killed && leader !== -1,
      );
      expect('ELE-001', after.leader, 'leader after a kill', 'cluster-state').oneOf(
        before.isr.filter((id) => id !== killed),
      );
      // On a busy machine a broker can be fenced for a moment, and is then passed over.
      if (after.isr.includes(next))
        expect('ELE-003', after.leader, 'leader after a kill', 'cluster-state').equals(next);
      expect('ELE-005', after.leaderEpoch, 'leader epoch after a kill', 'cluster-state').atLeast(
        before.leaderEpoch + 1,
      );
      const others = sortedIds(cluster.nodes.filter((id) => id !== killed));
      const listed = await eventualBrokers(client, (ids) => ids.join() === others.join(), {
        onlyFor: enforces('REG-005') ? 'REG-005' : 'REG-043',
      });
      expect('REG-005', listed, 'brokers in Metadata after a kill', 'cluster-state').equals(others);
      const { controllerId, brokers } = await client.call('Metadata', client.version('Metadata', 12), {
        topics: [],
      });
      expect('META-013', controllerId, 'controller id after a kill', 'cluster-state').oneOf([
        ...brokers.map(({ nodeId }) => nodeId),
        -1,
      ]);
      const { offline } = await eventualPartition(
        client,
        topic,
        (state) => !hasOffline || state.offline.includes(killed),
        { onlyFor: 'REG-043' },
      );
      expect(
        'REG-043.1',
        [listed, offline],
        'brokers and offline replicas after a kill',
        'cluster-state',
      ).equals([others, [killed]]);
      const isInIdleIsr = async (): Promise<boolean> => {
        for (let partition = 0; partition < idlePartitions; partition++)
          if ((await partitionState(client, idle, { partition })).isr.includes(killed)) return true;
        return false;
      };
      expect(
        'ISR-008',
        await client.eventually(isInIdleIsr, (isIn) => !isIn, { onlyFor: 'ISR-008' }),
        'the killed broker is in the ISR of an idle partition',
        'cluster-state',
      ).equals(false);
      const { baseOffset } = await producer.write(2, `b${killed}-`);
      const read = recordValues(await readUpTo(client, topic, baseOffset + 2n));
      expect('ELE-001', read, 'records at the new leader', 'log').equals(producer.acknowledged);
      evidence('killedLeaders');
      await cluster.start(killed);
      await untilInSync(client, topic, replicas, 'ISR-003');
      const back = await eventualPartition(client, topic, (state) => state.offline.length === 0, {
        onlyFor: 'REG-043',
      });
      expect('REG-043.2', back.offline, 'offline replicas after the broker returns', 'cluster-state').equals(
        [],
      );
    }
  },
});
