import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import {
  Consumer,
  consumerApis,
  consumerProtocolRelease,
  newMemberId,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/empty-group',
  why: 'An application stops, changes its protocol, and resumes where it left off.',
  checks: ['CGP-017'],
  apis: { ...groupApis, ...consumerApis, OffsetCommit: 2 },
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const group = await findGroup(context);
    const [old] = await group.stable({});
    await old!.storeOffset(topic, 7n);
    const offset = async (): Promise<unknown> => {
      const version = client.version('OffsetFetch', 7);
      const asked = { groupId: group.id, topics: [{ name: topic, partitionIndexes: [0] }] };
      const answer = await old!.connection.call('OffsetFetch', version, asked);
      const [row] = answer.topics![0]!.partitions;
      return row!.committedOffset;
    };

    await old!.mustLeave();
    const { connection } = await group.member();
    const options = { topics: [topic] };
    const fresh = new Consumer(client, connection, group.id, new Map(), newMemberId(context, 0), options);
    const { errorCode } = await fresh.beat();
    expect('CGP-017', errorCode, 'first join with the consumer protocol').isError('NONE').orStop();
    expect('CGP-017', await offset(), 'committed offset').equals(7n);
    await fresh.mustLeave();
    const next = await group.member();
    const joined = await next.join();
    expect('CGP-017', joined.errorCode, 'first join with the classic protocol').isError('NONE');
    expect('CGP-017', await offset(), 'committed offset after that').equals(7n);
  },
});
