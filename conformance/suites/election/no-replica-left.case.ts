import { defineCase } from '../../case.ts';
import { partitionState, readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { startStaleReplica } from './last-replica.ts';

/** The time to allow for an election after the controller has listed a broker. */
const electionMs = 2_000;

export default defineCase({
  id: 'election/no-replica-left',
  why: 'It is better to wait for the broker with all records than to continue without some of them.',
  checks: ['ELE-002'],
  nodes: 3,
  needs: ['kill'],
  destructive: true,
  minEvidence: { returned: 1 },

  async run(context) {
    // The follower stops and misses two records, and then the leader is killed. The follower returns alone,
    // and must not be elected. When the leader is back, all records must be there.
    const { client, cluster, expect, evidence, topicName } = context;
    const [, behind, last] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, {
      replicas: [last, behind],
      optionalConfigs: { 'min.insync.replicas': '1' },
    });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'a');
    await cluster.stop(behind, 'clean');
    await untilInSync(client, topic, [last]);
    await producer.write(2, 'b');

    await cluster.stop(last, 'kill');
    await startStaleReplica(context, topic, { behind, last });
    const { leader, errorCode } = await client.within(
      electionMs,
      async () => await partitionState(client, topic),
      (state) => state.leader !== -1,
    );
    expect('ELE-002', leader, 'leader after a replica that lacks records returned', 'cluster-state')
      .equals(-1)
      .orStop();
    expect('ELE-002', errorCode, 'error code in Metadata').isError('LEADER_NOT_AVAILABLE');

    await cluster.start(last);
    await untilInSync(client, topic, [last, behind], 'ISR-003');
    const read = recordValues(await readUpTo(client, topic, 3n));
    expect('ELE-002', read, 'records after the last leader returned', 'log').equals(producer.acknowledged);
    evidence('returned');
  },
});
