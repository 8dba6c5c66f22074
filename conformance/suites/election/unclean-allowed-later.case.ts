import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import { eventualPartition, partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';
import { startStaleReplica } from './last-replica.ts';

const interval = 'unclean.leader.election.interval.ms';
/** The case waits twice this long for the election. */
const longestIntervalMs = 40_000;

export default defineCase({
  id: 'election/unclean-allowed-later',
  why: 'An operator who gives up the records of a lost broker wants the partition back.',
  checks: ['ELE-023', 'ELE-002'],
  nodes: 3,
  apis: { IncrementalAlterConfigs: 0 },
  needs: ['kill'],
  optionalConfig: { [interval]: '1000' },
  destructive: true,

  async run(context) {
    // Two topics lose their last in-sync replica, and only a stale one runs. Unclean elections are then
    // enabled for one topic. That topic must get the stale replica as its leader, and the other must stay
    // offline.
    const { client, cluster, expect, topicName, untestable } = context;
    const intervalMs = await brokerSetting(context, interval);
    if (Number(intervalMs) > longestIntervalMs)
      untestable(`${interval} is ${intervalMs}, and the case needs at most ${longestIntervalMs}`);
    const [, behind, last] = cluster.nodes as [number, number, number];
    const [waiting, topic] = [topicName('waiting'), topicName()];
    const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false' };
    for (const name of [waiting, topic])
      await client.createTopic(name, { replicas: [last, behind], configs });
    await cluster.stop(behind, 'clean');
    for (const name of [waiting, topic]) {
      await untilInSync(client, name, [last]);
      await client.store(name, 0, await oneRecordBatch(client, 'lost'));
    }
    await cluster.stop(last, 'kill');
    await startStaleReplica(context, topic, { behind, last });
    const still = await eventualPartition(client, topic, () => true);
    expect('ELE-002', still.leader, 'leader before unclean elections are allowed', 'cluster-state')
      .equals(-1)
      .orStop();

    await setTopicConfigs(context, topic, { 'unclean.leader.election.enable': 'true' });
    const elected = await client.within(
      2 * longestIntervalMs,
      async () => await partitionState(client, topic),
      ({ leader }) => leader !== -1,
      { intervalMs: (pauses) => Math.min(100 * 2 ** pauses, 1_000) },
    );
    if (elected.leader === -1 && intervalMs === undefined)
      untestable(`no leader was elected yet, and the subject does not describe ${interval}`);
    expect('ELE-023', elected.leader, 'leader afterwards', 'cluster-state').equals(behind);
    // The controller has now looked for partitions without a leader.
    const { leader } = await partitionState(client, waiting);
    expect('ELE-002', leader, 'leader of a topic without unclean elections', 'cluster-state').equals(-1);
  },
});
