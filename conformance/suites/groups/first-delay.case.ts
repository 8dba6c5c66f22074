import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';

const delayMs = 2_000;

export default defineCase({
  id: 'groups/first-delay',
  why: 'Consumers that start together need one rebalance, not one for each of them.',
  checks: ['GRP-018', 'GRP-045'],
  apis: groupApis,
  needs: ['config'],
  config: { 'group.initial.rebalance.delay.ms': String(delayMs) },
  minEvidence: { joined: 2 },

  async run(context) {
    const { client, expect, evidence } = context;
    const group = await findGroup(context);
    const first = await group.member();
    const second = await group.member();
    const begin = (await client.now()).monotonicMs;
    await first.sendJoin();
    await client.sleep(delayMs / 2);
    const secondAt = (await client.now()).monotonicMs;
    await second.sendJoin();
    for (const member of [first, second]) {
      const { errorCode, generationId } = await member.receiveJoin();
      expect('GRP-018', [errorCode, generationId], 'JoinGroup', ['error', 'cluster-state']).equals([0, 1]);
      const waitedMs = (await client.now()).monotonicMs - begin;
      expect('GRP-018', waitedMs, 'milliseconds until the first generation', 'duration')
        .atLeast(delayMs)
        .orStop();
      evidence('joined');
    }
    const end = (await client.now()).monotonicMs;
    expect('GRP-045', end - secondAt, 'milliseconds after the second JoinGroup', 'duration').atLeast(delayMs);
  },
});
