import { defineCase } from '../../case.ts';
import { listedPartitions, partitionOfKey, schemaVersionOf } from '../../testkit/cluster/internal-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { offsetAt } from '../../testkit/records/list-offsets.ts';

const internal = '__consumer_offsets';

export default defineCase({
  id: 'committed-offsets/stored-records',
  why: 'Another broker reads these records when it becomes the coordinator.',
  checks: ['GOF-003', 'GRP-001'],
  apis: { ...groupApis, ...offsetApis, OffsetDelete: 0 },
  minEvidence: { records: 3 },

  async run(context) {
    // Commit an offset, let a member join and leave, and delete the offset. Then read the records of the
    // group in __consumer_offsets. Key version 1 is an offset, and key version 2 the state of a group.
    const { client, expect, evidence, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const group = await findGroup(context);
    const { length } = await listedPartitions(client, internal);
    if (length === 0) untestable(`the subject has no topic ${internal}`);
    const partition = partitionOfKey(group.id, length);
    const begin = await offsetAt(client, internal, partition, 'latest');

    await storeOffsets(client, group.id, [{ topic, offset: 5n, metadata: 'a note' }]);
    const [member] = await group.stable({});
    await member!.mustLeave();
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0 }] }];
    await client.call('OffsetDelete', 0, { groupId: group.id, topics });

    const batches = await client.fetchAll(internal, partition, begin);
    const own = batches
      .flatMap(({ records }) => records)
      .filter(({ key }) => key !== null && new TextDecoder().decode(key).includes(group.id));
    expect('GRP-001', own.length, `records of the group in partition ${partition}`).atLeast(3).orStop();
    const offsets = own.filter(({ key }) => schemaVersionOf(key!) === 1);
    const states = own.filter(({ key }) => schemaVersionOf(key!) === 2);
    // A request that was retried may have stored its record twice.
    expect('GOF-003', offsets.length, 'records of the offset').atLeast(2).orStop();
    const [committed, deleted] = [offsets[0]!.value, offsets.at(-1)!.value];
    expect('GOF-003', schemaVersionOf(committed!), 'version of the value').oneOf([1, 2, 3, 4]);
    expect('GOF-003', new DataView(committed!.buffer, committed!.byteOffset).getBigInt64(2), 'offset').equals(
      5n,
    );
    expect('GOF-003', new TextDecoder().decode(committed!), 'value').holds(
      (value: string) => value.includes('a note'),
      'the metadata in the value',
    );
    expect('GOF-003', deleted, 'value after OffsetDelete').equals(null);
    const names = states.map(
      ({ value }) => value !== null && new TextDecoder().decode(value).includes(member!.id),
    );
    expect('GOF-003', names, 'records of the group that name the member').holds(
      (each: readonly boolean[]) => each.includes(true) && each.at(-1) === false,
      'one when it was stable, none when the member had left',
    );
    evidence('records', own.length);
  },
});
