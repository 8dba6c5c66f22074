import { defineCase } from '../../case.ts';
import { threeDirectories } from '../../testkit/admin/log-dirs.ts';
import {
  checkpointRows,
  cleanShutdownFile,
  highWatermarkFile,
  listDirectory,
  readText,
  recoveryPointFile,
} from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { expectLogUnchanged, readAllRecords } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/own-checkpoints',
  why: `Each log directory can be restored on its own, because its checkpoints contain only its own partitions.`,
  checks: ['DIR-009'],
  needs: ['dataDir', 'restart'],
  config: threeDirectories,
  destructive: true,
  minEvidence: { rows: 12 },

  async run(context) {
    const { client, cluster, expect, evidence, topicName } = context;
    const [node] = cluster.nodes;
    const topic = topicName();
    await client.createTopic(topic, { partitions: 6 });
    const bytes = batch(records(2, await wallClock(client), 'v-'));
    for (let partition = 0; partition < 6; partition++) await client.store(topic, partition, bytes);
    const before = await readAllRecords(context, topic, 5);
    await cluster.restart(node!, 'clean', async () => {
      for (const at of [0, 1, 2]) {
        const disk = cluster.disk(node!, at);
        const names = await listDirectory(disk, '.');
        const here = names.filter((name) => name.startsWith(`${topic}-`)).sort();
        expect('DIR-009', names.includes(cleanShutdownFile), `the marker in directory ${at}`).equals(true);
        for (const file of [recoveryPointFile, highWatermarkFile]) {
          const rows = checkpointRows(await readText(disk, file), 3) ?? [];
          const named = rows
            .filter(([name]) => name === topic)
            .map(([name, partition]) => `${name}-${partition}`);
          expect('DIR-009', named.sort(), `partitions that ${file} names in directory ${at}`).equals(here);
          evidence('rows', named.length);
        }
      }
    });
    await expectLogUnchanged(context, 'DIR-009', topic, before, 5);
  },
});
