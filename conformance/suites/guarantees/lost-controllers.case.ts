import { NONE, TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { aTopic } from '../../testkit/admin/topics.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { topicApis } from '../../testkit/cluster/durable-topics.ts';
import { followerFetchMs } from '../../testkit/cluster/held-followers.ts';
import { TopicChanges } from '../../testkit/cluster/topic-changes.ts';
import { loseAll } from './minority.ts';

/** By this time the stale controller is ahead of the next one in asking for votes. */
const headStartMs = 1_000;

const withFirst = (first: number, nodes: readonly number[]): number[] =>
  nodes.toSorted((one, other) => Number(other === first) - Number(one === first));

/**
 * A request reaches the controller when nothing can leave it any more, so its log may get records that no
 * other node has.
 */
async function cutOff(
  { client, cluster, offers, topicName }: CaseContext,
  brokers: Brokers,
  node: number,
): Promise<void> {
  if (offers('partition')) {
    const others = [...cluster.nodes, ...cluster.controllers].filter((other) => other !== node);
    for (const other of others) await cluster.cut(node, other);
    const connection = await client.connect(cluster.nodes[0]!);
    const topics = [aTopic(topicName(`undecided-${node}`))];
    await connection.send('CreateTopics', client.version('CreateTopics', 7), { topics, timeoutMs: 500 });
    await brokers.answerOn(connection, 500);
  }
  await brokers.isolate(node);
}

/** A controller that has missed a change must not decide without it. */
async function returnStaleFirst(
  { expect }: CaseContext,
  brokers: Brokers,
  changes: TopicChanges,
  controllers: readonly number[],
  how: 'kill' | 'pause',
): Promise<void> {
  // Both that return were followers of one epoch, so the first to return is the first to ask for votes.
  const [gone, informed, stale] = withFirst(await controllerOf(brokers.client), controllers) as [
    number,
    number,
    number,
  ];
  const returnStale = await loseAll(brokers, [stale], how);
  await brokers.client.sleep(followerFetchMs);
  await changes.next();
  const refusesDuplicates = (await changes.createAgain()) === TOPIC_ALREADY_EXISTS;
  await brokers.kill(gone, informed);
  await returnStale();
  await brokers.client.sleep(headStartMs);
  await brokers.start(informed);

  if (refusesDuplicates) {
    const what = `whether a topic that was created while node ${stale} was away can be created again`;
    const isAccepted = (await changes.createAgain()) === NONE;
    expect('GUA-080', isAccepted, what).equals(false).orStop();
  }
  await changes.next();
  await changes.expectAtEveryBroker('GUA-080');
}

export default defineCase({
  id: 'guarantees/lost-controllers',
  why: 'An isolated controller has a divergent log. It must catch up and rejoin the quorum before the next controller fails.',
  checks: ['GUA-080', 'GUA-061'],
  controllers: 3,
  needs: ['controllers', 'kill'],
  apis: topicApis,
  optionalConfig: {
    // A controller that returns starts from a snapshot.
    'metadata.log.max.record.bytes.between.snapshots': '500',
    // A broker gives up soon on a controller that does not answer.
    'controller.socket.timeout.ms': '3000',
  },
  destructive: true,

  async run(context) {
    const { client, cluster, offers } = context;
    const brokers = new Brokers(context);
    const changes = new TopicChanges(context, brokers);
    await changes.next();
    const active = await controllerOf(client);
    const inTurn = withFirst(active, cluster.controllers);

    for (const node of inTurn) {
      // If clients are not told which controller is active, it may be any of them.
      const mayBeActive = node === active || !cluster.controllers.includes(active);
      const isCutOff = mayBeActive && (offers('partition') || offers('isolate'));
      await (isCutOff ? cutOff(context, brokers, node) : brokers.kill(node));
      await changes.next();
      const wasReached = isCutOff && node === active && (await controllerOf(client)) === node;
      await (isCutOff ? brokers.rejoin(node) : brokers.start(node));
      if (wasReached) {
        context.noteGap(
          'not-occurred',
          'the isolation of a controller: it had no effect, so the controller was killed',
          [],
        );
        await brokers.kill(node);
        await changes.next();
        await brokers.start(node);
      }
      await changes.expectAtEveryBroker('GUA-080');
    }

    await returnStaleFirst(context, brokers, changes, inTurn.toReversed(), 'kill');
  },

  // The brokers are the controllers. guarantees/every-broker loses each of them in turn.
  fallback: {
    cannotMeet: ['GUA-080', 'GUA-061'],
    nodes: 3,
    needs: ['kill'],
    apis: topicApis,
    destructive: true,

    async run(context) {
      const { cluster, offers, untestable } = context;
      if (!cluster.linksCarryMetadata)
        untestable('the case needs 3 controllers, or brokers that keep the metadata');
      const brokers = new Brokers(context);
      const changes = new TopicChanges(context, brokers);
      await changes.next();
      await returnStaleFirst(context, brokers, changes, cluster.nodes, offers('pause') ? 'pause' : 'kill');
    },
  },
});
