/**
 * Sends DeleteRecords while a follower in the ISR is held back, so it times out. Once the follower replicates
 * again it succeeds, and every replica has the new log start offset.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { longLagSettings } from '../../testkit/admin/move-leader.ts';
import { chooseRoles, holdBack } from '../../testkit/cluster/held-followers.ts';
import { servesAsFollower } from '../../testkit/cluster/replica-reads.ts';
import { deleteAtLeader, readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { logStartOf } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'isr/deleted-records',
  why: 'Deleted records must not return when another replica is elected.',
  checks: ['DRC-007', 'DRC-008'],
  nodes: 3,
  needs: ['kill'],
  apis: { DeleteRecords: 0 },
  optionalConfig: longLagSettings,
  destructive: true,
  minEvidence: { waited: 1, deleted: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [, , slow] = await chooseRoles(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: cluster.nodes });
    const producer = await IdempotentProducer.open(client, topic);
    for (const prefix of ['a', 'b', 'c']) await producer.write(1, prefix);
    await untilInSync(client, topic, cluster.nodes);

    const hold = await holdBack(context, topic, [slow]);
    const waited = await deleteAtLeader(client, topic, 2n, 500);
    await hold.requireInSync();
    expect(
      'DRC-007.1',
      waited.errorCode,
      'error code before all followers have deleted them',
      'error',
    ).notEquals(NONE);
    expect('DRC-008', waited.errorCode, 'error code while a follower has not deleted them', {
      api: 'DeleteRecords',
    }).isError('REQUEST_TIMED_OUT');
    evidence('waited');

    await hold.release();
    await producer.write(1, 'd');
    await untilInSync(client, topic, cluster.nodes);
    const deleted = await client.eventually(
      async () => await deleteAtLeader(client, topic, 2n),
      ({ errorCode }) => errorCode === NONE,
    );
    expect('DRC-007.1', deleted.errorCode, 'error code when all followers have deleted them').isError('NONE');
    expect('DRC-007.1', deleted.lowWatermark, 'low watermark').equals(2n);
    await context.eachExample(cluster.nodes, async (node) => {
      const connection = await client.connect(node);
      if (!(await servesAsFollower(client, connection, topic))) return;
      const logStartOffset = await logStartOf(client, topic, 2n, { connection });
      expect('DRC-007.1', logStartOffset, `log start offset at broker ${node}`).equals(2n);
    });
    const read = recordValues(await readUpTo(client, topic, 4n, { from: 2n }));
    expect('DRC-007.1', read, 'remaining records', 'log').equals(['c0', 'd0']);
    evidence('deleted');
  },
});
