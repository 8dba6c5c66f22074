import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';

/** From this version on a leader can be told that there is nothing to assign. */
const skipsSince = 9;

export default defineCase({
  id: 'groups/restarted-leader',
  why: 'The assignment of a leader that has only restarted would be dropped, and it would not know.',
  checks: ['GRP-033'],
  apis: { ...groupApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3 },
  axes: { version: { api: 'JoinGroup', from: 8 } },

  async run(context) {
    // The static leader of a stable group restarts. Its JoinGroup response must not make it compute an
    // assignment. A restart with another protocol must start a rebalance.
    const { expect, axis } = context;
    const joinVersion = Number(axis.version);
    const group = await findGroup(context);
    const [range, other] = ['range', 'other'].map((name) => ({ name, metadata: encodeSubscription('ktck') }));
    const protocols = [range!, other!];
    const stable = await group.stable(
      ...['one', 'two'].map((instanceId) => ({ instanceId, joinVersion, protocols })),
    );
    const former = stable.find(({ id, joined }) => joined.leader === id)!;
    const follower = stable.find((member) => member !== former)!;
    const { options } = former;

    const again = await group.member(options);
    const { leader, skipAssignment, members } = await again.join();
    const ids = asList(members)
      .map(({ memberId }) => memberId)
      .sort();
    if (joinVersion >= skipsSince)
      expect(
        'GRP-033.1',
        { leader, skipAssignment, members: ids },
        'leader, skip_assignment and members',
        'cluster-state',
      ).equals({ leader: again.id, skipAssignment: true, members: [again.id, follower.id].sort() });
    else
      expect('GRP-033.1', [leader === again.id, ids], 'leader status and members', 'cluster-state').equals([
        false,
        [],
      ]);
    await again.mustSync();

    const changed = await group.member({ ...options, protocols: [other!] });
    await changed.sendJoin();
    await follower.heartbeatUntilError();
    await follower.sendJoin();
    const { generationId, protocolName } = await changed.receiveJoin();
    expect(
      'GRP-033.2',
      [generationId, protocolName],
      'generation and protocol after a restart with another protocol',
      'cluster-state',
    ).equals([former.generation + 1, 'other']);
  },
});
