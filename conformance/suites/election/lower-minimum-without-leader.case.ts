/**
 * Two replicas stop in turn, and min.insync.replicas is lowered to 1 while neither leads. The one that
 * stopped last returns and commits a record alone. The other one now lacks that record, and must not be
 * elected.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { partitionState, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { expectKeptWithoutStaleReplica, storeValue } from '../../testkit/cluster/stale-candidate.ts';

const minimum = 'min.insync.replicas';

export default defineCase({
  id: 'election/lower-minimum-without-leader',
  why: 'Of two eligible replicas, the first that returns commits alone if the minimum was lowered to 1 meanwhile.',
  checks: ['ELE-037', 'ELE-017', 'ELE-036'],
  nodes: 3,
  down: 2,
  needs: ['restart'],
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,
  mayDamage: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    if (cluster.avoidsKnownBug('FAULT-27', 'a change of the minimum while a partition has no leader'))
      untestable('this release elects no leader after such a change (FAULT-27)');
    const [last, stale] = cluster.nodes.slice(-2) as [number, number];
    const topic = topicName();
    const configs = { [minimum]: '2', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { replicas: [last, stale], configs });
    await untilInSync(client, topic, [last, stale]);
    await storeValue(client, { topic }, 'on both');

    await cluster.stop(stale, 'clean');
    await untilInSync(client, topic, [last]);
    await cluster.stop(last, 'clean');
    await untilPartition(client, topic, ({ leader }) => leader !== last);
    const [errorCode] = await changeConfigs(client, [[TOPIC, topic, [[minimum, SET, '1']]]]);
    if (errorCode !== NONE) untestable(`${minimum} of a topic cannot be changed`);

    const readLeader = async (): Promise<number> => (await partitionState(client, topic)).leader;
    const isElected = (leader: number): boolean => leader !== -1;
    const failoverMs = cluster.waits.failoverMs ?? thresholds.failoverMs;
    await cluster.start(last);
    const isLedAlone = (await client.within(failoverMs, readLeader, isElected)) === last;
    if (!isLedAlone) await cluster.start(stale);
    const meaning = { key: 'leader', compares: 'cluster-state' } as const;
    const leader = await client.eventually(readLeader, isElected);
    expect('ELE-036', leader, 'leader after the minimum was set to 1', meaning).notEquals(-1).orStop();
    if (!isLedAlone) untestable('the controller waits for the replica that left the ISR first');
    await storeValue(client, { topic }, 'alone');

    const requirements = { election: 'ELE-037', records: 'ELE-017' } as const;
    await expectKeptWithoutStaleReplica(context, { topic, last, stale }, requirements, ['on both', 'alone']);
  },
});
