import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { preparation, promised } from '../../driver/waits.ts';
import { rolesAroundController } from '../../testkit/cluster/controller-links.ts';
import { cutAndProve } from '../../testkit/cluster/held-followers.ts';
import { eventualIsr, partitionState, sorted, untilInSync } from '../../testkit/cluster/replicas.ts';
import { storeAtLeader } from '../../testkit/cluster/replicated-topic.ts';
import { aBatch } from '../../testkit/records/waiting-fetch.ts';

/** For the follower's next fetches, after which the leader asks to add it. No response shows that. */
const fetchMs = 1_500;

export default defineCase({
  id: 'isr/refused-change',
  why: 'A leader counts a follower as soon as it requests to add it, and must stop when the controller refuses.',
  checks: ['ISR-009'],
  nodes: 3,
  needs: ['isolate', 'lifecycle'],
  // The leader sends no heartbeats while it is cut off. Apache Kafka refuses the follower
  // until its former session has ended.
  optionalConfig: { 'replica.lag.time.max.ms': '2000', 'broker.session.timeout.ms': '15000' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const { controllers, observer, leader, follower } = await rolesAroundController(context);
    const replicas = [leader, follower];
    const [topic, witness] = [topicName(), topicName('witness')];
    await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '1' } });
    await client.createTopic(witness, { replicas: [observer, follower] });
    await untilInSync(client, witness, [observer, follower]);
    await untilInSync(client, topic, replicas);
    const connection = await client.connect(observer);
    const isInSync = async (name: string): Promise<boolean> =>
      (await partitionState(client, name, { connection })).isr.includes(follower);

    await cutAndProve(context, leader, [follower]);
    await storeAtLeader(client, topic, 1);
    await client.waitFor(
      promised('ISR-001', 'an ISR without the follower'),
      () => isInSync(topic),
      (is) => !is,
    );

    for (const controller of controllers) await cluster.cut(leader, controller);
    await cluster.mend(leader, follower);
    await client.sleep(fetchMs);
    if (await isInSync(topic)) untestable('links: the ISR has changed although the leader is cut off');
    // A clean stop may wait for the leader, which returns once the controller knows of the stop.
    const reconnect = async (): Promise<void> => {
      await client.waitFor(
        preparation('the stop of the follower'),
        () => isInSync(witness),
        (is) => !is,
      );
      for (const controller of controllers) await cluster.mend(leader, controller);
    };
    await Promise.all([cluster.stop(follower, 'clean'), reconnect()]);

    await client.waitFor(
      promised('ISR-009', 'an acknowledged record without the stopped follower'),
      async () => await client.produce(topic, 0, await aBatch(client), { timeoutMs: 1_000 }),
      ({ errorCode }) => errorCode === NONE,
      { intervalMs: 1_000, timeoutMs: 45_000 },
    );
    await cluster.start(follower);
    const { isr } = await eventualIsr(client, topic, replicas);
    expect('ISR-009', isr, 'ISR after the follower has returned', 'cluster-state').equals(sorted(replicas));
  },
});
