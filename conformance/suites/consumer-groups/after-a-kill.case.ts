import { defineCase } from '../../case.ts';
import { findGroup } from '../groups/members.ts';
import { consumerApis, consumersSince, openOnTopic, settle, untilAssigned } from './consumers.ts';

export default defineCase({
  id: 'consumer-groups/after-a-kill',
  why: 'The restart of one broker must not make all consumers begin anew.',
  checks: ['CGP-014'],
  apis: consumerApis,
  since: consumersSince,
  needs: ['lifecycle', 'crash'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect } = context;
    const [, ...members] = await openOnTopic(context, 2, 3);
    await untilAssigned(context, members, 3);
    const before = members.map((member) => [member.epoch, member.has()]);
    const { groupId } = members[0]!;
    await cluster.restart(await client.coordinatorOf('group', groupId), 'kill');
    await findGroup(context); // Waits until the coordinator has loaded the group.
    const connection = await client.connect(await client.coordinatorOf('group', groupId));
    const codes: unknown[] = [];
    for (const member of members) {
      member.connection = connection;
      codes.push((await member.beat()).errorCode);
    }
    expect('CGP-014', codes, 'error codes of the first heartbeats').equals([0, 0]);
    await settle(context, members, 3);
    const after = members.map((member) => [member.epoch, member.has()]);
    expect('CGP-014', after, 'epochs and partitions after the restart').equals(before);
  },
});
