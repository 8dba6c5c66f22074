import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { commitOffsets, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import {
  commitOffset,
  groupOffsetApis,
  stableOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'committed-offsets/deleted-in-a-transaction',
  why: 'An operator resets an application while its last transaction is still open.',
  checks: ['GOF-014'],
  since: '4.0',
  apis: { ...offsetApis, ...transactionApis, ...groupOffsetApis, OffsetDelete: 0, DeleteGroups: 0 },
  axes: { api: ['OffsetDelete', 'DeleteGroups'] },

  async run(context) {
    // Send an offset in a transaction, delete the offset or its group, and then commit the transaction. The
    // offset must stay deleted.
    const { client, axis, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const { id: groupId } = await findGroup(context);
    const producer = await openProducer(context);
    await commitOffset(client, producer, { groupId, topic, offset: 7n });
    const api = String(axis.api);
    const other = topicName('other');
    await client.createTopic(other);
    if (api === 'OffsetDelete') await commitOffsets(client, groupId, [{ topic: other, offset: 3n }]);
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0 }] }];
    await client.request(
      api,
      client.version(api),
      api === 'OffsetDelete' ? { groupId, topics } : { groupsNames: [groupId] },
    );
    await producer.finish(true);
    expect(
      'GOF-014',
      await stableOffset(client, groupId, topic),
      `offset after ${api} and the commit`,
    ).equals(-1n);
  },
});
