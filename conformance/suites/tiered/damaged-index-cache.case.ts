import { defineCase } from '../../case.ts';
import { untilServed } from '../support/offsets.ts';
import { namesIn } from '../support/partition-directory.ts';
import { mostlyRemote } from './tiered-topic.ts';

const cache = 'remote-log-index-cache';

export default defineCase({
  id: 'tiered/damaged-index-cache',
  why: 'The cache is not synced, so a crash can leave any part of a file.',
  checks: ['TIR-038'],
  since: '3.9',
  needs: ['remote', 'disk', 'lifecycle'],
  destructive: true,
  minEvidence: { damaged: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const topic = await mostlyRemote(context);
    await topic.read();
    await topic.offset(topic.timestampOf(8));

    await cluster.restart(await client.leaderOf(topic.name), 'clean', async (disk) => {
      for (const name of await namesIn(disk, cache)) {
        const bytes = await disk.read(`${cache}/${name}`);
        if (!/^(0_.*\.index|5_.*\.timeindex)$/.test(name) || bytes.length === 0) continue;
        await disk.truncate(`${cache}/${name}`, bytes.length - 3);
        evidence('damaged');
      }
    });
    await untilServed(client, topic.name);
    for (const offset of [0n, 4n, 8n])
      expect('TIR-038', await topic.read(offset), `records from offset ${offset} on`).equals(
        topic.written(offset),
      );
    expect('TIR-038', await topic.offset(topic.timestampOf(8)), 'offset of a lookup by time').equals(8n);
  },
});
