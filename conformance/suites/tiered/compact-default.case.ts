import { defineCase } from '../../case.ts';
import { BROKER, changeConfigs, DELETE, SET } from '../../testkit/admin/configs.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { outageMs } from '../../testkit/tiered/tier.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

const policy = 'log.cleanup.policy';

export default defineCase({
  id: 'tiered/compact-default',
  why: 'A default that an operator sets by mistake and then removes must not cause the loss of remote records.',
  checks: ['TIR-058'],
  since: '3.9',
  needs: ['remote', 'config'],
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,

  async run(context) {
    // Set log.cleanup.policy=compact as a broker default for a while, and remove it. A topic whose records
    // are mostly remote must keep all of them, whether or not the broker accepts the change.
    const { client, expect } = context;
    const topic = await createMostlyRemote(context);
    const leader = String(await client.leaderOf(topic.name));
    for (const [broker, whose] of [
      ['', 'all brokers'],
      [leader, 'the leader'],
    ] as const) {
      await changeConfigs(client, [[BROKER, broker, [[policy, SET, 'compact']]]]);
      await client.sleep(outageMs);
      await changeConfigs(client, [[BROKER, broker, [[policy, DELETE, null]]]]);
      // Tiered topics cannot be created before every node has seen the removal.
      await client.sleep(outageMs);
      await afterTiering(context);
      const after = `after a default of ${whose}`;
      expect('TIR-058', await topic.offset(offsetSpec.earliest), `log start offset ${after}`)
        .equals(0n)
        .orStop();
      await topic.expectRead('TIR-058', `the records ${after}`);
    }
  },
});
