import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { commitOffsets, fetchOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { smallRecordSettings, tooManyBytes } from '../../testkit/groups/record-limit.ts';

const metadataBytes = 4_000;

export default defineCase({
  id: 'groups/too-large',
  why: 'State that the coordinator cannot store is lost at its next restart, so it must not be acknowledged.',
  checks: ['GRP-036', 'GOF-020'],
  apis: { ...groupApis, ...offsetApis, JoinGroup: 5, SyncGroup: 3, Heartbeat: 3 },
  config: smallRecordSettings,

  async run(context) {
    const { client, expect, topicName } = context;
    const group = await findGroup(context);
    const [topic, groupId] = [topicName(), (await findGroup(context, 'without-members')).id];
    const partitions = tooManyBytes / metadataBytes;
    await client.createTopic(topic, { partitions });
    const metadata = 'm'.repeat(metadataBytes);
    const offsets = Array.from({ length: partitions }, (_, partition) => ({
      topic,
      partition,
      offset: 7n,
      metadata,
    }));
    for (const code of await commitOffsets(client, groupId, offsets))
      expect('GOF-020', code, 'error code of a partition', 'error').notEquals(0);
    expect('GOF-020', (await fetchOffset(client, groupId, topic)).committedOffset, 'offset').equals(-1n);
    expect(
      'GOF-020',
      await commitOffsets(client, groupId, offsets.slice(0, 2)),
      'error codes of fewer offsets',
      'error',
    ).equals([0, 0]);

    const [leader, follower] = [await group.member(), await group.member({ instanceId: 'static' })];
    await group.gather([leader, follower]);
    await leader.sendSync({ [follower.id]: new Uint8Array(tooManyBytes) });
    expect(
      'GRP-036',
      (await leader.receiveSync()).errorCode,
      'error code of the large SyncGroup',
      'error',
    ).notEquals(0);
    expect('GRP-036', await follower.heartbeatUntilError(), 'error code of Heartbeat after it')
      .isError('REBALANCE_IN_PROGRESS')
      .orStop();

    for (const member of [leader, follower]) await member.sendJoin();
    for (const member of [leader, follower]) await member.receiveJoin();
    await leader.mustSync({ [follower.id]: encodeText('small') });
    expect('GRP-036', (await follower.sync()).assignment, 'the next assignment').equals(encodeText('small'));

    const protocols = [{ name: 'range', metadata: new Uint8Array(tooManyBytes) }];
    const large = await group.member({ instanceId: 'static', protocols });
    expect('GRP-036', (await large.join()).errorCode, 'error code of the large JoinGroup', 'error').notEquals(
      0,
    );
    expect('GRP-036', await follower.heartbeat(), 'error code of Heartbeat of the static member').isError(
      'NONE',
    );
  },
});
