import { defineCase } from '../../case.ts';
import { expectRecovery, partitionBesideController, withLostWrites } from './lost-writes.ts';

export default defineCase({
  id: 'zookeeper-membership/lost-responses',
  why: 'A write that is repeated after a connection loss conflicts with itself, and looks like that of another broker.',
  checks: ['MEM-015'],
  ...withLostWrites,

  async run(context) {
    // Stop and start the leader and then the controller, while the brokers in `losing` lose the responses to
    // their writes in ZooKeeper. After each step the running brokers must form the ISR and accept a record.
    const { partition, controller, leader } = await partitionBesideController(context);

    // A stop makes the brokers elect a leader or a controller, and a start makes one of them register.
    for (const node of [leader, controller]) {
      await expectRecovery(context, 'MEM-015', partition, {
        action: 'stop',
        node,
        losing: context.cluster.nodes,
      });
      await expectRecovery(context, 'MEM-015', partition, { action: 'start', node, losing: [node] });
    }
  },
});
