import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import {
  commitOffset,
  groupOffsetApis,
  stableOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';

export default defineCase({
  id: 'committed-offsets/transaction-and-kill',
  why: 'A restarted coordinator reads the offset, the change of the group and the marker one after the other.',
  checks: ['GOF-015'],
  since: consumerProtocolRelease,
  apis: { ...consumerApis, ...transactionApis, ...groupOffsetApis, DeleteGroups: 0 },
  needs: ['restart', 'kill'],
  destructive: true,

  async run(context) {
    // A transaction has offsets for two groups. Before it commits, a consumer joins one group, and the other
    // is deleted. Each group has the same offset before and after a kill of its coordinator.
    const { client, cluster, expect } = context;
    const [topic, member] = await openConsumersOnTopic(context, 1, 1);
    const groups = { joined: member!.groupId, deleted: (await findGroup(context, 'deleted')).id };
    const producer = await openProducer(context);
    for (const groupId of Object.values(groups))
      await commitOffset(client, producer, { groupId, topic, offset: 7n });
    await member!.beat();
    await client.call('DeleteGroups', { groupsNames: [groups.deleted] });
    await producer.finish(true);

    const before = new Map<string, unknown>();
    const coordinators = new Set<number>();
    for (const groupId of Object.values(groups)) {
      before.set(groupId, await stableOffset(client, groupId, topic));
      coordinators.add(await client.coordinatorOf('group', groupId));
    }
    for (const node of coordinators) await cluster.restart(node, 'kill');
    await context.eachExample(Object.entries(groups), async ([change, groupId]) => {
      const after = await stableOffset(client, groupId, topic);
      expect('GOF-015.1', after, `offset of the group that was ${change}`).equals(before.get(groupId));
    });
  },
});
