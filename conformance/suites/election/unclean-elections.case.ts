/**
 * A follower stops, the leader takes two more records and stops too, and the follower returns alone. It is
 * elected uncleanly: in one topic by its setting, in another on request. The former leader then replaces its
 * two records with those of the new one.
 */
import { defineCase } from '../../case.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { servingReplica } from '../../testkit/cluster/replica-reads.ts';
import { eventualPartition, readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';
import { startStaleReplica } from './last-replica.ts';

export default defineCase({
  id: 'election/unclean-elections',
  why: 'After an unclean election the former leader must discard even committed records, or the replicas diverge.',
  checks: ['ELE-032', 'REP-001'],
  nodes: 3,
  needs: ['restart'],
  apis: { ElectLeaders: 1 },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [, behind, last] = cluster.nodes as [number, number, number];
    const [allowed, requested] = [topicName('allowed'), topicName('requested')];
    const topics = [allowed, requested];
    const store = async (topic: string, value: string) =>
      await client.store(topic, 0, await oneRecordBatch(client, value));
    for (const topic of topics) {
      const configs = {
        'min.insync.replicas': '1',
        'unclean.leader.election.enable': String(topic === allowed),
      };
      await client.createTopic(topic, { replicas: [last, behind], configs });
      await store(topic, 'both');
    }
    const single = topicName('single');
    await client.createTopic(single, { replicas: [last] });

    // Only the leader gets the records `lost` and `gone`.
    await cluster.stop(behind, 'clean');
    for (const topic of topics) {
      await untilInSync(client, topic, [last]);
      for (const value of ['lost', 'gone']) await store(topic, value);
    }
    await cluster.stop(last, 'clean');
    await startStaleReplica(context, requested, { behind, last });

    // The replica that is behind runs alone now.
    const elect = async (topic: string) => await errorOfElection(client, topic, 'unclean');
    expect('ELE-032', await elect(single), 'error code while no replica runs').isError(
      'ELIGIBLE_LEADERS_NOT_AVAILABLE',
    );
    expect('ELE-032.1', await elect(requested), 'error code of the election')
      .isError('NONE')
      .orStop();
    await context.eachRequiredExample(topics, async (topic) => {
      const { leader, isr } = await eventualPartition(client, topic, (state) => state.leader === behind);
      expect('ELE-032.1', [leader, isr], `leader and ISR of ${topic}`, 'cluster-state')
        .equals([behind, [behind]])
        .orStop();
      await store(topic, 'new');
    });

    await cluster.start(last);
    await context.eachRequiredExample(topics, async (topic) => {
      await untilInSync(client, topic, [last, behind], 'REP-001');
      await store(topic, 'last');
    });
    await context.eachRequiredExample(topics, async (topic) => {
      const connection = await servingReplica(context, topic, last);
      const read = recordValues(await readUpTo(client, topic, 3n, { connection }));
      expect('REP-001', read, `records of ${topic} at the former leader`, 'records').equals([
        'both',
        'new',
        'last',
      ]);
    });
  },
});
