import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

const unsupportedAssignor = 112;

export default defineCase({
  id: 'consumer-groups/few-moves',
  why: 'A partition that moves loses the state that its consumer has built up.',
  checks: ['ASG-005'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    // Two members share six partitions. When a third joins, each keeps two of its three. When one leaves, the
    // others keep theirs, and get one more.
    const { expect, untestable } = context;
    const [, ...members] = await openConsumersOnTopic(context, 3, 6, { assignor: 'uniform' });
    const present = members.slice(0, 2);
    if ((await present[0]!.beat()).errorCode === unsupportedAssignor)
      untestable('the broker has no uniform assignor');
    await heartbeatUntilStable(context, present, 6);
    const before = present.map((member) => member.has());
    expect(
      'ASG-005.2',
      before.map(({ length }) => length),
      'numbers of partitions of two members',
    )
      .equals([3, 3])
      .orStop();
    await heartbeatUntilStable(context, members, 6);
    expect(
      'ASG-005.2',
      members.map((member) => member.has().length),
      'numbers of partitions of three members',
    ).equals([2, 2, 2]);
    const kept = present.map((member, i) => member.has().filter((each) => before[i]!.includes(each)).length);
    expect('ASG-005.3', kept, 'numbers of partitions that stay with the first two').equals([2, 2]);

    const [leaving, ...staying] = members;
    const had = staying.map((member) => member.has());
    await leaving!.mustLeave();
    await heartbeatUntilStable(context, staying, 6);
    const counts = staying.map((member, i) => [
      member.has().length,
      member.has().filter((each) => had[i]!.includes(each)).length,
    ]);
    expect(
      'ASG-005.3',
      counts,
      'numbers of partitions, and of those that stay, after a member has left',
    ).equals([
      [3, 2],
      [3, 2],
    ]);
  },
});
