import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { eventualIsr, partitionState } from '../../testkit/cluster/replicas.ts';
import { createOn, FakeBroker, fakeBrokerConfig, unusedId } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'election/alter-partition',
  why: 'A leader that was replaced, or a replica that lost its records, must not get into the ISR by an old request.',
  checks: ['ELE-010', 'FEN-002', 'FEN-003', 'FEN-004'],
  controllers: 1,
  config: fakeBrokerConfig,
  minEvidence: { refused: 7, accepted: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const [follower] = cluster.nodes as [number];
    const [leader, fenced] = [unusedId(context), unusedId(context)];
    const broker = await FakeBroker.join(context, leader);
    const absent = await FakeBroker.open(context, fenced);
    await absent.register('first');
    const prepare = async (topic: string) => {
      const before = await createOn(context, topic, [leader, follower, fenced], [leader, follower]);
      const current = { leaderEpoch: before.leaderEpoch, partitionEpoch: 0 };
      return { topic, topicId: await client.topicId(topic), before, current };
    };
    const isrWith = (brokerId: number, brokerEpoch: bigint): Tree => ({
      newIsrWithEpochs: [
        { brokerId: leader, brokerEpoch: broker.epoch },
        { brokerId, brokerEpoch },
      ],
    });

    const refusals: readonly [RequirementId, string, string, (leaderEpoch: number) => Tree, bigint?][] = [
      ['FEN-002', 'an old broker epoch', 'STALE_BROKER_EPOCH', () => ({}), broker.epoch - 1n],
      ['FEN-003', 'an old leader epoch', 'FENCED_LEADER_EPOCH', (epoch) => ({ leaderEpoch: epoch - 1 })],
      ['FEN-003', 'a later leader epoch', 'NOT_CONTROLLER', (epoch) => ({ leaderEpoch: epoch + 1 })],
      ['FEN-003', 'an old partition epoch', 'INVALID_UPDATE_VERSION', () => ({ partitionEpoch: -1 })],
      ['FEN-003', 'a later partition epoch', 'NOT_CONTROLLER', () => ({ partitionEpoch: 1 })],
      [
        'FEN-004',
        'a replica with another broker epoch',
        'INELIGIBLE_REPLICA',
        () => isrWith(follower, 1_000_000n),
      ],
      ['ELE-010', 'a replica on a fenced broker', 'INELIGIBLE_REPLICA', () => isrWith(fenced, absent.epoch)],
    ];
    const { topic, topicId, current } = await eachRefusal(context, prepare, refusals, async (row, state) => {
      const [id, what, name, change, brokerEpoch] = row;
      const asked = { ...state.current, ...change(state.current.leaderEpoch) };
      const errorCode = await broker.alterPartition(state.topicId, asked, brokerEpoch);
      expect(id, errorCode, `error code for ${what}`).isError(name);
      const { isr } = await partitionState(client, state.topic);
      expect(id, isr, `ISR after ${what}`, 'cluster-state').equals(state.before.isr);
      evidence('refused');
      return errorCode;
    });

    const accepted = await broker.alterPartition(topicId, current);
    expect('FEN-003', accepted, 'error code with all current epochs').isError('NONE');
    const after = await eventualIsr(client, topic, [leader]);
    expect('FEN-003', after.isr, 'ISR after the accepted request', 'cluster-state').equals([leader]);
    evidence('accepted');
  },
});
