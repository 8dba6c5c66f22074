import { type CaseContext, defineCase } from '../../case.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { requireApis } from '../../testkit/cluster/versions.ts';
import { Group, groupApis, rejoinIfGroupDeleted } from '../../testkit/groups/classic-group.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import { topicsToCommit } from '../../testkit/groups/commits.ts';
import { commitOrJoin, fetchStableOffset, offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { Consumer, consumerApis, newMemberId } from '../../testkit/groups/consumer-member.ts';
import { groupOffsetApis } from '../../testkit/producers/transactional-offsets.ts';
import { openProducer, retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';
import { compareIds, coordinatorOf, type IdChecks } from './unusual-ids.ts';

/** One way to use a group. Its steps run with a plain group id, and then with one outside ASCII. */
interface Use {
  readonly apis: Readonly<Record<string, number>>;
  steps(context: CaseContext, topic: string, groupId: string, checks: IdChecks): Promise<void>;
}

/** Commits the offset 5, and fetches it. Afterwards the coordinator of the group is ready. */
const commitAndFetch: Use['steps'] = async (context, topic, groupId, checks) => {
  const { client } = context;
  await coordinatorOf(context, checks, groupId);
  checks.succeeds('OffsetCommit', (await commitOrJoin(client, groupId, [{ topic, offset: 5n }]))[0]);
  const { committedOffset } = await fetchStableOffset(client, groupId, topic);
  checks.equals('the committed offset', committedOffset, 5n);
};

const uses: Readonly<Record<string, Use>> = {
  offsets: { apis: {}, steps: commitAndFetch },

  'classic-member': {
    apis: groupApis,
    async steps(context, topic, groupId, checks) {
      const { client } = context;
      await commitAndFetch(context, topic, groupId, checks);
      const member = await new Group(client, groupId, await coordinatorOf(context, checks, groupId)).member();
      await member.join();
      await rejoinIfGroupDeleted(client, member);
      checks.succeeds('JoinGroup', member.joined.errorCode);
      checks.succeeds('SyncGroup', (await member.sync({ [member.id]: encodeText('a') })).errorCode);
      checks.succeeds('Heartbeat', await member.heartbeat());
      checks.succeeds('OffsetCommit', await member.commit(topic, 6n));
      if (client.versions('LeaveGroup')) checks.succeeds('LeaveGroup', await member.leave());
    },
  },

  'consumer-member': {
    apis: consumerApis,
    async steps(context, topic, groupId, checks) {
      const { client } = context;
      await commitAndFetch(context, topic, groupId, checks);
      const connection = await client.connect(await coordinatorOf(context, checks, groupId));
      const options = { topics: [topic] };
      const member = new Consumer(client, connection, groupId, new Map(), newMemberId(context, 0), options);
      checks.succeeds('ConsumerGroupHeartbeat', (await member.beat()).errorCode);
      checks.succeeds('ConsumerGroupHeartbeat', await member.leave());
    },
  },

  administration: {
    apis: { ListGroups: 0, DescribeGroups: 0, DeleteGroups: 0 },
    async steps(context, topic, groupId, checks) {
      const { client } = context;
      await commitAndFetch(context, topic, groupId, checks);
      const { groups } = await client.call('ListGroups', {});
      const isListed = groups.some((each) => each.groupId === groupId);
      checks.equals('whether ListGroups has the group', isListed, true);

      const [described] = (await client.call('DescribeGroups', { groups: [groupId] })).groups;
      checks.succeeds('DescribeGroups', described?.errorCode);
      checks.equals('whether DescribeGroups returns the id', described?.groupId === groupId, true);

      const [deleted] = (await client.call('DeleteGroups', { groupsNames: [groupId] })).results;
      checks.succeeds('DeleteGroups', deleted?.errorCode);
    },
  },

  transaction: {
    apis: { ...transactionApis, ...groupOffsetApis },
    async steps(context, topic, groupId, checks) {
      const { client } = context;
      await commitAndFetch(context, topic, groupId, checks);
      const producer = await openProducer(context);
      const added = await retryUntilFinal(client, async () => ({
        errorCode: await producer.tryAddOffsets(groupId),
      }));
      checks.succeeds('AddOffsetsToTxn', added.errorCode);

      const request = producer.commitOffsetsRequest({ groupId, topics: topicsToCommit(topic, 0, 6n) });
      const committed = await retryUntilFinal(client, async () => ({
        errorCode: errorCodeOf('TxnOffsetCommit', await client.call(...request)),
      }));
      checks.succeeds('TxnOffsetCommit', committed.errorCode);
      await producer.finish(true);
      const { committedOffset } = await fetchStableOffset(client, groupId, topic);
      checks.equals('the offset of the transaction', committedOffset, 6n);
    },
  },
};

export default defineCase({
  id: 'protocol/group-id-beyond-ascii',
  why: 'A broker that takes a group id for the name of a topic, a file or a key may restrict its characters.',
  checks: ['WIRE-026'],
  apis: offsetApis,
  axes: { use: Object.keys(uses) },

  async run(context) {
    const { client, axis, topicName } = context;
    const { apis, steps } = uses[String(axis.use)]!;
    requireApis(client, apis);
    const topic = topicName();
    await client.createTopic(topic);
    await compareIds(context, 'WIRE-026', 'group id', (id, checks) => steps(context, topic, id, checks));
  },
});
