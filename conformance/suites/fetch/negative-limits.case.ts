import { defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { fetchedPartitions, fetchRequestFor, fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/negative-limits',
  why: 'A negative size limit is a client bug, so the client should get an error instead of records.',
  checks: ['FET-032'],
  axes: { version: fewVersions },

  async run({ client, expect, axis, topicName, eachExample }) {
    const name = topicName();
    const { topicId } = await client.createTopic(name);
    await fillPartition(client, name, { batches: 2, recordsEach: 1 });
    const version = versionAt(client, 'Fetch', axis.version);
    await eachExample(
      [
        ['partition_max_bytes', { partition: { maxBytes: -1 }, request: {} }],
        ['max_bytes', { partition: {}, request: { maxBytes: -1 } }],
      ] as const,
      async ([field, limits]) => {
        const asked = [{ index: 0, offset: 0n, ...limits.partition }];
        const body = fetchRequestFor(version, { name, id: topicId }, asked, {
          maxWaitMs: 0,
          ...limits.request,
        });
        const partition = fetchedPartitions(await client.call('Fetch', version, body)).get(0);
        expect('FET-032', partition?.errorCode, `error code with ${field} −1`).isError(
          'UNKNOWN_SERVER_ERROR',
        );
        const records = (partition?.records ?? new Uint8Array(0)) as Uint8Array;
        expect('FET-032', records.length, `bytes of records with ${field} −1`).equals(0);
      },
    );
  },
});
