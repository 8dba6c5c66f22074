/**
 * Deletes a topic with records, whose directories must lose their names. A new topic of the same name then
 * has another id, and is empty.
 */
import { defineCase } from '../../case.ts';
import { listDirectory } from '../../testkit/files/partition-directory.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset, readAllRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'log/deleted-and-made-again',
  why: 'The name of a deleted topic can be used again at once.',
  checks: ['LOG-009'],
  needs: ['dataDir'],
  minEvidence: { renamed: 2, madeAgain: 1 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    const first = await client.createTopic(topic, { partitions: 2 });
    const sent = await fillPartition(client, topic, { batches: 3, recordsEach: 2 });
    for (const bytes of sent) await client.store(topic, 1, bytes);
    const disk = cluster.disk(cluster.nodes[0]!);
    const directories = async (): Promise<string[]> =>
      (await listDirectory(disk, '.')).filter((name) => name.startsWith(`${topic}-`));
    expect('LOG-009', await directories(), 'directories before').equals([`${topic}-0`, `${topic}-1`]);

    await client.deleteTopic(topic);
    const isRenamed = (names: readonly string[]) =>
      !names.includes(`${topic}-0`) && !names.includes(`${topic}-1`);
    await client.within(60_000, directories, isRenamed);
    const left = await directories();
    for (const partition of [0, 1]) {
      expect(
        'LOG-009',
        left.includes(`${topic}-${partition}`),
        `partition ${partition} keeps its directory name`,
      ).equals(false);
      evidence('renamed');
    }
    expect(
      'LOG-009',
      left.filter((name) => !name.endsWith('-delete')),
      'remaining directories of the topic that are not marked as deleted',
    ).equals([]);

    const second = await client.createTopic(topic, { partitions: 2 });
    expect('LOG-009', second.topicId, 'id of the topic that was created again').notEquals(first.topicId);
    await context.eachRequiredExample([0, 1], async (partition) => {
      await untilServed(client, topic, partition);
      expect(
        'LOG-009',
        await readAllRecords(context, topic, partition),
        'records of the new topic',
        'records',
      ).equals([]);
      await expectEndOffset(context, 'LOG-009', topic, 0n, partition);
    });
    evidence('madeAgain');
  },
});
