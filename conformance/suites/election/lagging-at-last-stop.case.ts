import { defineCase } from '../../case.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { appendAcknowledged, cleanElections, expectRecordKept } from './lagging-partition.ts';

export default defineCase({
  id: 'election/lagging-at-last-stop',
  why: 'A leader that stops as the only in-sync replica has no successor, although another replica is running.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'restart'],
  optionalConfig: shortLagSettings,

  async run(context) {
    const { client, cluster, topicName } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [roles.leader, roles.follower], configs: cleanElections });
    await cutOffFollower(context, topic, roles);
    await appendAcknowledged(context, topic, 'acknowledged');

    await cluster.stop(roles.leader, 'clean');
    await cluster.mend(roles.leader, roles.follower);
    await cluster.start(roles.leader);
    await expectRecordKept(context, topic, roles, 'acknowledged');
  },
});
