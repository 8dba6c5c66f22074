import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { beyondSessionMs, heartbeatFor, shortSessionMs } from '../../testkit/groups/heartbeats.ts';

const long = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 300_000 };
const impatient = { ...long, rebalanceTimeoutMs: 2_000 };

export default defineCase({
  id: 'groups/busy-member',
  why: 'A consumer that processes a large batch joins late, and must not lose its place for that.',
  checks: ['GRP-039'],
  apis: { ...groupApis, JoinGroup: 1 },

  async run(context) {
    // During a rebalance one member only sends heartbeats, which get REBALANCE_IN_PROGRESS (27). The short
    // timeouts of the other members and of an unused member id pass meanwhile. When it joins at last, it must
    // be in the same generation as the others.
    const { client, expect } = context;
    const group = await findGroup(context);
    const [busy, quick] = await group.stable(long, impatient);
    const newcomer = await group.member(impatient);
    await newcomer.sendJoin();
    await quick!.heartbeatUntilError();
    await quick!.sendJoin();
    if (client.version('JoinGroup') >= 4)
      await (await group.member({ ...impatient, sessionTimeoutMs: shortSessionMs })).takeId();

    const [codes] = await heartbeatFor(context, beyondSessionMs, [busy!]);
    expect('GRP-039', codes, 'error codes of Heartbeat of the member that has not joined', 'error')
      .equals([27])
      .orStop();
    const { errorCode, generationId } = await busy!.join();
    expect('GRP-039', errorCode, 'error code of its JoinGroup').isError('NONE').orStop();
    for (const other of [quick!, newcomer])
      expect(
        'GRP-039',
        (await other.receiveJoin()).generationId,
        'generation of another member',
        'cluster-state',
      ).equals(generationId);
  },
});
