import { defineCase } from '../../case.ts';
import { createInSmallSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'legacy/old-offsets',
  why: 'The oldest clients find the start and the end of a log with ListOffsets v0.',
  checks: ['OLD-028'],
  until: '4.0',
  apis: { ListOffsets: 1 },
  minEvidence: { lists: 6 },

  async run(context) {
    // Write 60 records into several segments, and ask for the latest offset (−1), the earliest (−2) and two
    // times. Version 0 returns a list of offsets in descending order.
    const { client, expect, evidence, topicName, untestable } = context;
    if ((client.versions('ListOffsets')?.min ?? 1) > 0)
      untestable('the subject does not offer ListOffsets v0');
    const topic = topicName();
    await createInSmallSegments(context, topic, 1_024);
    const now = await wallClock(client);
    for (let i = 0; i < 6; i++)
      await client.store(topic, 0, batch(records(10, now, 'a-value-of-some-size-')));
    const ask = async (timestamp: bigint, maxNumOffsets: number, name = topic): Promise<Tree> => {
      const partitions = [{ partitionIndex: 0, timestamp, maxNumOffsets }];
      const body = await client.call('ListOffsets', 0, { replicaId: -1, topics: [{ name, partitions }] });
      evidence('lists');
      const [answered] = body.topics;
      return (answered?.partitions ?? [])[0] ?? {};
    };
    const offsets = async (timestamp: bigint, max: number) =>
      ((await ask(timestamp, max)).oldStyleOffsets ?? []) as readonly bigint[];
    expect('OLD-028.1', await offsets(-1n, 1), 'latest offset').equals([60n]);
    expect('OLD-028.1', await offsets(-2n, 1), 'earliest offset').equals([0n]);
    expect('OLD-028.1', await offsets(-2n, 5), 'earliest with max_num_offsets=5').equals([0n]);
    const all = await offsets(-1n, 100);
    expect('OLD-028.1', [all[0], all.at(-1)], 'first and last offset returned for latest').equals([60n, 0n]);
    expect(
      'OLD-028.1',
      [...all].sort((a, b) => Number(b - a)),
      'descending order of the offsets',
    ).equals(all);
    expect('OLD-028.1', await offsets(-1n, 2), 'latest with max_num_offsets=2').equals(all.slice(0, 2));
    expect('OLD-028.1', await offsets(1n, 5), 'result for a timestamp before all records').equals([]);
    expect(
      'OLD-028.1',
      await offsets(now + 3_600_000n, 100),
      'result for a timestamp after all records',
    ).equals(all);
    const unknown = await ask(-1n, 1, `${topic}-not-there`);
    expect('OLD-028', unknown.errorCode, 'error code of an unknown topic').isError(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
    expect('OLD-028.2', unknown.oldStyleOffsets, 'offsets of an unknown topic', 'other').equals([]);
  },
});
