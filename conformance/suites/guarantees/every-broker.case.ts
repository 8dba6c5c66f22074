import { type CaseContext, defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { isInSync, isListed, readTopicView } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';
import { TopicChanges } from '../../testkit/cluster/topic-changes.ts';
import { producerIdFrom } from '../../testkit/producers/producer-ids.ts';
import { Traffic } from '../../testkit/records/traffic.ts';

async function expectGone(
  { expect, eachRequiredExample }: CaseContext,
  brokers: Brokers,
  topic: string,
  lost: number,
): Promise<void> {
  await eachRequiredExample(brokers.running, async (node) => {
    const view = await brokers.eventually(
      async () => await readTopicView(brokers, topic, node),
      (found) => !isListed(found, lost),
    );
    expect(
      'GUA-007',
      view && isListed(view, lost),
      `broker ${node} lists the lost broker ${lost}`,
      'cluster-state',
    ).equals(false);
  });
}

async function expectBack(
  { expect, eachRequiredExample }: CaseContext,
  brokers: Brokers,
  topic: string,
  back: number,
): Promise<void> {
  await eachRequiredExample(brokers.running, async (node) => {
    const view = await brokers.eventually(
      async () => await readTopicView(brokers, topic, node),
      (found) => isListed(found, back) && (brokers.hasIncompleteIsr || isInSync(found)),
    );
    expect(
      'GUA-008',
      view && isListed(view, back),
      `broker ${node} lists the returned broker ${back}`,
      'cluster-state',
    ).equals(true);
    if (!view || brokers.hasIncompleteIsr) return;
    const behind = view.partitions.filter(
      ({ replicas, isr }) => replicas.includes(back) && !isr.includes(back),
    );
    expect(
      'GUA-009',
      behind,
      `partitions without broker ${back} in sync, at broker ${node}`,
      'cluster-state',
    ).equals([]);
    brokers.hasIncompleteIsr = behind.length > 0 || !isListed(view, back);
  });
}

export default defineCase({
  id: 'guarantees/every-broker',
  why: 'Clients cannot know which broker controls the cluster, so each of three is killed in turn and returns.',
  checks: ['GUA-007', 'GUA-008', 'GUA-009', 'GUA-010', 'GUA-011', 'GUA-014', 'GUA-061', 'GUA-062', 'TOP-045'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  destructive: true,
  minEvidence: { returned: 3, lostFollowers: 1 },

  async run(context) {
    // Kill and restart each broker while records are written and topics change. The others must drop it from
    // Metadata and go on. It must return in sync, know the changes, and repeat no producer id.
    const { cluster, expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const changes = new TopicChanges(context, brokers);
    await changes.createDurable(topic);
    const traffic = await Traffic.begin(new Partition(brokers, topic));
    const producerIds = new Set<bigint>();
    const expectNewProducerIds = async (): Promise<void> => {
      if (!context.canCheck({ InitProducerId: 0 }, 'GUA-011')) return;
      await context.eachRequiredExample(brokers.running, async (node) => {
        const { producerId } = await producerIdFrom(brokers, node);
        expect('GUA-011', producerId, `producer id from broker ${node}`, 'other').holds(
          () => !producerIds.has(producerId),
          'an id that no broker has returned before',
        );
        producerIds.add(producerId);
      });
    };

    await expectNewProducerIds();
    // A follower comes first: otherwise the leadership could move ahead of the faults.
    const inTurn = cluster.nodes.slice(0, 3);
    if (inTurn[0] === traffic.leader) inTurn.reverse();
    for (const node of inTurn) {
      await traffic.write();
      if (traffic.leader === node) await traffic.killWhileWriting(node);
      else {
        await brokers.kill(node);
        const record = await brokers.afterFailover(traffic.tryWrite);
        expect('GUA-062', record, `an acknowledged record without follower ${node}`).isPresent().orStop();
        evidence('lostFollowers');
      }
      await traffic.write();
      // A cluster that keeps lost brokers in its list takes the whole wait to show it; once is enough.
      if (node === inTurn[0]) await expectGone(context, brokers, topic, node);
      await changes.replaceTopic();

      await brokers.start(node);
      await expectBack(context, brokers, topic, node);
      evidence('returned');
      await changes.expectAtEveryBroker('GUA-010');
      await expectNewProducerIds();
    }
    const log = await traffic.finalLog();
    expect('GUA-014', log, 'acknowledged records').containsRecords(traffic.acknowledged);
    if (context.canCheck({ DeleteTopics: 0 }, 'TOP-045')) await changes.expectNamesFree();
  },
});
