import { defineCase } from '../../case.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** The responses of the leader take this long, while the requests of the follower arrive at once. */
const delayMs = 3_000;
const pauseMs = 100;

export default defineCase({
  id: 'isr/joining-too-early',
  why: 'A follower that fetches again is not yet in sync. It lacks the records that were committed without it.',
  checks: ['ISR-003'],
  ...withCutOffFollower,
  optionalConfig: shortLagSettings,
  minEvidence: { behind: 1 },

  async run(context) {
    // A record is committed while the follower is out of the ISR. The follower then fetches again over a slow
    // link. It must not join before that record can have reached it.
    const { client, cluster, expect, evidence, topicName } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower } = roles;
    const topic = topicName();
    await client.createTopic(topic, {
      replicas: [leader, follower],
      configs: { 'min.insync.replicas': '1' },
    });
    await cutOffFollower(context, topic, roles);

    const connection = await client.connect(leader);
    const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;
    const arrivalMs = (await nowMs()) + delayMs;
    await client.store(topic, 0, await oneRecordBatch(client));
    await cluster.slow(leader, follower, delayMs);
    for (;;) {
      await client.sleep(pauseMs);
      const { isr } = await partitionState(client, topic, { connection });
      if ((await nowMs()) >= arrivalMs) break;
      const what = 'a follower that cannot have received a committed record is in the ISR';
      expect('ISR-003', isr.includes(follower), what, { consequence: 'records' }).equals(false).orStop();
      evidence('behind');
    }

    await cluster.mend(leader, follower);
    await untilInSync(client, topic, [leader, follower], 'ISR-003');
  },
});
