import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { longSessionSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { hasLocalRetention, localRetentionBytes, tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { moveToNewReplica, movingApis, reportedEpochs } from './leaders.ts';

export default defineCase({
  id: 'tiered/new-replica',
  why: 'A new replica never has the remote records on its disk, but must still serve them.',
  checks: ['TIR-042', 'TIR-043'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ...movingApis, IncrementalAlterConfigs: 0, DeleteRecords: 0 },
  // The first local record has the first leader epoch, begins a later one, or is inside one.
  axes: { laterEpochAt: [12, 10, 7] },

  async run(context) {
    // Write 23 records in two leader epochs, keep those from offset 10 on local, and delete those below 2. A
    // new replica must fetch only the local ones, and as leader report the same records and epochs.
    const { client, cluster, expect, axis, untestable } = context;
    const [first, second, added] = cluster.nodes as [number, number, number];
    const topic = await TieredTopic.create(context, { replicas: [first, second], tiering: 'keep-local' });
    await topic.write(Number(axis.laterEpochAt));
    await moveLeader(context, topic.name, second);
    await topic.write(23 - Number(axis.laterEpochAt));
    if (hasLocalRetention(context))
      await topic.change({ [localRetentionBytes]: String(13 * topic.batchBytes) });
    await topic.untilRemote(10n);
    if (hasLocalRetention(context) && tierBoundaryOf(context) === 'visible') await topic.untilLocalStart(10n);
    await deleteRecords(client, topic.name, 2n);
    const epochs = await reportedEpochs(context, topic, 2n);
    // The new replica keeps what it fetches.
    if (hasLocalRetention(context)) await topic.change({ [localRetentionBytes]: '-2' });

    const isLeader = await moveToNewReplica(context, topic, added);
    expect('TIR-042', isLeader, 'the new replica has joined and leads').equals(true);
    if (!isLeader) untestable('the reassignment has not ended');
    expect('TIR-042', await topic.offset(offsetSpec.earliestLocal), 'its local log start offset').equals(10n);
    expect('TIR-043', await topic.offset(offsetSpec.earliest), 'its log start offset').equals(2n);
    (await topic.expectRead('TIR-043', 'its records', 2n)).orStop();
    expect('TIR-043', await reportedEpochs(context, topic, 2n), 'its leader epochs').equals(epochs);
  },
});
