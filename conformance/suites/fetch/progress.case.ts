/**
 * Fetches three partitions with limits that are smaller than any batch. The first is at its end, the second
 * must return a whole batch all the same, and the third gets nothing.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import {
  fetchedPartitions,
  fetchRequestFor,
  fillPartition,
  offsetsInPartition,
} from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/progress',
  why: `One batch larger than the limits must not stop consumers, but only the first partition with data may
    exceed them.`,
  checks: ['FET-004', 'FET-005', 'FET-042'],
  axes: { version: fewVersions, limit: [61, 0, 1] },
  minEvidence: { wholeBatches: 1 },

  async run(context) {
    const { client, expect, axis, evidence, topicName } = context;
    const name = topicName();
    const { topicId, others } = await createWithOneLeader(context, name, 3);
    const [atEnd, withData] = others as [number, number];
    const [sent] = await fillPartition(client, name, { batches: 1, recordsEach: 4, valueBytes: 2_000 });
    await client.store(name, atEnd, sent!);
    await client.store(name, withData, sent!);

    const version = versionAt(client, 'Fetch', axis.version);
    const limit = Number(axis.limit);
    const asked = [
      { index: atEnd, offset: 4n, maxBytes: limit },
      { index: withData, offset: 0n, maxBytes: limit },
      { index: 0, offset: 0n, maxBytes: limit },
    ];
    const body = fetchRequestFor(version, { name, id: topicId }, asked, {
      maxBytes: limit,
      minBytes: 1,
      maxWaitMs: 2_000,
    });
    const partitions = fetchedPartitions(await client.call('Fetch', version, body));
    const bytesOf = (index: number): number =>
      ((partitions.get(index)?.records ?? new Uint8Array(0)) as Uint8Array).length;

    const served = offsetsInPartition(partitions.get(withData)).length;
    expect(
      'FET-004',
      served,
      `records in complete batches of the first partition that has data, with a limit of ${limit}`,
      {
        consequence: 'stall',
        trigger: limit <= 1 ? 'fault' : 'ordinary',
      },
    ).atLeast(1);
    expect('FET-005', bytesOf(0), 'bytes of the partition after it', 'detail').equals(0);
    const isNull = [...partitions.values()].some((one) => one.errorCode === NONE && one.records === null);
    expect('FET-042', isNull, 'a partition for which the limits leave no room has null records', {
      field: 'records',
    }).equals(false);
    if (served > 0) evidence('wholeBatches');
  },
});
