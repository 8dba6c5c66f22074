import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';

/** A broker may never answer the request that it has read first. */
const pollMs = 500;

export default defineCase({
  id: 'groups/repeated-requests',
  why: 'The coordinator may not have noticed that the first connection of a consumer is lost.',
  checks: ['GRP-041'],
  apis: groupApis,

  async run(context) {
    // Members repeat a waiting JoinGroup and a waiting SyncGroup on a second connection, and must get the
    // results there. Repeating either request after its response must change neither the generation nor the
    // assignment.
    const { client, expect, untestable } = context;
    const group = await findGroup(context);
    const reconnected = async ({ id, generation, joined }: Member): Promise<Member> =>
      Object.assign(await group.member(), { id, generation, joined });
    const [first, other] = (await group.stable({}, {})) as [Member, Member];
    const newcomer = await group.member();
    await newcomer.sendJoin();
    await first.heartbeatUntilError();
    await first.sendJoin();
    await group.requireWaiting(first, 'JoinGroup');
    const again = await reconnected(first);
    await again.sendJoin();
    const earlyJoin = await group.responseUnlessWaiting(again, 'JoinGroup');
    const { generationId } = await other.join();
    await newcomer.receiveJoin();
    const repeated = earlyJoin ? again.took(earlyJoin) : await again.receiveJoin();
    // A busy broker may have read the two requests in the other order.
    if (repeated.errorCode !== 0 && (await first.poll(pollMs))?.errorCode === 0)
      untestable('the first JoinGroup has returned the generation');
    expect('GRP-041.1', [repeated.errorCode, repeated.generationId], 'JoinGroup on the second connection', [
      'error',
      'cluster-state',
    ])
      .equals([0, generationId])
      .orStop();

    const members = [again, other, newcomer];
    // If a broker begins a rebalance instead, it then has all members, and answers without a timeout.
    for (const member of members) await member.sendJoin();
    for (const member of members) {
      const { leader } = member.joined;
      const response = promised('GRP-041', 'the response to a JoinGroup before SyncGroup');
      const joined = member.took(await client.waitFor(response, () => member.poll(pollMs)));
      expect(
        'GRP-041.2',
        {
          errorCode: joined.errorCode,
          generationId: joined.generationId,
          leader: joined.leader,
          members: asList(joined.members).length,
        },
        'error code, generation, leader and number of members in a JoinGroup before SyncGroup',
      )
        .equals({ errorCode: NONE, generationId, leader, members: leader === member.id ? members.length : 0 })
        .orStop();
    }

    const leader = members.find(({ id, joined }) => joined.leader === id) ?? again;
    const follower = members.find((member) => member !== leader)!;
    await follower.sendSync();
    await group.requireWaitingSync(follower);
    const second = await reconnected(follower);
    await second.sendSync();
    const earlySync = await group.responseUnlessWaiting(second, 'SyncGroup');
    await leader.mustSync({ [leader.id]: encodeText('leader'), [follower.id]: encodeText('follower') });
    const synced = earlySync ?? (await second.receiveSync());
    if (synced.errorCode !== 0 && (await follower.poll(pollMs))?.errorCode === 0)
      untestable('the first SyncGroup has returned the assignment');
    expect(
      'GRP-041.1',
      [synced.errorCode, decodeText(synced.assignment)],
      'SyncGroup on the second connection',
      ['error'],
    ).equals([0, 'follower']);

    const own = await leader.sync({ [leader.id]: encodeText('other'), [follower.id]: encodeText('other') });
    expect(
      'GRP-041.3',
      [decodeText(own.assignment), decodeText((await second.sync()).assignment)],
      'assignments after a second SyncGroup of the leader',
    ).equals(['leader', 'follower']);
  },
});
