import { defineCase } from '../../case.ts';
import { listedPartitions, partitionOfKey, schemaVersionOf } from '../../testkit/cluster/internal-topics.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
  untilAssigned,
} from '../../testkit/groups/consumer-member.ts';
import { deleteGroup } from './delete-group.ts';

const internal = '__consumer_offsets';
/**
 * The key versions of the records: the group epoch; the subscription, target and current partitions of a
 * member; and a regular expression.
 */
const kinds = { group: 3, ofMember: [5, 7, 8], expression: 16 } as const;

export default defineCase({
  id: 'consumer-groups/stored-records',
  why: 'Another broker reads these records when it becomes the coordinator.',
  checks: ['CGP-019', 'CGP-052'],
  apis: { ...consumerApis, ConsumerGroupHeartbeat: 1, DeleteGroups: 0 },
  since: consumerProtocolRelease,

  async run(context) {
    // A member joins and leaves, and the group is deleted. __consumer_offsets has a record of each kind, and
    // in the end a tombstone for each.
    const { client, expect, untestable } = context;
    const [topic, a] = await openConsumersOnTopic(context, 1, 1);
    a!.options = { expression: topic.replaceAll('.', '[.]') };
    await untilAssigned(context, [a!], 1);
    const { length } = await listedPartitions(client, internal);
    if (length === 0) untestable(`the subject has no topic ${internal}`);
    const partition = partitionOfKey(a!.groupId, length);
    /** Tells for each key version whether the last record of this group has a value or is a tombstone. */
    const look = async (): Promise<ReadonlyMap<number, boolean>> => {
      const stored = (await client.fetchAll(internal, partition)).flatMap(({ records }) => records);
      const own = stored.filter(({ key }) => new TextDecoder().decode(key!).includes(a!.groupId));
      return new Map(own.map(({ key, value }) => [schemaVersionOf(key!), value !== null]));
    };
    const present = await client.eventually(
      look,
      (found) => found.get(8) === true && found.has(kinds.expression),
    );
    for (const kind of [kinds.group, ...kinds.ofMember])
      expect('CGP-019', present.get(kind), `record with key version ${kind}`).equals(true);
    expect('CGP-052', present.get(kinds.expression), 'record of the expression').equals(true);
    await a!.mustLeave();
    const left = await client.eventually(look, (found) => found.get(5) === false);
    for (const kind of kinds.ofMember)
      expect('CGP-019', left.get(kind), `record with key version ${kind} after the member has left`).equals(
        false,
      );
    expect(
      'CGP-052',
      left.get(kinds.expression),
      'record of the expression after the member has left',
    ).equals(false);
    await deleteGroup(client, a!.groupId);
    const last = await client.eventually(look, (found) => found.get(kinds.group) === false);
    const kept = [...last].flatMap(([kind, hasValue]) => (hasValue ? [kind] : []));
    expect('CGP-052', kept, 'key versions without a tombstone after DeleteGroups').equals([]);
  },
});
