import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/follower-fetch',
  why: 'A follower must learn that it cannot fetch these records, and that they are not lost.',
  checks: ['TIR-041'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { ListOffsets: 8 },

  async run(context) {
    // Fetch in the name of a follower at offsets 0 and 19, which the leader has only in the remote tier.
    const { client, cluster, expect } = context;
    const [leader, follower] = cluster.nodes as [number, number];
    const topic = await createMostlyRemote(context, { replicas: [leader, follower] });
    await topic.untilLocalStart(20n);
    const connection = await client.connect(leader);
    for (const version of [client.versions('Fetch')?.min ?? 4, client.version('Fetch', 12)]) {
      await context.eachExample([0n, 19n], async (offset) => {
        const body = fetchBody(version, { topic: topic.name, id: '', partition: 0, offset, maxWaitMs: 0 });
        const { errorCode, records } = readFetch(
          await connection.call('Fetch', version, { ...body, replicaId: follower }),
        );
        expect('TIR-041', errorCode, `error code of Fetch v${version} at offset ${offset}`).isError(
          'OFFSET_MOVED_TO_TIERED_STORAGE',
        );
        expect('TIR-041', records.length, `bytes of Fetch v${version} at offset ${offset}`).equals(0);
      });
    }
  },
});
