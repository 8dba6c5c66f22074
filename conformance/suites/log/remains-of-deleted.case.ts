import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { baseOffsetsOf, listDirectory } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { batchWithTimestamps, offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

const hourMs = 3_600_000n;
const leftover = `earlier-0.${'0123456789abcdef'.repeat(2)}-delete`;

export default defineCase({
  id: 'log/remains-of-deleted',
  why: 'The log start offset of a deleted topic would cut off the records of a new topic with the same name.',
  checks: ['CKP-021', 'LOG-019', 'LOG-005'],
  since: '3.9',
  needs: ['dataDir', 'restart'],
  apis: { DeleteRecords: 0, DeleteTopics: 0 },
  config: { 'log.segment.delete.delay.ms': '500', 'log.initial.task.delay.ms': '0' },
  destructive: true,

  async run(context) {
    // A restart must remove directories that were marked for deletion, and must not reset the age of the
    // active segment of `rolling`.
    const { client, cluster, expect, topicName } = context;
    const [node, topic, rolling] = [cluster.nodes[0]!, topicName(), topicName('rolling')];
    const disk = cluster.disk(node);
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 3, recordsEach: 3 });
    await deleteRecords(client, topic, 7n);
    await client.createTopic(rolling, { configs: { 'segment.ms': String(hourMs) } });
    const first = (await wallClock(client)) - 2n * hourMs;
    for (const timestamps of [[first - 5n, first], [first + 9n]])
      await client.store(rolling, 0, batchWithTimestamps(timestamps));
    await cluster.restart(node, 'clean', async () => {
      await disk.write(`${leftover}/00000000000000000000.log`, batchWithTimestamps([first]));
      // A crash during the removal can leave a directory without segments.
      await disk.write(`half-${leftover}/leader-epoch-checkpoint`, new Uint8Array(0));
    });

    await untilServed(client, rolling);
    for (const afterMs of [hourMs, hourMs + 1n])
      await client.store(rolling, 0, batchWithTimestamps([first + afterMs]));
    const bases = await baseOffsetsOf(context, rolling);
    expect('LOG-005', bases, 'base offsets of a log that began before the restart').equals([0n, 4n]);
    const isThere = await client.eventually(
      async () => (await listDirectory(disk, '.')).some((name) => name.endsWith(leftover)),
      (found) => !found,
    );
    expect('LOG-019', isThere, 'a directory marked for deletion before the restart still exists').equals(
      false,
    );

    // The checkpoint has the log start offset 7 for this name. It must not apply to the new topic after a
    // kill.
    await client.deleteTopic(topic);
    await client.waitFor(
      promised('LOG-009', 'the directory of the deleted topic to be renamed'),
      () => listDirectory(disk, '.'),
      (names) => !names.includes(`${topic}-0`),
    );
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 2, recordsEach: 2 });
    const before = await readAllRecords(context, topic);
    await cluster.restart(node, 'kill');
    await untilServed(client, topic);
    const { offset } = await client.listOffset(topic, 0, offsetSpec.earliest);
    expect('CKP-021', offset, 'log start offset of the new topic after a kill').equals(0n).orStop();
    await expectLogUnchanged(context, 'CKP-021', topic, before);
  },
});
