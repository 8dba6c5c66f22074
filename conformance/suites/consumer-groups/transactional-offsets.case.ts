import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import {
  groupOffsetApis,
  stableOffset,
  tryCommitOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'consumer-groups/transactional-offsets',
  why: 'Producers know only the errors of the classic protocol, and treat all others as fatal.',
  checks: ['TXN-013', 'CGP-043'],
  apis: { ...consumerApis, ...transactionApis, ...groupOffsetApis },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect } = context;
    const [topic, a] = await openConsumersOnTopic(context, 1, 1);
    await untilAssigned(context, [a!], 1);
    const { groupId, id, epoch } = a!;
    const producer = await openProducer(context);
    const commit = async (memberId: string, generationId: number, offset: bigint): Promise<number> =>
      (
        await tryCommitOffset(client, producer, {
          groupId,
          topic,
          offset,
          member: { memberId, generationId },
        })
      ).errorCode;
    expect('CGP-043', await commit('', -1, 4n), 'error code without a member').isError('NONE');
    expect('TXN-013', await commit(id, epoch, 1n), 'error code for the member').isError('NONE');
    expect('TXN-013', await commit('nobody', epoch, 2n), 'error code for an unknown member').isError(
      'UNKNOWN_MEMBER_ID',
    );
    // The member had no partition in epoch 0.
    await context.eachExample([epoch + 1, 0], async (other) => {
      expect(
        'TXN-013',
        await commit(id, other, 3n),
        `error code for epoch ${other} instead of ${epoch}`,
      ).isError('ILLEGAL_GENERATION');
    });
    await producer.finish(true);
    expect('TXN-013', await stableOffset(client, groupId, topic), 'offset after the commit').equals(1n);
  },
});
