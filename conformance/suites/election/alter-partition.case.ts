/**
 * A fake leader sends AlterPartition with wrong broker, leader and partition epochs, and with replicas that
 * may not be in the ISR. The controller refuses each request, and accepts the one with all current epochs.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { defineCase } from '../../case.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { eventualIsr, partitionState } from '../../testkit/cluster/replicas.ts';
import {
  createOnBrokers,
  FakeBroker,
  fakeBrokerConfig,
  unusedBrokerId,
} from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

/** How a request differs from a correct one, and the error that it must get. */
interface Refusal {
  readonly id: RequirementId;
  readonly what: string;
  readonly error: string;
  readonly brokerEpoch?: bigint;
  readonly leaderEpochChange?: number;
  readonly fields?: Tree;
}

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
    const [leader, fenced] = [unusedBrokerId(context), unusedBrokerId(context)];
    const broker = await FakeBroker.join(context, leader);
    const absent = await FakeBroker.open(context, fenced);
    await absent.register('first');
    const prepare = async (topic: string) => {
      const before = await createOnBrokers(context, topic, [leader, follower, fenced], [leader, follower]);
      const current = { leaderEpoch: before.leaderEpoch, partitionEpoch: 0 };
      return { topic, topicId: await client.topicId(topic), before, current };
    };
    const isrWith = (brokerId: number, brokerEpoch: bigint): Tree => ({
      newIsrWithEpochs: [
        { brokerId: leader, brokerEpoch: broker.epoch },
        { brokerId, brokerEpoch },
      ],
    });

    const refusals: readonly Refusal[] = [
      {
        id: 'FEN-002',
        what: 'an old broker epoch',
        error: 'STALE_BROKER_EPOCH',
        brokerEpoch: broker.epoch - 1n,
      },
      { id: 'FEN-003', what: 'an old leader epoch', error: 'FENCED_LEADER_EPOCH', leaderEpochChange: -1 },
      { id: 'FEN-003', what: 'a later leader epoch', error: 'NOT_CONTROLLER', leaderEpochChange: 1 },
      {
        id: 'FEN-003',
        what: 'an old partition epoch',
        error: 'INVALID_UPDATE_VERSION',
        fields: { partitionEpoch: -1 },
      },
      {
        id: 'FEN-003',
        what: 'a later partition epoch',
        error: 'NOT_CONTROLLER',
        fields: { partitionEpoch: 1 },
      },
      {
        id: 'FEN-004',
        what: 'a replica with another broker epoch',
        error: 'INELIGIBLE_REPLICA',
        fields: isrWith(follower, 1_000_000n),
      },
      {
        id: 'ELE-010',
        what: 'a replica on a fenced broker',
        error: 'INELIGIBLE_REPLICA',
        fields: isrWith(fenced, absent.epoch),
      },
    ];
    const { topic, topicId, current } = await eachRefusal(context, prepare, refusals, async (row, state) => {
      const { id, what, error, brokerEpoch, leaderEpochChange = 0, fields } = row;
      const asked = {
        ...state.current,
        leaderEpoch: state.current.leaderEpoch + leaderEpochChange,
        ...fields,
      };
      const errorCode = await broker.alterPartition(state.topicId, asked, brokerEpoch);
      expect(id, errorCode, `error code for ${what}`).isError(error);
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
