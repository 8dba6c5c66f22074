/**
 * Fetches two partitions whose batches are smaller than the limits, with a limit for each partition and then
 * one for the whole response. The records stay within the limit, and only their last batch may be incomplete.
 */
import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import {
  fetchedPartitions,
  fetchRequestFor,
  fillPartition,
  offsetsInPartition,
} from '../../testkit/records/fetches.ts';
import { readBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'fetch/limits',
  why: 'Clients limit their memory with max_bytes and partition_max_bytes.',
  checks: ['FET-005', 'FET-006'],
  axes: { version: fewVersions, limit: [1_000, 2_500, 5_000] },
  minEvidence: { limited: 2 },

  async run(context) {
    const { client, expect, axis, evidence, topicName } = context;
    const name = topicName();
    const { topicId, others } = await createWithOneLeader(context, name, 2);
    const other = others[0]!;
    const sent = await fillPartition(client, name, { batches: 12, recordsEach: 2, valueBytes: 300 });
    for (const bytes of sent) await client.store(name, other, bytes);
    const version = versionAt(client, 'Fetch', axis.version);
    const limit = Number(axis.limit);
    const ask = async (maxBytes: number, ...partitionMaxBytes: number[]): Promise<Uint8Array[]> => {
      const asked = [0, other].map((index, at) => ({ index, offset: 0n, maxBytes: partitionMaxBytes[at]! }));
      const answer = await client.call(
        'Fetch',
        version,
        fetchRequestFor(version, { name, id: topicId }, asked, { maxBytes }),
      );
      return asked.map(({ index }) => fetchedPartitions(answer).get(index)?.records ?? new Uint8Array(0));
    };

    // Only partition_max_bytes limits these requests.
    const each = await ask(1_000_000, limit, limit);
    for (const records of each) {
      expect('FET-005', records.length, 'bytes of one partition', 'detail').atMost(limit);
      if (records.length > 0) evidence('limited');
    }
    const [, second] = await ask(1_000_000, 100_000, limit);
    expect('FET-005', second!.length, 'bytes of a partition after one with a higher limit', 'detail').atMost(
      limit,
    );

    // Only max_bytes limits this one.
    const all = await ask(limit, 1_000_000, 1_000_000);
    for (const records of [...each, ...all]) {
      const offsets = offsetsInPartition({ records });
      expect('FET-006', offsets, 'offsets in the complete batches').equals(
        offsets.map((_, at) => BigInt(at)),
      );
      expect(
        'FET-006',
        readBatches(records).error,
        'flaw in the rest after the last complete batch',
      ).isAbsent();
    }
    const total = all.reduce((sum, records) => sum + records.length, 0);
    expect('FET-005', total, 'bytes of the whole response', 'detail').atMost(limit);
    const served = all.flatMap((records) => offsetsInPartition({ records }));
    expect('FET-005', served.length, 'records in the complete batches of the response').atLeast(1);
  },
});
