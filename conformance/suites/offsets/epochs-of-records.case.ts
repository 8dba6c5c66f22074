import { defineCase } from '../../case.ts';
import { deleteAtLeader } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batchWithTimestamps, offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'offsets/epochs-of-records',
  why: 'A consumer validates its position with the leader epoch that ListOffsets has returned with it.',
  checks: ['LOF-017', 'LOF-003'],
  apis: { ListOffsets: 4, DeleteRecords: 0 },
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,

  async run({ client, cluster, expect, topicName, eachExample }) {
    // Write two records in each of three leader epochs. ListOffsets must return the epoch of the record that
    // it finds, not the current one.
    const topic = topicName();
    await client.createTopic(topic);
    const first = (await wallClock(client)) - 1_000n;
    for (const round of [0n, 1n, 2n]) {
      if (round > 0n) await cluster.restart(await client.leaderOf(topic), 'clean');
      await untilServed(client, topic);
      await client.store(topic, 0, batchWithTimestamps([first + 2n * round, first + 2n * round + 1n]));
    }
    const epochs = (await client.fetchAll(topic, 0)).flatMap(({ records, partitionLeaderEpoch }) =>
      records.map(() => partitionLeaderEpoch),
    );
    const lookUp = async (timestamp: bigint): Promise<unknown> => {
      const { offset, leaderEpoch } = await client.listOffset(topic, 0, timestamp);
      return [offset, leaderEpoch];
    };

    await eachExample([0, 3, 4], async (offset) => {
      expect(
        'LOF-017',
        await lookUp(first + BigInt(offset)),
        `offset and leader epoch for the time of record ${offset}`,
      ).equals([BigInt(offset), epochs[offset]]);
    });
    expect('LOF-017', await lookUp(offsetSpec.earliest), 'earliest offset and its leader epoch').equals([
      0n,
      epochs[0],
    ]);

    // The log then begins inside a batch of the second epoch.
    await deleteAtLeader(client, topic, 3n);
    expect('LOF-017', await lookUp(offsetSpec.earliest), 'the same after DeleteRecords').equals([
      3n,
      epochs[3],
    ]);
    expect(
      'LOF-003',
      (await client.listOffset(topic, 0, first)).offset,
      'offset for the time of a deleted record',
    ).equals(3n);
  },
});
