import { defineCase } from '../../case.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import {
  checkpointRows,
  leaderEpochFile,
  logStartFile,
  readText,
} from '../../testkit/files/partition-directory.ts';
import { leaderEpochOf, offsetSpec } from '../../testkit/records/list-offsets.ts';
import { afterTiering, createMostlyRemote, TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/checkpoints',
  why: 'A broker that opens the directory learns only from the checkpoints that the log begins before its first file.',
  checks: ['TIR-051', 'TIR-029'],
  since: '3.9',
  needs: ['remote', 'dataDir', 'restart'],
  apis: { DeleteRecords: 0, ListOffsets: 9 },
  destructive: true,

  async run(context) {
    // Prepare topics whose first 20 of 23 records are only remote, delete records of two of them, and add a
    // local one. After each clean stop the checkpoint files must have the start of the whole log, not that of
    // its local part.
    const { client, cluster, expect } = context;
    const whole = await createMostlyRemote(context, { suffix: 'whole' });
    const trimmed = await createMostlyRemote(context, { suffix: 'trimmed' });
    const local = await TieredTopic.create(context, { suffix: 'local' });
    await local.write(3);
    await deleteRecords(client, trimmed.name, 7n);
    const emptied = await createMostlyRemote(context, { suffix: 'emptied' });
    await deleteRecords(client, emptied.name, 21n);
    await afterTiering(context);
    const epoch = String(await leaderEpochOf(client, whole.name));
    const node = await client.leaderOf(whole.name);

    // The second stop shows what the broker has made of the files at its start.
    for (const stop of ['first', 'second']) {
      await cluster.restart(node, 'clean', async (disk) => {
        const starts = checkpointRows(await readText(disk, logStartFile), 3);
        for (const [{ name }, start] of [
          [whole, '0'],
          [trimmed, '7'],
          [local, '0'],
        ] as const) {
          const row = starts?.find(([topic]) => topic === name);
          expect('TIR-051', row, `row in ${logStartFile} after the ${stop} stop`).equals([name, '0', start]);
          const epochs = checkpointRows(await readText(disk, `${name}-0/${leaderEpochFile}`), 2);
          expect(
            'TIR-051',
            epochs?.[0],
            `first row in ${leaderEpochFile} of ${name} after the ${stop} stop`,
          ).equals([epoch, start]);
        }
      });
      // Apache Kafka takes a minute to stop while it still opens its metadata topic.
      if (stop === 'second') break;
      await afterTiering(context);
      // No checkpoint has this offset.
      const copied = await emptied.untilOffset(offsetSpec.latestTiered, 19n);
      expect('TIR-029', copied, 'offset for −5 after a restart, when all copies are deleted').equals(19n);
    }
  },
});
