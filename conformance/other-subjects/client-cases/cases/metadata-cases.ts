/**
 * Cases for a client library on how it finds the brokers and leaders, and follows their changes. `subject` is
 * the client under test, and `proxy` changes its responses. `continues` checks that it still delivers or
 * stores the right records.
 */
import { asList } from '../../../driver/client/destinations.ts';
import type { Tree } from '../../../wire/tree.ts';
import { type ClientCase, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import { faultTable } from '../fuzz/fault-table.ts';
import { Producer } from '../producer.ts';
import { withPartitions } from '../proxy/answers.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';
import { withoutLeader } from './without-leader.ts';

const soon = { metadataMaxAgeMs: 1_000 };

export const metadataCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/bootstrap-list',
    why: 'Two of three addresses close each connection.',
    checks: ['CLT-006', 'CLT-001'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      const dead = [await proxy.closingAddress(), await proxy.closingAddress()];
      const bootstrap = [...dead, proxy.addressOf(topic.brokers[2])].join(',');
      await topic.write(3);
      const consumer = await Consumer.open(context, topic, { bootstrap });
      await consumer.continues('CLT-006');
    },
  }),

  consumerCase({
    id: 'clients/metadata-without-brokers',
    why: 'After a leader has moved, the next Metadata comes from a broker that has just started.',
    checks: ['CLT-007', 'CLT-001'],
    async run(context) {
      const { proxy, subject } = context;
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic, soon);
      const empty = proxy.on('Metadata', faultTable.Metadata!['no brokers']!, { times: 1 });
      await topic.moveTo(topic.brokers[1]);
      await subject.until(() => empty.count > 0);
      await topic.write(3);
      await consumer.continues('CLT-007');
    },
  }),

  consumerCase({
    id: 'clients/partition-without-leader',
    why: 'One of two partitions has no leader when the consumer starts.',
    checks: ['CLT-008', 'CLT-009', 'CLT-001'],
    async run(context) {
      const { expect, subject } = context;
      const topic = await Topic.create(context, 2);
      await topic.write(3, 0);
      await topic.write(3, 1);
      const lost = withoutLeader(context, 1);
      const consumer = await Consumer.open(context, topic, soon);
      const instead = await subject.until(() => consumer.missing.every(({ partition }) => partition === 1));
      expectNone(
        expect,
        'CLT-009',
        [instead && `it had to read the partition with a leader, but ${instead}`],
        { consequence: 'stall' },
      );
      lost.end();
      await consumer.continues('CLT-008');
    },
  }),

  producerCase({
    id: 'clients/send-without-leader',
    why: 'The partition of a record has no leader in three Metadata responses.',
    checks: ['CLT-010', 'CLT-002'],
    async run(context) {
      const { subject } = context;
      const topic = await Topic.create(context, 2);
      const lost = withoutLeader(context, 1);
      const producer = await Producer.open(context, topic, soon);
      await producer.send(1);
      await subject.until(() => lost.count >= 3 || subject.events.length > 0);
      lost.end();
      await producer.continues('CLT-010');
    },
  }),

  consumerCase({
    id: 'clients/new-address',
    why: 'The leader comes back on another port.',
    checks: ['CLT-011', 'CLT-001'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic, soon);
      await proxy.listen(topic.brokers[0]);
      await topic.write(3);
      await consumer.continues('CLT-011');
    },
  }),

  producerCase({
    id: 'clients/partitions-in-any-order',
    why: 'Metadata lists partition 1 before partition 0, and they have different leaders.',
    checks: ['CLT-012', 'CLT-002'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context, 2);
      await topic.moveTo(topic.brokers[1], 1);
      proxy.on('Metadata', faultTable.Metadata!.reversed!);
      proxy.situation(answerTo('Produce'));
      const producer = await Producer.open(context, topic);
      await producer.send(0, 1);
      await producer.continues('CLT-012');
      const astray = proxy
        .sent('Produce')
        .some(({ node, request }) =>
          asList(asList(request.topicData)[0]?.partitionData).some(
            ({ index }) => topic.brokers[index as number] !== node,
          ),
        );
      expectNone(expect, 'CLT-012', [astray && 'it sent a record to the leader of the other partition']);
    },
  }),

  consumerCase({
    id: 'clients/former-leader-in-metadata',
    why: 'After a leader has moved, Metadata names the former one two more times.',
    checks: ['CLT-013', 'CLT-001'],
    async run(context) {
      const { proxy, subject } = context;
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic, soon);
      const [former, next] = topic.brokers;
      const before = (row: Tree): Tree => ({
        ...row,
        leaderId: former,
        leaderEpoch: 0,
        replicaNodes: [former],
        isrNodes: [former],
      });
      const stale = proxy.on(
        'Metadata',
        async ({ forward }) => {
          const answer = await forward();
          const hasMoved = asList(asList(answer.topics)[0]?.partitions)[0]?.leaderId === next;
          return hasMoved ? withPartitions(answer, before) : undefined;
        },
        { times: 2, unless: 'the client took the new leader from the answer to Fetch' },
      );
      await topic.moveTo(next);
      await subject.until(() => stale.count > 0);
      await topic.write(3);
      await consumer.continues('CLT-013');
    },
  }),

  consumerCase({
    id: 'clients/metadata-age',
    why: 'Nothing happens, and metadata may be one second old.',
    checks: ['CLT-014'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      proxy.situation(answerTo('Metadata'));
      await Consumer.reading(context, topic, soon);
      const before = proxy.sent('Metadata').length;
      const instead = await subject.until(() => proxy.sent('Metadata').length >= before + 2);
      expectNone(expect, 'CLT-014', [instead && `it had to ask for Metadata twice more, but ${instead}`], {
        consequence: 'stall',
      });
    },
  }),

  consumerCase({
    id: 'clients/new-partition',
    why: 'A partition is added to the topic of the only member.',
    checks: ['CLT-015'],
    async run(context) {
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic, soon);
      await topic.addPartition();
      context.proxy.situation(answerTo('Metadata', 'Fetch'));
      await topic.write(3, 1);
      await consumer.delivers('CLT-015');
    },
  }),
];
