import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import {
  requireSingleCuts,
  rolesBesideController,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';
import { appendAcknowledged, cleanElections, expectRecordKept } from './lagging-partition.ts';

const everySecond = {
  'auto.leader.rebalance.enable': 'true',
  'leader.imbalance.check.interval.seconds': '1',
};

export default defineCase({
  id: 'election/lagging-at-regular-election',
  why: 'The preferred replica may be running again and still lack acknowledged records.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'restart'],
  optionalConfig: everySecond,

  async run(context) {
    // The preferred replica, `follower`, stops and misses an acknowledged record. It returns but cannot
    // fetch, while the controller rebalances leaders every second. The record must survive.
    const { client, cluster, topicName, untestable } = context;
    for (const [name, value] of Object.entries(everySecond))
      if ((await brokerSetting(context, name)) !== value) untestable(`${name} is not ${value}`);
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const [topic, inSync] = [topicName('lagging'), topicName('in-sync')];
    await client.createTopic(topic, { replicas: [follower, leader], configs: cleanElections });
    await client.createTopic(inSync, { replicas: [follower, other], configs: cleanElections });
    await untilInSync(client, topic, [follower, leader]);
    await untilInSync(client, inSync, [follower, other]);
    await cluster.stop(follower, 'clean');
    await untilLeader(context, topic, [leader], 'ELE-033');
    await untilLeader(context, inSync, [other], 'ELE-033');
    await appendAcknowledged(context, topic, 'acknowledged');

    await cluster.cut(leader, follower);
    await cluster.start(follower);
    // The follower can catch up in the second topic. When it leads there, the controller has rebalanced.
    await untilLeader(context, inSync, [follower], 'ELE-022');
    await expectRecordKept(context, topic, roles, 'acknowledged');
  },
});
