/**
 * Kills a follower, and starts it again while topics are created twice a second. It must rejoin the ISR
 * although the metadata keeps changing.
 */
import { defineCase } from '../../case.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { newTopic } from '../../testkit/admin/topics.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { askController, createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';

const intervalMs = 500;

export default defineCase({
  id: 'isr/joining-while-topics-change',
  why: 'In a large cluster some partition always changes, so a follower must not need a quiet moment to join the ISR.',
  checks: ['GUA-009'],
  nodes: 3,
  needs: ['kill'],
  apis: partitionApis,
  destructive: true,

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const brokers = new Brokers(context);
    const partition = new Partition(brokers, topicName());
    const { leader, replicas } = (await createDurableTopic(brokers, partition.topic)).partitions[0]!;
    const follower = replicas.find((node) => node !== leader) ?? untestable('Metadata lists no follower');
    if (brokers.hasIncompleteIsr) untestable('Metadata does not list the followers in sync');
    const isInSync = async (): Promise<boolean | undefined> =>
      (await partition.led(leader))?.isr.includes(follower);
    let count = 0;
    const createTopic = async (): Promise<void> => {
      const topics = [
        newTopic(topicName(`${count++}`), { replicationFactor: Math.max(2, client.replicationFactor) }),
      ];
      await askController(brokers, 'CreateTopics', client.version('CreateTopics', 7), {
        topics,
        timeoutMs: 1_000,
      });
    };

    await brokers.kill(follower);
    if (
      !(await brokers.within(2 * brokers.failoverMs, async () => (await isInSync()) === false || undefined))
    )
      untestable('the killed follower stays in isr_nodes');
    await createTopic();
    let hasStarted = false;
    const start = brokers.start(follower).finally(() => {
      hasStarted = true;
    });
    await Promise.all([
      start,
      client.within(thresholds.stateMs, createTopic, () => hasStarted, { intervalMs }),
    ]);
    const createAndAsk = async (): Promise<boolean | undefined> => {
      await createTopic();
      return await isInSync();
    };
    const timeoutMs = Math.max(thresholds.recoveryMs, 2 * brokers.failoverMs);
    const hasJoined = await client.eventually(createAndAsk, Boolean, { timeoutMs, intervalMs });
    expect(
      'GUA-009',
      hasJoined,
      `broker ${follower} is in the ISR while topics are created`,
      'cluster-state',
    ).equals(true);
  },
});
