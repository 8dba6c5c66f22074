import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import {
  requireSingleCuts,
  rolesBesideController,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { partitionState, untilInSync, untilLeader, untilListed } from '../../testkit/cluster/replicas.ts';
import { acknowledge, cleanElections, expectKept } from './lagging-partition.ts';

const everySecond = {
  'auto.leader.rebalance.enable': 'true',
  'leader.imbalance.check.interval.seconds': '1',
};
const threeChecksMs = 3_000;

export default defineCase({
  id: 'election/lagging-at-regular-election',
  why: 'The preferred replica may be running again and still lack acknowledged records.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'lifecycle'],
  optionalConfig: everySecond,

  async run(context) {
    const { client, cluster, topicName, untestable } = context;
    for (const [name, value] of Object.entries(everySecond))
      if ((await brokerSetting(context, name)) !== value) untestable(`${name} is not ${value}`);
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower } = roles;
    const topic = topicName();
    await client.createTopic(topic, { replicas: [follower, leader], configs: cleanElections });
    await untilInSync(client, topic, [follower, leader]);
    await cluster.stop(follower, 'clean');
    await untilLeader(context, topic, [leader], 'ELE-033');
    await acknowledge(context, topic, 'acknowledged');

    await cluster.cut(leader, follower);
    await cluster.start(follower);
    await untilListed(client, follower);
    await client.within(
      threeChecksMs,
      async () => await partitionState(client, topic),
      (state) => state.leader === follower,
    );
    await expectKept(context, topic, roles, 'acknowledged');
  },
});
