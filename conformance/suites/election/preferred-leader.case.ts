import { ELECTION_NOT_NEEDED, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfElection, reorderReplicas } from '../../testkit/admin/elections.ts';
import { electingApis } from '../../testkit/admin/move-leader.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import { chooseRoles, holdBack } from '../../testkit/cluster/held-followers.ts';
import { requireListedReplicas } from '../../testkit/cluster/listed-replicas.ts';
import { eventualPartition, hasIsr, partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';

export default defineCase({
  id: 'election/preferred-leader',
  why: 'Operators move leadership back to the preferred replica after a restart, without losing records.',
  checks: ['ELE-020', 'ELE-021'],
  nodes: 3,
  apis: electingApis,
  needs: ['kill'],
  optionalConfig: { 'replica.lag.time.max.ms': '2000', 'auto.leader.rebalance.enable': 'false' },
  destructive: true,
  minEvidence: { elections: 3 },

  async run(context) {
    // Request a preferred election three times: while the preferred replica leads, after an out-of-sync
    // replica has become the preferred one, and when that replica has caught up. Only the last request may
    // change the leader.
    const { client, cluster, config, expect, evidence, topicName, untestable } = context;
    await requireListedReplicas(context);
    const [firstLeader, other, lagging] = await chooseRoles(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [firstLeader, lagging, other] });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'a');
    await untilInSync(client, topic, [firstLeader, lagging, other]);
    const elect = async (): Promise<unknown> => {
      evidence('elections');
      return await errorOfElection(client, topic, 'preferred');
    };

    // After a stall another replica may lead.
    if ((await partitionState(client, topic)).leader !== firstLeader) await elect();
    expect('ELE-020', await elect(), 'error code while the preferred replica leads').isError(
      'ELECTION_NOT_NEEDED',
    );

    await reorderReplicas(client, topic, [lagging, firstLeader, other]);
    const hold = await holdBack(context, topic, [lagging]);
    await storeAtLeader(client, topic, 1);
    const { isr } = await client.within(
      backgroundTimeoutMs(cluster.waits.failoverMs),
      async () => await partitionState(client, topic),
      hasIsr([firstLeader, other]),
    );
    if (isr.includes(lagging)) untestable('Metadata shows an in-sync replica that gets no records');
    expect('ELE-021', await elect(), 'error code while the preferred replica is out of sync').isError(
      'PREFERRED_LEADER_NOT_AVAILABLE',
    );
    const kept = await eventualPartition(client, topic, ({ leader }) => leader === firstLeader);
    expect('ELE-021', kept.leader, 'leader after the refused election', 'cluster-state').equals(firstLeader);

    await hold.release();
    await untilInSync(client, topic, [firstLeader, lagging, other]);
    const last = await client.eventually(
      elect,
      (errorCode) => errorCode === NONE || errorCode === ELECTION_NOT_NEEDED,
    );
    // Unless automatic rebalancing is turned off, the controller may have elected the replica already.
    const errors = 'auto.leader.rebalance.enable' in config ? ['NONE'] : ['NONE', 'ELECTION_NOT_NEEDED'];
    expect('ELE-021', last, 'error code when the preferred replica is in sync again').isOneOfErrors(errors);
    const elected = await eventualPartition(client, topic, ({ leader }) => leader === lagging);
    expect('ELE-021', elected.leader, 'leader after the election', 'cluster-state').equals(lagging);
  },
});
