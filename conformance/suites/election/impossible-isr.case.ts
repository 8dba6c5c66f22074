import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { absentBroker } from '../../testkit/admin/leader-epochs.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { eventualIsr, partitionState, sortedIds } from '../../testkit/cluster/replicas.ts';
import {
  createOnBrokers,
  FakeBroker,
  fakeBrokerConfig,
  unusedBrokerId,
} from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'election/impossible-isr',
  why: 'The controller must not rely on brokers: any member of the ISR can be elected.',
  checks: ['ELE-012', 'ELE-013', 'ELE-014'],
  controllers: 1,
  config: fakeBrokerConfig,
  minEvidence: { refused: 7, accepted: 1 },

  async run(context) {
    // Fake brokers send AlterPartition requests that no correct leader would send. Each must get
    // INVALID_REQUEST and leave the ISR unchanged. A valid request must then succeed.
    const { client, cluster, expect, evidence } = context;
    const [follower] = cluster.nodes as [number];
    const unassigned = await absentBroker(context);
    const [leader, other] = [unusedBrokerId(context), unusedBrokerId(context)].sort((a, b) => a - b) as [
      number,
      number,
    ];
    const broker = await FakeBroker.join(context, leader);
    const notLeader = await FakeBroker.join(context, other);
    const prepare = async (topic: string) => {
      const before = await createOnBrokers(context, topic, [leader, other, follower]);
      const current = { leaderEpoch: before.leaderEpoch, partitionEpoch: 0 };
      return { topic, topicId: await client.topicId(topic), before, current };
    };
    const isr = (...brokerIds: readonly number[]): Tree => ({
      newIsrWithEpochs: brokerIds.map((brokerId) => ({ brokerId, brokerEpoch: -1n })),
    });
    const refusals: readonly [RequirementId, string, FakeBroker, Tree][] = [
      ['ELE-012', 'a request of a follower', notLeader, isr(leader, other)],
      ['ELE-013', 'an empty ISR', broker, isr()],
      ['ELE-013', 'an ISR without the leader', broker, isr(other, follower)],
      ['ELE-013', 'an ISR with a replica twice', broker, isr(leader, other, other)],
      ['ELE-013', 'an ISR with a broker that has no replica', broker, isr(leader, unassigned)],
      [
        'ELE-014',
        'the recovery of a recovered partition',
        broker,
        { ...isr(leader), leaderRecoveryState: 1 },
      ],
      ['ELE-014', 'a recovery with two replicas', broker, { ...isr(leader, other), leaderRecoveryState: 1 }],
    ];
    const { topic, topicId, current } = await eachRefusal(context, prepare, refusals, async (row, state) => {
      const [id, what, sender, changed] = row;
      const errorCode = await sender.alterPartition(state.topicId, { ...state.current, ...changed });
      expect(id, errorCode, `error code for ${what}`).isError('INVALID_REQUEST');
      const after = await partitionState(client, state.topic);
      expect(id, after.isr, `ISR after ${what}`, 'cluster-state').equals(state.before.isr);
      evidence('refused');
      return errorCode;
    });

    // The partition epoch is still 0, so nothing was written.
    const errorCode = await broker.alterPartition(topicId, { ...current, ...isr(leader, other) });
    expect('ELE-013', errorCode, 'error code for a valid ISR').isError('NONE');
    const after = await eventualIsr(client, topic, [leader, other]);
    expect('ELE-013', after.isr, 'ISR after the accepted request', 'cluster-state').equals(
      sortedIds([leader, other]),
    );
    evidence('accepted');
  },
});
