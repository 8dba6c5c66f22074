/**
 * Three controllers are lost one after the other, the active one first, while topics are created and deleted.
 * Then a controller misses a change, and is the first to return when all are down. No change may be lost.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { TopicChanges } from '../../testkit/cluster/topic-changes.ts';

const apis = { Metadata: 1, CreateTopics: 1 };
/** After this time the last Fetch of a lost controller has been answered, so no later change can reach it. */
const lastFetchMs = 700;
/** By this time the stale controller is ahead of the next one in asking for votes. */
const headStartMs = 1_000;

export default defineCase({
  id: 'guarantees/lost-controllers',
  why: 'An isolated controller has a divergent log. It must catch up and rejoin the quorum before the next controller fails.',
  checks: ['GUA-080', 'GUA-061'],
  controllers: 3,
  needs: ['controllers', 'kill'],
  apis,
  optionalConfig: {
    // A controller that returns starts from a snapshot.
    'metadata.log.max.record.bytes.between.snapshots': '500',
    // A broker gives up soon on a controller that does not answer.
    'controller.socket.timeout.ms': '3000',
  },
  destructive: true,

  async run(context) {
    const { client, cluster, offers, noteGap } = context;
    const brokers = new Brokers(context);
    // Each change expects that CreateTopics succeeds (GUA-061).
    const changes = new TopicChanges(context, brokers);
    await changes.replaceTopic();
    const active = await controllerOf(client);
    const inTurn = withFirst(active, cluster.controllers);

    for (const node of inTurn) {
      // If clients are not told which controller is active, it may be any of them.
      const mayBeActive = node === active || !cluster.controllers.includes(active);
      const isCutOff = mayBeActive && (offers('partition') || offers('isolate'));
      await (isCutOff ? cutOff(context, brokers, node) : brokers.kill(node));
      await changes.replaceTopic();
      const isStillActive = isCutOff && node === active && (await controllerOf(client)) === node;
      await (isCutOff ? brokers.rejoin(node) : brokers.start(node));

      if (isStillActive) {
        noteGap(
          'not-occurred',
          'the isolation of a controller: it had no effect, so the controller was killed',
          [],
        );
        await brokers.kill(node);
        await changes.replaceTopic();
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
    apis,
    destructive: true,

    async run(context) {
      const { cluster, offers, untestable } = context;
      if (!cluster.linksCarryMetadata)
        untestable('the case needs 3 controllers, or brokers that keep the metadata');
      const brokers = new Brokers(context);
      const changes = new TopicChanges(context, brokers);
      await changes.replaceTopic();
      await returnStaleFirst(context, brokers, changes, cluster.nodes, offers('pause') ? 'pause' : 'kill');
    },
  },
});

/** Returns the nodes with `first` at the front. */
const withFirst = (first: number, nodes: readonly number[]): number[] =>
  nodes.toSorted((one, other) => Number(other === first) - Number(one === first));

/**
 * Isolates a controller. If possible, it first cuts only the outgoing links and sends CreateTopics, so that
 * the controller's log may get records that no other node has.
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
    const topics = [{ name: topicName(`undecided-${node}`), numPartitions: 1, replicationFactor: 1 }];
    await connection.send('CreateTopics', client.version('CreateTopics', 7), { topics, timeoutMs: 500 });
    await brokers.answerOn(connection, 500);
  }
  await brokers.isolate(node);
}

/** Lets a controller that has missed a change return before one that has it. It must not win the election. */
async function returnStaleFirst(
  { client, expect }: CaseContext,
  brokers: Brokers,
  changes: TopicChanges,
  controllers: readonly number[],
  how: 'kill' | 'pause',
): Promise<void> {
  const [active, informed, stale] = withFirst(await controllerOf(client), controllers) as [
    number,
    number,
    number,
  ];
  await brokers[how](stale);
  await client.sleep(lastFetchMs);
  await changes.replaceTopic();
  const refusesDuplicates = (await changes.createAgain()) === errorCodes.TOPIC_ALREADY_EXISTS;

  // Both that return were followers of one epoch, so the first to return is the first to ask for votes.
  await brokers.kill(active, informed);
  await (how === 'pause' ? brokers.resume(stale) : brokers.start(stale));
  await client.sleep(headStartMs);
  await brokers.start(informed);

  if (refusesDuplicates) {
    const what = `whether a topic that was created while node ${stale} was away can be created again`;
    const isAccepted = (await changes.createAgain()) === errorCodes.NONE;
    expect('GUA-080', isAccepted, what).equals(false).orStop();
  }
  await changes.replaceTopic();
  await changes.expectAtEveryBroker('GUA-080');
}
