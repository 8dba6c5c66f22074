import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

export default defineCase({
  id: 'groups/silent-member',
  why: 'The partitions of a crashed consumer have to be read by another one.',
  checks: ['GRP-007'],
  apis: { ...groupApis, OffsetCommit: 2 },
  minEvidence: { removed: 1 },

  async run(context) {
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const group = await findGroup(context);
    const session = { sessionTimeoutMs: 6_000, rebalanceTimeoutMs: 30_000 };
    const [beating, committing, silent] = await group.stable(session, session, session);
    await client.sleep(1_000);
    const { committed, code } = await client.eventually(
      async () => ({ committed: await committing!.commit(topic, 1n), code: await beating!.heartbeat() }),
      (found) => found.code !== NONE,
      { timeoutMs: 19_000, intervalMs: 1_000 },
    );
    expect('GRP-007.1', code, 'Heartbeat after a member was silent').isError('REBALANCE_IN_PROGRESS');
    expect('GRP-007.2', committed, 'OffsetCommit of a member that only commits', {
      api: 'OffsetCommit',
      trigger: 'fault',
    }).isError('NONE');

    // The member that commits goes first, because it would expire during the wait for a missing response.
    await independently(
      context,
      async () => {
        const alive = await committing!.heartbeat();
        expect('GRP-007.2', alive, 'Heartbeat of the member that only commits', { trigger: 'fault' }).isError(
          'REBALANCE_IN_PROGRESS',
        );
      },
      async () => {
        expect('GRP-007.1', await silent!.heartbeat(), 'Heartbeat of the silent one').isError(
          'UNKNOWN_MEMBER_ID',
        );
      },
    );
    evidence('removed');
  },
});
