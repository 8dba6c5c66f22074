import { defineCase } from '../../case.ts';
import { ControllerConnection } from '../../testkit/cluster/controllers.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';

export default defineCase({
  id: 'replication/position-after-restart',
  why: 'A follower that forgets its last leader epoch in a restart seems to have diverged, and removes committed records.',
  checks: ['REP-011'],
  controllers: 1,
  needs: ['listen', 'restart'],
  apis: { UnregisterBroker: 0 },
  config: fakeBrokerConfig,
  destructive: true,

  async run(context) {
    // The case acts as a leader with records of the epochs 0, 0 and 1, and restarts the real follower.
    // Afterwards each Fetch must name epoch 1 and an offset of at least 3.
    const { cluster, expect, topicName } = context;
    const follower = cluster.nodes[0]!;
    const leader = await FakeLeader.of(context, topicName());
    await leader.nextEpoch();
    leader.epochs = [0, 0, 1];
    await leader.untilCopied();

    await cluster.stop(follower, 'clean');
    // The controller would refuse the restarted broker while the long session of the stopped one lasts.
    const controller = await ControllerConnection.open(context, cluster.controllers[0]!);
    await controller.call('UnregisterBroker', { brokerId: follower });
    await cluster.start(follower);

    const earlier = leader.positions.length;
    leader.epochs = [0, 0, 1, 1];
    await leader.untilCopied();
    const wrong = leader.positions
      .slice(earlier)
      .filter(({ fetchOffset, lastFetchedEpoch }) => fetchOffset < 3n || lastFetchedEpoch !== 1);
    expect('REP-011', wrong, 'positions before the log end or in another epoch after the restart').equals([]);
  },
});
