import { type CaseContext, defineCase } from '../../case.ts';
import { requireEffectiveCuts } from '../../testkit/cluster/held-followers.ts';
import { isolateCoordinator } from '../../testkit/cluster/isolated-coordinator.ts';
import { requireSingleCuts } from '../../testkit/cluster/lagging-follower.ts';
import { untilAllInSync } from '../../testkit/cluster/replicas.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { markersIn } from '../../testkit/producers/describe-transactions.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

/** Long enough for a coordinator that does not wait for its followers to answer. */
const watchMs = 1_000;

/** Runs the steps while the leader of this internal topic reaches no other broker. */
async function withoutFollowers(
  { client, cluster }: CaseContext,
  topic: string,
  steps: (leader: number) => Promise<void>,
): Promise<void> {
  const { leader } = await untilAllInSync(client, topic);
  const others = cluster.nodes.filter((node) => node !== leader);
  for (const other of others) await cluster.cut(leader, other);
  await steps(leader);
  for (const other of others) await cluster.mend(leader, other);
}

export default defineCase({
  id: 'committed-offsets/unreplicated',
  why: 'Unreplicated state is lost if the coordinator fails, so it must not take effect.',
  checks: ['GOF-018', 'TXN-034'],
  nodes: 3,
  apis: { ...groupApis, ...offsetApis, ...transactionApis },
  needs: ['config', 'partition'],
  config: {
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': '3',
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': '3',
    'replica.lag.time.max.ms': '300000',
  },
  destructive: true,

  async run(context) {
    // Cut the group coordinator off from its followers: commits and SyncGroup must not succeed or become
    // visible. Then do the same to the transaction coordinator: EndTxn must not succeed or write markers
    // before the followers are back.
    const { client, expect, topicName } = context;
    // The first join and the first topic may make ktck start the case again, which it cannot do after a cut.
    // So both come first.
    const probe = await (await findGroup(context, 'probe')).member();
    if (client.version('JoinGroup') >= 4) await probe.takeId();
    await requireEffectiveCuts(context);
    const producer = await openProducer(context, { timeoutMs: 600_000 });
    const { transactionalId, producerId, producerEpoch } = producer;
    const topic = topicName();
    await client.createTopic(topic, {
      replicas: [await client.coordinatorOf('transaction', transactionalId)],
    });
    const [group, joining] = [await findGroup(context), await findGroup(context, 'joining')];
    const [member] = await group.stable({ sessionTimeoutMs: 300_000 });
    await member!.storeOffset(topic, 1n);
    const leader = await joining.member({ sessionTimeoutMs: 300_000 });
    await leader.mustJoin();
    const offset = async (): Promise<unknown> => (await fetchOffset(client, group.id, topic)).committedOffset;

    // The first group commits twice, the second one for the first time, and the third one not at all.
    const others = [topicName('twice'), topicName('first'), topicName('idle')] as const;
    await storeOffsets(client, others[0], [{ topic, offset: 10n }]);
    await storeOffsets(client, others[2], [{ topic, offset: 20n }]);

    await withoutFollowers(context, '__consumer_offsets', async (coordinator) => {
      for (const [index, groupId] of [others[0], others[0], others[1]].entries()) {
        const partitions = [
          { partitionIndex: 0, committedOffset: BigInt(11 + index), committedMetadata: '' },
        ];
        const body = {
          groupId,
          generationIdOrMemberEpoch: -1,
          memberId: '',
          topics: [{ name: topic, partitions }],
        };
        await (await client.connect(coordinator)).send(
          'OffsetCommit',
          client.version('OffsetCommit', 9),
          body,
        );
      }
      await leader.sendSync({ [leader.id]: encodeText('all') });
      expect('GOF-018', await member!.commit(topic, 2n), 'error code of OffsetCommit').isOneOfErrors([
        'COORDINATOR_NOT_AVAILABLE',
        'REQUEST_TIMED_OUT',
      ]);
      expect('GOF-018.1', await offset(), 'offset while no follower has the next one').equals(1n);
      const found = [];
      for (const groupId of others) found.push((await fetchOffset(client, groupId, topic)).committedOffset);
      expect('GOF-018.1', found, 'offsets of the other groups meanwhile').equals([10n, -1n, 20n]);
      expect(
        'GOF-018.1',
        (await leader.receiveSync()).errorCode,
        'error code of the SyncGroup of a leader',
        'error',
      ).notEquals(0);
    });
    await member!.storeOffset(topic, 3n);
    expect('GOF-018.1', await offset(), 'offset after the next commit').equals(3n);

    await producer.add(topic);
    await producer.write(topic, 'a');
    await withoutFollowers(context, '__transaction_state', async (coordinator) => {
      const ending = await client.connect(coordinator);
      await ending.send('EndTxn', client.version('EndTxn', versionsBeforeKip890.EndTxn), {
        transactionalId,
        producerId,
        producerEpoch,
        committed: true,
      });
      const add = async (): Promise<unknown> => await producer.tryAddOne(topic);
      const busy = 'CONCURRENT_TRANSACTIONS';
      expect(
        'TXN-034.2',
        await client.eventually(add, (code) => code !== 0),
        'error code of AddPartitionsToTxn meanwhile',
      ).isError(busy);
      expect(
        'TXN-034.2',
        (await producer.tryEnd(false)).errorCode,
        'error code of an abort meanwhile',
      ).isError(busy);
      expect(
        'TXN-034.2',
        (await producer.tryInit()).errorCode,
        'error code of InitProducerId meanwhile',
      ).isError(busy);
      const reply = await ending.receive(watchMs);
      expect(
        'TXN-034.1',
        reply.kind === 'answer' && reply.body.errorCode === 0,
        'EndTxn has succeeded',
      ).equals(false);
      expect(
        'TXN-034.1',
        await markersIn(client, topic, 0, 0),
        'markers while no follower has the decision',
      ).equals([]);
    });
    expect(
      'TXN-034.1',
      await committedValues(client, topic, 1),
      'committed records when the followers are back',
      'log',
    ).equals(['a0']);
  },

  // For a subject without the needs above. committed-offsets/isolated-coordinator checks its offsets.
  fallback: {
    checks: ['TXN-034'],
    cannotMeet: ['TXN-034'],
    nodes: 3,
    needs: ['isolate'],
    apis: transactionApis,
    destructive: true,

    async run(context) {
      const { client, expect, topicName } = context;
      const producer = await openProducer(context);
      const { transactionalId, producerId, producerEpoch } = producer;
      const topic = topicName();
      await client.createTopic(topic);
      await requireSingleCuts(context);
      await producer.add(topic);
      await producer.write(topic, 'a');
      const coordinator = await client.coordinatorOf('transaction', transactionalId);
      const ending = await client.connect(coordinator);

      const isolation = await isolateCoordinator(context, coordinator, '__transaction_state');
      const commit = { transactionalId, producerId, producerEpoch, committed: true };
      await ending.send('EndTxn', client.version('EndTxn', versionsBeforeKip890.EndTxn), commit);
      const reply = await ending.receive(watchMs);
      const hasSucceeded = await isolation.judged(reply.kind === 'answer' && reply.body.errorCode === 0);
      expect('TXN-034.1', hasSucceeded, 'EndTxn has succeeded').equals(false);
      await isolation.end();
    },
  },
});
