import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { partitionState, readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { appendAcknowledged } from './lagging-partition.ts';

type Occasion = (cluster: CaseContext['cluster'], leader: number) => Promise<unknown>;

/** The ways to lose the leader. Controllers often have separate election code for each. */
const occasions: Readonly<Record<string, Occasion>> = {
  'expired-session': async (cluster, leader) => await cluster.stop(leader, 'kill'),
  'controlled-shutdown': async (cluster, leader) => await cluster.stop(leader, 'clean'),
  'new-process': async (cluster, leader) => await cluster.restart(leader, 'kill'),
};

export default defineCase({
  id: 'election/lagging-replica',
  why: 'The next replica in the assignment may be running and still lack acknowledged records.',
  checks: ['ELE-001'],
  axes: { occasion: Object.keys(occasions) },
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'kill'],
  optionalConfig: shortLagSettings,

  async run(context) {
    // The follower that is next in the assignment is cut off, and misses an acknowledged record. When the
    // leader is lost, that follower must not be elected, and no record may be lost.
    const { client, cluster, axis, expect, topicName } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const topic = topicName();
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { replicas: [leader, follower, other], configs });
    await cutOffFollower(context, topic, roles);
    await appendAcknowledged(context, topic, 'acknowledged');
    const before = await partitionState(client, topic);

    await occasions[String(axis.occasion)]!(cluster, leader);
    const connection = await client.connect(other);
    const stateAtOther = async () => await partitionState(client, topic, { connection });
    const after = await client.waitFor(
      promised('ELE-033', 'a new leader'),
      stateAtOther,
      // A new process of the former leader may lead again.
      (state) => state.leader !== -1 && (state.leader !== leader || axis.occasion === 'new-process'),
      { timeoutMs: backgroundTimeoutMs(cluster.waits.failoverMs) },
    );
    // In a later epoch the follower may have caught up with another leader.
    const isElected = after.leader === follower && after.leaderEpoch <= before.leaderEpoch + 1;
    expect('ELE-001', isElected, 'the replica outside the ISR is elected').equals(false).orStop();

    await cluster.mend(leader, follower);
    await client.waitFor(
      promised('ISR-003', 'two replicas in the ISR'),
      stateAtOther,
      ({ isr }) => isr.length >= 2,
    );
    const read = recordValues(
      await readUpTo(client, topic, (await appendAcknowledged(context, topic, 'later')) + 1n),
    );
    const what = `records after an election with the ISR [${before.isr.join(', ')}]`;
    expect('ELE-001', [...new Set(read)], what, 'log').equals(['behind0', 'acknowledged0', 'later0']);
  },
});
