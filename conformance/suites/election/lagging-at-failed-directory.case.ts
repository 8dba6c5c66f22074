import { defineCase } from '../../case.ts';
import {
  createTopicInLogDir,
  failingLogDir,
  twoDirectories,
  untilOffline,
} from '../../testkit/cluster/failing-disk.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { appendAcknowledged, expectRecordKept, untilLeaderReplaced } from './lagging-partition.ts';

export default defineCase({
  id: 'election/lagging-at-failed-directory',
  why: 'When the log directory of a leader fails, the next replica may lack acknowledged records.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'dataDir', 'restart'],
  apis: { DescribeLogDirs: 0, AlterReplicaLogDirs: 0 },
  config: { ...twoDirectories, ...shortLagSettings },

  async run(context) {
    // The follower that is next in the assignment is cut off, and misses an acknowledged record. Then the log
    // directory of the leader fails. The new leader must have that record.
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const lost = { broker: leader, directory: failingLogDir };
    const { topic } = await createTopicInLogDir(context, 'led', [leader, follower, other], lost);
    // This topic has no other replica, so it shows when the broker has noticed the failure.
    const alone = await createTopicInLogDir(context, 'alone', [leader], lost);
    await cutOffFollower(context, topic, roles);
    await appendAcknowledged(context, topic, 'acknowledged');

    await context.cluster.failDirectory(leader, failingLogDir);
    await untilOffline(context, leader, alone.topic);
    await untilLeaderReplaced(context, topic, roles);
    await expectRecordKept(context, topic, roles, 'acknowledged');
  },
});
