/**
 * Cases for a consumer library in its group: errors of the coordinator, rebalances and commits. `subject` is
 * the consumer under test, `proxy` changes or holds its requests, and `client` is the runner's own client.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { TxnWriter } from '../../../testkit/producers/writers.ts';
import { type ClientCase, consumerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { coordinatorAt } from '../coordinator-at.ts';
import { expectNone } from '../expect-none.ts';
import { OtherMembers } from '../other-members.ts';
import { type ErrorName, refusal } from '../proxy/answers.ts';
import type { Fault } from '../proxy/fault.ts';
import { answerTo, answerWith, batchAt } from '../situations.ts';
import { Topic } from '../topic.ts';

/** Checks that the consumer continues, and commits the three records that came after the fault. */
async function readsAndCommits(consumer: Consumer, requirement: RequirementId): Promise<void> {
  await consumer.continues(requirement);
  if (consumer.missing.length === 0)
    await consumer.comesTo(
      requirement,
      'commit the later records',
      async () => (await consumer.committed()) > 3,
    );
}

export const groupCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/commit-after-last-record',
    why: 'The consumer has read three records.',
    checks: ['CLT-063', 'CLT-107', 'CLT-108'],
    async run(context) {
      const { expect, proxy, subject } = context;
      proxy.situation(batchAt(2));
      const consumer = await Consumer.reading(context, await Topic.create(context));
      let committed = -1;
      const instead = await subject.until(async () => {
        committed = await consumer.committed();
        return committed >= 3;
      });
      expectNone(
        expect,
        'CLT-063',
        [
          committed !== 3 &&
            `the committed offset is ${committed} after offsets 0 to 2${instead ? `; ${instead}` : ''}`,
        ],
        { consequence: committed < 0 ? 'stall' : 'offset' },
      );
    },
  }),

  consumerCase({
    id: 'clients/commit-refused',
    why: 'One OffsetCommit is refused with a retriable error, and more records follow.',
    checks: ['CLT-087', 'CLT-001'],
    axes: { error: ['COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE'] },
    async run(context) {
      const { axis, proxy, subject } = context;
      const topic = await Topic.create(context);
      const refused = proxy.on('OffsetCommit', (call) => refusal(call, axis.error as ErrorName), {
        times: 1,
      });
      const consumer = await Consumer.reading(context, topic);
      await subject.prepares('commit', () => refused.count > 0);
      await topic.write(3);
      await readsAndCommits(consumer, 'CLT-087');
    },
  }),

  consumerCase({
    id: 'clients/commit-refused-in-rebalance',
    why: 'A rebalance begins, or the member is removed, while an OffsetCommit is in flight. Each commit is refused until it rejoins.',
    checks: ['CLT-088', 'CLT-001'],
    axes: { error: ['REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID'] },
    async run(context) {
      const { axis, client, proxy, subject } = context;
      const topic = await Topic.create(context);
      // The first OffsetCommit is held. Then it and all heartbeats are refused until the consumer joins
      // again, after which it must read and commit further records.
      const begun = proxy.gate('OffsetCommit');
      const consumer = await Consumer.reading(context, topic);
      await begun.reached(subject);
      const joins = proxy.sent('JoinGroup').length;
      const untilJoined: Fault['react'] = (call) =>
        proxy.sent('JoinGroup').length === joins ? refusal(call, axis.error as ErrorName) : undefined;
      proxy.on('OffsetCommit', untilJoined);
      proxy.on('Heartbeat', untilJoined, { isOptional: true });
      const members = [{ memberId: proxy.sent('SyncGroup').at(-1)!.request.memberId! }];
      if (axis.error === 'UNKNOWN_MEMBER_ID')
        await client.request('LeaveGroup', 3, { groupId: consumer.group, members });
      begun.open();
      if (!(await consumer.comesTo('CLT-088', 'join again', () => proxy.sent('JoinGroup').length > joins)))
        return;
      await topic.write(3);
      await readsAndCommits(consumer, 'CLT-088');
    },
  }),

  consumerCase({
    id: 'clients/coordinator-moves',
    why: 'Another broker becomes the coordinator of a stable group.',
    checks: ['CLT-023', 'CLT-001'],
    async run(context) {
      const { proxy, subject } = context;
      const topic = await Topic.create(context);
      const consumer = new Consumer(context, topic);
      // Through the proxy, another broker poses as the coordinator until the consumer has committed. Then
      // that broker answers NOT_COORDINATOR, and the consumer must find the real one.
      const elsewhere = await coordinatorAt(
        context,
        'group',
        (real) => topic.brokers.find((id) => id !== real)!,
      );
      await topic.write(3);
      await consumer.open();
      await subject.prepares('commit', async () => (await consumer.committed()) >= 2);
      proxy.situation(answerWith('NOT_COORDINATOR'));
      for (const fault of elsewhere) fault.end();
      await topic.write(3);
      // A library may commit only after new records, so some follow each search for the coordinator.
      let searches = proxy.sent('FindCoordinator').length;
      await consumer.comesTo('CLT-023', 'commit at the new coordinator', async () => {
        if (proxy.sent('FindCoordinator').length > searches) await topic.write(1);
        searches = proxy.sent('FindCoordinator').length;
        return (await consumer.committed()) > 3;
      });
    },
  }),

  consumerCase({
    id: 'clients/second-member',
    why: 'A second member joins a group that reads two partitions.',
    checks: ['CLT-064', 'CLT-001', 'CLT-104'],
    async run(context) {
      const { proxy, subject } = context;
      const topic = await Topic.create(context, 2);
      const consumer = await Consumer.reading(context, topic);
      proxy.situation(answerWith('REBALANCE_IN_PROGRESS'));
      const others = new OtherMembers(context);
      await others.join(1);
      await consumer.comesTo(
        'CLT-064',
        'give a partition to the second member',
        () => others.given !== undefined,
      );
      const { given } = others;
      if (given === undefined) return;
      const kept = 1 - given;
      const readsOwn = async (): Promise<boolean> => {
        await topic.write(2, kept);
        return (await subject.until(() => consumer.missing.length === 0)) === undefined;
      };
      // The first records show that the client has its assignment; the later ones give it two Fetch requests
      // in which to go wrong.
      if (await readsOwn()) {
        await topic.write(2, given);
        // These two records are for the other member, so the consumer must not deliver them.
        topic.records.splice(-2);
        if (await readsOwn()) await topic.write(2, kept);
      }
      await consumer.continues('CLT-064');
    },
  }),

  consumerCase({
    id: 'clients/group-grows-and-shrinks',
    why: 'The consumer has committed its records. Other members join, get partitions, and leave.',
    checks: ['CLT-097', 'CLT-001'],
    axes: { others: ['1', '3'] },
    async run(context) {
      const { axis, proxy, subject } = context;
      const topic = await Topic.used(context, 3);
      const consumer = await Consumer.reading(context, topic);
      await subject.prepares('commit', async () => (await consumer.committed()) > topic.records[0]!.offset);
      proxy.situation(answerTo('SyncGroup'));
      const others = new OtherMembers(context);
      await others.join(Number(axis.others));
      await subject.prepares('join again', () => others.isSettled);
      await others.leave();
      for (const partition of topic.indexes) await topic.write(2, partition);
      await consumer.continues('CLT-097');
    },
  }),

  consumerCase({
    id: 'clients/commit-after-marker',
    why: 'In a later leader epoch, the consumer reads and commits a record of an open transaction, which is then committed.',
    checks: ['CLT-101'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.used(context);
      const writer = await TxnWriter.open(context, topic.name, 'writer');
      await writer.begin();
      topic.note(['open'], await writer.addRecords([{ value: 'open', timestamp: BigInt(Date.now()) }]));
      const marker = topic.records.at(-1)!.offset + 1;
      const consumer = await Consumer.open(context, topic);
      await consumer.catchUp();
      await subject.prepares('commit', async () => (await consumer.committed()) >= marker);
      proxy.situation(batchAt(marker));
      await writer.end(true);
      const instead = await subject.until(async () => (await consumer.committed()) > marker);
      const message = `the marker is at offset ${marker}, and the committed offset stays ${await consumer.committed()}`;
      const exchanges = proxy.sent('OffsetCommit').slice(-1);
      const focus = { client: subject, exchanges, partition: 0 };
      expectNone(expect, 'CLT-101', [instead !== undefined && { message, consequence: 'detail', focus }]);
    },
  }),

  consumerCase({
    id: 'clients/member-removed',
    why: 'The coordinator has removed the member, as after a long pause.',
    checks: ['CLT-065', 'CLT-001'],
    async run(context) {
      const { client, proxy } = context;
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic);
      const memberId = proxy.sent('SyncGroup').at(-1)!.request.memberId!;
      proxy.situation(answerWith('UNKNOWN_MEMBER_ID'));
      await client.request('LeaveGroup', 3, { groupId: consumer.group, members: [{ memberId }] });
      await consumer.comesTo(
        'CLT-065',
        'join again',
        () => proxy.sent('SyncGroup').at(-1)!.request.memberId !== memberId,
      );
    },
  }),

  consumerCase({
    id: 'clients/not-authorized',
    why: 'The consumer may not use its group, or read its topic.',
    checks: ['CLT-067'],
    axes: { resource: ['group', 'topic'] },
    async run(context) {
      const { axis, proxy } = context;
      const topic = await Topic.create(context);
      if (axis.resource === 'group')
        proxy.on('JoinGroup', (call) => refusal(call, 'GROUP_AUTHORIZATION_FAILED'));
      else proxy.on('Fetch', (call) => refusal(call, 'TOPIC_AUTHORIZATION_FAILED'));
      await topic.write(3);
      const consumer = await Consumer.open(context, topic);
      await consumer.reportsError('CLT-067');
    },
  }),
];
