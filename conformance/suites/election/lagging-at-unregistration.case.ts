import { defineCase } from '../../case.ts';
import {
  cutOffFollower,
  requireSingleCuts,
  rolesBesideController,
  shortLagSettings,
  withCutOffFollower,
} from '../../testkit/cluster/lagging-follower.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import {
  appendAcknowledged,
  cleanElections,
  expectRecordKept,
  untilLeaderReplaced,
} from './lagging-partition.ts';

export default defineCase({
  id: 'election/lagging-at-unregistration',
  why: 'When an operator unregisters a killed leader, the next replica may lack acknowledged records.',
  checks: ['ELE-001'],
  ...withCutOffFollower,
  needs: [...withCutOffFollower.needs, 'kill'],
  apis: { UnregisterBroker: 0 },
  optionalConfig: shortLagSettings,

  async run(context) {
    // The follower that is next in the assignment is cut off, and misses an acknowledged record. Then the
    // leader is killed and unregistered. The new leader must have that record.
    const { client, cluster, topicName, untestable } = context;
    await requireSingleCuts(context);
    const roles = await rolesBesideController(context);
    const { leader, follower, other } = roles;
    const topic = topicName();
    await client.createTopic(topic, { replicas: [leader, follower, other], configs: cleanElections });
    await cutOffFollower(context, topic, roles);
    await appendAcknowledged(context, topic, 'acknowledged');

    await cluster.stop(leader, 'kill');
    const connection = await client.connect(other);
    if ((await partitionState(client, topic, { connection })).leader !== leader)
      untestable('the killed leader was replaced before it could be unregistered');
    const { errorCode } = await client.call('UnregisterBroker', 0, { brokerId: leader });
    mustSucceed('UnregisterBroker', errorCode);
    await untilLeaderReplaced(context, topic, roles);
    await expectRecordKept(context, topic, roles, 'acknowledged');
  },
});
