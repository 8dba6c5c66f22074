import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import {
  groupOffsetApis,
  stableOffset,
  tryCommitOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'transactions/offsets',
  why: 'If the offset is committed without the output, input is lost. If the output is committed alone, input is processed twice.',
  checks: ['TXN-012', 'TXN-013', 'TXN-040'],
  apis: {
    ...transactionApis,
    ...groupApis,
    ...offsetApis,
    ...groupOffsetApis,
    FindCoordinator: 1,
  },
  minEvidence: { pending: 2 },

  async run(context) {
    // An offset in a transaction takes effect only with its commit: 9 is aborted, so 5 stays, and 12 is
    // committed. In a group with members, a wrong member id or generation is refused, but naming none is not.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id } = await findGroup(context);
    await storeOffsets(client, id, [{ topic, offset: 5n }]);
    const producer = await openProducer(context);
    const stable = async (): Promise<unknown> => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      const answer = await client.call('OffsetFetch', 7, { groupId: id, topics, requireStable: true });
      const [found] = answer.topics!;
      return found!.partitions[0]!.errorCode;
    };
    for (const [committed, offset, wanted] of [
      [false, 9n, 5n],
      [true, 12n, 12n],
    ] as const) {
      const { errorCode } = await tryCommitOffset(client, producer, { groupId: id, topic, offset });
      expect.undeclared('PIPE-011', errorCode, 'error code of TxnOffsetCommit').isError('NONE').orStop();
      const during = await fetchOffset(client, id, topic);
      expect('TXN-012.1', during.committedOffset, 'offset while the transaction is open').equals(5n);
      expect('TXN-012', await stable(), 'error code with require_stable').isError('UNSTABLE_OFFSET_COMMIT');
      evidence('pending');
      await producer.finish(committed);
      await client.eventually(stable, (errorCode) => errorCode === 0);
      const after = await fetchOffset(client, id, topic);
      const end = committed ? 'committed' : 'aborted';
      expect('TXN-012', after.committedOffset, `offset after the transaction was ${end}`).equals(wanted);
    }

    const group = await findGroup(context, 'members');
    const [member] = await group.stable({});
    const { generation, id: memberId } = member!;
    const commitAs = async (offset: bigint, named: Tree): Promise<number> =>
      (await tryCommitOffset(client, producer, { groupId: group.id, topic, offset, member: named }))
        .errorCode;
    const present = await commitAs(3n, { generationId: generation, memberId });
    expect('TXN-013', present, 'error code for the member').isError('NONE');
    const unknown = await commitAs(4n, { generationId: generation, memberId: 'nobody' });
    expect('TXN-013', unknown, 'error code for an unknown member').isError('UNKNOWN_MEMBER_ID');
    const late = await commitAs(5n, { generationId: generation - 1, memberId });
    expect('TXN-013', late, 'error code for another generation').isError('ILLEGAL_GENERATION');
    await producer.finish(true);
    const stored = async (): Promise<unknown> => await stableOffset(client, group.id, topic);
    expect('TXN-013', await stored(), 'offset after the commit of a transaction with refused offsets').equals(
      3n,
    );

    const unnamed = await commitAs(6n, { generationId: -1, memberId: '', groupInstanceId: null });
    expect('TXN-040', unnamed, 'error code without a member').isError('NONE').orStop();
    await producer.finish(true);
    expect('TXN-040', await stored(), 'offset that was committed without a member').equals(6n);
  },
});
