import { type CaseContext, defineCase } from '../../case.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { expectRefusals, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import {
  commitOffset,
  groupOffsetApis,
  stableOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

/** Prepares a group with a static member, and a producer that has an earlier epoch. */
async function groupAndProducer(context: CaseContext, topic: string, name: string) {
  const { client } = context;
  const group = await findGroup(context, `${name}-group`);
  const groupId = group.id;
  const [member] = await group.stable({ instanceId: 'one' });
  const producer = await openProducer(context, { name });
  await producer.init();
  const send = async (
    { transactionalId, producerId, producerEpoch }: TransactionalProducer,
    changes: Tree = {},
    atMost: number = versionsBeforeKip890.TxnOffsetCommit,
  ): Promise<unknown> => {
    const topics = [
      { name: topic, partitions: [{ partitionIndex: 0, committedOffset: 9n, committedMetadata: '' }] },
    ];
    const body = { transactionalId, producerId, producerEpoch, groupId, topics, ...changes };
    return onlyPartition(
      (await client.call('TxnOffsetCommit', client.version('TxnOffsetCommit', atMost), body)).topics,
    )?.errorCode;
  };
  const read = async (): Promise<unknown> => {
    const body = { groupId, topics: [{ name: topic, partitionIndexes: [0] }], requireStable: true };
    return onlyPartition((await client.call('OffsetFetch', 7, body)).topics);
  };
  return { group, member, producer, send, read };
}

/** Prepares the commits of a producer that has not added the group to a transaction. */
async function beforeAddOffsets(context: CaseContext, topic: string) {
  const { producer, send, read } = await groupAndProducer(context, topic, 'before');
  const refusals: Refusal[] = [
    {
      id: 'TXN-030',
      what: 'TxnOffsetCommit without AddOffsetsToTxn',
      error: ['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'],
      send: async () => await send(producer),
    },
    {
      id: 'TXN-030',
      what: 'TxnOffsetCommit v3 without AddOffsetsToTxn',
      error: 'INVALID_TXN_STATE',
      send: async () => await send(producer, {}, 3),
    },
  ];
  return { refusals, read };
}

/** Prepares a transaction that has the group, and commits with a wrong producer or member. */
async function afterAddOffsets(context: CaseContext, topic: string) {
  const prepared = await groupAndProducer(context, topic, 'after');
  const { group, member, producer, send } = prepared;
  await producer.tryAddOffsets(group.id);
  const own = { memberId: member!.id, generationId: member!.generation, groupInstanceId: 'one' };
  const old = producer.claiming({ producerEpoch: producer.producerEpoch - 1 });
  const refusals: Refusal[] = [
    {
      id: 'TXN-030',
      what: 'TxnOffsetCommit with the previous producer epoch',
      error: 'INVALID_PRODUCER_EPOCH',
      send: async () => await send(old),
    },
    {
      id: 'TXN-013',
      what: 'TxnOffsetCommit of an unknown member',
      error: 'UNKNOWN_MEMBER_ID',
      send: async () => await send(producer, { ...own, memberId: 'nobody', groupInstanceId: null }),
    },
    {
      id: 'TXN-013',
      what: 'TxnOffsetCommit of a later generation',
      error: 'ILLEGAL_GENERATION',
      send: async () => await send(producer, { ...own, generationId: own.generationId + 1 }),
    },
    {
      id: 'TXN-030',
      what: 'TxnOffsetCommit with the instance id of another member',
      error: 'FENCED_INSTANCE_ID',
      send: async () => await send(producer, { ...own, memberId: 'nobody' }),
    },
  ];
  return { ...prepared, own, refusals };
}

export default defineCase({
  id: 'transactions/offsets-without-a-transaction',
  why: 'An offset that no marker follows would make the group wait forever for a stable offset.',
  checks: ['TXN-030', 'TXN-013', 'GRP-012'],
  since: '3.7',
  apis: { ...transactionApis, ...groupOffsetApis, ...groupApis, JoinGroup: 5, FindCoordinator: 1 },

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    await expectRefusals(context, (named) => beforeAddOffsets(named, topic));
    const { group, member, producer, own, send } = await expectRefusals(context, (named) =>
      afterAddOffsets(named, topic),
    );
    const groupId = group.id;

    await (await group.member(member!.options)).join();
    expect(
      'GRP-012',
      await send(producer, own),
      'error code of TxnOffsetCommit of a member that was replaced',
    ).isError('FENCED_INSTANCE_ID');

    // A producer that names no member is accepted, also for a group that has members.
    await commitOffset(client, producer, { groupId, topic, offset: 5n });
    await producer.finish(true);
    expect('TXN-013', await stableOffset(client, groupId, topic), 'offset after the commit').equals(5n);
  },
});
