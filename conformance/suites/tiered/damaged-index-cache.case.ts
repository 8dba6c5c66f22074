import { defineCase } from '../../case.ts';
import { listDirectory } from '../../testkit/files/partition-directory.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

const cache = 'remote-log-index-cache';
/** For the segments at offsets 0 and 5: which cached index gets wrong entries, and which is removed. */
const harms: Readonly<Record<string, { readonly damaged: string; readonly missing: string }>> = {
  0: { damaged: 'index', missing: 'timeindex' },
  5: { damaged: 'timeindex', missing: 'index' },
};

export default defineCase({
  id: 'tiered/damaged-index-cache',
  why: 'The cache is not synced, so a crash can leave some files of a segment, with any content.',
  checks: ['TIR-038'],
  since: '3.9',
  needs: ['remote', 'dataDir', 'restart'],
  destructive: true,
  minEvidence: { damaged: 1 },

  async run(context) {
    // Read remote segments, so that the broker caches their indexes on its disk, and damage that cache during
    // a restart. Fetches and a lookup by time must still be right.
    const { client, cluster, expect, evidence } = context;
    const topic = await createMostlyRemote(context);
    await topic.read();
    await topic.offset(topic.timestampOf(8));

    await cluster.restart(await client.leaderOf(topic.name), 'clean', async (disk) => {
      for (const name of await listDirectory(disk, cache)) {
        const path = `${cache}/${name}`;
        const [, base, suffix] = /^(\d+)_.*\.(\w+)$/.exec(name) ?? [];
        const { damaged, missing } = harms[base ?? ''] ?? {};
        if (suffix !== undefined && suffix === missing) await disk.remove(path);
        if (suffix === undefined || suffix !== damaged) continue;
        // The last byte of an entry is the lowest of its position, or of its offset.
        const bytes = await disk.read(path);
        const entryBytes = suffix === 'index' ? 8 : 12;
        await disk.write(
          path,
          bytes.map((byte, at) => (at % entryBytes === entryBytes - 1 ? byte + 7 : byte)),
        );
        if (bytes.length > 0) evidence('damaged');
      }
    });
    await untilServed(client, topic.name);
    await context.eachRequiredExample([0n, 4n, 8n], async (offset) => {
      await topic.expectRead('TIR-038', `the records from offset ${offset} on`, offset);
    });
    expect('TIR-038', await topic.offset(topic.timestampOf(8)), 'offset of a lookup by time').equals(8n);
  },
});
