import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { jsonOf } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import { errorOfElection } from '../../testkit/admin/elections.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { expectNoEffect } from '../../testkit/cluster/no-effect.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import {
  createTopicByZnode,
  readStateZnode,
  statePath,
  untilStateZnode,
} from '../../testkit/cluster/zk-topics.ts';
import { joinFakeBroker } from '../../testkit/peers/fake-zk-brokers.ts';
import type { Tree } from '../../wire/tree.ts';

const [leader, follower, lost] = [901, 902, 903];

export default defineCase({
  id: 'state-machines/proposals',
  why: 'A leader acknowledges records based on the ISR that the controller confirmed, so that ISR must be the stored one.',
  checks: ['STM-035', 'STM-036', 'STM-037'],
  needs: ['zookeeper', 'listen'],
  apis: { AlterPartition: 3, ElectLeaders: 1 },
  destructive: true,

  async run(context) {
    // The case acts as three brokers in ZooKeeper mode, of which `lost` leaves, and proposes ISRs with
    // AlterPartition. First come the versions 0 to 2, with and without the lost replica.
    const { client, expect, topicName } = context;
    const leaving = await joinFakeBroker(context, lost);
    const unclean = topicName('unclean');
    await createTopicByZnode({ client, zookeeper: leaving.zookeeper }, unclean, [[lost, leader, follower]]);
    const fake = await joinFakeBroker(context, leader);
    await joinFakeBroker(context, follower);
    await leaving.leave();
    const { zookeeper } = fake;
    const both = { client, zookeeper };
    await untilStateZnode(
      both,
      unclean,
      0,
      (state) => state.leader === -1,
      promised('FAI-003', 'the leader −1'),
    );
    const alter = async (
      version: number,
      topic: string,
      isr: readonly number[],
      changed: Tree = {},
    ): Promise<Tree> => {
      const partition = {
        partitionIndex: 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        ...(version < 3
          ? { newIsr: [...isr] }
          : { newIsrWithEpochs: isr.map((brokerId) => ({ brokerId, brokerEpoch: -1n })) }),
        ...(version > 0 ? { leaderRecoveryState: 0 } : {}),
        ...changed,
      };
      const named: Tree = version < 2 ? { topicName: topic } : { topicId: await client.topicId(topic) };
      const body = {
        brokerId: leader,
        brokerEpoch: fake.epoch,
        topics: [{ ...named, partitions: [partition] }],
      };
      return onlyPartition((await client.call('AlterPartition', version, body)).topics) ?? {};
    };

    await context.eachExample([0, 1, 2], async (version) => {
      const topic = topicName(`version-${version}`);
      await createTopicByZnode(both, topic, [[leader, follower, lost]]);
      const refused = await alter(version, topic, [leader, lost]);
      expect('STM-035', refused.errorCode, `error code of version ${version} for a lost replica`).isError(
        version < 2 ? 'OPERATION_NOT_ATTEMPTED' : 'INELIGIBLE_REPLICA',
      );
      const { errorCode, isr, partitionEpoch } = await alter(version, topic, [leader]);
      expect(
        'STM-035',
        { errorCode, isr, partitionEpoch },
        `error code, ISR and partition epoch of version ${version}`,
        'other',
      ).equals({ errorCode: NONE, isr: [leader], partitionEpoch: 1 });
      expect('STM-035', (await readStateZnode(zookeeper, topic))?.isr, 'stored ISR').equals([leader]);
    });
    await independently(context, async () => {
      const unknown = await alter(1, topicName('unknown'), [leader]);
      expect('STM-035', unknown.errorCode, 'error code for an unknown name').isError(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
    });

    // A proposal must fail if another node has changed the state znode meanwhile.
    const writes: readonly (readonly [what: string, fields: Tree])[] = [
      ['ISR', { isr: [follower, leader] }],
      ['leader epoch', { isr: [leader], leader_epoch: 1 }],
      ['recovery state', { isr: [leader], leader_recovery_state: 1 }],
    ];
    await context.eachExample(writes.entries(), async ([at, [what, fields]]) => {
      const topic = topicName(`written-${at}`);
      const path = statePath(topic);
      await createTopicByZnode(both, topic, [[leader, follower]]);
      await zookeeper.change({
        set: path,
        data: JSON.stringify({ ...jsonOf(await zookeeper.get(path)), ...fields }),
      });
      await expectNoEffect(context, async () => await zookeeper.get(path), [
        {
          id: 'STM-036',
          what: `AlterPartition after another node has written another ${what}`,
          error: 'INVALID_UPDATE_VERSION',
          send: async () => (await alter(3, topic, [leader])).errorCode,
        },
      ]);
    });

    // After an unclean election the leader is recovering (state 1), and may add no follower until it has
    // reported the end of that (state 0).
    mustSucceed('ElectLeaders', await errorOfElection(client, unclean, 'unclean'));
    const { leaderEpoch, partitionEpoch } = (await readStateZnode(zookeeper, unclean))!;
    const rows: readonly (readonly [
      what: string,
      isr: readonly number[],
      asked: number,
      error: string,
      stored: number,
    ])[] = [
      ['a follower during the recovery', [leader, follower], 1, 'INVALID_REQUEST', 1],
      ['the state as it is', [leader], 1, 'NONE', 1],
      ['the end of the recovery', [leader], 0, 'NONE', 0],
    ];
    for (const [what, isr, leaderRecoveryState, error, stored] of rows) {
      const answer = await alter(3, unclean, isr, { leaderEpoch, partitionEpoch, leaderRecoveryState });
      expect('STM-037', answer.errorCode, `error code for ${what}`).isError(error);
      if (error === 'NONE')
        expect('STM-037', answer.leaderRecoveryState, `recovery state for ${what}`).equals(stored);
      const znode = jsonOf(await zookeeper.get(statePath(unclean)));
      expect(
        'STM-037',
        [znode.isr, znode.leader_recovery_state ?? 0],
        `stored ISR and recovery state after ${what}`,
      ).equals([[leader], stored]);
    }
  },
});
