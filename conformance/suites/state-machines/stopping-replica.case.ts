import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { errorOfReassignment } from '../../testkit/admin/reassignments.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { createTopicByZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';
import { errorOfProposal, getsStopReplica, joinFakeBroker } from '../../testkit/peers/fake-zk-brokers.ts';

const [leader, stopping, behind] = [901, 902, 903];

export default defineCase({
  id: 'state-machines/stopping-replica',
  why: 'A broker that has handed over its partitions is about to stop, and writes would wait for it.',
  checks: ['STM-032', 'SHD-002'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, AlterPartitionReassignments: 0 },
  destructive: true,

  async run(context) {
    // The fake broker `stopping` sends ControlledShutdown. Its partition gets a leader that is in sync, and
    // until it registers again it may not join an ISR, be the target of a reassignment, or lead a new
    // partition.
    const { client, expect, topicName } = context;
    const [staying, fake] = [await joinFakeBroker(context, leader), await joinFakeBroker(context, stopping)];
    const { zookeeper } = staying;
    const created = async (name: string, replicas: readonly number[]): Promise<string> => {
      const topic = topicName(name);
      await createTopicByZnode({ client, zookeeper }, topic, [replicas]);
      return topic;
    };
    const stored = async (topic: string): Promise<unknown> => {
      const state = await readStateZnode(zookeeper, topic);
      return [state?.leader, state?.isr];
    };
    const followed = await created('followed', [leader, stopping]);
    const led = await created('led', [stopping, behind, leader]);
    const other = await created('other', [leader]);
    await joinFakeBroker(context, behind);

    const body = { brokerId: stopping, brokerEpoch: fake.epoch };
    const answer = await client.call('ControlledShutdown', body);
    mustSucceed('ControlledShutdown', answer.errorCode);
    expect(
      'SHD-002',
      await stored(led),
      'leader and ISR where the next replica is not in sync',
      'cluster-state',
    ).equals([leader, [leader]]);
    expect(
      'STM-032',
      await getsStopReplica(fake, followed, false),
      'StopReplica for a partition that it follows',
    ).equals(true);
    const propose = async (): Promise<unknown> =>
      await errorOfProposal(client, staying, followed, [leader, stopping]);
    expect('STM-032', await propose(), 'error code of AlterPartition').isError('INELIGIBLE_REPLICA');
    const reassigned = await errorOfReassignment(client, other, [stopping]);
    expect('STM-032', reassigned, 'error code of a reassignment').isError('INVALID_REPLICA_ASSIGNMENT');
    const later = await created('later', [stopping, leader]);
    expect('STM-032', await stored(later), 'leader and ISR of a new partition', 'cluster-state').equals([
      leader,
      [leader],
    ]);

    await fake.register(context);
    const errorCode = await client.eventually(propose, (code) => code === NONE);
    expect('STM-032', errorCode, 'error code of AlterPartition after its next registration').isError('NONE');
  },
});
