import { defineCase } from '../../case.ts';
import { expectRecovery, partitionBesideController, withLostWrites } from './lost-writes.ts';

export default defineCase({
  id: 'zookeeper-membership/lost-isr-response',
  why: 'After a lost response ZooKeeper has the new ISR, while the controller and the leader may keep the old one.',
  checks: ['MEM-016'],
  ...withLostWrites,

  async run(context) {
    // Stop a broker, and start it again while the others lose the responses to their writes in ZooKeeper. It
    // must rejoin the ISR all the same, and the partition must accept a record.
    const { partition, leader: node } = await partitionBesideController(context);
    const losing = partition.brokers.others(node);
    await expectRecovery(context, 'MEM-016', partition, { action: 'stop', node, losing: [] });
    await expectRecovery(context, 'MEM-016', partition, { action: 'start', node, losing });
  },
});
