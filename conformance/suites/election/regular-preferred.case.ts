import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { eventualPartition, untilInSync, untilLeader } from '../../testkit/cluster/replicas.ts';

const [isEnabled, interval] = ['auto.leader.rebalance.enable', 'leader.imbalance.check.interval.seconds'];
/** Two checks fit into the wait for a state. */
const longestIntervalSeconds = 40;

export default defineCase({
  id: 'election/regular-preferred',
  why: 'After each broker has been restarted once, the last one would lead nothing.',
  checks: ['ELE-022'],
  nodes: 3,
  needs: ['restart'],
  optionalConfig: { [isEnabled]: 'true', [interval]: '1' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    if ((await brokerSetting(context, isEnabled)) !== 'true') untestable(`${isEnabled} is not true`);
    const seconds = await brokerSetting(context, interval);
    if (!(Number(seconds) <= longestIntervalSeconds))
      untestable(
        `${interval} is ${seconds ?? 'unknown'}, and the case needs at most ${longestIntervalSeconds}`,
      );

    const [, other, preferred] = cluster.nodes as [number, number, number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [preferred, other] });
    await untilInSync(client, topic, [preferred, other]);
    await cluster.stop(preferred, 'clean');
    await untilLeader(context, topic, [other], 'ELE-033');
    await cluster.start(preferred);
    await untilInSync(client, topic, [preferred, other]);

    const { leader } = await eventualPartition(client, topic, (state) => state.leader === preferred);
    expect('ELE-022', leader, 'leader after the preferred replica has returned', 'cluster-state').equals(
      preferred,
    );
  },
});
