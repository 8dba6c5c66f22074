import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { longSessionSettings, moveLeader } from '../../testkit/admin/move-leader.ts';
import { checkpointRows } from '../../testkit/files/partition-directory.ts';
import { afterTiering, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { movingApis } from './leaders.ts';
import { requireSegmentObjects, untilRemovedBelow } from './objects.ts';
import { segmentsInMetadata } from './segment-metadata.ts';

/**
 * Where each leader begins to write: inside a segment, at the start of one, and at the last offset of one.
 */
const starts = [0n, 7n, 10n, 14n];

export default defineCase({
  id: 'tiered/segment-epochs',
  why: 'Every replica finds a remote segment by its leader epochs, and a leader removes the segments of its predecessors.',
  checks: ['TIR-048', 'TIR-050', 'TIR-015'],
  since: '3.9',
  needs: ['remote', 'objects'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ...movingApis, ListOffsets: 9, DeleteRecords: 0 },

  async run(context) {
    // Four leaders write in turn, five records to a segment. The metadata of each remote segment must have
    // the epochs inside it, and its checkpoint object all epochs up to its end. The last leader must remove
    // the segments that the others have copied.
    const { client, cluster, expect } = context;
    const replicas = cluster.nodes.slice(0, 2);
    const topic = await TieredTopic.create(context, { replicas, tiering: 'keep-local' });
    const epochs: { leaderEpoch: number | undefined; offset: bigint }[] = [];
    for (const [at, offset] of starts.entries()) {
      if (at > 0) await moveLeader(context, topic.name, replicas[at % 2]!);
      const end = starts[at + 1] ?? 23n;
      await topic.write(Number(end - offset));
      epochs.push({ leaderEpoch: (await topic.fetch(offset)).batches[0]?.partitionLeaderEpoch, offset });
      await topic.untilCopied(((end - 1n) / 5n) * 5n - 1n);
    }
    const epochsBelow = (end: bigint): typeof epochs => epochs.filter(({ offset }) => offset < end);

    const segments = await segmentsInMetadata(client, topic.name, 0);
    for (const base of [0n, 5n, 10n, 15n]) {
      const later = epochsBelow(base + 5n).filter(({ offset }) => offset > base);
      const found = segments.find(({ startOffset }) => startOffset === base);
      expect(
        'TIR-048',
        found?.segmentLeaderEpochs,
        `leader epochs in the metadata of segment ${base}`,
      ).equals([{ ...epochsBelow(base + 1n).at(-1), offset: base }, ...later]);
    }
    for (const { key, baseOffset, suffix } of await requireSegmentObjects(context, topic)) {
      if (suffix !== 'leader_epoch_checkpoint') continue;
      const rows = checkpointRows(new TextDecoder().decode(await cluster.remote.read(key)), 2);
      expect('TIR-050', rows, `leader epochs in the object of segment ${baseOffset}`).equals(
        epochsBelow(baseOffset + 5n).map(({ leaderEpoch, offset }) => [String(leaderEpoch), String(offset)]),
      );
    }

    // The first epoch goes, and then the first two of the three segments that are left.
    const deletions = [
      [8n, [5n, 10n, 15n]],
      [15n, [15n]],
    ] as const;
    await context.eachExample(deletions, async ([start, left]) => {
      await deleteRecords(client, topic.name, start);
      await untilRemovedBelow(context, topic, left[0]);
      await afterTiering(context);
      expect(
        'TIR-015',
        await untilRemovedBelow(context, topic, 0n),
        `remote segments after DeleteRecords to ${start}`,
      ).equals(left);
      await topic.expectRead('TIR-015', `the records from ${start} on`, start);
    });
  },
});
