import { defineCase } from '../../case.ts';
import { createWithOneLeader } from '../../testkit/cluster/one-leader.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import {
  fetchedPartitions,
  fetchRequestFor,
  fillPartition,
  offsetsInPartition,
} from '../../testkit/records/fetches.ts';
import { leaderEpochOf } from '../../testkit/records/list-offsets.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, patienceMs } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'fetch/error-is-immediate',
  why: 'An error in one partition ends the wait, and the response contains the records of the others.',
  checks: ['FET-008'],
  axes: { version: fewVersions },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const name = topicName();
    const { topicId, others } = await createWithOneLeader(context, name, 2);
    const other = others[0]!;
    await fillPartition(client, name, { batches: 1, recordsEach: 2 });
    const version = versionAt(client, 'Fetch', axis.version);
    // The partition with the error comes first. It must not use up the byte limit.
    const asked = [
      { index: other, offset: 77n },
      { index: 0, offset: 0n },
    ];
    const body = fetchRequestFor(version, { name, id: topicId }, asked, {
      minBytes: 1_000_000,
      maxWaitMs: longWaitMs,
    });
    const connection = await client.connect();
    const { monotonicMs } = await client.now();
    const timeoutMs = longWaitMs + patienceMs;
    const partitions = fetchedPartitions(await connection.call('Fetch', version, body, { timeoutMs }));
    const elapsed = (await client.now()).monotonicMs - monotonicMs;
    expect('FET-008', elapsed, 'milliseconds until the response', 'duration').atMost(patienceMs);
    expect('FET-008', partitions.get(other)?.errorCode, 'error code at offset 77 of an empty log').isError(
      'OFFSET_OUT_OF_RANGE',
    );
    expect('FET-008', offsetsInPartition(partitions.get(0))[0], 'first offset of the good partition').equals(
      0n,
    );

    if (version < 9) return;
    const currentLeaderEpoch = (await leaderEpochOf(client, name)) + 1;
    // A broker without leader epochs reports −1, and has none to compare.
    if (currentLeaderEpoch === 0) return;
    const [topic] = body.topics!;
    const [failing, good] = topic!.partitions!;
    const fenced = { ...failing, fetchOffset: 0n, currentLeaderEpoch };
    await connection.send('Fetch', version, { ...body, topics: [{ ...topic, partitions: [fenced, good!] }] });
    const what = 'a Fetch with a leader epoch that is too high';
    const reply = await connection.receive(patienceMs);
    const beside = fetchedPartitions(
      expectResponse<'Fetch'>(expect, 'FET-008', reply, `reply to ${what}`),
    ).get(0);
    expect('FET-008', offsetsInPartition(beside)[0], `first offset of the good partition in ${what}`).equals(
      0n,
    );
  },
});
